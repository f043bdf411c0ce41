/**
 * Finds the error that a program logged shortly before it gave up. Many servers end with one message for every cause, such
 * as "failed to start, see the log".
 */

import { causeOfLogLine } from './cause.ts';
import { jvmException, nothingPrinted, pauseMs, staleMs, withLine, type Printed } from './printed.ts';
import { decisiveLine, type CrashOutput } from './crash-output.ts';
import { continuesException, withoutCausedBy } from './exception-syntax.ts';

/** A line that a logger has marked as an error, and the exception that follows it. */
export interface LoggedError {
  readonly line: string;
  readonly atMs: number;
  readonly printed: Printed;
}

const errorLevel = /^(?:(?!\b(?:TRACE|DEBUG|INFO|WARN)).){0,80}?\b(?:ERROR|SEVERE|FATAL)\b\W*/;
/** Faults cause these all the time, so they would split the crashes of one bug. */
const ofNetwork = /connect|time[d ]*out|deadline|unavailable|unreachable|broken pipe/i;
const errorsMax = 20;

/** Keeps the errors that are recent at `atMs`. */
export function withLoggedErrors(errors: readonly LoggedError[], line: string, atMs: number): readonly LoggedError[] {
  if (errorLevel.test(line)) {
    const recent = errors.filter((one) => atMs - one.atMs <= staleMs).slice(0, errorsMax);
    return [...recent, { line, atMs, printed: withLine(nothingPrinted, 'error') }];
  }
  const last = errors.at(-1);
  if (last === undefined || atMs - last.atMs > pauseMs) return errors;
  // After its stack, only a cause belongs to the exception.
  const isOwn = continuesException(line) || (last.printed.last.length === 1 && /^[\w$.]+(?::|$)/.test(line));
  return errors.with(-1, {
    ...last,
    printed: isOwn ? withLine(last.printed, line) : { ...last.printed, isFinal: true },
  });
}

/** For a program whose last output was at `atMs`. */
export function firstLoggedError(errors: readonly LoggedError[], atMs: number): string | undefined {
  return errors
    .filter((one) => atMs - one.atMs <= staleMs)
    .map(({ line, printed }) => printed.last.findLast((one) => jvmException.test(one)) ?? line.replace(errorLevel, ''))
    .map(withoutCausedBy)
    .find((one) => !ofNetwork.test(one));
}

/** The subclass of a crash. Undefined if its class has the logged error already. */
export function subclassOfOutput(output: CrashOutput): string | undefined {
  const text = output.loggedError;
  // A fault strikes whatever was logged before it.
  if (output.native !== undefined) return undefined;
  if (text === undefined || decisiveLine(output)?.line.includes(text) === true) return undefined;
  // The message of an exception often has paths and ids, and its place tells it from others.
  return causeOfLogLine(jvmException.test(text) ? text.replace(/: .*(?= at \S+\()/, '') : text, /^/) || undefined;
}
