/**
 * Task queues with leases: each task is delivered at least once, and done once.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `enqueue` | the task, a value of its own | |
 * | `take` | `{ leaseMs }` | `{ id, lease, attempt, value }`, or null |
 * | `done` | `{ id, lease }` | |
 * | `count` | | how many tasks are not done |
 *
 * `attempt`, where there is one, counts how often the task was taken.
 *
 * A task can be called lost only after a `count` has returned 0.
 */

import { fieldsOf, formatValue } from '../../core/json.ts';
import type { Json } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import {
  acknowledgedAt,
  findingOf,
  hasFailed,
  idOf,
  indexOf,
  isOk,
  processOf,
} from '../../../checkers/data/data-checker.ts';
import type { DataKind, Finding, Id } from '../../../checkers/data/data-checker.ts';
import { tasksPicture } from './picture.ts';
import { acknowledgedUpdates, isCalled } from '../../../checkers/data/results.ts';
import { objectionTo, type DataSignatures, type Objection } from '../../../checkers/data/call-reader.ts';
import { double, orOwnValue, query, update } from '../../../checkers/data/common-shapes.ts';
import * as shape from '../../../checkers/shapes.ts';

/** One delivery of a task to a worker. */
interface Take {
  readonly by: Pair;
  readonly id: number;
  readonly lease: number;
  /** How often the task was taken, where the queue counts that. */
  readonly attempt: number | undefined;
  readonly value: Json;
}

/**
 * Half the lease after the request: clock rates may differ by 2 to 1, and the lease starts between request and
 * response.
 */
const surelyHeldUntil = ({ by: { invocation } }: Take): number =>
  invocation.time + (((invocation.value as { readonly leaseMs?: number } | null)?.leaseMs ?? 0) / 2) * 1e6;

function takesIn(operations: readonly Pair[]): readonly Take[] {
  return operations
    .filter((pair) => pair.invocation.f === 'take' && isOk(pair) && pair.completion?.value !== null)
    .map((by) => {
      const { id, lease, attempt, value } = by.completion?.value as unknown as Omit<Take, 'by'>;
      return { by, id, lease, attempt: attempt ?? undefined, value };
    })
    .sort((a, b) => a.lease - b.lease);
}

const finding = (kind: string, by: Pair, reason: string, ...others: readonly Pair[]): Finding =>
  findingOf(kind, `${processOf(by)} ${reason}`, by, ...others);

/** Finds tasks that were never enqueued, or were enqueued once but exist twice. */
function* unearned(takes: readonly Take[], enqueues: ReadonlyMap<Id, Pair>): Iterable<Finding> {
  const ids = new Map<Id, Take>();
  for (const take of takes) {
    const { by, id, value } = take;
    const enqueue = enqueues.get(idOf(value));
    const first = ids.getOrInsertComputed(idOf(value), () => take);
    if (enqueue === undefined || indexOf(enqueue) > acknowledgedAt(by)) {
      yield finding('unexpected', by, `took ${formatValue(value)}, which no client had enqueued`);
    } else if (hasFailed(enqueue)) {
      yield finding(
        'unexpected',
        by,
        `took ${formatValue(value)}, which ${processOf(enqueue)} had failed to enqueue`,
        enqueue,
      );
    } else if (first.id !== id) {
      const reason = `took ${formatValue(value)} as task ${id}, and ${processOf(first.by)} as task ${first.id}`;
      yield finding('duplicate', by, reason, first.by, enqueue);
    }
  }
}

const leaseOf = (done: Pair | undefined): number =>
  (done?.invocation.value as { readonly lease: number } | undefined)?.lease ?? Infinity;

/** Finds tasks that two workers held at once, that were redelivered after completion, or that were completed twice. */
function* shared(takes: readonly Take[], dones: ReadonlyMap<number, readonly Pair[]>): Iterable<Finding> {
  for (const [id, all] of Map.groupBy(takes, (take) => take.id)) {
    const [done, again] = (dones.get(id) ?? []).filter(isOk).sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
    // A task that was taken once, before its only completion, breaks none of these rules.
    const [only] = all;
    if (
      all.length === 1 &&
      again === undefined &&
      only?.lease === leaseOf(done) &&
      indexOf(only.by) < indexOf(done as Pair)
    )
      continue;
    const what = formatValue(all[0]?.value ?? null);
    for (const [i, take] of all.entries()) {
      const before = all[i - 1];
      if (done !== undefined && indexOf(take.by) > acknowledgedAt(done)) {
        yield finding('after-done', take.by, `took ${what} after ${processOf(done)} had done it`, done);
      } else if (before !== undefined && (take.by.completion?.time ?? Infinity) < surelyHeldUntil(before)) {
        yield finding('together', take.by, `took ${what} while ${processOf(before.by)} still had it`, before.by);
      } else if (before?.attempt !== undefined && take.attempt !== undefined && take.attempt <= before.attempt) {
        const reason = `took ${what} as attempt ${take.attempt}, though ${processOf(before.by)} had it before as attempt ${before.attempt}`;
        yield finding('attempt', take.by, reason, before.by);
      }
    }
    // If the two calls overlap, either the lease had passed on or the task was already done.
    const next = all.find(({ lease, by }) => lease > leaseOf(done) && indexOf(by) < (done?.completion?.index ?? 0));
    if (done !== undefined && next !== undefined) {
      const took = acknowledgedAt(next.by) < indexOf(done) ? 'had it by then' : 'took it at the same time';
      yield finding('late', done, `completed ${what} successfully, though ${processOf(next.by)} ${took}`, next.by);
    }
    if (done !== undefined && again !== undefined) {
      yield finding('done-twice', again, `completed ${what} successfully, though ${processOf(done)} already had`, done);
    }
  }
}

