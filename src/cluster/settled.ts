import { onTimeout } from './timeouts.ts';

class TimedOut extends Error {}

/** Whether the error, or one of its causes, comes from `within`. */
export const isTimeout = (thrown: unknown): boolean =>
  thrown instanceof TimedOut || (thrown instanceof Error && isTimeout(thrown.cause));

/** Rejects with the message `why` unless `work` settles within `ms`, or longer on a starved machine. */
export async function within<Value>(ms: number, work: Promise<Value>, why: string): Promise<Value> {
  const late = Promise.withResolvers<never>();
  const cancel = onTimeout(ms, () => late.reject(new TimedOut(why)));
  return Promise.race([work, late.promise]).finally(cancel);
}

/** Waits for all to settle, so that nothing goes on in the background, and fails with the first failure. */
export async function settled<T extends readonly unknown[]>(
  work: T,
): Promise<{ -readonly [i in keyof T]: Awaited<T[i]> }> {
  const outcomes = await Promise.allSettled(work);
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  return outcomes.map((outcome) => (outcome as PromiseFulfilledResult<unknown>).value) as {
    -readonly [i in keyof T]: Awaited<T[i]>;
  };
}
