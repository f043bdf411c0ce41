/** Selects the kind of cluster for a test: the requested one, or the most realistic one that works on this machine. */

import type { Definition } from '../../definitions/definition.ts';
import { RunError, UsageError } from '../../core/errors.ts';
import type { FaultKind } from '../../../nemesis/fault.ts';
import type { Settings } from '../../definitions/protocol.ts';
import { definitionsOf } from '../../definitions/roles.ts';
import { sampleParts, settingsHere } from '../../definitions/server.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import { checkRemote, isRemote } from './remote-clusters.ts';

export const clusterKinds: readonly ClusterKind[] = ['docker', 'netns', 'sim'];

export interface Selection {
  readonly kind: ClusterKind;
  /** Why this kind was chosen, for display. */
  readonly reason: string;
}

/** A kind, with the reason for it, or `auto`. */
export type WantedCluster = { readonly kind: ClusterKind | 'auto'; readonly reason: string };

/** True, or why this machine can't run such a cluster. */
export async function clusterSupport(kind: ClusterKind): Promise<true | string> {
  switch (kind) {
    case 'docker':
      return (await import('../../cluster/docker/probe.ts')).dockerSupport();
    case 'netns':
      return (await import('../../cluster/namespaces.ts')).netnsSupport();
    case 'sim':
    case 'local':
    case 'ssh':
    case 'existing':
    case 'kubernetes':
      return true;
  }
}

/** True, or why a cluster that runs here has no partitions. */
async function partitionSupport(kind: ClusterKind): Promise<true | string> {
  return kind === 'docker'
    ? (await (await import('../../cluster/docker/probe.ts')).probeEngine({ triesPackets: false })).features.cut
    : true;
}

/**
 * `auto` takes the first of docker, netns and sim that runs here, and has partitions if one of the `faults` needs them.
 * A kind that can't run here is a RunError.
 */
export async function selectCluster(
  { kind: wanted, reason }: WantedCluster,
  faults: readonly FaultKind[] = [],
): Promise<Selection> {
  const needsPartitions = faults.some(({ needs }) => needs.includes('cut'));
  const reasons: string[] = [];
  for (const kind of wanted === 'auto' ? clusterKinds : [wanted]) {
    const support = await clusterSupport(kind);
    if (support !== true) {
      reasons.push(wanted === 'auto' ? `no ${kind}: ${support}` : `no ${kind} cluster here: ${support}`);
      continue;
    }
    const partitions = await partitionSupport(kind);
    const isEnough = partitions === true || !needsPartitions;
    if (wanted !== 'auto')
      return { kind, reason: isEnough ? reason : `${reason}; it has no partitions: ${partitions}` };
    if (isEnough) return { kind, reason: reasons.length === 0 ? 'a Docker engine answers' : reasons.join('; ') };
    reasons.push(`${kind} has no partitions here: ${partitions}`);
  }
  throw new RunError(reasons.join('; '));
}

/**
 * Servers run as local programs if those are installed, and otherwise in containers. They are simulated only
 * on request.
 */
export async function clusterFor(
  { system, module }: { readonly system: Definition; readonly module: string },
  requested: ClusterKind | 'auto',
  settings: Settings = {},
): Promise<WantedCluster> {
  const wanted = { kind: requested, reason: 'as asked' };
  if (requested !== 'auto' && isRemote(requested)) {
    checkRemote(system, requested);
    return wanted;
  }
  if (system.systemKind === 'protocol') {
    if (requested !== 'local') return wanted;
    throw new UsageError(`${system.name} needs machines with a network: --cluster local is for nodes of Maelstrom`);
  }
  const { name, compose, needs, isCarried = false } = system;
  const definitions = definitionsOf(system);
  const hasPrograms = definitions.every(
    ({ run, upgrade }) => run !== undefined && (upgrade ?? { run }).run !== undefined,
  );
  const hasImages = definitions.every(({ image }) => image !== undefined);
  if (needs !== undefined && (compose !== undefined || !hasPrograms))
    throw new UsageError(
      `${name} has "needs", which only works with programs that "run" starts: for containers, use a compose project`,
    );
  const inContainers = (hasImages || compose !== undefined) && needs === undefined;
  const possible: readonly ClusterKind[] = [
    ...(isCarried ? (['local'] as const) : []),
    ...(!hasPrograms || compose !== undefined ? [] : (['netns'] as const)),
    ...(inContainers ? (['docker'] as const) : []),
  ];
  const [first] = possible;
  if (first === undefined) throw new UsageError(`the system ${name} needs "run", "image" or "compose"`);
  if (definitions.some(({ ready, port }) => ready === undefined && port === undefined))
    throw new UsageError(`the system ${name} needs "ready" or "port"`);
  if (requested === 'auto') {
    if (isCarried) return { kind: 'local', reason: 'plain processes suffice' };
    if (compose !== undefined) return { kind: first, reason: 'it is a compose project' };
    if (possible.length === 1) return { kind: first, reason: `the only place for ${name}` };
    const { missingProgram } = await import('../../cluster/servers/programs.ts');
    const missing =
      sampleParts(system, settings)
        .map(({ runs, server }) => missingProgram(runs, server))
        .find((program) => program !== null) ?? null;
    if (missing === null) return clusterForInstalled();
    const support = await clusterSupport('docker');
    if (support === true) return { kind: 'docker', reason: `this machine has no program "${missing}"` };
    const toInstall = system.install === undefined ? '' : ` (${system.install})`;
    throw new UsageError(`${name} needs the program "${missing}"${toInstall}, or Docker for its image: ${support}`);
  }
  if (possible.includes(requested)) return wanted;
  if (requested === 'docker') {
    const alternative = (await clusterSupport(first)) === true ? `, or use --cluster ${first}` : '';
    throw new UsageError(
      needs === undefined
        ? `--cluster docker needs "image" or "compose" in the definition of ${name}: add one${alternative}`
        : `${name} has "needs", which do not run in containers: write a compose project${alternative}`,
    );
  }
  let why: string | null = null;
  if (requested === 'sim') {
    const { checkPlatform, loadNeeds, whyNotSimulated } = await import('../../sim/programs/index.ts');
    checkPlatform();
    why = whyNotSimulated(system, module, settings);
    if (why === null) {
      await loadNeeds(system, settingsHere(system, {}));
      return wanted;
    }
  }
  const because = why === null ? '' : `: ${why}`;
  // Advice must not lead to a cluster that this machine would refuse next.
  const supports = await Promise.all(possible.map(clusterSupport));
  const working = possible.filter((_, i) => supports[i] === true);
  const kinds = (working.length > 0 ? working : possible).join(' or ');
  const obstacle = working.length > 0 ? '' : `; no ${first} cluster here: ${String(supports[0])}`;
  throw new UsageError(`${name} runs servers: they need --cluster ${kinds}, not ${requested}${because}${obstacle}`);
}

/** For a server that has both installed programs and an image. */
async function clusterForInstalled(): Promise<WantedCluster> {
  const netns = await clusterSupport('netns');
  return netns !== true && (await clusterSupport('docker')) === true
    ? { kind: 'docker', reason: `no netns: ${netns}` }
    : { kind: 'netns', reason: 'this machine has the programs' };
}
