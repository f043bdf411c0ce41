/**
 * The interfaces of the simulated operating system: machines (hosts), processes and connections, on one virtual clock
 * and one network. All ticks and promise callbacks that an event causes run before the next event, and belong to the
 * event's process.
 */

import type { RealFiles } from '../../cluster/real-files/view.ts';
import type { AsyncResource } from 'node:async_hooks';
import type { Prng } from '../../core/prng.ts';
import type { ProgramTask } from '../engine/events.ts';
import type { RollingHash } from '../engine/hash.ts';
import type { OsOptions } from '../engine/knobs.ts';
import type { Timeline } from '../engine/timeline.ts';
import type { ConnectionFaults } from './net/broken-connections.ts';
import type { Answers } from './net/lost-responses.ts';
import type { Cause, Causes } from './causes.ts';
import type { Disk } from './fs/disk.ts';
import type { Holds } from './holds.ts';
import type { MemoryLimits } from './memory-limits.ts';
import type { Tracer } from '../trace/tracer.ts';
import type { Bound, PortTable } from './net/ports.ts';
import type { KeepAliveOptions } from './net/tcp-keepalive.ts';
import type { Station, Wires } from './net/retransmit.ts';
import type { SharedStart } from './shared-start.ts';
import type { Container } from './container.ts';

/** The wall-clock time at which every simulated run starts, without skew. */
export const epochMs = Date.UTC(2026, 0, 1);

export interface World {
  readonly time: Timeline;
  readonly rng: Prng;
  readonly hash: RollingHash;
  readonly os: OsOptions;
  readonly realFiles: RealFiles;
  readonly sharedStart?: SharedStart | undefined;
  /** Where runs share their bcrypt hashes: draws the salt of a new one. */
  readonly nextSalt?: (() => Buffer) | undefined;
  readonly causes: Causes;
  readonly wires: Wires;
  readonly answers: Answers;
  readonly holds: Holds<Task>;
  readonly memory: MemoryLimits;
  /** The faults on connections from `requester` to `server`. Null within a machine, and for Clew's clients. */
  connectionsTo(server: Host, requester: Host | null): ConnectionFaults | null;
  /** Null unless the run records a full trace. */
  readonly tracer: Tracer | null;
  readonly hosts: readonly Host[];
  /** Finds a host by name or address. */
  find(name: string): Host | undefined;
  /**
   * The machine that receives other machines' connections to `localhost`, on ports where they have no listener;
   * undefined for most systems.
   */
  readonly localhost: Host | undefined;
  /**
   * Calls `action` once a promise of the real machine, and all those passed earlier, have settled. Virtual time does
   * not advance meanwhile.
   */
  whenDone(promise: Promise<unknown>, action: () => void): void;
  /**
   * Whether TLS connections to this endpoint are trusted without a certificate: an outside HTTP service, or another
   * server that the system needs.
   */
  trustsTls(host: string, port: number): boolean;
  /** Aborts the run after the current event, because a program needs a feature that can't be simulated. */
  refuse(what: string, why: string): void;
  /** The differences from Node.js that were reported already. A run reports each once. */
  readonly announced: Set<string>;
}

/** Sees a machine's traffic and restarts, and must not affect them. */
export interface HostObserver {
  /** A datagram has no `connection`. */
  transferred(action: 'send' | 'receive', peer: Host, bytes: Buffer, connection?: object): void;
  killed(): void;
  lostPower(): void;
  booted(): void;
}

/** A machine. It outlives its processes, and so do its disk and its clock. */
export interface Host extends Station {
  readonly name: string;
  readonly address: string;
  readonly disk: Disk;
  /** A fault has hit a call at a site, so the machine's programs may exit. */
  noteDiskFailure(): void;
  /** Set if the machine is a container. */
  container?: Container;
  /** Set in a replay that follows values. */
  observer?: HostObserver;
  /** Its TCP listeners. */
  readonly ports: PortTable<Listening>;
  readonly processes: Set<Owner>;
  /** Blocks the running process for `us` on the machine's clock. */
  block(us: number): void;
  /** Allocates the next number of a process, or of a Unix socket of Node.js. */
  next(kind: 'process' | 'unixSocket'): number;
  /** Its wall clock, in ms since 1970. */
  wallMs(): number;
  wallUs(): number;
  /** Its monotonic clock, in microseconds since it last booted. */
  monotonicUs(): number;
  /** The true time until a timer fires that is set to this duration on the machine's clock. */
  timerDelayUs(byItsClockUs: number): number;
}

