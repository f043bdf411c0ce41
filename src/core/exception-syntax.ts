/**
 * Parses the lines in which a JVM, Go, Rust, Python and Node.js report exceptions and panics. Crash classes, warnings about
 * logged exceptions and reports all read them here, so that they agree on what a program has printed.
 */

import { jvmFrame, type StackFrame } from './stacks.ts';

/** Matches the type of an exception. */
export const namedError = /[a-zA-Z](?:Error|Exception)\b/;

const causedBy = 'Caused by: ';
export const withoutCausedBy = (line: string): string =>
  line.startsWith(causedBy) ? line.slice(causedBy.length) : line;

const exceptionLine = /(?<![\w$.])(?:[\w$]+\.)*((?:[A-Z][\w$]*)?(?:Exception|Error))(?: \[\w+\])?(?:: .*)?$/;
const loggedPanic = /\bpanic(?:ked)?\b.*/i;
const rustPanic = /^thread '.*panicked at (?:'(.*)', )?(\S+?:\d+):\d+/;
/** With `RUST_BACKTRACE`, numbered functions follow a panic. Several have "panic" in their names. */
const rustFrame = /^\s+(?:\d+: |at \S+\.rs:)/;

/** In a JVM or Python. */
export const isThreadDeath = (line: string): boolean => line.startsWith('Exception in thread ');
export const isGoPanic = (line: string): boolean => /^(?:panic|fatal error): /.test(line);
/** Since Go 1.27 the labels of its profile follow the state. */
export const beginsGoroutine = (line: string): boolean => /^goroutine \d+ .*\](?: \{.*\})?:$/.test(line);
const beginsTraceback = (line: string): boolean => line.startsWith('Traceback (most recent call last):');

/** Whether the line begins the report of an error that has ended a thread of a JVM, Python or Rust. */
export const beginsUncaught = (line: string): boolean => isThreadDeath(line) || rustPanic.test(line);

/** Whether the line begins a runtime's report of a fatal error. The simulator prints a trap of WebAssembly. */
export const beginsFatalReport = (line: string): boolean =>
  beginsUncaught(line) || isGoPanic(line) || beginsTraceback(line) || line.startsWith('fatal trap: ');

/** Whether the line can be a frame or a cause of the exception before it. */
export const continuesException = (line: string): boolean => /^\s/.test(line) || line.startsWith(causedBy);

/** Node.js ends the report of an uncaught error with its version. */
export const endsNodeReport = (line: string): boolean => /^Node\.js v\d+\.\d+\.\d+$/.test(line);

/** A JVM prints this in place of the frames that a cause shares with its exception. */
export const isOmittedFrames = (line: string): boolean => /^\s+\.\.\. \d+ (?:more|common frames omitted)$/.test(line);

/** Whether the line stands between the frames of one stack. */
export const isBetweenFrames = (line: string): boolean =>
  /^\s+Suppressed: |^\t+Caused by: |^\S+\(.*\)$|^\[signal /.test(line);

/** Whether the line stands between the frames of Go's dump of all goroutines. */
export const isInGoDump = (line: string): boolean => /^(?:$|goroutine |created by |\.\.\.|\S+\(.*\)$)/.test(line);

export type ExceptionStart =
  /** `text` is the line from the type on. */
  | { readonly format: 'stack'; readonly type: string; readonly text: string }
  /** Since Rust 1.73, the message is on the next line. */
  | { readonly format: 'rust'; readonly message: string | undefined; readonly frame: StackFrame }
  | { readonly format: 'python' };

export function exceptionStartIn(line: string): ExceptionStart | null {
  if (!/exception|error|panic|traceback/i.test(line) || rustFrame.test(line)) return null;
  const [, message, location] = rustPanic.exec(line) ?? [];
  if (location !== undefined) return { format: 'rust', message, frame: frame('', location, false) };
  if (beginsTraceback(line)) return { format: 'python' };
  const [text, type = 'panic'] = exceptionLine.exec(line) ?? loggedPanic.exec(line) ?? [];
  return text === undefined ? null : { format: 'stack', type, text };
}

export function causeIn(line: string): { readonly type: string; readonly text: string } | null {
  const [text, type = ''] = (line.startsWith(causedBy) ? exceptionLine.exec(line) : null) ?? [];
  return text === undefined ? null : { type, text };
}

/** The type of the exception in the last line of a traceback. */
export const pythonTypeIn = (line: string): string | undefined => /^(?:\w+\.)*(\w+)(?::|$)/.exec(line)?.[1];

/** The line of a crash report of Redis or Valkey that gives the cause. Hundreds follow, which all reports share. */
export const redisCrashIn = (line: string): string | undefined =>
  /^\d+:[MSX] .*? # (?:==> )?(Guru Meditation: .*|\S+ '.*' is not true|\w+ \S+ crashed by signal: \d+)/.exec(line)?.[1];

const frame = (name: string, path: string, isRuntime: boolean): StackFrame => ({
  function: name,
  at: path.replace(/.*\//, ''),
  ...(isRuntime && { isRuntime }),
});

/** A frame of a JVM or Node.js as it was printed, without its `at`. */
export const frameTextIn = (line: string): string | undefined => /^\s+at (.+)$/.exec(line)?.[1];

/** Go prints a function, and its file on the next line. */
export function goFrameIn(line: string, previous: string) {
  const [, file] = /^\t(\S+:\d+)(?: |$)/.exec(line) ?? [];
  if (file === undefined) return null;
  const name = previous.replace(/\([^()]*\)$/, '');
  // `main.(*Store).put` becomes `main.Store.put`.
  const plainName = name.replaceAll(/[(*)]/g, '');
  return { name, plainName, file, isRuntime: /^(?:panic$|(?:runtime|internal|sync)[./])/.test(name) };
}

/** A frame of a JVM, Node.js or Go. */
export function frameIn(line: string, previous: string): StackFrame | null {
  const [, method, source = ''] = /^\s+at ([^\s(]+)\(([^)]*)\)/.exec(line) ?? [];
  if (method !== undefined) return jvmFrame(method, source);
  const [, name = '', script] = /^\s+at (?:async )?(?:(.+) \()?(\S+:\d+):\d+\)?(?: \{)?$/.exec(line) ?? [];
  if (script !== undefined) return frame(name, script, script.startsWith('node:'));
  const go = goFrameIn(line, previous);
  if (go?.file.includes('.go:') !== true) return null;
  return frame(go.name.replace(/.*\//, ''), go.file, go.isRuntime || go.name.startsWith('created by '));
}

export function pythonFrameIn(line: string): StackFrame | null {
  const [, file, number = '', name = ''] = /^\s+File "(.*)", line (\d+), in (.*)/.exec(line) ?? [];
  if (file === undefined) return null;
  return frame(name, `${file}:${number}`, /\/lib\/python[\d.]+\/(?!\w+-packages)/.test(file));
}
