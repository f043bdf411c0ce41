/** Summarizes a program's output, so that an error message can quote the lines that explain a crash. */

import { attempt } from './errors.ts';
import { fieldsOf, type Fields } from './json.ts';
import { withGoSignalLine, type GoSignalReport } from './native-crash.ts';
import { omitUndefined } from './omit-undefined.ts';
import {
  beginsGoroutine,
  beginsUncaught,
  continuesException,
  endsNodeReport,
  frameTextIn,
  goFrameIn,
  isGoPanic,
  isInGoDump,
  isOmittedFrames,
  namedError,
  redisCrashIn,
} from './exception-syntax.ts';

export interface Printed {
  readonly last: readonly string[];
  /** The end of the output, as it was printed. It is searched for exceptions only if the program has failed. */
  readonly tail?: string;
  /** The first line of the highest severity. Later errors often follow from it. */
  readonly error: string | null;
  /** The severity of `error`. A logged exception has that of the message before it. */
  readonly errorLevel?: number;
  /** What `error` was before the last line. */
  readonly before: string | null;
  /** The last line already has its source location appended. */
  readonly isPlaced: boolean;
  /** While Go prints the stacks of a panic: the previous line, which names a function. */
  readonly goStack?: string;
  /** Present while the output ends with Go's report of a signal. */
  readonly goSignal?: GoSignalReport | undefined;
  /** The lines that follow are the fields of an error, up to its closing brace. */
  readonly isInFields?: boolean;
  /** The error that ended the program: as the simulator knows it, or from the report of Node.js or Go at the end of the output. */
  readonly uncaught?: string;
  /** No later line can say more than `uncaught`. */
  readonly isFinal?: boolean;
  /** The first line of the error report that Node.js is printing; empty until that line arrives. */
  readonly report?: string;
  /** The features that the simulator refused. Most programs continue without them. */
  readonly refusals?: readonly string[];
}

export const nothingPrinted: Printed = { last: [], error: null, before: null, isPlaced: false };

const lastLines = 4;
/** Patterns by increasing severity. The lowest also matches harmless errors about peers that have not started yet. */
export const levels = [
  /fail|cannot|can't|could not|unable|refused|denied|exception/i,
  /\berror\b/i,
  /\bfatal\b|\bpanic\b/i,
];

export const levelOf = (line: string): number => levels.findLastIndex((level) => level.test(line));

/** Matches an exception of a JVM, once `withLine` has appended its first stack frame. */
export const jvmException = /^\S.* at [^\s()]+\((?:[\w$]+\.\w+(?::\d+)?|Native Method|Unknown Source)\)(?: ~?\[.*\])?$/;

const fieldsIn = (line: string): Fields => (line.startsWith('{') ? attempt(() => JSON.parse(line) as Fields, {}) : {});

/** The message in a JSON log line, as pino and winston write it. */
export function messageIn(line: string, fields = fieldsIn(line)): string {
  const text = fields['msg'] ?? fields['message'];
  return typeof text === 'string' && text !== '' ? text : line;
}

/** A logger's names for what is no error, for an error, and for a fatal one, with pino's numbers and MongoDB's letters. */
const loggedLevels = [
  [/^(?:trace|debug|info|notice|warn|warning|[1-4]0|[DIW]\d?)$/i, -1],
  [/^(?:err|error|50|E)$/i, 1],
  [/^(?:fatal|d?panic|crit|critical|alert|emerg|60|F)$/i, 2],
] as const;
/** A harmless level near the start of a line of text, with no word in capitals before it that could be the real one. */
const harmlessLine = /^(?:(?![A-Z]{4}).){0,60}\b(?:(?:TRACE|DEBUG|INFO)\b|level=(?:trace|debug|info)\b)/;
/** What `readLine` appends. It is no part of a failure's class, since it often has addresses and paths. */
export const errorField = / \(its error: .*\)$/;

function levelNameIn(fields: Fields): string {
  const name = fields['level'] ?? fields['severity'] ?? fields['@level'] ?? fields['s'] ?? null;
  return typeof name === 'object' ? '' : String(name);
}

/** The text to quote, and its index in `levels`. A level that the logger has written counts more than the words. */
function readLine(text: string): { readonly line: string; readonly level: number } {
  const fields = fieldsIn(text);
  const message = messageIn(text, fields);
  const name = levelNameIn(fields);
  const [, logged] = loggedLevels.find(([names]) => names.test(name)) ?? [];
  const level = logged ?? (harmlessLine.test(message) ? -1 : levelOf(message));
  const error = fields['error'] ?? fields['err'];
  const cause = fieldsOf(error)['message'] ?? error;
  if (typeof cause !== 'string' || message === text || message.includes(cause)) return { line: message, level };
  return { line: `${message} (its error: ${cause.replaceAll(/[\s|]+/g, ' ').slice(0, messageMax)})`, level };
}

