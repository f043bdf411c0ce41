/** Ctrl-C: the first ends the run and keeps its data, the second ends the process at once. */

import { exitCodes } from '../core/errors.ts';
import { clewCommand } from '../core/shell.ts';

/** A signal stopped the command before it had a result. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
}

const allSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const errorEvents = ['uncaughtException', 'unhandledRejection'] as const;

/**
 * npm forwards a Ctrl-C that the terminal has already sent to this process. Two signals within this time count as one.
 */
const sameMs = 300;

/** Time limit for cleanup after an uncaught error: the code that would react to the abort may be what broke. */
const cleanUpMs = 10_000;

/**
 * Runs `body` with a signal that aborts at the first SIGINT, SIGTERM or SIGHUP. A second one exits at once with code
 * 255. An aborted body without a result rejects with the signal's reason, an Interrupted. An uncaught error also
 * aborts, so that the cluster is removed, and is rethrown afterwards. Signals that are not in `signals` end the process.
 */
export async function interruptible<T>(
  body: (signal: AbortSignal) => Promise<T>,
  say: (line: string) => void,
  signals: readonly NodeJS.Signals[] = allSignals,
): Promise<T> {
  const controller = new AbortController();
  const uncaught: unknown[] = [];
  const late = Promise.withResolvers<never>();
  let firstAt = 0;

  const onSignal = (name: NodeJS.Signals): void => {
    const now = performance.now();
    if (firstAt === 0) {
      firstAt = now;
      say(`interrupted by ${name}: cleaning up and keeping the results so far; interrupt again to exit immediately`);
      controller.abort(new Interrupted(`interrupted by ${name}`));
    } else if (now - firstAt >= sameMs) {
      say(`${name} again: exiting immediately; "${clewCommand()} doctor --clean" removes what is left`);
      process.exit(exitCodes.crash);
    }
  };
  const onUncaught = (thrown: unknown): void => {
    uncaught.push(thrown);
    controller.abort(thrown);
    setTimeout(() => late.reject(thrown), cleanUpMs).unref();
  };

  for (const name of signals) process.on(name, onSignal);
  for (const name of errorEvents) process.on(name, onUncaught);
  try {
    const result = await Promise.race([body(controller.signal), late.promise]);
    if (uncaught.length > 0) throw uncaught[0];
    return result;
  } finally {
    for (const name of signals) process.off(name, onSignal);
    for (const name of errorEvents) process.off(name, onUncaught);
  }
}
