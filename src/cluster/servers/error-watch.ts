/** Tells the user why a wait takes long. */

import { messageOf } from '../../core/errors.ts';
import type { Clock } from '../clock.ts';

/** The first message comes after this long, and another whenever the time has doubled. */
export const slowStartMs = 10_000;

const lineMax = 200;

interface ErrorWatchOptions {
  readonly clock: Clock;
  readonly say: ((line: string) => void) | undefined;
  /** What is being waited for, as a clause. */
  readonly state: string;
  /** What the node has printed last. */
  readonly lastLine?: () => string | undefined;
}

/**
 * Returns a function that takes each error of a check that is retried, and shows some to the user.
 * A slow server also gives the same error for long, so that is no reason to give up.
 */
export function errorWatch({ clock, say, state, lastLine }: ErrorWatchOptions): (thrown: unknown) => void {
  const beganMs = clock.now();
  let hintAfterMs = slowStartMs;
  let last = { pattern: '', sinceMs: beganMs };
  return (thrown) => {
    const nowMs = clock.now();
    // Addresses, times and request numbers vary between attempts.
    const pattern = messageOf(thrown).replaceAll(/\d+/g, '0');
    if (pattern !== last.pattern) last = { pattern, sinceMs: nowMs };
    if (nowMs - beganMs <= hintAfterMs) return;
    hintAfterMs *= 2;
    const sameMs = nowMs - last.sinceMs;
    const checks = sameMs < slowStartMs / 2 ? 'the last check' : `for ${Math.round(sameMs / 1000)} s, every check has`;
    const line = lastLine?.()?.slice(0, lineMax);
    say?.(`${state}; ${checks} failed with: ${messageOf(thrown)}${line ? `; its last log line: ${line}` : ''}`);
  };
}
