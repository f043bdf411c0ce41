/** Builds a system's programs before any run starts. */

import type { Definition } from '../../../systems/definition.ts';
import type { Settings } from '../../../systems/protocol.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import { isRemote } from '../resolve/remote-clusters.ts';

/** Builds the system's Go programs for this cluster, so that compile errors appear before anything starts. */
export async function buildFor(
  { system, module }: { readonly system: Definition; readonly module: string },
  kind: ClusterKind | 'auto',
  settings: Settings,
): Promise<void> {
  if (system.systemKind === 'protocol' || kind === 'docker' || isRemote(kind)) return;
  if (kind === 'sim') await (await import('../../sim/programs/kinds.ts')).buildSimulated(system, module, settings);
  else await (await import('../../sim/programs/scripts.ts')).buildNative(system, module, settings);
}
