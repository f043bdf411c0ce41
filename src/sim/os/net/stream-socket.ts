/**
 * A TCP socket for programs that poll: its states, its accept queue and its receive buffer. No method blocks, and each
 * returns a negative errno in place of a result. Node.js takes the events of a `Connection` directly, as from libuv.
 */

import { ByteQueue } from '../descriptors.ts';
import { E, fail, noBytes, POLL, type ErrorName } from '../posix.ts';
import { contextFor } from '../process.ts';
import type { Connection, Listening } from '../world.ts';
import type { ConnectLimits } from './tcp-connect.ts';
import type { KeepAliveOptions } from './tcp-keepalive.ts';
import type { TcpPort } from './tcp-port.ts';
import type { Endpoint } from './udp.ts';

/** With this many bytes unread, the connection stops delivering. */
const receiveBytes = 64 * 1024;
/** The most that one `send` takes. */
export const sendBytes = 256 * 1024;

/** The open file that a runtime keeps the socket in. */
interface SocketFile<File extends SocketFile<File>> {
  readonly socket: StreamSocket<File>;
  /** Called when the network has changed these events of `poll`, and with 0 when the program's own call has changed any. */
  changed(events?: number): void;
  /** Makes the file for a connection that has arrived at this listener. */
  child(connection: Connection): File;
}

export class StreamSocket<File extends SocketFile<File>> {
  readonly local: TcpPort;
  connection: Connection | null = null;
  /** `SO_LINGER` with a time of 0. */
  resetsOnClose = false;
  readonly #file: File;
  #state: 'new' | 'listening' | 'connecting' | 'established' | 'closed' = 'new';
  /** Accepted connections inherit these from their listener. */
  #keepAlive: Partial<KeepAliveOptions> | null = null;
  readonly #acceptQueue: File[] = [];
  readonly #received = new ByteQueue();
  #error = 0;
  /** The connection's error has been passed to `#error`. */
  #hasFailed = false;
  #hasRoom = false;
  #isReadShut = false;
  #isWriteShut = false;
  /** A `connect` has returned EINPROGRESS, and no later one has reported the outcome. */
  #isConnectPending = false;

  constructor(local: TcpPort, file: File) {
    this.local = local;
    this.#file = file;
  }