/** A process as machines and connections see it. */
export interface Owner {
  readonly pid: number;
  readonly host: Host;
  readonly isAlive: boolean;
  /** The client on whose behalf it is acting, if it hosts many. */
  readonly user: () => string;
  /** Functions that close its open resources when it exits, as the kernel does. */
  readonly open: Set<() => void>;
  /**
   * Schedules `action` as a turn of the process after `delayUs` of true time, unless it has exited by then. Setting the
   * task's `action` to null cancels it.
   */
  after(delayUs: number, what: string, action: () => void, detail?: number, context?: AsyncResource): Task;
  perform(task: Task): void;
  sendSignal(name: string): void;
  end(how: string): void;
}

/** An event for a process: a timer, a network arrival, or a disk completion. */
export interface Task extends ProgramTask {
  readonly owner: Owner;
  /** The async context in which the task was scheduled. */
  readonly context: AsyncResource;
  readonly cause: Cause;
  /** The kernel's part, which runs as soon as the task is due, even if the process is busy or has exited. */
  readonly arrives?: () => void;
  /** In a traced run: the source line that scheduled it for a client's call. */
  sourceLine?: () => string | undefined;
  /** For timers: the deadline on the machine's monotonic clock. */
  dueUs: number | null;
}

/** A listening socket. */
export interface Listening extends Bound {
  readonly owner: Owner;
  readonly context: AsyncResource;
  /** The argument of `listen`. Without one, the accept queue has no limit. */
  backlog: number | undefined;
  /** Established connections that the program has not accepted yet. */
  queued: number;
  /** It is bound to an IPv4 address, so `::1` does not reach it. */
  readonly isIPv4: boolean;
  /** Called with each new connection, on the owner's turn. */
  accepted(connection: Connection): void;
}

/** One end of a TCP connection, as its program sees it. */
export interface Connection {
  readonly localPort: number;
  readonly remotePort: number;
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly owner: Owner;
  /** The process at the other end; null until the connection is established. */
  readonly other: Owner | null;
  /** Passes the socket to another process on the same machine. */
  moveTo(owner: Owner, context: AsyncResource): void;
  /** Receives the socket's events. They are buffered while it is null. */
  handler: SocketHandler | null;
  /** The error code that a write would get; null while the connection is healthy. */
  readonly error: string | null;
  /** Runs `action`, and attributes it in the trace to the client whose request this connection carries. */
  serve(action: () => void): void;
  /** That client; null if it is unknown, or the run has no full trace. */
  client(): string | null;
  /** Returns whether there is room for more. If not, the handler gets `drain` later. */
  write(chunk: Buffer): boolean;
  /** How many bytes the kernel has no room for yet. */
  waitingBytes(): number;
  /** How many bytes the peer's receive buffer has no room for. */
  unsentBytes(): number;
  readonly hasPeerFin: boolean;
  /** Shuts down the sending side. */
  end(): void;
  /** Sets these keep-alive options. The others keep their values, which are Linux's defaults at first. */
  keepAlive(options: Partial<KeepAliveOptions>): void;
  /** Received data stays in the kernel until `resume`. */
  pause(): void;
  /** Delivers data to the handler again. */
  resume(): void;
  /** Closes the socket. `isReset`: the peer gets an RST instead of a FIN. */
  close(isReset?: boolean): void;
}

/** Receives a connection's events, on its program's turn. */
export interface SocketHandler {
  /** It gets `fail` also after `end`, and with unread data, as a program that polls the socket does. */
  readonly pollsAfterEnd?: boolean;
  connected(): void;
  /** Returns false to pause reading until `resume`. */
  data(chunk: Buffer): boolean;
  end(): void;
  drain(): void;
  /** `ECONNREFUSED`, `ETIMEDOUT`, `ECONNRESET` or `EPIPE`. */
  fail(code: string): void;
}
