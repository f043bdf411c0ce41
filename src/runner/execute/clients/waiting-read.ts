/**
 * A read that waits at a closed port, so that it is among the first calls of a server that starts. Its attempts have no
 * effect, so they are one operation of the history.
 */

import type { Clock } from '../../../cluster/clock.ts';
import type { Completion } from '../../../workloads/workload.ts';

/** It then fails like any other call, and frees its client. */
export const waitsForMs = 1000;
/** At an open port, with pauses that double. A standby would refuse them all. */
const refusalsMax = 8;
/** A look at the port costs far less than an attempt. */
const looksPerRetry = 4;

export interface WaitingRead {
  readonly clock: Clock;
  readonly send: () => Promise<Completion>;
  /** The pause between two attempts at a closed port. */
  readonly retryMs: number;
  /** Undefined where only an attempt shows it. */
  readonly isListening: () => boolean | undefined;
  /** Its client was killed, or the run has ended. */
  readonly isAbandoned: () => boolean;
}

export async function sendUntilServed({
  clock,
  send,
  retryMs,
  isListening,
  isAbandoned,
}: WaitingRead): Promise<Completion> {
  const endMs = clock.now() + waitsForMs;
  const isOver = (): boolean => clock.now() >= endMs || isAbandoned();
  while (isListening() === false && !isOver()) await clock.sleep(retryMs / looksPerRetry);
  let completion = await send();
  // Without a view of the port, the first error is taken for that of a closed one.
  const closed = isListening() === undefined ? completion.error : undefined;
  for (let refusals = 0; completion.type === 'fail' && refusals < refusalsMax && !isOver();) {
    if (completion.error !== closed) refusals++;
    await clock.sleep(retryMs * 2 ** refusals);
    if (!isAbandoned()) completion = await send();
  }
  return completion;
}
