/** Finds exceptions and panics with their stacks in a program's output: of a JVM, Go, Rust, Python and Node.js. */

import { jvmFrame, type StackFrame, placeOf } from './stacks.ts';

export interface LoggedException {
  /** `stack`: its frames follow its message, as in a JVM, Go and Node.js. */
  format: 'stack' | 'rust' | 'python';
  /** `NullPointerException`, or `panic`. Of a chain of exceptions, it is the root cause. */
  type: string;
  /** Its first line, from the type on. */
  text: string;
  /** The innermost comes first. */
  frames: StackFrame[];
  /** It has ended a thread. */
  readonly isUncaught: boolean;
  readonly atMs: number;
}

const lineMax = 1000;
const textMax = 300;
const framesMax = 64;
/** A message may have several lines before its stack, and other threads may print between them. */
const gapLinesMax = 5;

const threadDeath = 'Exception in thread ';
const exceptionLine = /(?<![\w$.])(?:[\w$]+\.)*((?:[A-Z][\w$]*)?(?:Exception|Error))(?: \[\w+\])?(?:: .*)?$/;
const goPanic = /\bpanic(?:ked)?\b.*/i;
const rustPanic = /^thread '.*panicked at (?:'(.*)', )?(\S+?:\d+):\d+/;
/** With `RUST_BACKTRACE`, numbered functions follow a panic. Several have "panic" in their names. */
const rustFrame = /^\s+(?:\d+: |at \S+\.rs:)/;
export const causedBy = /^Caused by: /;

/** Whether the line begins the report of an error that has ended a thread of a JVM, Python or Rust. */
export const beginsUncaught = (line: string): boolean => line.startsWith(threadDeath) || rustPanic.test(line);

/** Go prints a function, and its file on the next line. */
export function goFrameIn(line: string, previous: string) {
  const [, file] = /^\t(\S+:\d+)(?: |$)/.exec(line) ?? [];
  if (file === undefined) return null;
  const name = previous.replace(/\([^()]*\)$/, '');
  return { name, file, isRuntime: /^(?:panic$|(?:runtime|internal|sync)[./])/.test(name) };
}

