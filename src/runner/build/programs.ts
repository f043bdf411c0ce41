/** Builds a system's programs before any run, so that compile errors appear before anything starts. */

import type { Definition } from '../../definitions/definition.ts';
import type { Settings } from '../../definitions/protocol.ts';
import { runsGo } from '../../definitions/server.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import { baseName } from '../../history/nemesis-record.ts';
import type { RequestedCampaign } from '../../store/campaign.ts';
import { featuresOf, isServerCluster } from '../resolve/features.ts';
import { isRemote } from '../resolve/remote-clusters.ts';

interface LoadedSystem {
  readonly system: Definition;
  readonly module: string;
}

/** `isNativeGo` builds Go for the simulator as a Linux program, and not as WebAssembly. */
export async function buildPrograms(
  { system, module }: LoadedSystem,
  cluster: ClusterKind | 'auto',
  settings: Settings = {},
  { isNativeGo = false } = {},
): Promise<void> {
  if (system.systemKind === 'protocol' || cluster === 'docker' || isRemote(cluster)) return;
  if (cluster === 'sim')
    await (await import('../../sim/programs/index.ts')).buildSimulated(system, module, settings, isNativeGo);
  else await (await import('../../cluster/servers/defined-programs.ts')).buildNative(system, module, settings);
}

/** Builds what the runs of a campaign need, and says how the programs run. */
export async function buildForCampaign(
  loaded: LoadedSystem,
  { settings, nodes, faults, trials, hasAllFaults }: RequestedCampaign,
) {
  const { system, module } = loaded;
  if (system.systemKind === 'protocol') return {};
  const programs = await import('../../sim/programs/index.ts');
  const hasSites = programs.hasSites(system, module, settings);
  // Most runs of a cluster in Go need its Linux build, so it gets no other unless `stall` is named.
  const needsWasm = trials === 'none' || (hasAllFaults !== true && faults?.map(baseName).includes('stall') === true);
  const isNativeGo = hasSites && !needsWasm && runsGo(system, settings) && isServerCluster(system, nodes);
  await buildPrograms(loaded, 'sim', settings, { isNativeGo });
  // A single node needs both builds, and a worker can't make one after its first run.
  const target = { system, workload: { name: '' }, nodes: 1, cluster: 'sim', isNative: hasSites } as const;
  if (trials !== 'none' && featuresOf(target).stopAtSites)
    await buildPrograms(loaded, 'sim', settings, { isNativeGo: true });
  return { hasSites, isNativeGo, hasLinuxPrograms: programs.hasLinuxPrograms(system, module, settings) };
}
