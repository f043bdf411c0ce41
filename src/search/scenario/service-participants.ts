/** The cluster for a service's scenario: servers and their dependencies on simulated machines. */

import { fileURLToPath } from 'node:url';
import { faultKindsOf } from '../../../nemesis/index.ts';
import type { DiskImage, Json, NodeId } from '../../definitions/protocol.ts';
import { lacksHere, settingsHere } from '../../definitions/server.ts';
import { definedIn } from '../../definitions/define.ts';
import { buildSimulated, simulatedServices } from '../../sim/programs/index.ts';
import { messageOf, UsageError } from '../../core/errors.ts';
import { loadSimulated } from '../../runner/resolve/extensions.ts';
import type { MakeParticipants } from './participants.ts';
import type { ScenarioSettings, ServiceScenarioOptions } from './scenario-options.ts';

const noDisk: DiskImage = { values: new Map(), logs: new Map() };

/** Each limit of a stand-in is printed once in a process, not for each seed. */
const warnings = new Set<string>();

/** Loads the module of the system. A UsageError where there is none, or where its programs can't be simulated. */
export async function serviceParticipants(
  options: ServiceScenarioOptions,
  settings: ScenarioSettings,
): Promise<MakeParticipants> {
  const { system } = options;
  checkOptions(options);
  const module = await moduleOf(options);
  const { ids, needs, seed, simulator } = settings;
  const chosen = settingsHere(system, options.settings ?? {});
  for (const limit of lacksHere(system, chosen)) {
    if (!warnings.has(limit)) process.emitWarning(limit);
    warnings.add(limit);
  }
  return ({ idiom, onStep }) => {
    const cluster = simulatedServices({
      deployment: { system, module, mutant: null, settings: chosen },
      runId: 'scenario',
      nodes: [...ids, ...needs],
      seed,
      directory: null,
      simulator,
      onStep,
    });
    const up = new Set<NodeId>();
    const probes = new Map<NodeId, Map<string, Json>>(cluster.nodes.map((node) => [node, new Map<string, Json>()]));
    cluster.onEvent(({ node, kind, name, detail = null }) => {
      if (kind === 'start') up.add(node);
      // Another of its programs may still run.
      else if (kind === 'exit' && !cluster.isUp(node)) up.delete(node);
      else if (kind === 'probe') probes.get(node)?.set(name, detail);
    });
    return {
      cluster,
      isUp: (node) => up.has(node),
      serves: cluster.listens,
      timeoutMs: cluster.clients?.answersWithinMs ?? 0,
      // Clients do only what the scenario says.
      faultKinds: faultKindsOf(system).filter(({ name }) => name !== 'client'),
      protocol: null,
      crashText: ({ name, detail }) => (typeof detail === 'string' ? `${name}; ${detail}` : name),
      look: (node) => idiom.look({ state: null, probes: probes.get(node) ?? new Map(), disk: noDisk }),
    };
  };
}

/** Rejects protocol-only options, which untyped callers may pass. */
function checkOptions({ system: { name }, ...others }: ServiceScenarioOptions): void {
  const instead = {
    mutant: 'choose its programs by settings',
    disks: 'let `files` or `prepare` of the system write files',
    still: 'advance time with t.runFor and t.until',
  };
  for (const [option, way] of Object.entries(instead)) {
    if ((others as Readonly<Record<string, unknown>>)[option] === undefined) continue;
    throw new UsageError(`the option ${option} is for protocols, and ${name} runs servers: ${way}`);
  }
}

export async function moduleOf({ system, module: given, settings }: ServiceScenarioOptions): Promise<string> {
  const place = given ?? (system as { readonly [definedIn]?: string })[definedIn];
  const way = `its simulated clients need a module that exports the system as "system"`;
  if (place === undefined) {
    throw new UsageError(`can't tell where ${system.name} was defined: ${way}; pass its path in the option "module"`);
  }
  const path = place.startsWith('file:') ? fileURLToPath(place) : place;
  const loaded = await loadSimulated(path, settings).catch((thrown: unknown) => {
    throw new UsageError(`can't play ${system.name}, because ${way}: ${messageOf(thrown)}`, { cause: thrown });
  });
  if (loaded.system.systemKind === 'servers') await buildSimulated(loaded.system, loaded.module, settings ?? {});
  if (loaded.system.name === system.name) return loaded.module;
  throw new UsageError(`${path} exports ${loaded.system.name}, not ${system.name}: ${way}`);
}
