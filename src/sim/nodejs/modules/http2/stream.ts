/** One stream of an HTTP/2 connection: the handle below Node's `Http2Stream`. */

import { errnoOf } from '../../../os/system-error.ts';
import { eof, StreamHandle, wrote, type Request } from '../stream-handle.ts';
import { errors, failures, flags, streamState, types, uint32s, type Frame } from './frames.ts';
import type { Field } from './hpack.ts';

/** Headers as Node passes them: one string with the name, value and flag of each, and their count. */
export type Packed = readonly [text: string, count: number];

export const fieldsIn = ([text]: Packed): readonly Field[] =>
  Array.from(text.matchAll(/([^\0]*)\0([^\0]*)\0([^])/g), ([, name = '', value = '', flag]) => {
    // nghttp2 never indexes these.
    const isSecret = name === 'authorization' || (name === 'cookie' && value.length < 20);
    return { name, value, isSensitive: flag !== '\0' || isSecret };
  });

/** Node's options of a stream. */
export const options = { isEmpty: 1, hasTrailers: 2 } as const;

/** What a stream needs from its session. */
export interface Carrier {
  /** `sent` is called when the frame has been sent. */
  send(frame: Frame, sent?: () => void): void;
  sendHeaders(stream: Stream, fields: readonly Field[], isEnd: boolean): void;
  promise(stream: Stream, fields: readonly Field[], options: number): Stream | number;
  /** Sends the queued frames: `flush` at once, `soon` at the end of the current event. */
  flush(): void;
  soon(): void;
  closed(stream: Stream, code: number): void;
  wantsTrailers(stream: Stream): void;
  /** The initial receive window of a stream. */
  ownWindow(): number;
}

export class Stream extends StreamHandle {
  readonly #carrier: Carrier;
  readonly #id: number;
  #queue: { chunk: Buffer; readonly request: Request }[] = [];
  #isWritable = true;
  #hasTrailers = false;
  #isReading = false;
  /** Bytes received since the last WINDOW_UPDATE. */
  #taken = 0;
  /** The headers have been sent, so data may follow. */
  isSending = false;
  isDestroyed = false;
  isClosed = false;
  hasEnded = false;
  hasReceivedEnd = false;
  /** How many header blocks have been received. */
  blocks = 0;
  /** From the settings at the time the stream was opened. */
  headerBytesMax = Infinity;
  /** The bytes still expected according to `content-length`; null without that header. */
  expected: number | null = null;
  /** A HEAD request, whose response has a `content-length` but no body. */
  isHead = false;
  /** The send window. */
  window: number;

