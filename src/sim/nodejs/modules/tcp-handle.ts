/**
 * The simulated `tcp_wrap` handle below the sockets and servers of Node's `net`. Methods return 0 or an errno, as in
 * libuv.
 */

import { setImmediate } from 'node:timers';
import { anyAddress } from '../../os/net/ports.ts';
import { libuvProbes } from '../../os/net/tcp-keepalive.ts';
import { TcpPort } from '../../os/net/tcp-port.ts';
import type { Endpoint } from '../../os/net/udp.ts';
import type { ErrorName } from '../../os/posix.ts';
import { aside, caller, type Process } from '../../os/process.ts';
import { errnoOf } from '../../os/system-error.ts';
import type { Connection } from '../../os/world.ts';
import { Hold } from '../handle-ref.ts';
import { eof, ownerSymbol, StreamHandle, wrote, type Request } from './stream-handle.ts';
import { scheduleClose } from './timers.ts';

interface Parser {
  close(): void;
}
/** Once the program has ended, nothing else would free the HTTP parser and all that it references. */
const closeParser = (parser: Parser): void => parser.close();

const writeAddress = (out: object, { address, port }: Endpoint): number => {
  Object.assign(out, { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port });
  return 0;
};

/** Maps an IPv6 address to IPv4: hosts have only IPv4 addresses, except for loopback. */
const addressOfIPv6 = (address: string): string =>
  address === '::' ? anyAddress : address === '::1' ? '127.0.0.1' : address.replace(/^::ffff:/i, '');

const handlesOf = (process: Process): Set<TcpHandle> => process.own('handles', () => new Set<TcpHandle>());

/** The sockets and servers that are open, and may keep the process alive. */
export const activeSockets = (process: Process): readonly unknown[] =>
  [...handlesOf(process)].flatMap((handle) =>
    handle.hasRef() ? ((Reflect.get(handle, ownerSymbol) as object | undefined) ?? []) : [],
  );

export class TcpHandle extends StreamHandle {
  readonly #process: Process = caller();
  #connection: Connection | null = null;
  /** All handles for the same connection or port, including those passed to other processes. */
  #copies: TcpHandle[] = [this];
  /** The address that was passed to `bind`. */
  #bound: Endpoint | null = null;
  #local: Endpoint | null = null;
  #remote: Endpoint | null = null;
  #isListening = false;
  #backlog: number | undefined;
  /** Of the copies that listen, only one has the port, and accepts the connections. */
  #port: TcpPort | null = null;
  #connecting: Request | null = null;
  /** A write that waits for room in the send buffer. */
  #writing: Request | null = null;
  #isEnding = false;
  #isReading = false;
  #isClosing = false;
  readonly #held = new Hold();
  /** The program's own read buffer, if it has supplied one. */
  #userBuffer: Uint8Array | null = null;
  /** Received bytes that did not fit into that buffer. */
  #left: Buffer | null = null;

  onconnection: (status: number, client: TcpHandle) => void = () => undefined;
  /** Called after the server has emitted a new connection. */
  onaccepted: ((owner: unknown) => void) | null = null;

