/** `node:net`: Node's own code, over simulated connections and timers. */

import realNet from 'node:net';
import realTimers from 'node:timers';
import { caller, contextNow, running } from '../../os/process.ts';
import { replace, replaceMethod, type Method, type Replaced } from '../../os/isolation/replace.ts';
import type { Task } from '../../os/world.ts';
import { PipeHandle } from './pipe-handle.ts';
import { StreamHandle, symbolNamed } from './stream-handle.ts';
import { TcpHandle } from './tcp-handle.ts';

type Listener = (...given: readonly unknown[]) => void;

/** The internal fields of a socket. */
interface Inside {
  timeout?: number;
  connecting: boolean;
  readonly destroyed: boolean;
  _handle: TcpHandle | null;
  _peername: unknown;
  readonly _parent: { readonly connecting: boolean } | null;
  _onTimeout(): void;
  once(event: string, listener: Listener): unknown;
  [key: symbol]: unknown;
}

const own = new realNet.Socket();
const timer = symbolNamed(own, 'timeout');
const reinitialize = symbolNamed(realNet.Socket.prototype, 'kReinitializeHandle');

/**
 * A socket's idle timeout; replaces Node's timer. Every activity restarts the timeout, so a single task compares the
 * time of the last activity with the current limit.
 */
class Idle {
  /** Node clears it like one of its own timers, and stops there if `_onTimeout` is null. */
  readonly _destroyed = true;
  readonly #process = caller();
  readonly #context = contextNow('Timeout');
  readonly #socket: Inside;
  /** 0 means disabled. */
  #ms = 0;
  #activeUs = 0;
  #task: Task | null = null;

