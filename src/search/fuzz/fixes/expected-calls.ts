/** What the calls of a schedule did in its failing runs, and where another run differs from that. */

import type { Trouble } from '../../../../nemesis/target/primitive-faults.ts';
import { MISMATCH, type History, type Operation } from '../../../history/operation.ts';
import { pairs } from '../../../history/pairs.ts';
import type { ExpectedCall } from '../../../store/plan.ts';
import type { ListedPlan } from '../../shrink/edits.ts';

/** Its times are in ms after the test starts. */
export interface CallResult {
  readonly fromMs: number;
  readonly toMs: number;
  readonly type: 'ok' | 'fail' | 'info';
}

export interface ListedRun {
  readonly plan: ListedPlan;
  /** For each operation of the plan; undefined if the run ended before it. */
  readonly calls: readonly (CallResult | undefined)[];
}

/** A compare-and-set that found another value was executed, too. */
export const isSuccess = ({ type, error }: Operation): boolean =>
  type === 'ok' || (type === 'fail' && error === MISMATCH);

export function listedRun(plan: ListedPlan, history: History): ListedRun {
  const { operations } = plan.course;
  const inOrder = [...operations.entries()].sort(([, a], [, b]) => a.atMs - b.atMs);
  const waiting = Map.groupBy(inOrder, ([, { thread, f }]) => `${thread} ${f}`);
  const calls = operations.map((): CallResult | undefined => undefined);
  for (const { invocation, completion } of pairs(history)) {
    const [index] = waiting.get(`${Number(invocation.process) % plan.concurrency} ${invocation.f}`)?.shift() ?? [];
    if (index === undefined) continue;
    const type = completion !== null && isSuccess(completion) ? 'ok' : completion?.type === 'fail' ? 'fail' : 'info';
    calls[index] = { fromMs: invocation.time / 1e6, toMs: (completion?.time ?? Infinity) / 1e6, type };
  }
  return { plan, calls };
}

/** In the order by which `ExpectedCall` numbers them. Those of the liveness phase have no time, since they may not move. */
function eventTimes({ course: { operations, healMs, faults }, progress }: ListedPlan): readonly number[] {
  return [
    ...operations.map(({ atMs }) => atMs),
    ...healMs,
    ...faults.flatMap(({ atMs, untilMs }) => [atMs, untilMs ?? Infinity]),
  ].map((atMs) => (atMs > (progress?.fromMs ?? Infinity) ? Infinity : atMs));
}

/** The time of the first event after `ms`; Infinity if there is none. */
export const nextEventMs = (plan: ListedPlan, ms: number): number =>
  eventTimes(plan).reduce((next, atMs) => (atMs > ms ? Math.min(next, atMs) : next), Infinity);

/** The time by which the call has to end in this plan; Infinity if it may take any time. */
export const deadlineMs = (plan: ListedPlan, { endedBefore = -1 }: ExpectedCall): number =>
  eventTimes(plan)[endedBefore] ?? Infinity;

/** At a step or at a site. */
export const isHold = ({ kind }: Trouble): boolean => kind === 'hold';
export const hasHolds = ({ course }: ListedPlan): boolean => course.faults.some(isHold);

/** `runs` are the failing variations of `plan`, at least one. Only what all of them have in common is expected. */
export function expectedCalls(plan: ListedPlan, runs: readonly ListedRun[]): readonly ExpectedCall[] {
  return plan.course.operations.map((_, index) => {
    const results = runs.flatMap((run) => {
      const call = run.calls[index];
      return call === undefined ? [] : [{ ...call, plan: run.plan }];
    });
    if (results.length < runs.length) return { succeeded: false };
    // A hold stops its call at a step, however long the call takes.
    const overlapsNext = !hasHolds(plan) && results.every((one) => nextEventMs(one.plan, one.fromMs) <= one.toMs);
    const call = { succeeded: results.every(({ type }) => type === 'ok'), ...(overlapsNext && { overlapsNext }) };
    if (!call.succeeded) return call;
    const [last] = results
      .map((one) => ({ ...call, endedBefore: eventTimes(one.plan).indexOf(nextEventMs(one.plan, one.toMs)) }))
      .sort((a, b) => deadlineMs(plan, b) - deadlineMs(plan, a));
    if (last === undefined || deadlineMs(plan, last) === Infinity) return call;
    const gaps = results.map((one) => deadlineMs(one.plan, last) - one.toMs).sort((a, b) => a - b);
    return { ...last, gapMs: Math.ceil(1000 * (gaps[gaps.length >> 1] ?? 0)) / 1000 };
  });
}

/** For a plan that was measured without its calls: each one succeeded before the next event. */
export function assumedCalls(plan: ListedPlan): readonly ExpectedCall[] {
  return plan.course.operations.map(({ atMs }) => {
    const nextMs = nextEventMs(plan, atMs);
    if (nextMs === Infinity || hasHolds(plan)) return { succeeded: true };
    return { succeeded: true, endedBefore: eventTimes(plan).indexOf(nextMs), gapMs: nextMs - atMs };
  });
}

/**
 * - `failed`: the call did not succeed.
 * - `late`: it was still running at an event that used to follow it.
 * - `early`: it ended long before the fault that used to follow it closely.
 * - `short`: it ended before an event that used to meet it.
 */
export type Deviation = 'failed' | 'late' | 'early' | 'short';

/** Variations double a pause at most. */
const gapFactorMax = 4;

export function deviationOf({ plan, calls }: ListedRun, index: number, expected: ExpectedCall): Deviation | null {
  const call = calls[index];
  if (call === undefined) return expected.succeeded ? 'failed' : null;
  const dueMs = deadlineMs(plan, expected);
  if (dueMs < Infinity && call.toMs >= dueMs) return 'late';
  // A call that crashed its node never succeeded, but it has to reach the node.
  if (expected.succeeded ? call.type !== 'ok' : call.type === 'fail') return 'failed';
  const nextMs = nextEventMs(plan, call.fromMs);
  if (expected.overlapsNext === true && call.toMs < nextMs && nextMs < Infinity) return 'short';
  const isFaultNext = nextMs === dueMs && !hasHolds(plan) && plan.course.faults.some(({ atMs }) => atMs === dueMs);
  return isFaultNext && dueMs - call.toMs > gapFactorMax * (expected.gapMs ?? Infinity) + 1 ? 'early' : null;
}
