/**
 * The updates that follow the final reads. They show a system that still serves reads, but takes no more updates. Nothing
 * is overwritten before the history so far has passed its checkers.
 */

import { keysOf } from '../../../workloads/reads.ts';
import type { Run } from '../run.ts';
import { choosesCalls, type Caller } from './caller.ts';
import type { FinalClients } from './final-clients.ts';
import { hasFailed } from './final-phase.ts';
import { isLinearizable } from './recovery.ts';
import { failedKeys, retryKeys, retryUnserved } from './retries.ts';

/** A key may stay locked by an update that a fault has interrupted. */
export async function updateFailedKeys(run: Run, clients: FinalClients): Promise<void> {
  const keys = failedKeys(run);
  if (keys.length > 0) await updateAndRead(run, clients, (caller) => retryKeys(run, caller, keys));
}

/** A log may reopen read-only. */
export function updateAfterRestart(run: Run, clients: FinalClients): Promise<void> {
  const { plan, supports, watchers } = run;
  return updateAndRead(run, clients, async (caller) => {
    // The client of a protocol goes from node to node by itself.
    if (!supports.runPrograms) await caller.call({ node: plan.nodes[0] ?? '', call: watchers.service.table.isUpdate });
    await retryUnserved(run, caller);
  });
}

/** Checkers take the last reads of a key for its final state, so each key that `work` has touched is read again. Weaker models need all. */
async function updateAndRead(run: Run, clients: FinalClients, work: (caller: Caller) => Promise<void>): Promise<void> {
  const { history, watchers, abort } = run;
  if (!choosesCalls(run) || !clients.firstReads().isRepeatable || abort.signal.aborted || hasFailed(run)) return;
  const from = history.length;
  await clients.withCaller(work);
  if (history.length === from) return;
  const keys = isLinearizable(run) ? new Set(history.slice(from).flatMap(keysOf)) : watchers.keys.used;
  await clients.readAgain([...keys]);
}
