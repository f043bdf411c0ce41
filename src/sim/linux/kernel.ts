/**
 * The state of the Linux kernel on one simulated machine: its processes, threads and timers. Each subsystem has its own
 * file with its system calls, and `scheduler.ts` runs the threads.
 */

import type { DescriptorTable, Serving } from '../os/descriptors.ts';
import type { Directory, Entry, File } from '../os/fs/entries.ts';
import { memoryInode } from '../os/fs/inodes.ts';
import type { Credentials } from '../os/fs/permissions.ts';
import { contextFor, type Process } from '../os/process.ts';
import type { SharedStart } from '../os/shared-start.ts';
import type { Host } from '../os/world.ts';
import { fail, type ErrorName } from './abi.ts';
import type { AddressSpace } from './address-space.ts';
import { RunQueue } from './run-queue.ts';
import { recordUsage, type Usage } from './usage.ts';
import type { Random } from '../../core/random.ts';

/** What a blocked thread waits for. The scheduler evaluates `isReady` after every change; `RunQueue.wake` is cheaper. */
export interface Wait {
  readonly isReady?: () => boolean;
  /** On the monotonic clock. */
  readonly deadlineNs?: number;
  /** Only SIGKILL ends it. */
  readonly isUninterruptible?: boolean;
}
export type Wakeup = 'ready' | 'timeout' | 'signal';

/** A call that may block: it yields what it waits for. If its thread is killed, only its `finally` blocks run. */
export type Blocking<Value = number> = Generator<Wait, Value, Wakeup>;

/** Returns the result or a negative errno; null if the call has replaced the registers, or ended the thread. */
export type Syscall = (
  thread: Thread,
  ...args: readonly [number, number, number, number, number, number]
) => number | null | Blocking;
export type Syscalls = Readonly<Record<string, Syscall>>;

export interface Timer {
  /** On the monotonic clock. */
  readonly dueNs: number;
  expire(): void;
}

export interface SignalAction {
  readonly handler: number;
  readonly flags: number;
  readonly restorer: number;
  readonly mask: bigint;
}

export interface SignalInfo {
  readonly signal: number;
  readonly code: number;
  /** The union of `siginfo_t`. */
  readonly fields: Buffer;
}

/** Each set has a bit for each capability. */
export type Capabilities = Readonly<Record<'effective' | 'permitted' | 'inheritable' | 'bounding' | 'ambient', bigint>>;

/** What a process gets from its parent. */
export interface Inherited {
  readonly files: DescriptorTable;
  directory: Directory;
  umask: number;
  credentials: Credentials;
  capabilities: Capabilities;
  /** The path of the executable, and the arguments and environment that it was started with. */
  program: { readonly path: string; readonly argv: readonly Buffer[]; readonly env: readonly Buffer[] };
  actions: (SignalAction | undefined)[];
  /** Each a `struct rlimit`, where it differs from the default. */
  limits: ReadonlyMap<number, Buffer>;
  pgid: number;
  sid: number;
  nice: number;
  /** What `sched_setaffinity`, `prctl` and the like have set. It is only remembered. */
  settings: Readonly<Record<string, number>>;
}

/** A thread group. */
export interface LinuxProcess extends Inherited {
  readonly pid: number;
  /** Null for a child of init. */
  parent: LinuxProcess | null;
  /** Those that have not exited, oldest first. */
  readonly threads: Thread[];
  pending: SignalInfo[];
  /** The status for `wait4`; null until it exits. */
  exitStatus: number | null;
  isStopped: boolean;
  /** How often it was stopped. */
  stops: number;
  /** The status of a stop or continuation that the parent has not waited for. */
  jobStatus: number | null;
  /** `PR_SET_PDEATHSIG`. */
  parentDeathSignal: number;
  /** The virtual time that its threads have run. */
  cpuNs: number;
  /** That of the children that it has waited for. */
  childrenCpuNs: number;
  /** `PR_SET_CHILD_SUBREAPER`. */
  isSubreaper: boolean;
  /** Called once, at the next `execve` or at its exit. */
  readonly onExec: (() => void)[];
  /** For a program that Clew has started. */
  onExit?: (status: number) => void;
}

export class Thread {
  readonly kernel: Kernel;
  readonly process: LinuxProcess;
  tid: number;
  name = '';
  memory: AddressSpace;
  /** Where its registers are saved. */
  slot: number;
  isAlive = true;

  /** The number of its last system call. */
  syscall = 0;
  /** That call, while it is blocked. */
  call: Blocking | null = null;
  wait: Wait | null = null;
  /** These three belong to the run queue. */
  isWoken = false;
  isParked = false;
  parkedUntilNs = Infinity;
  /** The descriptor of its last `epoll_wait` with a timeout of 0. */
  polledFd = -1;
  /** Those of its last `lseek` and `read`. */
  soughtFd = -1;
  readFd = -1;
  /** What `rax` gets when it runs again. */
  result: number | null = null;
  /** Its calls since it last blocked, and how many of them only gave way to other threads. */
  busyCalls = 0;
  yields = 0;
  /** Its sleeps of less than a millisecond, since it last had work. */
  shortSleeps = 0;
  cpuNs = 0;

