/** What trials at sites do to a whole node. */

import { edgesOf } from '../../../../nemesis/topology.ts';
import { faultActionsOf } from '../../../../systems/fault-commands.ts';
import type { NodeId } from '../../../../systems/protocol.ts';
import { definitionAt } from '../../../../systems/roles.ts';
import type { Edge } from '../../../cluster/faults.ts';
import { machinesOf } from '../../../store/plan.ts';
import type { End } from '../faults.ts';
import { pickWeighted, type TrialParts } from '../trial.ts';
import { failoverOdds, odds, removalWeights } from './odds.ts';

export interface FaultParts extends TrialParts {
  /** The nodes that a fault has hit, and that have not been read since. */
  readonly struck: Set<NodeId>;
}

export const endAll =
  (ends: readonly End[]): End =>
  async () => {
    for (const end of ends) await end();
  };

/** Any node, if none reports that it leads. */
export function leaderOf({ run, prng }: TrialParts): NodeId {
  const leaders = run.notes.replication.view.leaders();
  return prng.pick(leaders.length > 0 ? leaders : run.plan.nodes);
}

export const mayCrash = ({ faults }: TrialParts, node: NodeId): boolean =>
  faults.allows(node, 'kill') || faults.allows(node, 'power');

function mayUpgrade({ run, faults }: TrialParts, node: NodeId): boolean {
  const { system } = run.subject;
  if (system.systemKind !== 'servers' || !faults.allows(node, 'upgrade')) return false;
  return definitionAt(system, node).upgrade?.run !== undefined && run.faults.target.versions?.of(node) === 'old';
}

/** The node may restart with its new version, which then has to recover what the old one has left. */
export async function crashNode(parts: FaultParts, node: NodeId): Promise<End> {
  const { faults, prng, struck } = parts;
  if (mayUpgrade(parts, node) && prng.next() < odds.upgrade) {
    const end = await faults.inject({ kind: 'upgrade', node, to: 'new' });
    await end();
  }
  const isPower = faults.allows(node, 'power') && (!faults.allows(node, 'kill') || prng.next() < odds.power);
  struck.add(node);
  return faults.inject({ kind: isPower ? 'power' : 'kill', node });
}

export function cutOff({ run, faults, struck }: FaultParts, node: NodeId): Promise<End> {
  struck.add(node);
  return faults.inject({ kind: 'partition', edges: edgesOf(node, machinesOf(run.plan)) });
}

/** Queues the messages on these edges. Unlike after a partition, TCP delivers them as soon as the fault ends. */
export const clog = ({ faults }: TrialParts, clogged: readonly Edge[]): Promise<End> =>
  faults.inject({ kind: 'packet', clogged });

export const othersThan = ({ run, prng }: TrialParts, ...nodes: readonly NodeId[]): readonly NodeId[] =>
  prng.shuffle(run.plan.nodes.filter((node) => !nodes.includes(node)));

/** A clog is a partition while it lasts, so the system has to claim that it survives both. */
export const mayClog = ({ faults }: TrialParts, node: NodeId): boolean =>
  faults.allows(node, 'packet') && faults.allows(node, 'partition');

/** Takes the nodes out of the cluster, each with a fault that it allows. */
export async function remove(
  parts: FaultParts,
  nodes: readonly NodeId[],
  how: keyof typeof removalWeights,
): Promise<End> {
  const { run, faults, prng } = parts;
  const { partition, pause, crash } = removalWeights[how];
  const ends: End[] = [];
  for (const node of nodes) {
    const isolate = (): Promise<End> =>
      mayClog(parts, node) && prng.next() < failoverOdds.clog
        ? clog(parts, edgesOf(node, machinesOf(run.plan)))
        : cutOff(parts, node);
    const ways = [
      { weight: faults.allows(node, 'partition') ? partition : 0, inject: isolate },
      { weight: faults.allows(node, 'pause') ? pause : 0, inject: () => faults.inject({ kind: 'pause', node }) },
      { weight: mayCrash(parts, node) ? crash : 0, inject: () => crashNode(parts, node) },
    ];
    const way = pickWeighted(ways, prng);
    if (way !== undefined) ends.push(await way.inject());
    parts.struck.add(node);
  }
  return endAll(ends);
}

/** The administrator's actions that may hit any one node, or the leader. One with `stop` needs its node alive, and is left out. */
export function commandsFor(
  { run: { subject, plan }, faults }: TrialParts,
  shape: 'one' | 'leader',
): readonly string[] {
  const actions = subject.system.systemKind === 'servers' ? faultActionsOf(subject.system) : {};
  return Object.entries(actions)
    .filter(([, { stop, shapes }]) => stop === undefined && (shapes?.includes(shape) ?? true))
    .map(([name]) => name)
    .filter((name) => plan.nodes.every((node) => faults.allows(node, name)));
}

/** Does not wait for the action's end. */
export async function runCommand({ faults }: TrialParts, node: NodeId, name: string): Promise<void> {
  const end = await faults.inject({ kind: 'command', node, name });
  await end();
}
