/** The base class of the handles below Node's sockets and streams. Methods return 0 or an errno, as in libuv. */

import realNet from 'node:net';
import type { Duplex } from 'node:stream';
import { bindingOf } from '../../os/isolation/fence.ts';
import { contextNow } from '../../os/process.ts';
import { errnoOf } from '../../os/system-error.ts';

const { TCP } = bindingOf('tcp_wrap') as unknown as { readonly TCP: { readonly prototype: object } };
const { streamBaseState, ...at } = bindingOf('stream_wrap') as unknown as Readonly<
  Record<'kReadBytesOrError' | 'kArrayBufferOffset' | 'kBytesWritten' | 'kLastWriteWasAsync' | 'kLastWriteErr', number>
> & { readonly streamBaseState: Int32Array };

/** Finds one of Node's private symbols on an object by its description. */
export const symbolNamed = (of: object, name: string): symbol =>
  Object.getOwnPropertySymbols(of).find(({ description }) => description === name) as symbol;

/** The symbol under which a handle keeps its socket or server. */
export const ownerSymbol = ((): symbol => {
  const handle = { readStart: () => 0, close: () => undefined };
  new realNet.Socket({ handle } as object).destroy();
  return Object.getOwnPropertySymbols(handle)[0] as symbol;
})();

/** A pending write, shutdown or connect request. */
export interface Request {
  /** The status, if the request completed before Node attached a callback. */
  writeStatus?: number | null;
  oncomplete?: (this: Request, status: number, ...more: readonly unknown[]) => void;
}

/** Reports the result of a write to Node. `waits`: the request will complete asynchronously. */
export function wrote(bytes: number, waits: boolean): 0 {
  streamBaseState[at.kBytesWritten] = bytes;
  streamBaseState[at.kLastWriteWasAsync] = waits ? 1 : 0;
  return 0;
}
export const lastWriteWaits = (): boolean => streamBaseState[at.kLastWriteWasAsync] === 1;

export const eof = errnoOf('EOF');

export abstract class StreamHandle {
  protected readonly context = contextNow('TCPWRAP');
  // What Node's modules read and set.
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  readonly fd = -1;
  readonly isStreamBase = true;
  /** Otherwise Node's HTTP parser would read directly from the native handle. */
  readonly _consumed = true;
  /**
   * Received data is handled in the async context that opened the connection, even if an agent reuses it for another
   * request.
   */
  readonly asyncReset = undefined;
  onread: (bytes?: ArrayBufferLike) => unknown = () => undefined;

  /** The handle takes ownership of `chunk`. `passed` is a handle to send along with it. */
  abstract write(request: Request, chunk: Buffer, passed?: unknown): number;
  abstract shutdown(request: Request): number;
  abstract readStart(): number;
  abstract readStop(): number;

  getAsyncId(): number {
    return this.context.asyncId();
  }
  /**
   * Node checks this before it reuses a connection. Received data is always a separate event here.
   */
  hasPendingRead(): boolean {
    return false;
  }
  /** Delivers a read to Node. `count` is the number of bytes, or an errno. */
  protected say(count: number, chunk?: Buffer): unknown {
    if (count > 0) this.bytesRead += count;
    streamBaseState[at.kReadBytesOrError] = count;
    streamBaseState[at.kArrayBufferOffset] = chunk?.byteOffset ?? 0;
    return this.onread(chunk?.buffer);
  }
  /**
   * Redirects received bytes from the socket to a protocol such as TLS. `ended` returns whether the socket is also
   * notified of EOF or an error.
   */
  consume(data: (chunk: Buffer) => void, ended = (_errno: number) => true): void {
    const { onread } = this;
    this.onread = (bytes) => {
      const count = streamBaseState[at.kReadBytesOrError] ?? 0;
      if (bytes !== undefined) data(Buffer.from(bytes, streamBaseState[at.kArrayBufferOffset], count));
      else if (ended(count)) {
        streamBaseState[at.kReadBytesOrError] = count;
        onread.call(this);
      }
    };
  }

  /** Where Node passes no request, it expects one back if the write is asynchronous. */
  #dispatch(request: Request | null, chunk: Buffer, passed?: unknown): number | Request {
    if (request !== null) return this.write(request, chunk, passed);
    const own: Request = { writeStatus: null, oncomplete: (status) => void (own.writeStatus = status) };
    const status = this.write(own, chunk);
    streamBaseState[at.kLastWriteErr] = 0;
    return status === 0 && lastWriteWaits() ? own : status;
  }
  writeBuffer(request: Request, data: Uint8Array, passed?: unknown): number | Request {
    // Copy the data, since the program may reuse its buffer.
    return this.#dispatch(request, Buffer.from(data), passed);
  }
  writeUtf8String(request: Request, text: string, passed?: unknown): number | Request {
    return this.#dispatch(request, Buffer.from(text), passed);
  }
  writeLatin1String(request: Request, text: string): number | Request {
    return this.#dispatch(request, Buffer.from(text, 'latin1'));
  }
  writeAsciiString(request: Request, text: string): number | Request {
    return this.writeLatin1String(request, text);
  }
  writeUcs2String(request: Request, text: string): number | Request {
    return this.#dispatch(request, Buffer.from(text, 'utf16le'));
  }
  /** `chunks` holds buffers, or alternating strings and encodings. */
  writev(request: Request, chunks: readonly unknown[], isBuffers: boolean): number | Request {
    if (isBuffers) return this.#dispatch(request, Buffer.concat(chunks as readonly Buffer[]));
    const all: Buffer[] = [];
    for (let i = 0; i < chunks.length; i += 2) {
      const chunk = chunks[i];
      all.push(typeof chunk === 'string' ? Buffer.from(chunk, chunks[i + 1] as BufferEncoding) : (chunk as Buffer));
    }
    return this.#dispatch(request, Buffer.concat(all));
  }
}
// Node checks the class of a handle.
Object.setPrototypeOf(StreamHandle.prototype, TCP.prototype);

/** A handle for TLS and HTTP/2 over a stream that is not a socket, such as a tunnel. */
export class DuplexHandle extends StreamHandle {
  readonly #stream: Duplex;
  // A stream has no addresses, and keeps no process alive.
  readonly getsockname = undefined;
  readonly getpeername = undefined;
  readonly setNoDelay = undefined;
  readonly setKeepAlive = undefined;
  readonly ref = undefined;
  readonly unref = undefined;

  constructor(stream: Duplex) {
    super();
    this.#stream = stream;
    stream.pause();
    stream.on('data', (chunk: Buffer) => this.say(chunk.length, chunk)).once('end', () => this.say(eof));
  }
  write(request: Request, chunk: Buffer): number {
    this.#stream.write(chunk, (thrown) => request.oncomplete?.(thrown ? errnoOf('EPIPE') : 0));
    return wrote(chunk.length, true);
  }
  shutdown(request: Request): number {
    this.#stream.end(() => request.oncomplete?.(0));
    return 0;
  }
  readStart(): number {
    this.#stream.resume();
    return 0;
  }
  readStop(): number {
    this.#stream.pause();
    return 0;
  }
  close(closed?: () => void): void {
    this.#stream.destroy();
    if (closed !== undefined) setImmediate(closed);
  }
}
