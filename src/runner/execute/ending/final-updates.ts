/**
 * The updates that follow the final reads. They show a system that still serves reads, but takes no more updates. Nothing
 * is overwritten before the history so far has passed its checkers.
 */

import { keysOf } from '../../../workloads/reads.ts';
import type { Run } from '../run.ts';
import { callAt, choosesCalls, type ClientLoad } from '../clients/requests.ts';
import { hasFailed, readAgain, type FinalReads } from './final-phase.ts';
import { isLinearizable } from './recovery.ts';
import { failedKeys, retryKeys, retryUnserved } from './retries.ts';

/** A key may stay locked by an update that a fault has interrupted. */
export async function updateFailedKeys(run: Run, load: ClientLoad, first: FinalReads): Promise<void> {
  const keys = failedKeys(run);
  if (keys.length > 0 && !load.hasEnded()) await updateAndRead(run, first, () => retryKeys(run, load, keys));
}

/** A log may reopen read-only. */
export function updateAfterRestart(run: Run, load: ClientLoad, first: FinalReads): Promise<void> {
  const { plan, supports, watchers } = run;
  return updateAndRead(run, first, async () => {
    // The client of a protocol goes from node to node by itself.
    if (!supports.runPrograms)
      await callAt(run, load, { node: plan.nodes[0] ?? '', call: watchers.service.table.isUpdate });
    await retryUnserved(run, load);
  });
}

/** Checkers take the last reads of a key for its final state, so each key that `work` has touched is read again. Weaker models need all. */
async function updateAndRead(run: Run, first: FinalReads, work: () => Promise<void>): Promise<void> {
  const { history, watchers, abort } = run;
  if (!choosesCalls(run) || !first.isRepeatable || abort.signal.aborted || hasFailed(run)) return;
  const from = history.length;
  await work();
  await run.clients.idle();
  if (history.length === from) return;
  const keys = isLinearizable(run) ? new Set(history.slice(from).flatMap(keysOf)) : watchers.keys.used;
  await readAgain(run, first, [...keys]);
}
