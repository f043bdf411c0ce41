/**
 * Trials for any workload: the calls come from its generator, which keeps to one key at a time, and from the reads
 * that it declares.
 */

import { runChecker } from '../../../../checkers/verdict.ts';
import type { Random } from '../../../core/random.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import { nothing } from '../../../workloads/generator/lift.ts';
import type { What } from '../../../workloads/mix.ts';
import type { Maintenance, WorkloadOptions } from '../../../workloads/workload.ts';
import { callable, loadOf } from '../load.ts';
import type { Run } from '../run.ts';
import type { Clients } from '../clients/clients.ts';
import type { Call } from '../clients/threads.ts';
import { checkSchedule, type CallSource } from './source.ts';
import { keysOf } from '../../../workloads/reads.ts';

/** A generator that gives this many pauses in a row has no call for the thread. */
const pausesMax = 20;
/** The same for background calls. */
const backgroundMax = 50;
const skippedMax = 4;
const skippedForChangeMax = 16;
/** Each update with an unknown outcome about doubles the time to check a model of all the data. */
const unknownUpdatesMax = 10;
const probabilities = { setUp: 0.6, update: 0.6 } as const;

/**
 * Draws calls from a generator, for a thread of the caller's choice. Trials keep their own time, so pauses are left
 * out.
 */
function drawer({ history }: Run, clients: Clients, first: Generator) {
  let generator = first;
  let seen = 0;
  return (thread: number): What | null => {
    const context = { ...clients.context(), free: [thread] };
    for (const event of history.slice(seen)) generator = generator.update(context, event);
    seen = history.length;
    for (let pauses = 0; pauses < pausesMax; pauses++) {
      const step = generator.next(context);
      if (step.kind === 'done') return null;
      generator = step.rest ?? nothing;
      if (step.kind === 'pending') return null;
      const { type, process: _process, time: _time, ...what } = step.operation;
      if (type === 'invoke') return what;
    }
    return null;
  };
}

/** Starts the workload's background calls as they are drawn, on clients that are to spare, and returns the next other call. */
const startingBackground =
  ({ plan, underTest }: Run, clients: Clients, prng: Random, next: ReturnType<typeof drawer>) =>
  (thread: number): What | null => {
    for (let left = backgroundMax; left > 0; left--) {
      const what = next(thread);
      if (what === null || underTest.workload.background?.includes(what.f) !== true) return what;
      // The first is the one that a trial gets.
      const spare = clients
        .idleAt(prng.int(plan.nodes.length))
        .slice(1)
        .findLast((other) => other !== thread);
      if (spare !== undefined) clients.start(spare, what);
    }
    return null;
  };

export interface WorkloadSource extends CallSource {
  /** A call that is certain to change something, as far as others can be left out. */
  drawChange(thread: number): What | null;
  /** Leaves out the remaining calls on this key, where calls can be left out. */
  skipKey(key: string | null): void;
  /** Null if the workload has no plain read of a key. */
  read(key: string | null): What | null;
  /** Absent unless the workload has maintenance, and the client has the method for it. */
  readonly maintenance?: (key: string) => Maintenance;
  /** `isViolated`, without its growing intervals and the workload's `nonFatalChecks`. */
  isInvalid(): boolean;
}

export const isOfWorkload = (source: CallSource): source is WorkloadSource => 'drawChange' in source;

export function workloadSource(run: Run, clients: Clients, options: WorkloadOptions, prng: Random): WorkloadSource {
  const { plan, cluster, requirements, history } = run;
  const { workload } = run.underTest;
  const next = drawer(run, clients, callable(run, loadOf(run, options)));
  const draw = startingBackground(run, clients, prng, next);
  const { reads, updates } = workload;
  const read = (key: string | null): What | null => (key === null ? null : (reads?.of(key, prng.int(2 ** 30)) ?? null));
  const isRead = (what: What | null): boolean => what !== null && reads?.isRead(what) === true;
  const isCheckDue = checkSchedule();

  /** Reads can be left out, since no generator depends on one. */
  const drawUpdate = (thread: number): What | null => {
    let what = draw(thread);
    for (let skipped = 0; isRead(what) && skipped < skippedMax; skipped++) what = draw(thread);
    return what;
  };
  const callAt = async (position: number, what?: What): Promise<readonly Call[]> => {
    const thread = clients.threadAt(position) ?? 0;
    const drawn = what ?? draw(thread);
    return drawn === null ? [] : [await clients.call(thread, drawn)];
  };
  // Where reads may be stale, only the final ones show what is lost.
  const isInvalid = (checkers = requirements.checkers): boolean =>
    reads !== undefined &&
    reads.needsFinalReads !== true &&
    options.isLess !== true &&
    checkers.some((checker) => runChecker(checker, history).valid === false);
  const { maintenance } = workload;
  const mayMaintain = maintenance !== undefined && cluster.clients?.methods.has(maintenance.f) !== false;
  return {
    ...(mayMaintain && { maintenance: (key: string) => maintenance.draw(key, prng) }),
    isInvalid: () =>
      isInvalid(requirements.checkers.filter(({ name }) => workload.nonFatalChecks?.includes(name) !== true)),
    read,
    skipKey(key) {
      const hasKey = (what: What | null): boolean => what !== null && keysOf(what).includes(key ?? '');
      for (let left = reads === undefined ? 0 : (options.mix?.operationsPerKey ?? 0); left > 0 && hasKey(draw(0));)
        left--;
    },
    drawChange(thread) {
      const isOther = (what: What | null): boolean =>
        isRead(what) || (what !== null && updates?.includes(what.f) === false);
      let what = draw(thread);
      for (let skipped = 0; reads && isOther(what) && skipped < skippedForChangeMax; skipped++) what = draw(thread);
      return what;
    },
    isIsolated: false,
    mayBeHeld: () => true,
    isFull: () =>
      !run.supports.checkByKey &&
      history.filter((one) => one.type === 'info' && one.process !== 'nemesis' && !isRead(one)).length >=
        unknownUpdatesMax,
    async begin(home) {
      // After an update, caches are cold.
      const thread = clients.threadAt(home) ?? 0;
      const what = prng.next() < probabilities.setUp ? drawUpdate(thread) : null;
      if (what !== null) await clients.call(thread, what);
      return null;
    },
    prepare: (thread) => Promise.resolve(draw(thread)),
    draw: (thread, rival) =>
      rival && (isRead(rival.invocation) || prng.next() < probabilities.update) ? drawUpdate(thread) : draw(thread),
    // The values of most workloads have to be unique.
    repeat: () => null,
    learn: () => undefined,
    async observe(calls) {
      const made: Call[] = [];
      const keyReads = [...new Set(calls.flatMap(({ invocation }) => keysOf(invocation)))].flatMap(
        (key) => read(key) ?? [],
      );
      for (const what of keyReads) made.push(...(await callAt(prng.int(plan.nodes.length), what)));
      if (keyReads.length === 0) for (const position of plan.nodes.keys()) made.push(...(await callAt(position)));
      return made;
    },
    // The next trial goes on with the same key, and the check of progress looks at each kind of update.
    followUp: () => Promise.resolve([]),
    retrier: () => null,
    isViolated: () => Promise.resolve(isCheckDue() && isInvalid()),
    unread: (keys) => keys,
  };
}