  constructor(socket: Inside) {
    this.#socket = socket;
  }
  get _onTimeout(): object | null {
    return this.#ms === 0 ? null : this;
  }
  set _onTimeout(none: object | null) {
    if (none === null) this.#ms = 0;
  }
  /** An HTTP agent compares these with the real clock, to drop a pooled socket whose timer is overdue. */
  get _idleTimeout(): number {
    return this.#ms;
  }
  get _idleStart(): number {
    return this.#process.host.monotonicUs() - this.#activeUs >= this.#ms * 1000 ? -Infinity : Infinity;
  }
  limit(ms: number): void {
    this.#ms = ms;
    this.refresh();
    // A server sets and clears the limit for each request. A task that is due earlier picks up the new limit itself.
    if ((this.#task?.dueUs ?? 0) <= this.#activeUs + ms * 1000) return;
    if (this.#task !== null) this.#task.action = null;
    this.#watch(ms * 1000);
  }
  refresh(): void {
    if (this.#ms === 0) return;
    this.#activeUs = this.#process.host.monotonicUs();
    if (this.#task === null) this.#watch(this.#ms * 1000);
  }
  #watch(afterUs: number): void {
    const look = (): void => {
      this.#task = null;
      if (this.#ms === 0) return;
      const leftUs = this.#activeUs + this.#ms * 1000 - this.#process.host.monotonicUs();
      if (leftUs > 0) this.#watch(leftUs);
      else this.#socket._onTimeout();
    };
    this.#task = this.#process.timer(afterUs, 'socket timeout', look, this.#context);
  }
}

const longestMs = 2 ** 31 - 1;
type Call = (this: Inside, ...given: readonly unknown[]) => unknown;
const prototype = realNet.Socket.prototype as unknown as { readonly setTimeout: Call; readonly connect: Call };
const { setTimeout: realSetTimeout, connect: realConnect } = prototype;

function setTimeout(this: Inside, ms: number, listener?: Listener): unknown {
  const isRight = listener === undefined || typeof listener === 'function';
  // Node's own function clears timeouts, and rejects invalid ones.
  if (!(typeof (ms as unknown) === 'number' && ms > 0 && ms <= longestMs && isRight))
    return realSetTimeout.call(this, isRight ? ms : 0, listener);
  if (this.destroyed) return this;
  this.timeout = ms;
  this[timer] ??= new Idle(this);
  (this[timer] as Idle).limit(ms);
  if (listener !== undefined) this.once('timeout', listener);
  return this;
}

/** Whether the arguments of `connect` name a Unix socket. */
function hasPath(given: readonly unknown[]): boolean {
  const [first] = given.flat();
  if (typeof first === 'string') return !(Number(first) >= 0);
  return Boolean((first as { readonly path?: unknown } | null | undefined)?.path);
}

function connect(this: Inside, ...given: readonly unknown[]): unknown {
  if (this._parent?.connecting !== true && (this.destroyed || this._handle === null)) {
    this._peername = null;
    (this[reinitialize] as (handle: TcpHandle) => void)(hasPath(given) ? new PipeHandle() : new TcpHandle());
  }
  return Reflect.apply(realConnect, this, given);
}

/** Node creates a real handle when it tries a host's next address. This replaces it with a simulated one. */
export function withOwnHandle(prototype: object): Replaced {
  const real = Reflect.get(prototype, reinitialize) as Method;
  return replaceMethod(prototype, reinitialize, function (this: unknown, handle) {
    if (!(handle instanceof StreamHandle)) (handle as { close(): void }).close();
    return real.call(this, handle instanceof StreamHandle ? handle : new TcpHandle());
  });
}

interface RealTimer {
  _onTimeout: Listener | null;
  readonly _timerArgs: readonly unknown[];
  readonly _idleTimeout: number;
}

/** Node limits the connection attempt at each address with a real timer. This replaces it with a simulated one. */
function attemptTimers(): Replaced {
  const sample = realTimers.setTimeout(() => undefined);
  realTimers.clearTimeout(sample);
  const adopt = (real: RealTimer): void => {
    const { _onTimeout: late, _timerArgs: given, _idleTimeout: ms } = real;
    realTimers.clearTimeout(real as unknown as NodeJS.Timeout);
    // Node clears this field when the attempt is over.
    real._onTimeout = late;
    if (late !== null) caller().timer(ms * 1000, 'timer', () => real._onTimeout?.(...given));
  };
  return replace(Object.getPrototypeOf(sample) as object, '_repeat', {
    set(this: RealTimer, value: unknown) {
      Object.defineProperty(this, '_repeat', { value, writable: true, enumerable: true, configurable: true });
      if (this._onTimeout?.name === 'internalConnectMultipleTimeout') running()?.tick(() => adopt(this), []);
    },
  });
}

interface InsideServer {
  _handle: TcpHandle | null;
}
type Listen = (this: InsideServer, address: string | null, port: number, ...more: readonly unknown[]) => void;
const { _listen2: realListen } = realNet.Server.prototype as unknown as { readonly _listen2: Listen };

/** `UV_TCP_REUSEPORT`, among the flags of `listen`. */
const reusePort = 2;

const listen: Listen = function (address, port, family, backlog, fd, ...more) {
  // The server adopts an existing handle.
  if (this._handle !== null) {
    Reflect.apply(realListen, this, [address, port, family, backlog, fd, ...more]);
    return;
  }
  if (typeof fd === 'number' && fd >= 0) caller().refuse(`a server at the descriptor ${fd}`);
  if ((Number(more[0]) & reusePort) !== 0 && caller().host.ports.isTaken(port, address ?? '0.0.0.0'))
    caller().refuse('a second server at one port by the option "reusePort"');
  const handle = port === -1 ? new PipeHandle() : new TcpHandle();
  handle.bind(address ?? '::', port);
  this._handle = handle;
  Reflect.apply(realListen, this, [address ?? '::', port, address === null ? 6 : family, backlog, fd, ...more]);
};

/** The patches to Node's socket and server classes. */
export const sockets = (): readonly Replaced[] => [
  replaceMethod(realNet.Socket.prototype, 'setTimeout', setTimeout as Method),
  replaceMethod(realNet.Socket.prototype, 'connect', connect as Method),
  withOwnHandle(realNet.Socket.prototype),
  attemptTimers(),
  replaceMethod(realNet.Server.prototype, '_listen2', listen as Method),
];
