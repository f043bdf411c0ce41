/**
 * Finds the threads of a machine that can run. Most threads of a server sleep or wait on a futex. They are parked, and
 * cost nothing until their deadline, a signal or `wake`. Only waits with an `isReady` are polled.
 */

/** What the queue needs of a thread. */
interface Queued {
  name: string;
  readonly wait: { readonly isReady?: unknown; readonly deadlineNs?: number } | null;
  readonly pending: readonly unknown[];
  readonly process: { readonly isStopped: boolean; readonly pending: readonly unknown[] };
  isWoken: boolean;
  isParked: boolean;
  parkedUntilNs: number;
}

/** A pending signal can become the thread's when another thread changes its mask, or exits. */
const canPark = ({ pending, process, wait }: Queued): boolean =>
  wait?.isReady === undefined && pending.length + process.pending.length === 0;

/** HotSpot's names, cut to the 15 bytes that Linux keeps. */
const compilerName = /^C[12] CompilerThre$/;

export class RunQueue<Thread extends Queued> {
  /** After `runnable`: the earliest deadline of the other threads. */
  dueNs = Infinity;
  /** The JIT compilers of JVMs, which run before other threads. A loop without system calls would otherwise be interpreted to its end. */
  readonly compilers = new Set<Thread>();
  readonly #active: Thread[] = [];
  /** The parked threads that have a deadline. The earliest is last. */
  readonly #timed: Thread[] = [];

  add(thread: Thread): void {
    this.#active.push(thread);
  }
  rename(thread: Thread, name: string): void {
    thread.name = name;
    if (compilerName.test(name)) this.compilers.add(thread);
    else this.compilers.delete(thread);
  }
  remove(thread: Thread): void {
    this.compilers.delete(thread);
    this.unpark(thread);
    this.#active.splice(this.#active.indexOf(thread), 1);
  }
  /** Ends the thread's wait with `ready`. */
  wake(thread: Thread): void {
    thread.isWoken = true;
    this.unpark(thread);
  }
  /** Looks at the thread's wait again, because it has got a signal, or its deadline may have moved. */
  unpark(thread: Thread): void {
    if (!thread.isParked) return;
    thread.isParked = false;
    this.#active.push(thread);
    if (thread.parkedUntilNs === Infinity) return;
    const timed = this.#timed;
    for (let i = timed.lastIndexOf(thread) + 1; i < timed.length; i++) timed[i - 1] = timed[i] as Thread;
    timed.pop();
  }
  #park(thread: Thread, untilNs: number): void {
    thread.isParked = true;
    thread.parkedUntilNs = untilNs;
    if (untilNs === Infinity) return;
    const timed = this.#timed;
    let i = timed.length;
    for (; i > 0 && (timed[i - 1] as Thread).parkedUntilNs < untilNs; i--) timed[i] = timed[i - 1] as Thread;
    timed[i] = thread;
  }
  #firstDeadlineNs(): number {
    return this.#timed.at(-1)?.parkedUntilNs ?? Infinity;
  }

  runnableCompiler(canRun: (thread: Thread) => boolean): Thread | undefined {
    if (this.compilers.size === 0) return undefined;
    for (const thread of this.compilers)
      if (!thread.isParked && !thread.process.isStopped && canRun(thread)) return thread;
    return undefined;
  }

  runnable(nowNs: number, canRun: (thread: Thread) => boolean): readonly Thread[] {
    while (this.#firstDeadlineNs() <= nowNs) this.unpark(this.#timed.at(-1) as Thread);
    const active = this.#active;
    const runnable: Thread[] = [];
    let dueNs = Infinity;
    for (let i = active.length - 1; i >= 0; i--) {
      const thread = active[i] as Thread;
      const { wait } = thread;
      if (thread.process.isStopped) continue;
      if (wait === null || canRun(thread)) runnable.push(thread);
      else if (canPark(thread)) {
        active[i] = active.at(-1) as Thread;
        active.pop();
        this.#park(thread, wait.deadlineNs ?? Infinity);
      } else dueNs = Math.min(dueNs, wait.deadlineNs ?? Infinity);
    }
    this.dueNs = Math.min(dueNs, this.#firstDeadlineNs());
    return runnable;
  }
}