/** The word, or the letter with which etcd, Tarantool, glog and Redis mark a warning or an error. */
const warningMark = /\b(?:warn|warning|Warning|WARN|WARNING)\b|(?:^| )[WE](?:>| \||\d{4} )|^\d+:[MSCX] .{0,30} # /;

/** The message of a line that warns of something or reports an error; null for any other, and for the simulator's own. */
export function warningIn(text: string): string | null {
  const { line, level } = readLine(text);
  if (refusal.test(line) || simulatorNotice.test(line)) return null;
  const fields = fieldsIn(text);
  const isMarked = /^(?:warn|warning|40|W)$/i.test(levelNameIn(fields)) || warningMark.test(line.slice(0, 80));
  return level >= 0 || isMarked ? line : null;
}

/** The first frame outside Go's runtime locates the panic. */
function withGoStack(printed: Printed, line: string): Printed {
  const { goStack = '', ...plain } = printed;
  const frame = goFrameIn(line, goStack);
  if (frame === null && !isInGoDump(line)) return summarize(plain, line);
  const { last, error, isPlaced } = printed;
  if (frame === null || isPlaced || frame.isRuntime) return { ...printed, goStack: line };
  const found = last.findLastIndex(isGoPanic);
  if (found < 0) return { ...printed, isPlaced: true };
  const placed = `${last[found] ?? ''} at ${frame.plainName} (${frame.file})`;
  return {
    ...printed,
    last: [...last.slice(0, found), placed],
    error: error === last[found] ? placed : error,
    uncaught: placed,
    isPlaced: true,
  };
}

const nonEmpty = (text: string | undefined): string | undefined => (text === '' ? undefined : text);

/** The last line that names an error, with the lines after it. */
function lastErrorIn(lines: readonly string[]): string | undefined {
  const first = lines.findLastIndex((line) => namedError.test(line));
  return first < 0 ? undefined : lines.slice(first).join(' ');
}

/** Lines that the simulator writes into a program's log. */
const refusal = /^the program gets an error for (.+)$/;
export const simulatorNotice = /^.+ differs in the simulator: |^\S+ stands in for (?:the native addon of |node:)/;
/** What package managers and `go run` print after the program has ended. */
const epilogue = /^(?:npm (?:error|ERR!)|\s*ELIFECYCLE\b|error Command failed|info Visit |exit status \d+$)/;

/** Enough for a long backtrace. The tail is cut only at twice this length, since cutting copies it. */
const tailLength = 32_000;

export function withLine(printed: Printed, text: string): Printed {
  if (printed.isFinal === true) return printed;
  const tail = `${printed.tail ?? ''}${text}\n`;
  const goSignal = withGoSignalLine(printed.goSignal, text);
  return { ...summarize(printed, text), goSignal, tail: tail.length > 2 * tailLength ? tail.slice(-tailLength) : tail };
}

