/** Finds exceptions and panics with their stacks in a program's output: of a JVM, Go, Rust, Python and Node.js. */

import {
  causeIn,
  exceptionStartIn,
  frameIn,
  isBetweenFrames,
  isThreadDeath,
  pythonFrameIn,
  pythonTypeIn,
} from './exception-syntax.ts';
import { type StackFrame, placeOf } from './stacks.ts';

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
    const found = exceptionStartIn(line);
    if (found === null) return;
    const start = (type: string, text: string, isUncaught: boolean): LoggedException => {
      this.#gapLines = 0;
      this.#expected = 'first frame';
      return (this.#current = { format: 'stack', type, text: text.slice(0, textMax), frames: [], isUncaught, atMs });
    };
    if (found.format === 'rust') {
      const { message, frame } = found;
      const panic = start('panic', `panic: ${message ?? ''}`, true);
      panic.format = 'rust';
      panic.frames.push(frame);
      this.#onException(panic);
      if (message === undefined) this.#expected = 'message';
      else this.#current = null;
    } else if (found.format === 'python') {
      start('', '', isThreadDeath(this.#previous));
      this.#expected = 'traceback';
    } else start(found.type, found.text, isThreadDeath(line));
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
    const cause = causeIn(line);
    if (cause !== null && this.#expected !== 'first frame') {
      Object.assign(exception, { type: cause.type, text: cause.text.slice(0, textMax) });
      this.#expected = 'cause';
      return true;
    }
    const found = frameIn(line, this.#previous);
    if (found === null) return isBetweenFrames(line);
    if (this.#expected === 'first frame') this.#onException(exception);
    // In Go, the frames before `panic` are those of the handler that has recovered.
    if (this.#expected === 'cause' || found.function === 'panic') exception.frames = [];
    this.#expected = 'frames';
    if (exception.frames.length < framesMax) exception.frames.push(found);
    return true;
  }

  /** Python prints the outermost frame first, and the exception last. */
  #readTraceback(exception: LoggedException, line: string): void {
    const frame = pythonFrameIn(line);
    if (frame !== null) exception.frames = [frame, ...exception.frames].slice(0, framesMax);
    if (/^\s/.test(line)) return;
    this.#current = null;
    const type = pythonTypeIn(line);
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
