/** Finds out whether a service has recovered from a trial. If it seems not to, the run's check of progress decides. */

import { isServerError } from '../../../../checkers/server-errors.ts';
import type { What } from '../../../workloads/mix.ts';
import type { Call } from '../clients/threads.ts';
import { isOk } from './source.ts';
import type { TrialParts } from './trial.ts';

/** Gives the next call of a thread; null if there is none. */
export type NextCall = (thread: number) => Promise<What | null> | What | null;

/** The pause between two rounds of calls to a service that has to recover. */
export const retryMs = 250;
/**
 * One operation may fail for this long before the check of progress begins. Together they outlast the 30 s for which
 * leases and circuit breakers commonly last.
 */
const errorsMs = 25_000;

/** One call at each node, all at once. */
export async function callAll({ run, clients }: TrialParts, caller: NextCall): Promise<readonly Call[]> {
  const calls: Call[] = [];
  for (const position of run.plan.nodes.keys()) {
    const thread = clients.threadAt(position);
    const what = thread === undefined ? null : await caller(thread);
    if (thread !== undefined && what !== null) calls.push(clients.start(thread, what));
  }
  await clients.idle();
  return calls;
}

/** Calls all nodes, with growing pauses. Resolves to whether a round was good within the time. */
async function retry(
  parts: TrialParts,
  caller: NextCall,
  withinMs: number,
  isGood: (round: readonly Call[]) => boolean,
): Promise<boolean> {
  const { time, abort } = parts.run;
  const endMs = time.nowMs() + withinMs;
  for (let ms = retryMs; !isGood(await callAll(parts, caller)); ms *= 2) {
    if (time.nowMs() >= endMs || abort.signal.aborted) return false;
    await parts.clients.sleep(Math.min(ms, endMs - time.nowMs()));
  }
  return true;
}

const settleMs = ({ run }: TrialParts): number => run.plan.progress?.settleMs ?? 0;
const anyCall =
  ({ source }: TrialParts): NextCall =>
  (thread) =>
    source.draw(thread);

/** Whether the service responds again in the time that it has to recover. */
export const recovers = (parts: TrialParts): Promise<boolean> =>
  retry(parts, anyCall(parts), settleMs(parts), (round) => round.some(isOk));

/**
 * If one of these calls got a 5xx status, and calls like it keep getting one at every node, returns what makes them.
 * Other operations, or other data, may work all the while, and would pass a check of progress with random calls.
 */
export async function lastingError(parts: TrialParts, calls: readonly Call[]): Promise<NextCall | null> {
  const failed = calls.findLast(({ completion }) => isServerError(completion));
  const caller = failed === undefined || parts.run.plan.progress === null ? null : parts.source.retrier(failed);
  if (caller === null) return null;
  const isOver = (round: readonly Call[]): boolean => !round.every(({ completion }) => isServerError(completion));
  return (await retry(parts, caller, Math.max(errorsMs, settleMs(parts)), isOver)) ? null : caller;
}