  blocked = 0n;
  /** The mask to restore after a call that waits with its own. */
  savedMask: bigint | null = null;
  pending: SignalInfo[] = [];
  signalStack = { address: 0, size: 0 };
  clearChildTid = 0;
  robustList = 0;
  /** The request that it works on. */
  serving: Serving | null = null;

  constructor(kernel: Kernel, process: LinuxProcess, tid: number, memory: AddressSpace, slot: number) {
    this.kernel = kernel;
    this.process = process;
    this.tid = tid;
    this.memory = memory;
    this.slot = slot;
    process.threads.push(this);
    kernel.threads.push(this);
    kernel.runQueue.add(this);
  }
  get credentials(): Credentials {
    return this.process.credentials;
  }
  get files(): DescriptorTable {
    return this.process.files;
  }
}

export class Kernel {
  /** The simulator's process in whose turns all Linux programs of the machine run. */
  readonly owner: Process;
  readonly host: Host;
  readonly root: Directory;
  readonly usage: Usage;
  /** Including zombies. */
  readonly processes = new Map<number, LinuxProcess>();
  readonly threads: Thread[] = [];
  readonly runQueue = new RunQueue<Thread>();
  readonly timers = new Set<Timer>();
  /** The monotonic clock. It may be slightly ahead of the machine's. */
  nowNs = 0;
  /** The wall clock minus the monotonic one. */
  wallOffsetUs = 0;
  /** Lets threads run at the end of the owner's current turn. Call it when an event from outside has changed something. */
  readonly wake: () => void;
  /** Called when the kernel ends, after all processes. */
  readonly cleanups: (() => void)[] = [];
  readonly #subsystems = new Map<unknown, unknown>();
  #inodes = 1000;
  #pids = 0;
  /** By session: the random bytes of a test command, which stay the same when shrinking removes other commands. */
  readonly entropy = new Map<number, Pick<Random, 'int'>>();

  constructor(owner: Process, wake: () => void) {
    [this.owner, this.host, this.wake] = [owner, owner.host, wake];
    this.usage = recordUsage(owner.world);
    this.root = owner.host.disk.root;
  }

  /** The state of a subsystem, made at its first use. */
  subsystem<State>(kind: new (kernel: Kernel) => State): State {
    let state = this.#subsystems.get(kind) as State | undefined;
    if (state === undefined) this.#subsystems.set(kind, (state = new kind(this)));
    return state;
  }
  get hostname(): string {
    return this.host.container?.hostname ?? this.host.name;
  }
  /** Null unless the run is still in a start that it shares with other seeds. */
  get sharedStart(): SharedStart | null {
    const { sharedStart } = this.owner.world;
    return sharedStart?.isOver === false ? sharedStart : null;
  }
  /** Call it when other runs are no longer likely to give the programs the same inputs. */
  finishStarts(): void {
    for (const { memory } of this.threads) memory.stub.finishStart();
  }
  /** Like `wake`, during a turn of another machine. */
  wakeFromOutside(): void {
    this.owner.after(0, 'wake', this.wake, 0, contextFor(this.owner, 'linux'));
  }
  noteTraffic(): void {
    if (this.host.container !== undefined) this.host.container.hasTraffic = true;
  }
  nextPid(): number {
    const { container } = this.host;
    // A container counts from 1 at each start, so a stale pid file may name a live process.
    return container === undefined ? 100 + this.host.next('process') : ++this.#pids + Number(container.hasInit);
  }
  newInode(mode: number): File & Entry {
    return memoryInode(this.#inodes++, mode);
  }
  addProcess(parent: LinuxProcess | null, inherited: Inherited, pid = this.nextPid()): LinuxProcess {
    const process: LinuxProcess = {
      pid,
      parent,
      threads: [],
      pending: [],
      exitStatus: null,
      isStopped: false,
      stops: 0,
      jobStatus: null,
      parentDeathSignal: 0,
      cpuNs: 0,
      childrenCpuNs: 0,
      isSubreaper: false,
      onExec: [],
      // Last, since V8 gives each object that begins with a spread a shape of its own, which slows every access.
      ...inherited,
    };
    this.processes.set(pid, process);
    return process;
  }
  randomBytes(length: number, reader?: LinuxProcess): Buffer {
    const random = this.entropy.get(reader?.sid ?? 0) ?? this.owner.random;
    const bytes = Buffer.allocUnsafe(length + 3);
    for (let at = 0; at < length; at += 4) bytes.writeUInt32LE(random.int(2 ** 32), at);
    return bytes.subarray(0, length);
  }
  /** Tells the user that a program has asked for something that is not simulated, and which error it got. */
  unsupported(what: string, error: string): void {
    this.usage.unsupported.add(`${what} (${error})`);
    this.owner.refusal(what, `which is not simulated: it fails with ${error}`);
  }
  /** Like `unsupported`, and ends the current system call with that error. */
  refuse(what: string, error: ErrorName): never {
    this.unsupported(what, error);
    return fail(error);
  }
}
