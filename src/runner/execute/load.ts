/** The calls that a workload's generator makes in a run. */

import { key } from '../../core/random.ts';
import type { OperationRecord } from '../../store/plan.ts';
import { hasDependentCalls, isUsersWorkload } from '../../workloads/declared.ts';
import type { Generator, Invocation } from '../../workloads/generator/generator.ts';
import { done, nothing, withRest } from '../../workloads/generator/lift.ts';
import { withSeed } from '../../workloads/generator/transform.ts';
import { withMethods } from '../../workloads/methods.ts';
import type { WorkloadOptions } from '../../workloads/workload.ts';
import type { Run } from './run.ts';

/** A generator that has had no call for this long is waiting for one that shrinking has removed. */
const overdueNs = 5e9;

/** Shrinking runs the generator of dependent calls again, where it has to make the same random choices. */
export function loadOf(run: Run, options: WorkloadOptions): Generator {
  const { workload } = run.underTest;
  const given = workload.generator(options);
  const load = isUsersWorkload(workload) ? notingEnd(run, given) : given;
  return hasDependentCalls(workload) ? withSeed(key(run.plan.seed, 'load'), load) : load;
}

/** A call that is due this long after the time limit is held back, since the run would wait for it. */
const beyondLimitNs = 5e9;

const isAfterTest = ({ kind }: Run, nowNs: number, { time }: Invocation): boolean =>
  kind.name === 'test' && time > Math.max(nowNs, 1e9 * kind.timeLimitS) + beyondLimitNs;

/** The same calls, as far as they fit into the run. The run learns when they end. */
function notingEnd(run: Run, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'operation' && isAfterTest(run, context.time, step.operation))
        return { kind: 'pending', rest: notingEnd(run, inner) };
      if (step.kind === 'done' || step.rest === null) {
        run.load.endedAfterCalls ??=
          run.history.callCount + Number(step.kind === 'operation' && step.operation.type === 'invoke');
        return step;
      }
      const rest = notingEnd(run, step.rest);
      return step.kind === 'pending' ? { ...step, rest } : withRest(step, rest);
    },
    update: (context, event) => notingEnd(run, inner.update(context, event)),
  };
}

/** Without the calls for which a server's client has no method. */
export const callable = ({ cluster, underTest, load }: Run, calls: Generator): Generator =>
  cluster.clients === undefined
    ? calls
    : withMethods(underTest.workload, calls, cluster.clients.methods, load.withoutMethod);

/** Takes one call from `load` at the time of each record, and offers it to that record's thread first. `records` are sorted by time. */
export function atTimesOf(records: readonly OperationRecord[], load: Generator, position = 0): Generator {
  const record = records[position];
  if (record === undefined) return nothing;
  const dueNs = Math.round(record.atMs * 1e6);
  const self: Generator = {
    next(context) {
      const place = context.free.indexOf(record.thread);
      if (place < 0) return { kind: 'pending', rest: self };
      const step = load.next({ ...context, free: [record.thread, ...context.free.toSpliced(place, 1)] });
      if (step.kind === 'done') return done;
      if (step.kind === 'pending')
        return {
          kind: 'pending',
          rest: atTimesOf(records, step.rest, position + Number(context.time > dueNs + overdueNs)),
        };
      const { operation, rest } = step;
      if (operation.type !== 'invoke') return withRest(step, atTimesOf(records, rest ?? nothing, position));
      const timed = { ...operation, time: Math.max(operation.time, dueNs) };
      return { kind: 'operation', operation: timed, rest: atTimesOf(records, rest ?? nothing, position + 1) };
    },
    update: (context, event) => atTimesOf(records, load.update(context, event), position),
  };
  return self;
}
