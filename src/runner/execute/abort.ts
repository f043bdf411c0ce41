/** Stops a run at once: after an interrupt, at a violation that makes the rest pointless, or when the run itself breaks. */

import { RunError } from '../../core/errors.ts';

export interface Abort {
  readonly signal: AbortSignal;
  /** The run is still checked, as far as it got. */
  readonly request: () => void;
  /** The run has no verdict, and rejects with the first such error. */
  readonly fail: (error: unknown) => void;
  /** When the run was aborted, in ms since the test started; Infinity if it was not. */
  readonly atMs: () => number;
  /** Null unless `fail` was called. */
  readonly error: () => Error | null;
}

export function createAbort(interrupt: AbortSignal | undefined, nowMs: () => number): Abort {
  const controller = new AbortController();
  let atMs: number | undefined;
  let firstError: Error | null = null;
  const request = (): void => {
    atMs ??= nowMs();
    controller.abort();
  };
  if (interrupt?.aborted === true) request();
  interrupt?.addEventListener('abort', request, { once: true, signal: controller.signal });
  return {
    signal: controller.signal,
    request,
    fail(error) {
      firstError ??= error instanceof Error ? error : new RunError(String(error));
      request();
    },
    atMs: () => atMs ?? Infinity,
    error: () => firstError,
  };
}
