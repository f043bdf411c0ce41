/**
 * One end of a simulated TCP connection or pipe. The kernel buffers what arrives, and replies for closed sockets at
 * once; the program is notified in a separate task. The handshake is in `tcp-connect.ts`, segmentation in
 * `tcp-segments.ts`, keep-alive in `tcp-keepalive.ts`, and retransmission in `retransmit.ts`.
 */

import { AsyncResource } from 'node:async_hooks';
import { crc32 } from 'node:zlib';
import type { Cause } from '../causes.ts';
import type { ConnectionTracer, TracedMessage } from '../../trace/tracer.ts';
import { messageName } from '../holds.ts';
import type { Break, ConnectionFaults } from './broken-connections.ts';
import { isLoopback } from './ports.ts';
import { KeepAlive, type KeepAliveOptions } from './tcp-keepalive.ts';
import { Segmenter, type Piece } from './tcp-segments.ts';
import type { Connection, SocketHandler, Host, Listening, Owner, Task, World } from '../world.ts';
import type { Wire } from './retransmit.ts';

/** Unread bytes at which a writer blocks: about the default `tcp_wmem` and `tcp_rmem` together. Linux grows both under load. */
const networkWindowBytes = 256 * 1024;
/** The same on loopback, where the send buffer starts at 2.5 MiB because segments have 64 KiB. */
const loopbackWindowBytes = 2560 * 1024;
/** The maximum of `tcp_wmem`. What a write has beyond that is still in the process, and is lost when the socket closes. */
const sendBufferMaxBytes = 4096 * 1024;
/** What libuv reads at a time. */
const readBytes = 64 * 1024;
/** The headers of IPv4 and TCP, with timestamps. */
const headerBytes = 52;
/** How long the kernel takes to close the sockets of a process that has ended. */
const exitCleanupUs = 100;

/** The other end of a connection, and the port of this end. Pipes have port 0, and Unix sockets have ports above those of TCP. */
export interface Route {
  readonly host: Host;
  /** One of the host's addresses. */
  readonly address: string;
  readonly port: number;
  readonly localPort: number;
}

/** A closed socket lives on for its peer and its timers, and must not keep its program's async storage alive. */
const closedContext = new AsyncResource('closed', { requireManualDestroy: true });

const noBytes = Buffer.alloc(0);

const isTcpPort = (port: number): boolean => port > 0 && port < 2 ** 16;

/** Bytes of a write, and the messages that they complete. */
interface Write {
  readonly chunk: Buffer;
  readonly messages: readonly TracedMessage[];
}

interface Payload extends Piece {
  readonly messages: readonly TracedMessage[];
}

export class TcpSocket implements Connection {
  owner: Owner;
  context: AsyncResource;
  readonly localPort: number;
  readonly remotePort: number;
  readonly remoteAddress: string;
  /** Null until the connection is established. */
  peer: TcpSocket | null = null;
  /** Null unless the run records a full trace. */
  tracer: ConnectionTracer | null = null;
  /** A field, so that the tracer can attribute the callback to the caller of `connect`. */
  reportConnected = (handler: SocketHandler): void => handler.connected();

  readonly #world: World;
  readonly #remote: Host;
  readonly #wire: Wire;
  /** Null where writes are never split: within one machine. */
  readonly #segmenter: Segmenter | null;
  readonly #windowBytes: number;
  readonly #sendBufferBytes: number;
  /** The machine's count of power cuts at creation. After one more, its kernel does not know this socket. */
  readonly #powerCuts: number;
  /** The passive end, whose writes are responses. */
  readonly #isServer: boolean;
  readonly #faults: ConnectionFaults | null;
  /** How often this end has begun to respond, and whether it has received anything since. */
  #responses = 0;
  #hasRequest = true;
  /** How many faults at this end drop the packets of both directions. */
  #blackholes = 0;
  #handler: SocketHandler | null = null;
  #keepAlive: KeepAlive | null = null;
  readonly #closeOnExit = (): void => this.close();

  /** The listener in whose accept queue it waits. */
  #listener: Listening | null = null;
  #awaitsAccept: boolean;
  /** The handshake is complete, and the program does not know yet. */
  #isConnectPending = false;
  /** The program has closed it. */
  #isClosed = false;
  /** Reset or timed out: the kernel has dropped its state. */
  #isAborted = false;
  /** `SO_ERROR`. */
  #error: string | null = null;
  /** A task that reports events to the program is queued already. */
  #isScheduled = false;

