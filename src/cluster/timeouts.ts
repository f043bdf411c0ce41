/** Timeouts that last longer while the machine is starved of CPU time. On a virtual clock they are exact. */

import { realClock, type Clock } from './clock.ts';

/** The length for a timeout of `ms` that began at `fromMs`. */
export const stretched = (clock: Clock, ms: number, fromMs = clock.now()): number =>
  ms * (clock.slowdownSince?.(fromMs) ?? 1);

/** Gives the time at which a timeout expires, as far as is known yet. */
export type Deadline = () => number;

export function deadlineIn(clock: Clock, ms: number): Deadline {
  const fromMs = clock.now();
  return () => fromMs + stretched(clock, ms, fromMs);
}

/** Returns a function that says whether a timeout that begins now has expired. */
export function startTimeout(clock: Clock, ms: number): () => boolean {
  const deadline = deadlineIn(clock, ms);
  return () => clock.now() >= deadline();
}

/** Runs `action` with the length of a timeout on the real clock, when that has expired. The returned function cancels it. */
export function onTimeout(ms: number, action: (lengthMs: number) => void): () => void {
  const fromMs = realClock.now();
  let cancel = (): void => undefined;
  const wait = (waitedMs: number, totalMs: number): void => {
    // Timers run before I/O. If this process was held up, the response may be there already.
    cancel = realClock.after(totalMs - waitedMs, () => {
      const immediate = setImmediate(() => {
        const neededMs = stretched(realClock, ms, fromMs);
        if (neededMs < totalMs + 1) action(neededMs);
        else wait(realClock.now() - fromMs, neededMs);
      });
      cancel = () => clearImmediate(immediate);
    });
  };
  wait(0, ms);
  return () => cancel();
}
