/**
 * Names the crash of code in C or C++, also within a Go program. Its last lines are those of a crash handler, or an
 * unrelated warning.
 */

import { qualifiedName } from './demangle.ts';
import { goFrameIn, isInGoDump } from './exception-syntax.ts';

/** A frame's function is empty if the program could not name it. */
const framePatterns = [
  // libunwind and gdb: `#3  0x622340 in txn_commit+1a`
  /(?:^|\s)#\d+\s+0x[\da-f]+ in (?<name>[^\s(+]*)/,
  // backtrace_symbols: `/usr/bin/db(txn_commit+0x1a) [0x622340]`
  /(?<file>[^\s(]+)\((?<name>[^(+)]*)(?:\(.*\)[\w ]*)?(?:\+0x[\da-f]+)?\) ?\[0x[\da-f]+\]$/,
  /^(?<file>\S+?)(?<name>) ?\[0x[\da-f]+\]$/,
  // glog and Abseil: `    @     0x622340 txn_commit()`
  /^\s+@\s+0x[\da-f]+\s+(?:(?:\d+|\(unknown\))\s+)?(?<name>[^\s(]*)/,
];

interface Frame {
  readonly name: string;
  readonly isLibc: boolean;
}

export function nativeFrameIn(line: string): Frame | null {
  if (line.length > lineMax || !line.includes('0x')) return null;
  const groups = framePatterns.map((pattern) => pattern.exec(line)?.groups).find((found) => found !== undefined);
  if (groups === undefined) return null;
  const { name = '', file = '' } = groups;
  return { name: name === '??' ? '' : qualifiedName(name), isLibc: /\blib(?:c|pthread)[.-]/.test(file) };
}

const lineMax = 1000;
/** A handler may print its registers before its frames, and advice after them. */
const reportLinesMax = 80;
const framesMax = 2;

/** The kernel makes a handler return to this code. Without debugging symbols, it gets the name of a function before it. */
const trampoline = /^(?:__restore_rt|_*(?:libc_)?sigaction|killpg|_L_unlock_\d+|funlockfile)$/;
const handlerName = /backtrace|stack_?trace|crash|sig(?:nal)?_?(?:handler|fatal)|fatal_?sig|segv/i;
const abortName =
  /^(?:_*(?:GI_+)?(?:raise|gsignal|abort|pthread_kill\w*|assert\w*|libc_message|cxa_\w+)|(?:std|__cxxabiv1|__gnu_cxx)::.*)$/;

/** The first functions outside the handler, and outside the C library's way to an abort. */
function crashingFunctions(frames: readonly Frame[]): readonly string[] {
  const end = frames.findIndex(({ name }) => trampoline.test(name));
  const first = frames.findIndex(({ name, isLibc }) => isLibc && name === '');
  // The library also calls `main` and each thread, at the other end of a stack.
  const isHandled = first >= 0 && first < frames.length / 2;
  const own = frames
    .slice((end >= 0 ? end : isHandled ? first : -1) + 1)
    .filter(({ name, isLibc }) => name !== '' && !isLibc && !abortName.test(name))
    .map(({ name }) => name);
  const from = end >= 0 || isHandled ? 0 : own.findIndex((name) => !handlerName.test(name));
  return from < 0 ? [] : own.slice(from, from + framesMax);
}

const signalWords: ReadonlyMap<string, RegExp> = new Map([
  ['SIGSEGV', /\bSIGSEGV\b|segmentation fault|\bsignal:? 11\b/i],
  ['SIGBUS', /\bSIGBUS\b|\bbus error|\bsignal:? 7\b/i],
  ['SIGILL', /\bSIGILL\b|illegal instruction|\bsignal:? 4\b/i],
  ['SIGFPE', /\bSIGFPE\b|floating.point exception|\bsignal:? 8\b/i],
  ['SIGABRT', /\bSIGABRT\b|\bsignal:? 6\b/i],
]);

/** What the C and C++ libraries print before they abort. */
const abortMessage =
  /Assertion .* failed\.?$|^terminate called .*|^(?:free|malloc|realloc)\(\): .*|^double free .*|stack smashing detected/;

/** For a program whose last output does not explain its exit. */
export const noErrorPrinted = 'no error was printed';

/**
 * `SIGSEGV in txn_ack, called by txn_commit`. `how` is `code 1` or the name of a signal, and `tail` is the end of the
 * output. Undefined unless a fault or an abort has ended the program, or if only its last lines can say why.
 */
export function nativeFailure(how: string, tail: string): string | undefined {
  // A sanitizer's first line says more than its frames.
  if (tail.includes('Sanitizer')) return undefined;
  const lines = tail.trimEnd().split('\n');
  const frames = lines.map(nativeFrameIn);
  const end = frames.findLastIndex((frame) => frame !== null) + 1;
  if (end > 0 && lines.length - end <= reportLinesMax) {
    const start = frames.slice(0, end).findLastIndex((frame) => frame === null) + 1;
    // A handler usually ends with an abort or an exit, whichever signal it has caught.
    const banner = lines.slice(Math.max(0, start - reportLinesMax), start);
    const caught = banner.flatMap((line) => [...signalWords].find(([, words]) => words.test(line))?.[0] ?? []).at(-1);
    const signal = caught ?? (signalWords.has(how) ? how : undefined);
    const functions = crashingFunctions(frames.slice(start, end).filter((frame) => frame !== null));
    if (signal === undefined) return undefined;
    return functions.length === 0
      ? `${signal} in an unnamed function`
      : `${signal} in ${functions.join(', called by ')}`;
  }
  const last = lines.at(-1) ?? '';
  if (how === 'SIGABRT') return abortMessage.test(last) ? last : undefined;
  // Nothing announces a fault, so an earlier warning has nothing to do with it.
  return signalWords.has(how) && last !== '' && !/\bfatal\b|\bpanic\b/i.test(last) ? noErrorPrinted : undefined;
}

/** Go's report of a signal that is no panic. It lists all goroutines, so its start is often before the kept output. */
export interface GoSignalReport {
  readonly signal: string;
  /** The first function outside Go's runtime. */
  readonly inFunction: string | null;
  readonly previousLine: string;
}

/** The lines before the goroutines, the registers after them, and the last line of `go run`. */
const goSignalDetail = /^(?:PC=0x|signal arrived |instruction bytes: |\w+ +0x[\da-f]+$|-----$|exit status \d+$)/;

/** Follows such a report line by line. Any other line ends it, since the program that crashed was then a child. */
export function withGoSignalLine(report: GoSignalReport | undefined, line: string): GoSignalReport | undefined {
  const [, signal = ''] = /^(SIG[A-Z]+): [a-z]/.exec(line) ?? [];
  if (signalWords.has(signal)) return { signal, inFunction: null, previousLine: line };
  if (report === undefined) return undefined;
  const frame = goFrameIn(line, report.previousLine);
  if (frame === null && !isInGoDump(line) && !line.startsWith('\t') && !goSignalDetail.test(line)) return undefined;
  const isOwn = frame?.isRuntime === false && !frame.name.startsWith('created by ');
  const inFunction = report.inFunction ?? (isOwn ? frame.plainName : null);
  return { ...report, inFunction, previousLine: line };
}

export const describeGoSignal = ({ signal, inFunction }: GoSignalReport): string =>
  `${signal} in ${inFunction ?? 'an unnamed function'}`;
