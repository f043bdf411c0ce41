/** The output that explains why a program failed, as a record. A crash's message and its class are both derived from it. */

import { beginsFatalReport, namedError, withoutCausedBy } from './exception-syntax.ts';
import { describeException, exceptionsIn } from './logged-exceptions.ts';
import { describeGoSignal, nativeFailure, noErrorPrinted } from './native-crash.ts';
import { omitUndefined } from './omit-undefined.ts';
import { errorField, jvmException, levelOf, levels, staleMs, type Printed, type RecentOutput } from './printed.ts';

export interface CrashOutput {
  readonly last: readonly string[];
  /** The first line of the highest severity, unless it is among `last`. */
  readonly firstError?: string;
  /** The error that is known to have ended the program, with its place. */
  readonly uncaught?: string;
  /** A panic of Rust or an exception of Python, with its place. No single line has both. */
  readonly exception?: string;
  /** The signal and the first functions of a program in C or C++; see `nativeFailure`. */
  readonly native?: string;
  /** An error that was logged shortly before; see `firstLoggedError`. */
  readonly loggedError?: string;
  /** The program ran on for long after `last`. */
  readonly isStale?: true;
}

export interface ProgramFailure {
  /** A clause, such as `etcd ended by itself with code 2`. */
  readonly problem: string;
  readonly output: CrashOutput;
}

export function crashOutput(printed: Printed): CrashOutput {
  const { last, error, uncaught } = printed;
  if (uncaught !== undefined) return { last, uncaught };
  const firstError = error === null || last.includes(error) ? undefined : error;
  return { last, ...omitUndefined({ firstError, exception: fatalException(printed) }) };
}

/** For a program that exited at `nowMs`: only the output that may explain the exit. */
export function outputAtExit(printed: Printed, recent: RecentOutput | null, nowMs: number): CrashOutput {
  if (printed.uncaught !== undefined || recent === null || printed.last.length === 0) return crashOutput(printed);
  const isRecent = (recent.isUncaught || nowMs - recent.atMs <= staleMs) && recent.printed.last.length > 0;
  return isRecent ? crashOutput(recent.printed) : { last: printed.last, isStale: true };
}

const nativeFailureIn = (how: string, { goSignal, tail = '' }: Printed): string | undefined =>
  goSignal === undefined ? nativeFailure(how, tail) : describeGoSignal(goSignal);

/** Adds what a fault or an abort shows, unless a runtime has reported its own error. `how` is as in `isAbnormalExit`. */
export function withNativeFailure(output: CrashOutput, how: string, printed: Printed): CrashOutput {
  if ((output.uncaught ?? output.exception ?? output.isStale) !== undefined) return output;
  return { ...output, ...omitUndefined({ native: nativeFailureIn(how, printed) }) };
}

/** A server may raise one of these signals to shut down normally. */
const stopSignals = ['SIGTERM', 'SIGINT'];

/** Whether a signal, an uncaught error or a panic has ended the program. `how` is `code 0` or the name of a signal. */
export function isAbnormalExit(how: string, printed: Printed): boolean {
  if (how === 'code 0' || stopSignals.includes(how)) return false;
  if (!how.startsWith('code ') || (printed.uncaught ?? fatalException(printed)) !== undefined) return true;
  // A signal's handler may end the program with an ordinary exit code.
  if (nativeFailureIn(how, printed) !== undefined) return true;
  return printed.last.some(beginsFatalReport) || exceptionsIn(printed.tail ?? '').some(({ isUncaught }) => isUncaught);
}

/** Later panics often follow from the first, as at a poisoned lock. Python does not say that its main thread has died. */
function fatalException({ tail = '', last }: Printed): string | undefined {
  const all = exceptionsIn(tail).filter(({ format }) => format !== 'stack');
  const fatal =
    all.find(({ isUncaught }) => isUncaught) ?? all.findLast(({ text }) => last.some((line) => line.startsWith(text)));
  return fatal && describeException(fatal);
}