const frame = (name: string, path: string, isRuntime: boolean): StackFrame => ({
  function: name,
  at: path.replace(/.*\//, ''),
  ...(isRuntime && { isRuntime }),
});

function frameIn(line: string, previous: string): StackFrame | null {
  const [, method, source = ''] = /^\s+at ([^\s(]+)\(([^)]*)\)/.exec(line) ?? [];
  if (method !== undefined) return jvmFrame(method, source);
  const [, name = '', script] = /^\s+at (?:async )?(?:(.+) \()?(\S+:\d+):\d+\)?(?: \{)?$/.exec(line) ?? [];
  if (script !== undefined) return frame(name, script, script.startsWith('node:'));
  const go = goFrameIn(line, previous);
  if (go?.file.includes('.go:') !== true) return null;
  return frame(go.name.replace(/.*\//, ''), go.file, go.isRuntime || go.name.startsWith('created by '));
}

/** All exceptions in a piece of output, in order. */
export function exceptionsIn(text: string): readonly LoggedException[] {
  const all: LoggedException[] = [];
  const reader = new ExceptionReader((exception) => void all.push(exception));
  for (const line of text.split('\n')) reader.read(line, 0);
  return all;
}

/** Reads the lines of one process. `onException` gets each exception early, and later lines complete that object. */
export class ExceptionReader {
  readonly #onException: (exception: LoggedException) => void;
  #current: LoggedException | null = null;
  #expected: 'first frame' | 'frames' | 'cause' | 'traceback' | 'message' = 'first frame';
  #previous = '';
  #gapLines = 0;

  constructor(onException: (exception: LoggedException) => void) {
    this.#onException = onException;
  }

  read(whole: string, atMs: number): void {
    const line = whole.slice(0, lineMax);
    if (this.#current === null || !this.#continue(this.#current, line)) this.#begin(line, atMs);
    this.#previous = line;
  }

  #begin(line: string, atMs: number): void {
    if (++this.#gapLines > gapLinesMax) this.#current = null;
    if (!/exception|error|panic|traceback/i.test(line) || rustFrame.test(line)) return;
    const start = (type: string, text: string, isUncaught: boolean): LoggedException => {
      this.#gapLines = 0;
      this.#expected = 'first frame';
      return (this.#current = { format: 'stack', type, text: text.slice(0, textMax), frames: [], isUncaught, atMs });
    };
    const [, message, location] = rustPanic.exec(line) ?? [];
    const [text, type = 'panic'] = exceptionLine.exec(line) ?? goPanic.exec(line) ?? [];
    if (location !== undefined) {
      const panic = start('panic', `panic: ${message ?? ''}`, true);
      panic.format = 'rust';
      panic.frames.push(frame('', location, false));
      this.#onException(panic);
      if (message === undefined) this.#expected = 'message';
      else this.#current = null;
    } else if (line.startsWith('Traceback (most recent call last):')) {
      start('', '', this.#previous.startsWith(threadDeath));
      this.#expected = 'traceback';
    } else if (text !== undefined) start(type, text, line.startsWith(threadDeath));
  }

  /** Returns whether the line belongs to the exception. */
  #continue(exception: LoggedException, line: string): boolean {
    if (this.#expected === 'traceback') this.#readTraceback(exception, line);
    else if (this.#expected === 'message') {
      exception.text += line.slice(0, textMax);
      this.#current = null;
    } else if (!this.#readStack(exception, line)) return false;
    this.#gapLines = 0;
    return true;
  }

  #readStack(exception: LoggedException, line: string): boolean {
    const [cause, type = ''] = (line.startsWith('Caused by: ') ? exceptionLine.exec(line) : null) ?? [];
    if (cause !== undefined && this.#expected !== 'first frame') {
      Object.assign(exception, { type, text: cause.slice(0, textMax) });
      this.#expected = 'cause';
      return true;
    }
    const found = frameIn(line, this.#previous);
    if (found === null) return /^\s+Suppressed: |^\t+Caused by: |^\S+\(.*\)$|^\[signal /.test(line);
    if (this.#expected === 'first frame') this.#onException(exception);
    // In Go, the frames before `panic` are those of the handler that has recovered.
    if (this.#expected === 'cause' || found.function === 'panic') exception.frames = [];
    this.#expected = 'frames';
    if (exception.frames.length < framesMax) exception.frames.push(found);
    return true;
  }

  /** Python prints the outermost frame first, and the exception last. */
  #readTraceback(exception: LoggedException, line: string): void {
    const [, file, number = '', name = ''] = /^\s+File "(.*)", line (\d+), in (.*)/.exec(line) ?? [];
    if (file !== undefined) {
      const isRuntime = /\/lib\/python[\d.]+\/(?!\w+-packages)/.test(file);
      exception.frames = [frame(name, `${file}:${number}`, isRuntime), ...exception.frames].slice(0, framesMax);
    }
    if (/^\s/.test(line)) return;
    this.#current = null;
    const [, type] = /^(?:\w+\.)*(\w+)(?::|$)/.exec(line) ?? [];
    if (type !== undefined)
      this.#onException(Object.assign(exception, { format: 'python', type, text: line.slice(0, textMax) }));
  }
}

const describeFrame = ({ function: name, at }: StackFrame): string => (name === '' ? at : `${name} (${at})`);

export const describePlace = (exception: LoggedException): string => placeOf(exception).map(describeFrame).join(' < ');

/** Its first line and innermost frame, in the form that the message of a crash has. */
export function describeException(exception: LoggedException): string {
  const [frame] = placeOf(exception);
  if (frame === undefined) return exception.text;
  return `${exception.text} at ${describeFrame(frame)}`;
}