  /** Runs when the process ends. */
  readonly #end = (): void => {
    this.#releasePort();
    const { parser } = (Reflect.get(this, ownerSymbol) ?? {}) as { readonly parser?: Parser | null };
    // A process may end in its own turn, where a real timer would count as the program's.
    if (parser !== undefined && parser !== null) aside(() => setImmediate(closeParser, parser));
  };

  constructor() {
    super();
    this.#process.open.add(this.#end);
    handlesOf(this.#process).add(this);
  }
  get connection(): Connection | null {
    return this.#connection;
  }
  /** For Clew's own servers, which can't do a real handshake. */
  get peerHasPlainTls(): boolean {
    return (this.connection?.other as Process | null | undefined)?.hasPlainTls === true;
  }
  /** While this number changes, Node considers the socket active and does not time it out. */
  get writeQueueSize(): number {
    return this.#writing === null ? 0 : (this.#connection?.waitingBytes() ?? 0);
  }
  protected another(): TcpHandle {
    return new TcpHandle();
  }
  /**
   * Duplicates the handle for the running process. A connection moves to the copy; a port stays with the first handle
   * that listens.
   */
  copy(): TcpHandle {
    const copy = this.another();
    copy.#copies = this.#copies;
    this.#copies.push(copy);
    copy.#bound = this.#local ?? this.#bound;
    if (this.#connection !== null) copy.#take(this.#connection);
    [copy.#local, copy.#remote] = [this.#local, this.#remote];
    return copy;
  }
  #take(connection: Connection): void {
    connection.pause();
    connection.moveTo(this.#process, this.context);
    this.#attach(connection);
    if (this.#isReading) connection.resume();
  }
  /** Another copy that is still open. */
  #heir(): TcpHandle | undefined {
    return this.#copies.findLast((one) => one !== this && one.#process.isAlive);
  }

  /** Like a libuv handle, this keeps the process alive while it waits for something. */
  #hold(): void {
    const isBusy =
      this.#isClosing ||
      this.#isListening ||
      this.#connecting !== null ||
      this.#writing !== null ||
      this.#isEnding ||
      (this.#isReading && this.#connection !== null);
    this.#held.setActive(isBusy);
  }
  ref(): void {
    this.#held.ref();
  }
  unref(): void {
    this.#held.unref();
  }
  hasRef(): boolean {
    return this.#held.hasRef();
  }

  /** Like libuv, it leaves EADDRINUSE to `listen` and `connect`. */
  bind(address: string, port: number): number {
    this.#bound = { address, port };
    return this.#process.find(addressOfIPv6(address)) === this.#process.host ? 0 : errnoOf('EADDRNOTAVAIL');
  }
  bind6(address: string, port: number): number {
    return this.bind(address, port);
  }
  getsockname(out: object): number {
    const known = this.#local ?? this.#bound;
    return known === null ? errnoOf('EBADF') : writeAddress(out, known);
  }
  getpeername(out: object): number {
    return this.#remote === null ? errnoOf('ENOTCONN') : writeAddress(out, this.#remote);
  }

  listen(backlog?: number): number {
    this.#backlog = backlog;
    this.#local ??= this.#bound ?? { address: '::', port: 0 };
    const error = this.#copies.some((one) => one.#isListening) ? null : this.#takePort();
    this.#isListening = error === null;
    this.#hold();
    return error === null ? 0 : errnoOf(error);
  }
  #takePort(): ErrorName | null {
    const { address, port } = this.#local as Endpoint;
    const own = (this.#port = new TcpPort(this.#process, !address.includes(':')));
    const accept = (connection: Connection): void =>
      this.context.runInAsyncScope(() => connection.serve(() => this.#accept(connection)));
    const error = own.bind({ address: addressOfIPv6(address), port }) ?? own.listen(this.#backlog, accept);
    if (error === null) this.#local = { address, port: own.port };
    return error;
  }
  #accept(connection: Connection): void {
    const client = this.another();
    client.use(connection, this.#local?.address === '::' ? '::ffff:' : '');
    connection.pause();
    this.onconnection(0, client);
    this.onaccepted?.(Reflect.get(client, ownerSymbol));
  }
  #releasePort(): void {
    this.#isListening = false;
    if (this.#port === null) return;
    this.#port.close();
    this.#port = null;
    const next = this.#copies.find((one) => one.#isListening);
    if (next !== undefined) next.#takePort();
  }

  connect(request: Request, address: string, port: number): number {
    const own = (this.#port = new TcpPort(this.#process, true));
    const error = this.#bound && own.bind({ address: addressOfIPv6(this.#bound.address), port: this.#bound.port });
    if (error !== null) return errnoOf(error);
    const result = own.connect({ address, port }, this.context);
    if (typeof result === 'string') return this.refuse(request, result === 'ENETUNREACH' ? 'EHOSTUNREACH' : result);
    this.#connecting = request;
    this.#hold();
    this.use(result);
    return 0;
  }
  /** Fails the connection attempt in a separate event. */
  protected refuse(request: Request, code: string): number {
    this.#connecting = request;
    this.#hold();
    this.#process.after(0, 'no way', () => this.#fail(code), 0, this.context);
    return 0;
  }
  connect6(request: Request, address: string, port: number): number {
    // As in a container without IPv6, unless a server listens there.
    const isLoopback = address === '::' || address === '::1';
    if (isLoopback && this.#process.host.ports.matching(port, '127.0.0.1')[0]?.isIPv4 === true) {
      this.#bound ??= { address: '::', port: 0 };
      return errnoOf('EADDRNOTAVAIL');
    }
    return this.connect(request, addressOfIPv6(isLoopback ? '::1' : address), port);
  }
  /** `as` is the prefix for IPv4 addresses at a dual-stack server. */
  use(connection: Connection, as = ''): void {
    this.#local = { address: as + connection.localAddress, port: connection.localPort };
    this.#remote = { address: as + connection.remoteAddress, port: connection.remotePort };
    this.#attach(connection);
  }
  #attach(connection: Connection): void {
    this.#connection = connection;
    connection.handler = {
      connected: () => this.#connected(0),
      data: (chunk) => {
        this.#read(chunk);
        return this.#isReading;
      },
      end: () => {
        this.#isReading = false;
        this.#hold();
        this.say(eof);
      },
      drain: () => this.#written(0),
      fail: (code) => this.#fail(code),
    };
  }
  #connected(status: number): void {
    const request = this.#connecting;
    this.#connecting = null;
    request?.oncomplete?.(status, this, request, true, true);
    if (!this.#isReading) this.#connection?.pause();
    this.#hold();
  }
  #fail(code: string): void {
    if (this.#isClosing) return;
    const errno = errnoOf(code);
    if (this.#connecting !== null) {
      this.#connected(errno);
      return;
    }
    if (this.#isReading) {
      this.#isReading = false;
      this.say(errno);
    }
    this.#written(errno);
    this.#hold();
  }

  #read(chunk: Buffer): void {
    if (this.#userBuffer === null) {
      this.say(chunk.length, chunk);
      return;
    }
    let left = chunk;
    while (this.#isReading && left.length > 0) {
      const part = left.subarray(0, this.#userBuffer.length);
      this.#userBuffer.set(part);
      left = left.subarray(part.length);
      const next = this.say(part.length);
      if (next instanceof Uint8Array) this.#userBuffer = next;
    }
    this.#left = left.length === 0 ? null : left;
  }
  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }
  readStart(): number {
    this.#isReading = true;
    const left = this.#left;
    if (left !== null) this.#process.after(0, 'data', () => this.#readOn(left), 0, this.context);
    else this.#connection?.resume();
    this.#hold();
    return 0;
  }
  #hasLeft = (): boolean => this.#left !== null;
  #readOn(left: Buffer): void {
    if (!this.#isReading || this.#left !== left) return;
    this.#left = null;
    this.#read(left);
    if (!this.#hasLeft()) this.#connection?.resume();
  }
  readStop(): number {
    this.#isReading = false;
    this.#connection?.pause();
    this.#hold();
    return 0;
  }

  write(request: Request, chunk: Buffer): number {
    const connection = this.#connection;
    wrote(chunk.length, false);
    if (connection === null) return errnoOf('EBADF');
    if (connection.error !== null) return errnoOf(connection.error);
    this.bytesWritten += chunk.length;
    if (connection.write(chunk)) return 0;
    wrote(chunk.length, true);
    this.#writing = request;
    this.#hold();
    return 0;
  }
  #written(status: number): void {
    const request = this.#writing;
    if (request === null) return;
    this.#writing = null;
    request.oncomplete?.(status, this, undefined);
    this.#hold();
  }
  shutdown(request: Request): number {
    if (this.#connection === null) return errnoOf('ENOTCONN');
    this.#connection.end();
    this.#isEnding = true;
    this.#hold();
    const ended = (): void => {
      this.#isEnding = false;
      request.oncomplete?.(0);
      this.#hold();
    };
    this.#process.after(0, 'ended', ended, 0, this.context);
    return 0;
  }

  /** As in libuv, the callback runs after everything that the current event causes. */
  close(closed?: () => void): void {
    this.#close(false, closed);
  }
  reset(closed?: () => void): number {
    this.#close(true, closed);
    return 0;
  }
  #close(isReset: boolean, closed?: () => void): void {
    if (!this.#copies.includes(this)) return;
    this.#isClosing = true;
    this.#releasePort();
    const heir = this.#heir();
    this.#copies.splice(this.#copies.indexOf(this), 1);
    if (heir === undefined) this.#connection?.close(isReset);
    else if (this.#connection?.owner === this.#process) heir.#take(this.#connection);
    this.#connection = null;
    this.#process.open.delete(this.#end);
    handlesOf(this.#process).delete(this);
    this.#isReading = false;
    const connecting = this.#connecting;
    this.#connecting = null;
    this.#hold();
    const over = (): void => {
      connecting?.oncomplete?.(errnoOf('ECANCELED'), this, connecting, false, false);
      this.#written(errnoOf('ECANCELED'));
      Reflect.apply(closed ?? (() => undefined), this, []);
      this.#isClosing = false;
      this.#hold();
    };
    scheduleClose(this.#process, over, this.context);
  }

  setNoDelay(): number {
    return 0;
  }
  setKeepAlive(
    isEnabled: boolean,
    idleS: number,
    intervalS: number = libuvProbes.intervalS,
    count: number = libuvProbes.count,
  ): number {
    if (isEnabled && Math.min(idleS, intervalS, count) >= 1) {
      this.#connection?.keepAlive({ isEnabled, idleS, intervalS, count });
    } else {
      // libuv sets SO_KEEPALIVE before it rejects invalid values, so the socket keeps its previous ones.
      this.#connection?.keepAlive({ isEnabled });
    }
    return 0;
  }
  #service = 0;
  setTypeOfService(service: number): number {
    this.#service = service;
    return 0;
  }
  getTypeOfService(): number {
    return this.#service;
  }
}