/** Quotes the output, as the end of a sentence about the program. */
export function describeOutput({ last, firstError, uncaught, exception, native, isStale }: CrashOutput): string {
  if (native !== undefined && native !== noErrorPrinted) return native;
  if (uncaught !== undefined) return `its uncaught error: ${uncaught}`;
  if (last.length === 0) return 'it has printed nothing';
  if (isStale === true || native === noErrorPrinted) return `its earlier output: ${last.join(' | ')}`;
  const first = exception ?? firstError;
  return `${first === undefined ? '' : `its first error: ${first}; `}its last words: ${last.join(' | ')}`;
}

export const describeFailure = ({ problem, output }: ProgramFailure): string => `${problem}: ${describeOutput(output)}`;

export const quoted = (printed: Printed): string => describeOutput(crashOutput(printed));

/** Matches the source location that `withLine` appends to an error: a named function, or a file and line. */
export const placeAtEnd =
  / at (?:async )?(?:(?<name>[^\s()]+)(?: \[as [^\]]+\])? \((?:[^()]*:[\d#]+|<anonymous>)\)|(?<file>[^\s()]+:[\d#]+):[\d#]+)$/;

/**
 * The line that explains the failure: the uncaught error, or else the first line of the highest severity. `isError` is
 * false if no line looks like an error; `line` is then just the last one. Null if the program printed nothing.
 */
export function decisiveLine(output: CrashOutput, { withErrorField = false } = {}) {
  const known = output.uncaught ?? output.exception ?? output.native ?? (output.isStale && noErrorPrinted);
  if (known !== undefined) return { line: known, isError: known !== noErrorPrinted };
  if (output.last.length === 0) return null;
  const kept = (line: string): string => (withErrorField ? line : line.replace(errorField, ''));
  const first = output.firstError && kept(output.firstError);
  const lines = output.last.map(kept);
  // A JVM prints the root cause last, and may log its shutdown after that.
  const rootCause = [first ?? '', ...lines].findLast((line) => jvmException.test(line));
  if (rootCause !== undefined) return { line: withoutCausedBy(rootCause), isError: true };
  const thrown = lines.findLastIndex((line) => placeAtEnd.test(line));
  if (thrown >= 0) {
    // A multi-line error has its location after its last line.
    const begin = lines.findLastIndex((line, i) => i <= thrown && namedError.test(line));
    const location = begin < 0 || begin === thrown ? '' : (placeAtEnd.exec(lines[thrown] ?? '')?.[0] ?? '');
    return { line: `${lines[begin < 0 ? thrown : begin] ?? ''}${location}`, isError: true };
  }
  const severity = (line: string): number => (namedError.test(line) ? levels.length : levelOf(line));
  const worst = Math.max(...lines.map(severity));
  if (worst < 0) return { line: first ?? lines.at(-1) ?? '', isError: first !== undefined };
  return { line: lines.find((line) => severity(line) === worst) ?? '', isError: true };
}

// A trace has a crash only as its sentence, as all files had up to 0.7.0. So these patterns never change.
const knownEnd = /^(?<problem>[^]*?): its (?:uncaught error: (?<uncaught>[^]*)|earlier output: [^]*)$/;
const lastOutput = /^(?<problem>[^]*?): (?:its first error: (?<firstError>[^]*?); )?its last words: (?<last>[^]*)$/;

/** `Crash.program`. It takes each ` | ` within a line for the end of that line. Null if the message quotes no output. */
export function programFailureOf(message: string): ProgramFailure | null {
  const { problem, uncaught, firstError, last } = (knownEnd.exec(message) ?? lastOutput.exec(message))?.groups ?? {};
  if (problem === undefined) return null;
  if (last !== undefined) return { problem, output: { last: last.split(' | '), ...omitUndefined({ firstError }) } };
  return { problem, output: uncaught === undefined ? { last: [], isStale: true } : { last: [], uncaught } };
}

/** Adds to a crash that was stored as its sentence what its class depends on. */
export const withProgram = <Stored extends { readonly message: string; readonly program?: ProgramFailure }>(
  crash: Stored,
): Stored => ({
  ...omitUndefined({ program: programFailureOf(crash.message) ?? undefined }),
  ...crash,
});