/** Finds tasks that no worker got, although the final drain has waited for them. A `take` of unknown outcome may hold one. */
function undelivered(waiting: readonly Pair[], calls: readonly Pair[], takes: readonly Take[]): readonly Finding[] {
  const last = calls.findLast(isOk);
  if (last?.completion?.value !== null || fieldsOf(last.invocation.value)['isOverdue'] !== true) return [];
  const taken = new Set(takes.map(({ value }) => idOf(value)));
  const never = waiting.filter((one) => !taken.has(idOf(one.invocation.value)) && acknowledgedAt(one) < indexOf(last));
  if (never.length <= calls.filter((call) => !isOk(call) && !hasFailed(call)).length) return [];
  return never.map((one) => ({
    ...finding('undelivered', one, `enqueued ${formatValue(one.invocation.value)}, which no worker ever got`, last),
    isTimeout: true,
  }));
}

/** Such a `done` escapes the rules about leases. A take of unknown outcome may have got that lease. */
function unknownLease(dones: readonly Pair[], takes: readonly Take[], calls: readonly Pair[]): Objection | undefined {
  if (calls.some((take) => !isOk(take) && !hasFailed(take))) return undefined;
  const leases = new Set(takes.map(({ lease }) => lease));
  const done = dones.find((one) => isOk(one) && !leases.has(leaseOf(one)));
  return done && objectionTo(done.invocation, `done succeeded with lease ${leaseOf(done)}, which no take returned`);
}

const leased = { id: shape.wholeNumber, lease: shape.wholeNumber };

const takeArgument = shape.object(
  {},
  {
    optional: { leaseMs: double },
    aliases: { leaseMs: ['ttlMs', 'visibilityMs', 'visibilityTimeoutMs'] },
    // The unit of these is unknown.
    similar: { leaseMs: ['ttl', 'lease', 'visibilityTimeout'] },
    plain: 'leaseMs',
    others: ['isOverdue', 'worker', 'waitMs'],
  },
);

/** Clients often return a whole row, and most queues don't count attempts. */
const task = shape.object(
  { ...leased, value: shape.anything },
  {
    optional: { attempt: shape.orNull(shape.number) },
    others: 'any',
    // In some queues this is the limit, or counts only failures.
    unrelated: ['attempts'],
  },
);

const shapes: DataSignatures = {
  enqueue: update(),
  take: { argument: orOwnValue(shape.orNull(takeArgument)), result: shape.orNull(task) },
  done: update(shape.object(leased)),
  count: query(shape.wrapped(shape.described('a number of tasks', shape.wholeNumber), 'count')),
};

export const tasksKind: DataKind<'enqueued' | 'taken' | 'again' | 'done'> = {
  description:
    'tasks that are lost, that were never enqueued, that two workers have at a time, that come back after they were done, or whose attempts are counted wrongly',
  operations: ['enqueue', 'take', 'done', 'count'],
  ...acknowledgedUpdates(isCalled('enqueue', 'done')),
  options: {},
  shapes,
  examine(operations) {
    const named = (f: string): readonly Pair[] => operations.filter(({ invocation }) => invocation.f === f);
    const enqueues = named('enqueue');
    const takes = takesIn(operations);
    const dones = Map.groupBy(named('done'), ({ invocation }) => (invocation.value as { readonly id: number }).id);
    // One that may have been done is not lost.
    const over = new Set(
      takes.filter(({ id }) => dones.get(id)?.some((done) => !hasFailed(done))).map(({ value }) => idOf(value)),
    );
    const open = enqueues.filter((enqueue) => isOk(enqueue) && !over.has(idOf(enqueue.invocation.value)));
    const emptied = named('count').findLast((pair) => isOk(pair) && pair.completion?.value === 0);
    const isLost = (enqueue: Pair): boolean => emptied !== undefined && acknowledgedAt(enqueue) < indexOf(emptied);
    const lost = open.filter(isLost);
    const takesOf = Map.groupBy(lost.length === 0 ? [] : takes, ({ value }) => idOf(value));
    return {
      findings: [
        ...lost.map((enqueue) => {
          const taken = (takesOf.get(idOf(enqueue.invocation.value)) ?? []).map(({ by }) => by);
          const by = taken.at(-1);
          const fate =
            by === undefined
              ? 'which no worker completed, and the queue is empty'
              : `which ${processOf(by)} took and did not finish; the task should have been redelivered when its lease expired, but the queue is empty`;
          const reason = `enqueued ${formatValue(enqueue.invocation.value)}, ${fate}`;
          const found = finding('lost', enqueue, reason, ...taken, ...(emptied === undefined ? [] : [emptied]));
          return { ...found, misses: [`task ${JSON.stringify(enqueue.invocation.value)}`] };
        }),
        ...unearned(takes, new Map(enqueues.map((enqueue) => [idOf(enqueue.invocation.value), enqueue]))),
        ...shared(takes, dones),
        ...undelivered(
          open.filter((one) => !isLost(one)),
          named('take'),
          takes,
        ),
      ],
      counts: {
        enqueued: enqueues.filter(isOk).length,
        taken: takes.length,
        again: takes.length - new Set(takes.map(({ id }) => id)).size,
        done: named('done').filter(isOk).length,
      },
      unclear: unknownLease(named('done'), takes, named('take')),
      doubt:
        open.length > lost.length
          ? `${count(open.length, 'task')} may still be in the queue: no client saw it empty in the end`
          : null,
    };
  },
  tested: 'taken',
  untested: 'no worker took a task',
  summary: ({ enqueued, taken, again }) =>
    `${count(enqueued, 'task')} went into queues and none was lost; of ${count(taken, 'delivery', 'deliveries')}, ${again} were redeliveries.`,
  picture: tasksPicture,
};