function summarize(printed: Printed, text: string): Printed {
  const { line, level } = readLine(text);
  const cause = redisCrashIn(line);
  if (cause !== undefined) return { ...printed, uncaught: cause, isFinal: true };
  if (printed.goStack !== undefined) return withGoStack(printed, line);
  if (beginsGoroutine(line)) {
    const panic = printed.last.findLast(isGoPanic);
    return withGoStack({ ...printed, ...omitUndefined({ uncaught: panic }) }, line);
  }
  const [, refused] = refusal.exec(line) ?? [];
  if (refused !== undefined) return { ...printed, refusals: [...(printed.refusals ?? []), refused] };
  if (simulatorNotice.test(line) || (printed.uncaught !== undefined && epilogue.test(line))) return printed;
  if (printed.isInFields === true && /^[\s}]/.test(line)) return { ...printed, isInFields: !line.startsWith('}') };
  if (line.trim() === '' || isOmittedFrames(line)) return printed;
  if (endsNodeReport(line)) {
    return { ...printed, ...omitUndefined({ uncaught: nonEmpty(printed.report) ?? lastErrorIn(printed.last) }) };
  }
  const opensFields = /^(?:\s+at |\[\w*Error\b).* \{$/.test(line);
  const next = withEntry(printed, opensFields ? line.slice(0, -2) : line, level);
  return { ...next, isInFields: opensFields, ...omitUndefined({ refusals: printed.refusals }) };
}

/** Reduces an error and its stack as `withLine` does: to the first line, with its source location. */
export function errorLine(text: string): string {
  const lines = text.split('\n');
  let printed: Printed = { ...nothingPrinted, report: '' };
  for (const line of lines) if (!printed.isPlaced) printed = withLine(printed, line);
  return nonEmpty(printed.report) ?? lines[0] ?? '';
}

const messageMax = 300;
/** Only the first line of a multi-line message counts, unless it ends inside a quoted string. */
const continued = (first: string, line: string): string =>
  first.split('"').length % 2 === 0 && first.length < messageMax ? `${first} ${line}` : first;

function withEntry(printed: Printed, line: string, level: number): Printed {
  const { last, error, before, report } = printed;
  const { errorLevel = levelOf(error ?? '') } = printed;
  const previous = last.at(-1);
  if (previous !== undefined) {
    // Keep only the first stack frame that is not in Node or a JavaScript built-in.
    const location = frameTextIn(line);
    if (location !== undefined) {
      if (printed.isPlaced || location.includes('node:') || location.endsWith('(<anonymous>)')) return printed;
      const placed = `${previous} at ${location}`;
      const reported = omitUndefined({ report: report && `${report} at ${location}` });
      // A JVM's logger prints a message, its exception, and then the causes. Each says more than the one before.
      const explainsError = jvmException.test(placed) && error === last.at(-2);
      return {
        last: last.with(-1, placed),
        error: error === previous || explainsError ? placed : error,
        errorLevel,
        before,
        isPlaced: true,
        ...reported,
      };
    }
    // A caret line: the previous line was source code, and the one before that its location.
    if (/^\s*\^+$/.test(line)) {
      const kept = /:\d+$/.test(last.at(-2) ?? '') ? -2 : -1;
      // The message of a failed assertion may have a caret line too.
      const reported = kept === -1 && report && !printed.isPlaced ? report : '';
      return { last: last.slice(0, kept), error: before, before, isPlaced: false, report: reported };
    }
  }
  const isWorse = level > errorLevel;
  // The report ends after its stack.
  const reported =
    report === '' ? line : report === undefined || printed.isPlaced ? undefined : continued(report, line);
  const all = [...last, line].slice(-lastLines);
  return {
    last: all,
    error: isWorse ? line : error,
    errorLevel: Math.max(errorLevel, level),
    before: error,
    isPlaced: false,
    ...omitUndefined({ report: reported }),
  };
}

/** Forwards the lines of a program, and also collects them. */
export function keptLines(onLine: (text: string) => void, isQuiet = false) {
  const lines: string[] = [];
  return {
    line(text: string): void {
      lines.push(text);
      if (!isQuiet) onLine(text);
    },
    text: (): string => lines.join('\n'),
  };
}

/** The name of the crash of a simulated node that has exceeded its memory limit. */
export const outOfMemory = 'out of memory';

/** Follows the exit code in the message of a crash. */
export const whileStarting = ' while it was still starting';

/** A program's output since its latest error began. Earlier errors were handled, since the program kept running. */
export interface RecentOutput {
  readonly printed: Printed;
  /** The time of its last line, in ms. */
  readonly atMs: number;
  /** The error has ended a thread. The process may live on for long, until its other threads have ended. */
  readonly isUncaught: boolean;
}

/** Lines with a longer pause between them are about different events. */
export const pauseMs = 20;
/** If a program runs silently for longer than this, its last output does not explain its exit. */
export const staleMs = 1_000;

export function withRecentOutput(recent: RecentOutput | null, text: string, atMs: number): RecentOutput {
  const { line, level } = readLine(text);
  const isErrorLine = !refusal.test(line) && /^\S/.test(line) && (level >= 0 || namedError.test(line));
  const gapMs = atMs - (recent?.atMs ?? -Infinity);
  const isUncaught = beginsUncaught(line);
  if (recent?.isUncaught === true) {
    const isOfReport = gapMs <= pauseMs || (gapMs <= staleMs && continuesException(line));
    if (isOfReport) return { ...recent, printed: withLine(recent.printed, text), atMs };
    if (!isErrorLine && !isUncaught) return recent;
  }
  const isNew = isUncaught || gapMs > (isErrorLine ? pauseMs : staleMs);
  return { printed: withLine(isNew || recent === null ? nothingPrinted : recent.printed, text), atMs, isUncaught };
}