  get state() {
    return this.#state;
  }
  /** The state of the protocol, which also tells who has sent a FIN. */
  get tcpState() {
    if (this.#state !== 'established') return this.#state;
    if (this.connection?.hasPeerFin === true) return this.#isWriteShut ? 'closed' : 'closeWait';
    return this.#isWriteShut ? 'finWait' : 'established';
  }
  get own(): Endpoint {
    const { connection } = this;
    return connection === null ? this.local : { address: connection.localAddress, port: connection.localPort };
  }
  /** Also of a connection that was reset. */
  get remote(): Endpoint | null {
    return this.connection && { address: this.connection.remoteAddress, port: this.connection.remotePort };
  }
  keepAlive(options: Partial<KeepAliveOptions>): void {
    this.#keepAlive = { ...this.#keepAlive, ...options };
    this.connection?.keepAlive(options);
  }
  bind(endpoint: Endpoint): number {
    const error = this.connection === null ? this.local.bind(endpoint) : 'EINVAL';
    return error === null ? 0 : E[error];
  }
  listen(backlog: number): number {
    if (this.#state !== 'new' && this.#state !== 'listening') return E.EINVAL;
    const error = this.local.listen(backlog >>> 0, (connection) => this.#enqueue(connection));
    if (error !== null) return E[error];
    this.#state = 'listening';
    return 0;
  }
  #enqueue(connection: Connection): void {
    const file = this.#file.child(connection);
    file.socket.#keepAlive = this.#keepAlive;
    file.socket.resetsOnClose = this.resetsOnClose;
    file.socket.#attach(connection);
    file.socket.#establish();
    this.#acceptQueue.push(file);
    // It counts against the backlog until the program accepts it.
    (this.local.listener as Listening).queued++;
    this.#file.changed(POLL.IN);
  }
  accept(): File | number {
    if (this.local.listener === null) return E.EINVAL;
    const file = this.#acceptQueue.shift();
    if (file !== undefined) this.local.listener.queued--;
    return file ?? E.EAGAIN;
  }
  #stopListening(): void {
    this.local.stopListening();
    for (const { socket } of this.#acceptQueue.splice(0)) socket.connection?.close(true);
  }

  connect(to: Endpoint, limits?: ConnectLimits): number {
    if (this.#state === 'connecting') return E.EALREADY;
    if (this.#isConnectPending) {
      this.#isConnectPending = false;
      if (this.#state === 'established') return 0;
      const error = this.takeError() || E.ECONNABORTED;
      this.disconnect();
      return error;
    }
    if (this.#state !== 'new') return E.EISCONN;
    const result = this.local.connect(to, contextFor(this.local.process, 'TCPWRAP'), limits);
    if (typeof result === 'string' && result !== 'ECONNREFUSED') return E[result];
    this.#state = 'connecting';
    this.#isConnectPending = true;
    if (typeof result === 'string') this.#abort(result);
    else this.#attach(result);
    return E.EINPROGRESS;
  }
  disconnect(): number {
    this.connection?.close(true);
    this.#stopListening();
    this.#state = 'new';
    this.connection = null;
    this.#hasFailed = this.#isConnectPending = this.#isReadShut = this.#isWriteShut = this.#hasRoom = false;
    if (this.#received.length > 0) this.#received.take(this.#received.length);
    this.#file.changed(0);
    return 0;
  }
  #attach(connection: Connection): void {
    this.connection = connection;
    if (this.#keepAlive !== null) connection.keepAlive(this.#keepAlive);
    connection.handler = {
      pollsAfterEnd: true,
      connected: () => this.#establish(),
      data: (chunk) => {
        this.#received.push(chunk);
        this.#file.changed(POLL.IN);
        return this.#received.length < receiveBytes;
      },
      end: () => {
        this.#isReadShut = true;
        this.#file.changed();
      },
      drain: () => {
        this.#hasRoom = true;
        this.#file.changed(POLL.OUT);
      },
      fail: (code) => this.#abort(code),
    };
  }
  #establish(): void {
    this.#state = 'established';
    this.#hasRoom = true;
    this.#file.changed(POLL.OUT);
  }
  #abort(code: string): void {
    this.#fail(code);
    this.#isReadShut = true;
    this.#file.changed();
  }
  #fail(code: string): void {
    if (!this.#hasFailed) this.#error = E[code as ErrorName];
    this.#state = 'closed';
    this.#hasFailed = this.#isWriteShut = true;
  }
  /** Returns `SO_ERROR`, and clears it. A read gets the error only after all data, but a write gets it at once. */
  takeError(): number {
    const code = this.connection?.error ?? null;
    if (code !== null) {
      this.#fail(code);
      this.#file.changed(0);
    }
    const error = this.#error;
    this.#error = 0;
    return error;
  }

  poll(): number {
    if (this.#state === 'listening') return this.#acceptQueue.length > 0 ? POLL.IN : 0;
    if (this.#state === 'new') return POLL.OUT | POLL.HUP;
    return (
      (this.#received.length > 0 ? POLL.IN : 0) |
      (this.#hasRoom || this.#isWriteShut ? POLL.OUT : 0) |
      (this.#isReadShut ? POLL.IN | POLL.RDHUP : 0) |
      (this.#isReadShut && this.#isWriteShut ? POLL.HUP : 0) |
      (this.#isReadShut && this.#error !== 0 ? POLL.ERR : 0)
    );
  }
  readableBytes(): number {
    return this.#state === 'listening' ? fail('EINVAL') : this.#received.length;
  }
  receive(length: number, peeks: boolean): Buffer | number {
    const received = this.#received;
    if (this.#state === 'new' || this.#state === 'listening') return E.ENOTCONN;
    if (received.length === 0) {
      if (!this.#isReadShut) return E.EAGAIN;
      // EPIPE: the peer's FIN came before its RST.
      return this.#error === 0 || this.#error === E.EPIPE ? noBytes : this.takeError();
    }
    const wasFull = received.length >= receiveBytes;
    const bytes = received.take(length, peeks);
    if (wasFull && received.length < receiveBytes) this.connection?.resume();
    return bytes;
  }
  /** It keeps the buffer. */
  send(bytes: Buffer): number {
    const error = this.takeError();
    if (error !== 0) return error;
    if (this.connection === null || this.#isWriteShut) return E.EPIPE;
    if (!this.#hasRoom) return E.EAGAIN;
    const taken = bytes.length > sendBytes ? bytes.subarray(0, sendBytes) : bytes;
    if (taken.length > 0) this.#hasRoom = this.connection.write(taken);
    return taken.length;
  }
  shutdown(reading: boolean, writing: boolean): number {
    if (this.#state === 'listening' && !reading) return 0;
    if (this.#state === 'listening' || this.#state === 'connecting') return this.disconnect();
    if (this.#state !== 'established') return E.ENOTCONN;
    this.#isReadShut ||= reading;
    this.#isWriteShut ||= writing;
    if (writing) this.connection?.end();
    return 0;
  }
  close(): void {
    // Linux resets a connection that is closed with unread data.
    this.connection?.close(this.#received.length > 0 || this.resetsOnClose);
    this.#stopListening();
    this.local.close();
  }
}