  #receiveQueue: Buffer[] = [];
  /** The messages that the receive queue completes. */
  #receivedMessages: TracedMessage[] = [];
  #peerFin: 'received' | 'reported' | null = null;
  #isReading = true;

  /** Written, and not yet read by the peer's program. */
  #unreadBytes = 0;
  /** What the send buffer had no room for. */
  #overflow: Write[] = [];
  /** `blocked`: the program waits for `drain`. `unblocked`: that event is due. */
  #writer: 'blocked' | 'unblocked' | null = null;
  #isShutDown = false;
  #cancelWindowTimer: (() => void) | null = null;

  constructor(world: World, owner: Owner, context: AsyncResource, route: Route, isServer = false) {
    const { os, causes, wires } = world;
    this.owner = owner;
    this.context = context;
    this.localPort = route.localPort;
    this.remotePort = route.port;
    this.remoteAddress = route.address;
    this.#world = world;
    this.#remote = route.host;
    this.#isServer = isServer;
    this.#awaitsAccept = isServer;
    this.#faults = isServer ? world.connectionsTo(owner.host, route.host) : world.connectionsTo(route.host, owner.host);
    this.#powerCuts = owner.host.cuts;
    this.#wire = wires.wire(owner.host, route.host, {
      isOrphan: () => this.#isClosed,
      isBlackholed: () => this.#isBlackholed(),
      userTimeoutUs: () => this.#keepAlive?.userTimeoutUs ?? Infinity,
      onTimeout: () => this.timeOut(),
    });
    const isTcp = isTcpPort(route.port) && isTcpPort(route.localPort);
    const isLocal = route.host === owner.host || isLoopback(route.address);
    this.#segmenter = isTcp && !isLocal ? new Segmenter(os, causes, this.#wire) : null;
    this.#windowBytes = isTcp && isLocal ? loopbackWindowBytes : networkWindowBytes;
    this.#sendBufferBytes = isTcp ? sendBufferMaxBytes : Infinity;
    owner.open.add(this.#closeOnExit);
  }

  get handler(): SocketHandler | null {
    return this.#handler;
  }
  set handler(handler: SocketHandler | null) {
    this.#handler = handler;
    this.#schedule();
  }
  get isClosed(): boolean {
    return this.#isClosed;
  }
  get error(): string | null {
    return this.#error;
  }
  get hasPeerFin(): boolean {
    return this.#peerFin !== null;
  }
  get other(): Owner | null {
    return this.peer?.owner ?? null;
  }
  get remoteName(): string {
    return this.#remote.name;
  }
  get localAddress(): string {
    return isLoopback(this.remoteAddress) ? this.remoteAddress : this.owner.host.address;
  }
  moveTo(owner: Owner, context: AsyncResource): void {
    if (this.owner.open.delete(this.#closeOnExit)) owner.open.add(this.#closeOnExit);
    this.owner = owner;
    this.context = context;
    this.#isScheduled = false;
  }
  serve(action: () => void): void {
    if (this.tracer === null) action();
    else this.tracer.serve(action);
  }
  client(): string | null {
    return this.tracer?.client() ?? null;
  }

  // Segments and timers.

  /**
   * Lets a segment arrive at this socket. `kernel` handles it at once, and the program gets a task if that leaves an event for it.
   * `exists` is false if the machine has lost power since the socket was made. `what` and `detail` enter the hash of the run.
   */
  deliver(delayUs: number, cause: Cause, what: string, kernel: (exists: boolean) => void, detail = 0): void {
    const { owner, context } = this;
    const { host } = owner;
    const task: Task = {
      kind: 'task',
      owner,
      what,
      detail,
      context,
      cause,
      dueUs: null,
      arrives: () => {
        if (this.#keepAlive !== null) this.#keepAlive.lastReceivedUs = this.#world.time.nowUs();
        if (host.isOn) kernel(host.cuts === this.#powerCuts);
        if (owner !== this.owner) this.#schedule();
        if (this.#isScheduled || !this.#hasEvents()) task.action = null;
        else this.#isScheduled = true;
      },
      action: () => this.#runTask(owner),
    };
    this.#world.time.pushTask(task, delayUs);
  }
  /** Sends a segment reliably and in order. `kernel` is what the peer's kernel does with it. */
  #send(what: string, kernel: (peer: TcpSocket) => void, payload?: Payload): void {
    const detail = payload === undefined ? 0 : crc32(payload.bytes) | 0;
    const arrive = (delayUs: number, cause: Cause): void => {
      for (const message of payload?.messages ?? []) message.latencyUs = delayUs;
      const { peer } = this;
      peer?.deliver(delayUs, cause, what, (exists) => (exists ? kernel(peer) : peer.#sendReset()), detail);
    };
    this.#wire.send(headerBytes + (payload?.bytes.length ?? 0), arrive, payload?.awaitsAck);
  }
  /**
   * An RST is accepted only in sequence (RFC 5961), so it never overtakes data. It is not retransmitted: if it is lost, the
   * peer keeps the connection until it sends something.
   */
  #sendReset(): void {
    const { peer, owner } = this;
    const cause = this.#world.causes.next();
    this.#resendAfterKill(() => this.#sendReset());
    this.#wire.afterSegments(() => {
      if (this.#isAborted) this.#wire.end();
      this.#world.wires.pass(owner.host, this.#remote, cause, 0, (latencyUs) => {
        if (latencyUs < 0 || this.#isBlackholed()) return;
        peer?.deliver(Math.max(latencyUs, this.#wire.inFlightUs()), cause, 'reset', (exists) => {
          if (exists) peer.fail(peer.#peerFin === null ? 'ECONNRESET' : 'EPIPE');
        });
      });
    });
  }
  /** A kill during a blocking call cancels what the turn has sent after that call. The kernel still ends the connection. */
  #resendAfterKill(send: () => void): void {
    const { host, open } = this.owner;
    let isSent = false;
    const onExit = (): void => {
      this.#setTimer(exitCleanupUs, () => (isSent || host.cuts !== this.#powerCuts ? undefined : send()));
    };
    open.add(onExit);
    host.later(() => {
      isSent = true;
      open.delete(onExit);
    });
  }
  /** Returns a function that cancels the timer. */
  #setTimer(delayUs: number, action: () => void): () => void {
    const { causes, time } = this.#world;
    const cause = causes.next();
    let isCancelled = false;
    let cancel = (): void => void (isCancelled = true);
    this.owner.host.later(() => {
      if (!isCancelled) cancel = time.control(delayUs, () => causes.during(cause, action));
    });
    return () => cancel();
  }

  /** Completes the handshake. The final ACK puts the server's socket into the accept queue. */
  receiveSynAck(server: TcpSocket, listener: Listening): void {
    this.peer = server;
    if (this.#isClosed) {
      this.#sendReset();
      return;
    }
    this.#isConnectPending = true;
    this.#send('connection', () => {
      if (!listener.owner.host.ports.includes(listener)) server.close();
      else {
        server.#listener = listener;
        listener.queued++;
        if (!server.#isClosed) server.#faults?.established.add(server);
      }
    });
  }

  // Sending.

  write(chunk: Buffer): boolean {
    if (this.#isClosed || this.#isShutDown) return true;
    if (this.#error !== null) {
      this.owner.after(0, 'reset', () => this.#reportError(this.#error ?? 'EPIPE'), 0, this.context);
      return true;
    }
    this.owner.host.observer?.transferred('send', this.#remote, chunk, this);
    const messages = this.tracer?.wrote(this.owner.host, chunk) ?? [];
    if (this.#isServer && this.#world.answers.isLost(this.owner.host, this.#remote)) {
      this.#loseResponse({ chunk, messages });
      return true;
    }
    this.#countStep(messages);
    if (this.#hasRequest) this.#responses++;
    this.#hasRequest = false;
    // Bytes that wait for room must go first, so a write behind them is spared.
    const fault =
      this.#overflow.length > 0 ? null : this.#faults?.atWrite(chunk.length, this.#isServer ? this.#responses : null);
    if (fault !== null && fault !== undefined) {
      this.#breakWrite({ chunk, messages }, fault);
      return true;
    }
    if (this.#overflow.length === 0 && this.#unreadBytes + chunk.length < this.#sendBufferBytes)
      this.#sendPieces(chunk, messages);
    else {
      this.#overflow.push({ chunk, messages });
      this.#fillSendBuffer();
    }
    this.#watchWindow();
    if (this.#unreadBytes > this.#windowBytes) this.#writer = 'blocked';
    return this.#writer === null;
  }
  /** A write is a step of the call that has led to it, and the `hold` fault may stop it. */
  #countStep([message]: readonly TracedMessage[]): void {
    const { holds, causes } = this.#world;
    const step = {
      kind: this.#isServer ? 'reply' : 'request',
      node: this.owner.host.name,
      peer: this.#remote.name,
    } as const;
    holds.onMessage(causes.trail(), step, () => (message === undefined ? null : messageName(message)), this.#wire.stop);
  }
  #fillSendBuffer(): void {
    while (this.#overflow.length > 0 && this.#unreadBytes < this.#sendBufferBytes) {
      const { chunk, messages } = this.#overflow.shift() as Write;
      const roomBytes = this.#sendBufferBytes - this.#unreadBytes;
      const fits = chunk.length <= roomBytes;
      if (!fits) this.#overflow.unshift({ chunk: chunk.subarray(roomBytes), messages });
      this.#sendPieces(fits ? chunk : chunk.subarray(0, roomBytes), fits ? messages : []);
    }
  }
  #sendPieces(chunk: Buffer, messages: readonly TracedMessage[]): void {
    const pieces = this.#split(chunk);
    for (const piece of pieces) this.#sendData(piece, piece === pieces.at(-1) ? messages : []);
  }
  #split(chunk: Buffer): readonly Piece[] {
    return this.#segmenter?.split(chunk) ?? [{ bytes: chunk, awaitsAck: false }];
  }
  #sendData({ bytes, awaitsAck }: Piece, messages: readonly TracedMessage[]): void {
    this.#unreadBytes += bytes.length;
    this.#send('data', (peer) => peer.#receive(bytes, messages), { bytes, awaitsAck, messages });
  }
  /** The `answer` fault: the connection breaks before this write, or after its first piece. */
  #loseResponse({ chunk, messages }: Write): void {
    const [first, second] = this.#split(chunk);
    if (first !== undefined && second !== undefined) this.#sendData(first, []);
    this.#traceLost(messages);
    this.fail('ECONNRESET');
    this.#sendReset();
    this.#schedule();
  }
  /** The `connection` fault: the first bytes of this write get through, and the others late or never. */
  #breakWrite({ chunk, messages }: Write, { bytes, how, onEnd }: Break): void {
    const isWhole = bytes === chunk.length;
    if (bytes > 0) this.#sendData({ bytes: chunk.subarray(0, bytes), awaitsAck: false }, isWhole ? messages : []);
    if (how === 'late' || how === 'blackhole') {
      onEnd(how === 'late' ? this.#wire.stop() : this.blackhole());
      if (!isWhole) this.#sendData({ bytes: chunk.subarray(bytes), awaitsAck: false }, messages);
      return;
    }
    if (!isWhole) this.#traceLost(messages);
    this.sever(how);
  }
  /**
   * Breaks the connection as a proxy between the ends would. This end is reset, and the peer gets an RST or a FIN after
   * the bytes sent so far. Both are retransmitted, so that the peer is not left waiting on a half-open connection.
   * After `drop` it is left so, and gets an RST only in response to its next segment.
   */
  sever(how: Break['how']): void {
    this.#faults?.established.delete(this);
    if (this.#isClosed || this.#error !== null) return;
    if (how === 'drop') this.fail('ECONNRESET');
    else if (how === 'reset') this.#send('reset', (peer) => peer.fail(peer.#peerFin === null ? 'ECONNRESET' : 'EPIPE'));
    else this.#sendFin([]);
    this.#error = 'ECONNRESET';
    this.#dropOverflow();
    this.#schedule();
  }
  /** Drops all packets and sends no reset, like a firewall whose entry for the connection has expired. */
  blackhole(): () => void {
    this.#blackholes++;
    return () => {
      this.#blackholes--;
    };
  }
  #isBlackholed(): boolean {
    return this.#blackholes > 0 || (this.peer !== null && this.peer.#blackholes > 0);
  }
  waitingBytes(): number {
    const overflowBytes = this.#overflow.reduce((sum, { chunk }) => sum + chunk.length, 0);
    return Math.max(0, this.#unreadBytes + overflowBytes - this.#windowBytes);
  }
  unsentBytes(): number {
    return Math.max(0, this.#unreadBytes - this.#windowBytes / 2);
  }
  /** `TCP_USER_TIMEOUT` also limits how long the peer's window may stay closed. */
  #watchWindow(): void {
    const timeoutUs = this.#keepAlive?.userTimeoutUs ?? Infinity;
    if (timeoutUs !== Infinity && this.unsentBytes() > 0)
      this.#cancelWindowTimer ??= this.#setTimer(timeoutUs, () => this.timeOut());
  }
  #restartWindowTimer(): void {
    this.#cancelWindowTimer?.();
    this.#cancelWindowTimer = null;
    this.#watchWindow();
  }
  /** The peer's program has read these bytes. A window update is simulated only where a writer waits for it. */
  #consumed(bytes: number): void {
    const halfBytes = this.#windowBytes / 2;
    const wasAboveHalf = this.#unreadBytes > halfBytes;
    this.#unreadBytes -= bytes;
    this.#restartWindowTimer();
    if (this.#writer !== 'blocked' || !wasAboveHalf || this.#unreadBytes > halfBytes) return;
    if (this.peer !== null) this.peer.#send('room', () => this.#receiveWindowUpdate());
  }
  #receiveWindowUpdate(): void {
    if (this.#overflow.length > 0) {
      this.#fillSendBuffer();
      if (this.#overflow.length === 0 && this.#isShutDown) this.#sendFin();
      if (this.#unreadBytes > this.#windowBytes) return;
    }
    this.#writer = 'unblocked';
  }

  // Closing.

  end(): void {
    if (this.#isClosed || this.#isShutDown || this.#error !== null) return;
    this.#isShutDown = true;
    if (this.#overflow.length === 0) this.#sendFin();
  }
  #sendFin(messages = this.#traceEnd()): void {
    const kernel = (peer: TcpSocket): void => {
      peer.#traceArrival(messages);
      if (peer.#isAborted) peer.#sendReset();
      else peer.#peerFin ??= 'received';
    };
    this.#send('end', kernel, { bytes: noBytes, awaitsAck: false, messages });
    this.#resendAfterKill(() => this.#sendFin([]));
  }
  close(isReset = false): void {
    if (this.#isClosed) return;
    const { owner } = this;
    const hasSentFin = this.#isShutDown && this.#overflow.length === 0;
    const messages = this.#traceEnd();
    this.#detach();
    const release = (): void => {
      if (this.#error !== null || this.#isAborted || owner.host.cuts !== this.#powerCuts) {
        this.#traceLost(messages);
        return;
      }
      // Linux resets a connection that was never accepted, or is closed with data unread.
      if (isReset || this.#awaitsAccept || this.#receiveQueue.length > 0) {
        this.#traceLost(messages);
        this.#isAborted = true;
        this.#sendReset();
      } else if (!hasSentFin) this.#sendFin(messages);
      this.#receiveQueue = [];
    };
    if (owner.isAlive) release();
    else this.#setTimer(exitCleanupUs, release);
  }
  /** Takes the socket away from its program. */
  #detach(): void {
    this.#isClosed = true;
    this.#faults?.established.delete(this);
    this.#handler = null;
    this.context = closedContext;
    this.#dropOverflow();
    this.owner.open.delete(this.#closeOnExit);
  }
  #dropOverflow(): void {
    for (const { messages } of this.#overflow.splice(0)) this.#traceLost(messages);
  }
  /** The kernel aborts the connection, also one that its program has closed. */
  fail(code: string): void {
    if (this.#isAborted) return;
    if (!this.#isClosed) this.#error ??= code;
    this.#isAborted = true;
    this.#dropOverflow();
    this.#wire.end();
  }
  timeOut(): void {
    this.deliver(0, this.#world.causes.next(), 'timeout', () => this.fail('ETIMEDOUT'));
  }

  // Keep-alive.

  keepAlive(options: Partial<KeepAliveOptions>): void {
    this.#keepAlive ??= new KeepAlive({
      nowUs: this.#world.time.nowUs,
      setTimer: (delayUs, action) => this.#setTimer(delayUs, action),
      isOpen: () => !this.#isClosed && this.#error === null && this.owner.host.cuts === this.#powerCuts,
      isRetransmitting: () => this.#wire.isRetransmitting(),
      sendProbe: (acknowledged) => this.#sendProbe(acknowledged),
      timeOut: () => {
        this.#sendReset();
        this.timeOut();
      },
    });
    this.#keepAlive.set(options);
    this.#restartWindowTimer();
  }
  #sendProbe(acknowledged: (roundTripUs: number) => void): void {
    const { wires, causes } = this.#world;
    const { host } = this.owner;
    const cause = causes.next();
    wires.pass(host, this.#remote, cause, 0, (thereUs) => {
      if (thereUs < 0 || this.#isBlackholed()) return;
      const { peer } = this;
      if (peer !== null && (peer.#isAborted || this.#remote.cuts !== peer.#powerCuts)) peer.#sendReset();
      else {
        wires.pass(this.#remote, host, cause, 1, (backUs) => {
          if (backUs >= 0) acknowledged(thereUs + backUs);
        });
      }
    });
  }

  // Receiving, and the events of the program.

  #receive(chunk: Buffer, messages: readonly TracedMessage[]): void {
    this.#traceArrival(messages);
    this.#hasRequest = true;
    if (this.#isClosed || this.#isAborted) this.#sendReset();
    else if (this.#error === null) this.#receiveQueue.push(chunk);
  }
  pause(): void {
    this.#isReading = false;
  }
  resume(): void {
    this.#isReading = true;
    this.#schedule();
  }
  /** Queues a task for events that are due already. */
  #schedule(): void {
    if (this.#isScheduled || !this.#hasEvents()) return;
    this.#isScheduled = true;
    const { owner } = this;
    owner.after(0, 'data', () => this.#runTask(owner), 0, this.context);
  }
  /** A program that polls sees an error at once, so it gets the data before the error whether or not it has room. */
  get #takesData(): boolean {
    return this.#isReading || (this.#error !== null && this.#handler?.pollsAfterEnd === true);
  }
  /** Whether `epoll` would report this socket. */
  #hasEvents(): boolean {
    if (this.#listener !== null) return true;
    if (this.#handler === null) return false;
    const isDrained = this.#receiveQueue.length === 0;
    if (this.#isConnectPending || this.#writer === 'unblocked') return true;
    if (this.#takesData && (!isDrained || this.#peerFin === 'received')) return true;
    if (this.#error === null || !isDrained) return false;
    return (
      this.#writer !== null ||
      (this.#takesData && (this.#peerFin !== 'reported' || this.#handler.pollsAfterEnd === true))
    );
  }
  #runTask(owner: Owner): void {
    // The socket was passed to another process meanwhile.
    if (owner !== this.owner) return;
    const { tracer } = this.#world;
    if (tracer === null) this.#reportEvents();
    else tracer.arrive(this.#isServer && this.tracer !== null ? this.tracer.client : null, () => this.#reportEvents());
  }
  #reportEvents(): void {
    this.#isScheduled = false;
    const listener = this.#listener;
    if (listener !== null) {
      // The listener may have been closed meanwhile.
      if (!this.owner.host.ports.includes(listener)) {
        this.close();
        return;
      }
      this.#listener = null;
      this.#awaitsAccept = false;
      listener.queued--;
      listener.accepted(this);
    }
    if (this.#isConnectPending) {
      this.#isConnectPending = false;
      if (this.#handler !== null) this.reportConnected(this.#handler);
    }
    if (this.#writer === 'unblocked') {
      this.#writer = null;
      this.#handler?.drain();
    }
    while (this.#handler !== null && this.#takesData && this.#receiveQueue.length > 0) {
      const chunk = this.#read();
      this.owner.host.observer?.transferred('receive', this.#remote, chunk, this);
      if (this.peer !== null) this.peer.#consumed(chunk.length);
      this.#isReading = this.#handler.data(chunk);
    }
    if (!this.#hasEvents()) return;
    if (this.#takesData && this.#peerFin === 'received') {
      this.#peerFin = 'reported';
      this.#traceRead();
      this.#handler?.end();
      if (this.#handler?.pollsAfterEnd === true) this.#schedule();
    } else if (this.#error !== null) this.#reportError(this.#error);
  }
  /** One read returns all segments that have arrived, as far as they fit. */
  #read(): Buffer {
    this.#traceRead();
    const queue = this.#receiveQueue;
    const all = queue.length === 1 ? (queue[0] as Buffer) : Buffer.concat(queue);
    this.#receiveQueue = all.length > readBytes ? [all.subarray(readBytes)] : [];
    return all.length > readBytes ? all.subarray(0, readBytes) : all;
  }
  #reportError(code: string): void {
    const handler = this.#handler;
    if (this.#isClosed) return;
    this.#traceLost(this.#traceEnd());
    this.#detach();
    handler?.fail(code);
  }

  // The trace.

  #traceEnd(): readonly TracedMessage[] {
    return this.tracer?.ended(this.owner.host) ?? [];
  }
  #traceArrival(messages: readonly TracedMessage[]): void {
    if (this.#isClosed) this.#traceLost(messages);
    else if (messages.length > 0) this.#receivedMessages.push(...messages);
  }
  #traceRead(): void {
    if (this.#receivedMessages.length === 0) return;
    for (const message of this.#receivedMessages.splice(0)) this.tracer?.delivered(message);
  }
  #traceLost(messages: readonly TracedMessage[]): void {
    for (const message of messages) this.tracer?.lost(message);
  }
}
