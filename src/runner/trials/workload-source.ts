/**
 * Trials for any workload: the calls come from its generator, which keeps to one key at a time, and from its final
 * reads.
 */

import { judge } from '../../../checkers/verdict.ts';
import type { Random } from '../../core/random.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { nothing } from '../../workloads/generator/lift.ts';
import { withMethods } from '../../workloads/methods.ts';
import type { What } from '../../workloads/mix.ts';
import type { WorkloadOptions } from '../../workloads/workload.ts';
import type { Run } from '../run.ts';
import type { Call, TrialClients } from './clients.ts';
import { checkSchedule, type CallSource } from './source.ts';

/** A generator that gives this many pauses in a row has no call for the thread. */
const pausesMax = 20;
const skippedMax = 4;
const skippedForChangeMax = 12;
const odds = { setUp: 0.6, update: 0.6 } as const;

/**
 * Draws calls from a generator, for a thread of the caller's choice. Trials keep their own time, so pauses are left
 * out.
 */
function drawer({ notes: { log } }: Run, clients: TrialClients, first: Generator) {
  let generator = first;
  let seen = 0;
  return (thread: number): What | null => {
    const context = clients.contextFor(thread);
    for (const event of log.history.slice(seen)) generator = generator.update(context, event);
    seen = log.history.length;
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

export interface WorkloadSource extends CallSource {
  /** A call that is certain to change something, as far as others can be left out. */
  drawChange(thread: number): What | null;
  /** Leaves out the remaining calls on this key, where calls can be left out. */
  skipKey(key: string): void;
  /** Null if the workload has no plain read of a key. */
  read(key: string): What | null;
  /** `isViolated`, without its growing intervals. */
  isInvalid(): boolean;
}

export const isOfWorkload = (source: CallSource): source is WorkloadSource => 'drawChange' in source;

/** Other final operations, such as draining a queue, change the data or tell the checker that the run is over. */
const readsKey = (final: ReturnType<Generator['next']>): boolean =>
  final.kind === 'operation' &&
  final.operation.f === 'read' &&
  final.operation.key === 'key' &&
  final.operation.value === null &&
  final.operation.node === undefined;

export function workloadSource(
  run: Run,
  clients: TrialClients,
  options: WorkloadOptions,
  prng: Random,
): WorkloadSource {
  const { plan, cluster, demands, notes } = run;
  const { workload } = run.subject;
  const all = workload.generator(options);
  const draw = drawer(run, clients, cluster.clients ? withMethods(workload, all, cluster.clients.methods) : all);
  const firstFinal = (chosen: WorkloadOptions) => workload.finalGenerator(chosen, ['key']).next(clients.contextFor(0));
  const final = firstFinal(options);
  const isPlainRead = readsKey(final);
  /** Where reads may be stale, the final ones wait first or name their nodes. They are plain reads all the same. */
  const hasReads = readsKey(firstFinal({ ...options, isLess: false, isConvergence: false }));
  const isCheckDue = checkSchedule();

  /** Reads can be left out, since no generator depends on one. */
  const drawUpdate = (thread: number): What | null => {
    let what = draw(thread);
    for (let skipped = 0; what?.f === 'read' && isPlainRead && skipped < skippedMax; skipped++) what = draw(thread);
    return what;
  };
  const callAt = async (position: number, what?: What): Promise<readonly Call[]> => {
    const thread = clients.threadAt(position) ?? 0;
    const drawn = what ?? draw(thread);
    return drawn === null ? [] : [await clients.call(thread, drawn)];
  };
  // Without the final reads, other checkers may take what is still in a queue for lost.
  const isInvalid = (): boolean =>
    (isPlainRead || final.kind === 'done') &&
    demands.checkers.some((checker) => judge(checker, notes.log.history).valid === false);
  return {
    isInvalid,
    read: (key) => (hasReads ? { f: 'read', key, value: null } : null),
    skipKey(key) {
      for (let left = hasReads ? (options.mix?.operationsPerKey ?? 0) : 0; left > 0 && draw(0)?.key === key;) left--;
    },
    drawChange(thread) {
      const isOther = (what: What | null): boolean =>
        what !== null && !(workload.updates?.includes(what.f) ?? what.f !== 'read');
      let what = drawUpdate(thread);
      for (let skipped = 0; hasReads && isOther(what) && skipped < skippedForChangeMax; skipped++) what = draw(thread);
      return what;
    },
    isIsolated: false,
    mayBeHeld: () => true,
    isFull: () => false,
    async begin(home) {
      // After an update, caches are cold.
      const thread = clients.threadAt(home) ?? 0;
      const what = prng.next() < odds.setUp ? drawUpdate(thread) : null;
      if (what !== null) await clients.call(thread, what);
      return null;
    },
    prepare: (thread) => Promise.resolve(draw(thread)),
    draw: (thread, rival) =>
      rival?.invocation.f === 'read' || (rival && prng.next() < odds.update) ? drawUpdate(thread) : draw(thread),
    // The values of most workloads have to be unique.
    repeat: () => null,
    learn: () => undefined,
    async observe(calls) {
      const made: Call[] = [];
      const keys = new Set(calls.flatMap(({ invocation }) => invocation.key ?? []));
      if (isPlainRead)
        for (const key of keys)
          made.push(...(await callAt(prng.int(plan.nodes.length), { f: 'read', key, value: null })));
      else for (const position of plan.nodes.keys()) made.push(...(await callAt(position)));
      return made;
    },
    // The next trial goes on with the same key, and the check of progress looks at each kind of update.
    followUp: () => Promise.resolve([]),
    retrier: () => null,
    isViolated: () => Promise.resolve(isCheckDue() && isInvalid()),
    unread: (keys) => keys,
  };
}
