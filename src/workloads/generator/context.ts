/** Contexts: what the interpreter shows a generator, and the narrower views that combinators hand down. */

import type { Process } from '../../history/operation.ts';
import { key, mixHash } from '../../core/random.ts';
import type { Context, Thread } from './generator.ts';
import { appended, without } from './lists.ts';

/**
 * The context of a test that has not begun: client threads 0 to `concurrency - 1` and the nemesis, all free, each
 * client thread running the process of its own number.
 */
export function initialContext(concurrency: number, seed: number): Context {
  const threads: Thread[] = [...Array(concurrency).keys(), 'nemesis'];
  return { time: 0, threads, free: threads, processOf: (thread) => thread, seed: key(seed, 'generator') };
}

export function atTime(context: Context, time: number): Context {
  return view(context, time, context.threads, context.free, context.seed);
}

export function withBusy(context: Context, time: number, busy: Thread): Context {
  return view(context, time, context.threads, without(context.free, busy), context.seed);
}

/** The thread goes to the end of `free`, so that the thread idle longest comes first. */
export function withFree(context: Context, time: number, thread: Thread): Context {
  return view(context, time, context.threads, appended(context.free, thread), context.seed);
}

/**
 * Moves `thread` to a new process, as happens to a client thread after an `info`. The nemesis never changes its
 * process.
 */
export function withNextProcess(context: Context, thread: Thread, concurrency: number): Context {
  const process = context.processOf(thread);
  if (process === 'nemesis') return context;
  const processes = new Map<Thread, Process>(context.threads.map((other) => [other, context.processOf(other)]));
  processes.set(thread, process + concurrency);
  return { ...context, processOf: (other) => processes.get(other) ?? other };
}

/** The thread of this context that runs `process`; undefined when none does. */
export function threadOf(context: Context, process: Process): Thread | undefined {
  const { threads, processOf } = context;
  if (process !== 'nemesis') {
    // A thread's processes are equal modulo the concurrency, so a context with all client threads needs no search.
    const clients = threads.at(-1) === 'nemesis' ? threads.length - 1 : threads.length;
    const likely = threads[process % clients];
    if (likely !== undefined && processOf(likely) === process) return likely;
  }
  return threads.find((thread) => processOf(thread) === process);
}

/** Only the threads that `allows` lets through. */
export function narrow(context: Context, allows: (thread: Thread) => boolean): Context {
  return view(context, context.time, context.threads.filter(allows), context.free.filter(allows), context.seed);
}

/** Like `narrow`, for repeated use: it refilters a list of threads only when the list has changed. */
export function narrowing(select: (threads: readonly Thread[]) => readonly Thread[]): (context: Context) => Context {
  let threads: readonly Thread[] = [];
  let free: readonly Thread[] = [];
  let ofThreads: readonly Thread[] | null = null;
  let ofFree: readonly Thread[] | null = null;
  return (context) => {
    if (context.threads !== ofThreads) {
      ofThreads = context.threads;
      threads = select(ofThreads);
    }
    if (context.free !== ofFree) {
      ofFree = context.free;
      free = select(ofFree);
    }
    return view(context, context.time, threads, free, context.seed);
  };
}

/** The context for child number `branch` of a generator. Its random choices are independent of its siblings'. */
export function reseed(context: Context, branch: number): Context {
  return view(context, context.time, context.threads, context.free, mixHash(context.seed, branch));
}

function view(from: Context, time: number, threads: readonly Thread[], free: readonly Thread[], seed: number): Context {
  return { time, threads, free, processOf: from.processOf, seed };
}