  constructor(carrier: Carrier, id: number, window: number, requested = 0) {
    super();
    this.#carrier = carrier;
    this.#id = id;
    this.window = window;
    this.#take(requested);
  }
  #take(requested: number): void {
    if (requested & options.isEmpty) this.#isWritable = false;
    if (requested & options.hasTrailers) this.#hasTrailers = true;
  }
  /** Runs `action` in the async context of the code that made the request. */
  inContext<Value>(action: () => Value): Value {
    return this.context.runInAsyncScope(action);
  }
  id(): number {
    return this.#id;
  }

  respond(headers: Packed, requested: number): number {
    this.#take(requested);
    this.#carrier.sendHeaders(this, fieldsIn(headers), !this.#isWritable);
    return 0;
  }
  info(headers: Packed): number {
    this.#carrier.sendHeaders(this, fieldsIn(headers), false);
    return 0;
  }
  trailers(headers: Packed): number {
    if (headers[1] > 0) this.#carrier.sendHeaders(this, fieldsIn(headers), true);
    else this.#carrier.send(this.#data(Buffer.alloc(0), true), () => this.ended());
    return 0;
  }
  pushPromise(headers: Packed, requested: number): Stream | number {
    return this.isClosed ? failures.closed : this.#carrier.promise(this, fieldsIn(headers), requested);
  }
  rstStream(code: number): void {
    this.#carrier.flush();
    this.reset(code);
  }
  reset(code: number): void {
    if (this.isClosed) return;
    this.isSending = false;
    this.#carrier.send({ type: types.reset, flags: 0, id: this.#id, body: uint32s(code) }, () =>
      this.#carrier.closed(this, code),
    );
  }
  destroy(): void {
    this.isDestroyed = true;
    this.isSending = false;
    const waiting = this.#queue.splice(0);
    if (waiting.length > 0)
      setImmediate(() => waiting.forEach(({ request }) => request.oncomplete?.(errnoOf('ECANCELED'))));
  }
  refreshState(): void {
    const state = this.isClosed ? 7 : this.hasEnded ? 5 : this.hasReceivedEnd ? 6 : 2;
    streamState.set([
      state,
      16,
      0,
      Number(this.hasEnded),
      Number(this.hasReceivedEnd),
      this.#carrier.ownWindow() - this.#taken,
    ]);
  }

  write(request: Request, chunk: Buffer): number {
    if (!this.#isWritable || this.isDestroyed) return eof;
    this.#queue.push({ chunk, request });
    this.#carrier.soon();
    return wrote(chunk.length, true);
  }
  /** Returning 1 tells Node that the shutdown completed synchronously. */
  shutdown(): number {
    this.#isWritable = false;
    this.#carrier.soon();
    return 1;
  }
  #data(body: Buffer, isEnd: boolean): Frame {
    return { type: types.data, flags: isEnd ? flags.end : 0, id: this.#id, body };
  }
  hasData(room: number): boolean {
    const [first] = this.#queue;
    if (!this.isSending) return false;
    return first === undefined ? !this.#isWritable : first.chunk.length === 0 || Math.min(room, this.window) > 0;
  }
  /** The next DATA frame, of at most `room` bytes. The writes that it completes are added to `done`. */
  nextData(room: number, done: Request[]): Frame | null {
    const parts: Buffer[] = [];
    let left = Math.max(0, Math.min(room, this.window));
    for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
      const part = first.chunk.subarray(0, left);
      parts.push(part);
      left -= part.length;
      first.chunk = first.chunk.subarray(part.length);
      if (first.chunk.length > 0) break;
      done.push(first.request);
      this.#queue.shift();
    }
    const body = Buffer.concat(parts);
    this.window -= body.length;
    const isLast = this.#queue.length === 0 && !this.#isWritable;
    const isEnd = isLast && !this.#hasTrailers;
    if (isLast) this.isSending = false;
    if (isLast && !isEnd) this.#carrier.wantsTrailers(this);
    return body.length > 0 || isEnd ? this.#data(body, isEnd) : null;
  }
  /** Called when END_STREAM has been sent. */
  ended(): void {
    this.hasEnded = true;
    if (this.hasReceivedEnd) this.#carrier.closed(this, errors.none);
  }

  /** `bytes` includes the padding. */
  receive(chunk: Buffer, bytes: number, isEnd: boolean): void {
    if (this.expected !== null) this.expected -= chunk.length;
    if (this.expected !== null && (this.expected < 0 || (isEnd && this.expected > 0))) {
      this.reset(errors.protocol);
      return;
    }
    this.#taken += bytes;
    if (chunk.length > 0 && !this.isDestroyed) this.say(chunk.length, chunk);
    if (!isEnd) this.#giveRoom();
    else if (!this.isDestroyed) this.say(eof);
    if (isEnd) this.receivedEnd();
  }
  receivedEnd(): void {
    this.hasReceivedEnd = true;
    if (this.hasEnded) this.#carrier.closed(this, errors.none);
  }
  #giveRoom(): void {
    if (!this.#isReading || this.hasReceivedEnd || this.#taken === 0 || this.#taken < this.#carrier.ownWindow() / 2)
      return;
    this.#carrier.send({ type: types.window, flags: 0, id: this.#id, body: uint32s(this.#taken) });
    this.#taken = 0;
  }
  /** Node calls this when the program has consumed data. */
  consumeInbound(): void {
    this.#giveRoom();
  }
  readStart(): number {
    this.#isReading = true;
    this.#giveRoom();
    return 0;
  }
  readStop(): number {
    this.#isReading = false;
    return 0;
  }
}
