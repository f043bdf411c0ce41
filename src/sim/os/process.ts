/**
 * A process on a simulated machine. Its program runs in turns: a turn is one event, followed by all the ticks and
 * promise callbacks that it causes. Node's own ticks, rejections and uncaught errors are attributed to the process
 * whose turn it is.
 */

import type { ProcessStacks } from '../../core/stacks.ts';
import { AsyncLocalStorage, AsyncResource, executionAsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import { inspect } from 'node:util';
import type { Origin } from '../../cluster/cluster.ts';
import type { Causes } from './causes.ts';
import { originOf } from './stacks.ts';
import { OwnChanges } from './isolation/shared.ts';
import { hasStack, UnsimulatedThings, defaultRefusal, type Unsimulated } from './unsimulated.ts';
import type { Host, Owner, Task, World } from './world.ts';

/** Runs all pending microtasks. Undocumented, and a hundred times cheaper than an iteration of the event loop. */
export const runMicrotasks = (process as unknown as { readonly _tickCallback: () => void })._tickCallback;

let current: Process | null = null;

/**
 * The process that owns the running code. It propagates to every promise and callback of a turn, even those that the
 * real machine settles.
 */
const owner = new AsyncLocalStorage<Process | null>();

/** The process that owns the running code, even outside its turn. */
export const owning = (): Process | null => current ?? owner.getStore() ?? null;

/** The process whose turn it is; null if no program is running. Throws if a program's code runs outside its turn. */
export const running = (): Process | null => current ?? owner.getStore()?.rejectStray() ?? null;

export const isTurnOf = (process: Process): boolean => current === process;

/** Runs `action` so that the work it starts belongs to no program. */
const unowned = <Value>(action: () => Value): Value => owner.run(null, action);

function giveTurn(process: Process): void {
  current = process;
}

/** Runs `action` as the simulator's own code, in the middle of a program's turn. */
export function aside<Value>(action: () => Value): Value {
  const before = current;
  current = null;
  try {
    return unowned(action);
  } finally {
    current = before;
  }
}

/** The process that is calling a simulated Node module. */
export function caller(): Process {
  const process = running();
  if (process === null) throw new Error('only a simulated program may call this');
  // The program has caught `Exited` and continued. It must not do anything more.
  if (!process.isAlive) throw new Exited('the process has ended');
  return process;
}

/** Thrown by `process.exit`, which never returns. */
export class Exited extends Error {
  override readonly name = 'Exited';
}

/** Receives a process's output and exit status. Called after the process's turn. */
export interface Parent {
  line(text: string, origin?: Origin): void;
  /** `how` is `code 0` or the name of a signal. `uncaught` is the error that ended the process, as Node.js prints it. */
  exit(how: string, uncaught?: string): void;
  /** For worker threads: receives the uncaught error, which is then not printed. */
  fails?(thrown: unknown): void;
}

/** Receives what a process writes to a file descriptor. */
export type Outlet = (chunk: Buffer) => void;

export interface Command {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
}

/** An action for the end of the current turn. `action` is null once it has run or was cancelled. */
export interface Ending {
  readonly context: AsyncResource;
  action: (() => void) | null;
}

interface Tick {
  readonly context: AsyncResource;
  readonly action: (...given: readonly unknown[]) => unknown;
  readonly given: readonly unknown[];
}

/** Spares Node from tracking each context for a `destroy` hook. */
const contextOptions = { requireManualDestroy: true };
/** Captures the current async context. */
export const contextNow = (name: string): AsyncResource => new AsyncResource(name, contextOptions);

const emptyContext = contextNow('Object');
/** A fresh async context for external events, unrelated to anything that the process is doing. */
export const contextFor = (process: Process, name: string): AsyncResource =>
  emptyContext.runInAsyncScope(() => owner.run(process, () => contextNow(name)));

/** Signals that are ignored if the program has no listener for them. */
const harmless = new Set(['SIGCHLD', 'SIGCONT', 'SIGPIPE', 'SIGURG', 'SIGWINCH']);

/** The number of clock reads in one turn that take no virtual time. */
const freeClockReads = 1000;

/**
 * How long an `uncaughtException` listener may take to close servers and flush logs. A failing exit within this time is
 * attributed to the error.
 */
const shutdownUs = 1_000_000;

export class Process implements Owner {
  readonly world: World;
  readonly host: Host;
  readonly command: Command;
  readonly pid: number;
  readonly random: Causes['random'];
  readonly startedUs: number;
  /** The working directory. */
  directory: string;
  umask = 0o22;
  isAlive = true;
  isNodejs = false;
  /** Its TLS has no handshake and no encryption towards the servers in `needs`. */
  hasPlainTls = false;
  /** The name of the task that it is performing, or performed last. */
  taskName = '';
  /**
   * Functions that close its sockets, servers and files when it exits, as the kernel does. They must not run any of the
   * program's code.
   */
  readonly open = new Set<() => void>();
  /** What `process.setUncaughtExceptionCaptureCallback` was given. */
  capture: ((thrown: unknown) => void) | null = null;
  /** What `process.addUncaughtExceptionCaptureCallback` was given, the latest first. */
  readonly captures: ((thrown: unknown) => unknown)[] = [];
  /** Gives the stacks of what it runs, as `threadDumps` does. Null where the runtime has none. */
  stacks: ((mayRun: boolean) => Promise<readonly ProcessStacks[]>) | null = null;
  /** The client on whose behalf it is acting, if it hosts many. Clients share no connections. */
  user = (): string => '';
  /** The program's `process`; set before the program starts. */
  self: EventEmitter & { exitCode?: unknown; _exiting?: boolean } = null as never;
  /** Returns the program's version of a Node module; set before the program starts. */
  builtin: (name: string) => unknown = () => undefined;
  /** Its changes to objects that it shares with other programs. */
  changes = new OwnChanges();
  /** Its own copies of what programs may change: Node's modules, the console, and so on. */
  readonly #own = new Map<string, unknown>();
  parent: Parent;
  /** Output redirections to pipes or files, by descriptor. Other output goes to `parent.line`. */
  readonly outlets: (Outlet | undefined)[] = [];
  /** Creates its `stdin`; null if there is nothing to read. */
  input: (() => Readable) | null = null;
  /** The number of handles that keep it alive: timers, sockets, and its own modules until they are evaluated. */
  #refs = 0;
  /** The number of those handles for each type that `process.getActiveResourcesInfo` names. */
  readonly active: Record<string, number> = {};
  /** The total number of calls to `ref`. */
  #begun = 0;
  /** The number of clock reads in the current turn. */
  #clockReads = 0;
  #isEvaluated = false;
  /** Ensures that its `exit` listeners are called only once. */
  #isExiting = false;
  /** The last error that the program did not catch, though a listener on `process` may have handled it. */
  #uncaught: { readonly thrown: unknown; readonly atUs: number } | null = null;
  #ticks: Tick[] = [];
  #endings: Ending[] = [];
  #rejections: { readonly reason: unknown; readonly promise: unknown; readonly context: AsyncResource }[] = [];
  readonly #unsimulated = new UnsimulatedThings();
  /** Calls to the parent that are deferred until the turn ends. */
  #calls: (() => void)[] = [];

  constructor(world: World, host: Host, command: Command, parent: Parent) {
    this.world = world;
    this.host = host;
    this.command = command;
    this.parent = parent;
    this.pid = 100 + host.next('process');
    this.random = world.causes.random;
    this.startedUs = host.monotonicUs();
    this.directory = command.directory;
    host.processes.add(this);
  }

  /**
   * Starts the program. `main` returns a promise only if its modules evaluate asynchronously, because the program's
   * async hooks would see that promise.
   */
  start(main: () => Promise<unknown> | null, delayUs = 0): void {
    this.after(delayUs, 'start', () => {
      this.#isEvaluated = true;
      const evaluating = main();
      if (evaluating === null) return;
      this.#isEvaluated = false;
      void evaluating.then(
        () => (this.#isEvaluated = true),
        (thrown: unknown) => {
          this.#isEvaluated = true;
          this.throws(thrown);
        },
      );
    });
  }

  /** Returns a per-process singleton, such as its copy of a Node module. `make` creates it on first use. */
  own<Value>(name: string, make: () => Value): Value {
    return this.#own.getOrInsertComputed(name, make) as Value;
  }

  /**
   * Schedules `action` as a turn of the process after `delayUs` of true time, unless it has exited by then. Setting the
   * task's `action` to null cancels it.
   */
  after(delayUs: number, what: string, action: () => void, detail = 0, context = contextNow(what)): Task {
    const cause = this.world.causes.next();
    const { tracer } = this.world;
    const traced = tracer?.carry(action) ?? action;
    const task: Task = { kind: 'task', owner: this, what, detail, action: traced, context, cause, dueUs: null };
    if (tracer !== null && cause.trail !== undefined) task.sourceLine = tracer.lineOf(traced);
    this.host.later(() => this.world.time.pushTask(task, Math.max(0, Math.round(delayUs))));
    return task;
  }

  /** Like `after`, but keeps the process alive until the action runs. `type` is as in `ref`. */
  awaits(delayUs: number, what: string, action: () => void, context?: AsyncResource, type?: string): void {
    this.ref(type);
    const done = (): void => {
      this.unref(type);
      action();
    };
    this.after(delayUs, what, done, 0, context);
  }

  /** Like `after`, but on the machine's own monotonic clock. */
  timer(us: number, what: string, action: () => void, context?: AsyncResource): Task {
    const task = this.after(this.host.timerDelayUs(us), what, action, 0, context);
    task.dueUs = this.host.monotonicUs() + us;
    return task;
  }

  /**
   * Called when the program reads a clock. A program that does so many times in one turn is busy-waiting, so time
   * advances, in ever larger steps.
   */
  clocks(): Pick<Host, 'wallMs' | 'wallUs' | 'monotonicUs'> {
    this.#clockReads++;
    if (this.#clockReads > freeClockReads) this.host.block(Math.ceil(this.#clockReads / 10_000));
    return this.host;
  }

  /** Runs an action at the end of the current turn, after all ticks and promises. A separate event would cost more. */
  atEnd(action: () => void, context: AsyncResource): Ending {
    const ending: Ending = { context, action: this.world.tracer?.carry(action) ?? action };
    this.#endings.push(ending);
    return ending;
  }

  /** Resolves a host name or address from this machine's point of view. */
  find(name: string): Host | undefined {
    return name.startsWith('127.') || name === '0.0.0.0' ? this.host : this.world.find(name);
  }

  /** `process.nextTick`, also of Node's own modules. */
  tick(action: Tick['action'], given: readonly unknown[]): void {
    if (!this.isAlive || this.#isExiting) return;
    this.#ticks.push({ context: contextNow('TickObject'), action: this.world.tracer?.carry(action) ?? action, given });
  }

  perform(task: Task): void {
    const { context, action } = task;
    task.action = null;
    this.taskName = task.what;
    if (action !== null) this.#turn(context, action);
  }

  /** Runs `action` as a turn of this process, for code outside the program. */
  do(action: () => void): void {
    if (current === this) action();
    else this.#turn(contextNow('outside'), action);
  }

  #turn(context: AsyncResource, action: () => void): void {
    const before = current;
    before?.changes.leave();
    this.changes.enter();
    giveTurn(this);
    this.#unsimulated.turnBegins();
    this.#clockReads = 0;
    try {
      this.#run(() => context.runInAsyncScope(this.#owning, this, action), context);
      this.#settle();
      if (this.isAlive && this.#refs <= 0) this.#onIdle();
    } finally {
      this.changes.leave();
      before?.changes.enter();
      current = before;
    }
    const calls = this.#calls;
    if (calls.length === 0) return;
    this.#calls = [];
    for (const call of calls) call();
  }

  /**
   * Hands an exception to the program as an uncaught error. Its listeners see the `AsyncLocalStorage` values of
   * `context`.
   */
  #run(action: () => void, context?: AsyncResource): void {
    try {
      action();
    } catch (thrown) {
      if (context === undefined) this.throws(thrown);
      else context.runInAsyncScope(this.#owning, this, () => this.throws(thrown));
    }
  }

  /** Most contexts already belong to this process. */
  #owning(this: Process, action: () => void): void {
    if (owner.getStore() === this) action();
    else owner.run(this, action);
  }

  /**
   * Called when the program runs outside its turn: the real machine has resumed it, at a time that the seed does not
   * control. Always throws.
   */
  rejectStray(): Process {
    if (!this.isAlive) throw new Exited('the process has ended');
    this.#refuseStray();
    throw new Exited('the run has ended');
  }

  #refuseStray(): void {
    const resource = executionAsyncResource() as { readonly constructor?: { readonly name?: string } };
    const name = resource.constructor?.name ?? 'Object';
    const what = `an asynchronous callback from the real machine${name === 'Object' ? '' : ` (${name})`}`;
    this.world.refuse(what, defaultRefusal);
  }

  /** Throws an error into the program for a feature that can't be simulated. `why` replaces the default explanation. */
  refuse(what: string, why?: string): never {
    throw this.refusal(what, why);
  }

  /** Like `refuse`, but returns the error. */
  refusal(what: string, why = defaultRefusal): Error {
    const { message, isNew } = this.#unsimulated.record(what, why);
    if (isNew) this.outside(() => this.parent.line(`the program gets an error for ${what}, ${why}`));
    return new Error(message);
  }

  /** Emits a process warning, as Node's own modules do. */
  warn(warning: string, type?: string, code?: string): void {
    (this.self as unknown as NodeJS.Process).emitWarning(warning, type, code);
  }

  /**
   * Tells the user, and not the program, that a feature differs from Node.js. For features where an error would break
   * too many packages.
   */
  announce(what: string, how: string): void {
    if (this.world.announced.has(what)) return;
    this.world.announced.add(what);
    this.outside(() => this.parent.line(`${what} differs in the simulator: ${how}`));
  }

  /** Aborts the run if `text`, such as an error message, mentions a feature that was refused. */
  checkFor(text: string): void {
    this.#blame(this.#unsimulated.namedIn(text));
  }

  #blame(thing: Unsimulated | null): void {
    if (thing !== null) this.world.refuse(thing.what, thing.why);
  }

  #settle(): void {
    this.#settleTicks();
    // More may be added meanwhile.
    for (const { context, action } of this.#endings) {
      if (action === null || !this.isAlive) continue;
      this.#run(() => context.runInAsyncScope(this.#owning, this, action), context);
      this.#settleTicks();
    }
    if (this.#endings.length > 0) this.#endings = [];
  }

  /** In Node's order: all ticks, then all microtasks, until none are left; then unhandled rejections. */
  #settleTicks(): void {
    do {
      // More may be added meanwhile.
      for (const { context, action, given } of this.#ticks) {
        this.#run(() => context.runInAsyncScope(action, undefined, ...given), context);
      }
      if (this.#ticks.length > 0) this.#ticks = [];
      runMicrotasks();
      if (this.#ticks.length > 0 || this.#rejections.length === 0) continue;
      this.#reject();
      // The program's listeners may have queued microtasks.
      runMicrotasks();
    } while (this.#ticks.length > 0 || this.#rejections.length > 0);
  }

  /** Called when the event loop is empty: emits `beforeExit`, and exits unless a listener schedules more work. */
  #onIdle(): void {
    if (this.#isEvaluated) {
      // A handle that was opened and closed meanwhile may have registered more work.
      for (let begun = -1; begun !== this.#begun;) {
        begun = this.#begun;
        this.#run(() => void this.self.emit('beforeExit', Number(this.self.exitCode ?? 0)));
        this.#settle();
        if (!this.isAlive || this.#refs > 0) return;
      }
      this.exit();
    } else {
      this.say('Warning: Detected unsettled top-level await');
      this.exit(13);
    }
    // Drains the microtasks that its `exit` listeners have queued.
    runMicrotasks();
  }

  /** Exits voluntarily. Its `exit` listeners run first, then `lastOutput` is printed. */
  exit(code: unknown = this.self.exitCode, lastOutput = ''): void {
    if (!this.isAlive) return;
    this.self.exitCode = code;
    const codeNow = (): number => Number(this.self.exitCode ?? 0);
    if (!this.#isExiting) {
      this.#isExiting = true;
      this.self._exiting = true;
      try {
        this.self.emit('exit', codeNow());
      } catch (thrown) {
        // If it is already exiting because of an error, that error is the one to report.
        if (lastOutput === '') this.throws(thrown);
      }
    }
    if (lastOutput !== '' && this.parent.fails === undefined) this.say(lastOutput);
    const fatal = codeNow() === 0 ? undefined : this.#fatalError();
    if (codeNow() !== 0)
      this.#blame(fatal === undefined ? this.#unsimulated.reason() : this.#unsimulated.namedIn(fatal));
    this.end(`code ${codeNow()}`, fatal);
  }

  #noteUncaught(thrown: unknown): void {
    this.#uncaught = { thrown, atUs: this.world.time.nowUs() };
  }

  #fatalError(): string | undefined {
    if (this.#uncaught === null || this.world.time.nowUs() - this.#uncaught.atUs > shutdownUs) return undefined;
    const { thrown } = this.#uncaught;
    return thrown instanceof Error ? inspect(thrown) : inspect(thrown, { breakLength: Infinity, compact: true });
  }

  /** Queues a signal from another process, or from itself. */
  sendSignal(name: string): void {
    this.after(0, name, () => this.signal(name), 0, contextFor(this, 'SIGNALWRAP'));
  }

  /** Delivers a signal. Without a listener, most signals terminate the process. */
  signal(name: string): void {
    const hasListener = name !== 'SIGKILL' && this.self.listenerCount(name) > 0;
    if (!hasListener && harmless.has(name)) return;
    if (!hasListener) this.end(name);
    else this.do(() => void this.self.emit(name, name, constants.signals[name as 'SIGTERM']));
  }

  /** Terminates the process, for any reason, without running its code. */
  end(how: string, uncaught?: string): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.changes.ended();
    this.host.processes.delete(this);
    this.#ticks = [];
    this.#endings = [];
    for (const close of this.open) close();
    this.open.clear();
    this.#own.clear();
    if (this.isNodejs) this.world.memory.ended.push(aside(() => new WeakRef(this)));
    this.outside(() => this.parent.exit(how, uncaught));
  }

  /** Drops the references of an ended process to its program's objects. Its closed sockets still refer to the process. */
  release(): void {
    this.self = new EventEmitter();
    this.changes = new OwnChanges();
    this.parent = { line: () => undefined, exit: () => undefined };
    this.user = () => '';
    this.capture = this.stacks = this.input = this.#uncaught = null;
    this.outlets.length = this.captures.length = 0;
  }

  /** `process._fatalException`, which tracers wrap. Returns whether a listener handles the uncaught error. */
  offer(thrown: unknown, isRejection: boolean): boolean {
    const origin = isRejection ? 'unhandledRejection' : 'uncaughtException';
    this.self.emit('uncaughtExceptionMonitor', thrown, origin);
    this.capture?.(thrown);
    if (this.capture !== null || this.captures.some((capture) => capture(thrown) === true)) return true;
    return this.self.emit('uncaughtException', thrown, origin);
  }

  /** Handles an uncaught error. */
  throws(thrown: unknown, origin: 'uncaughtException' | 'unhandledRejection' = 'uncaughtException'): void {
    if (!this.isAlive || thrown instanceof Exited) return;
    this.#noteUncaught(thrown);
    const { _fatalException: offer } = this.self as { _fatalException?: Process['offer'] };
    try {
      const isRejection = origin === 'unhandledRejection';
      if (offer?.call(this.self, thrown, isRejection) === true) return;
      if (isRejection) this.world.tracer?.rejects(this.host);
      this.#crash(thrown, offer ? 1 : 6);
    } catch (again) {
      if (again instanceof Exited) return;
      if (thrown instanceof Error) this.checkFor(thrown.message);
      // As in Node, when the error listener itself throws, no other listener runs.
      this.#isExiting = true;
      this.#noteUncaught(again);
      this.parent.fails?.(again);
      this.exit(7, lastOutputOf(again));
    }
  }

  #crash(thrown: unknown, defaultCode: number): void {
    if (!this.isAlive) return;
    this.parent.fails?.(thrown);
    const code = (this.#isExiting && Number(this.self.exitCode)) || defaultCode;
    this.exit(code, lastOutputOf(thrown));
  }

  /**
   * Handles an event that Node emits on the real `process` because of this program. Returns whether it had a listener.
   */
  handleEvent(event: string | symbol, given: readonly unknown[]): boolean {
    if (current !== this) {
      // An error that the program throws outside its turn must not crash this thread.
      if (this.isAlive) this.#refuseStray();
      return true;
    }
    switch (event) {
      case 'uncaughtException':
        this.throws(given[0], given[1] as 'uncaughtException');
        return true;
      case 'unhandledRejection':
        this.#rejections.push({ reason: given[0], promise: given[1], context: contextNow('PROMISE') });
        return true;
      case 'rejectionHandled': {
        // The rejection was handled in the same turn, so neither event is emitted.
        const index = this.#rejections.findIndex(({ promise }) => promise === given[0]);
        if (index < 0) return this.self.emit(event, ...given);
        this.#rejections.splice(index, 1);
        return true;
      }
      case 'warning':
        // Node emits these once per thread, so only the first run would see them.
        if (/^(?:Deprecation|Experimental)Warning$/.test((given[0] as Error).name)) return true;
        return this.self.emit(event, ...given);
      default:
        return this.self.emit(event, ...given);
    }
  }

  #reject(): void {
    const unhandled = this.#rejections;
    this.#rejections = [];
    for (const { reason, promise, context } of unhandled) {
      if (reason instanceof Exited) continue;
      this.#noteUncaught(reason);
      const report = (): void => {
        if (this.self.emit('unhandledRejection', reason, promise)) return;
        this.throws(reason instanceof Error ? reason : rejectionOf(reason), 'unhandledRejection');
      };
      this.#run(() => context.runInAsyncScope(this.#owning, this, report), context);
    }
  }

  ref(type?: string): void {
    this.#refs++;
    this.#begun++;
    if (type !== undefined) this.active[type] = (this.active[type] ?? 0) + 1;
  }
  unref(type?: string): void {
    this.#refs--;
    if (type !== undefined) this.active[type] = (this.active[type] ?? 0) - 1;
  }

  /** Prints text to the process's stdout or stderr. */
  say(text: string, fd = 2): void {
    if (!this.isAlive) return;
    this.#unsimulated.noteOutput(text);
    // A listener has handled the earlier error, and the program is now printing a different one.
    if (hasStack(text) && this.world.time.nowUs() > (this.#uncaught?.atUs ?? Infinity) && !this.#isExiting)
      this.#uncaught = null;
    const outlet = this.outlets[fd];
    if (outlet !== undefined) {
      outlet(Buffer.from(text.endsWith('\n') ? text : `${text}\n`));
      return;
    }
    const origin = this.world.tracer?.now();
    for (const line of text.replace(/\n$/, '').split('\n')) this.outside(() => this.parent.line(line, origin));
  }

  /** Calls the simulator's own code, after the turn if one is in progress. */
  outside(call: () => void): void {
    if (current === this) this.#calls.push(call);
    else call();
  }

  /**
   * Runs asynchronous work on the real machine, and delivers the result to the program as a separate event. Virtual
   * time does not advance meanwhile.
   */
  fromMachine<Value>(what: string, work: () => Promise<Value>): Promise<Value> {
    const promise = aside(work);
    return new Promise((resolve, reject) => {
      this.ref();
      // The result descends from the event that asked for it, and so belongs to the same call of a client.
      const { causes, tracer } = this.world;
      const cause = causes.next();
      const settle = (): void => {
        this.unref();
        promise.then(resolve, reject);
      };
      const traced = tracer?.carry(settle) ?? settle;
      const done = (): void => causes.during(cause, () => void this.after(0, what, traced));
      unowned(() => this.world.whenDone(promise, done));
    });
  }
}

const lastOutputOf = (thrown: unknown): string =>
  thrown instanceof Error ? originOf(thrown) + inspect(thrown) : `Uncaught:\n${inspect(thrown)}`;

const rejectionOf = (reason: unknown): Error =>
  Object.assign(
    new Error(
      'This error originated either by throwing inside of an async function without a catch block, or by rejecting a promise ' +
        `which was not handled with .catch(). The promise rejected with the reason "${inspect(reason)}".`,
    ),
    { name: 'UnhandledPromiseRejection', code: 'ERR_UNHANDLED_REJECTION' },
  );
