/** Ends the faults of a run. */

import { begin } from '../../../../nemesis/target/records.ts';
import type { Trouble } from '../../../../nemesis/target/primitive-faults.ts';
import { untilNodesAreBack } from '../../../cluster/node-starts.ts';
import type { Run } from '../run.ts';

/** The `lasting` faults begin within the healing, so that the time to recover counts from their start. */
export async function heal({ cluster, faults, timeouts, emit }: Run, lasting: readonly Trouble[]): Promise<void> {
  emit({ kind: 'phase', phase: 'heal' });
  await faults.nemesis.heal(async () => {
    if (lasting.length > 0 && cluster.faults.isBack !== undefined)
      await untilNodesAreBack(cluster, timeouts.failoverMs);
    for (const fault of lasting) await begin(fault, faults.target);
  });
}
