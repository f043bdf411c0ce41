/** Cuts episodes out of a cluster's plan. An episode is a group of faults that overlap or closely follow each other. */

import { isSiteHold, type FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import { nodeCallsNeeded } from '../../runner/watch/service/progress.ts';
import type { Election } from '../../runner/watch/replication/watch.ts';
import type { OperationRecord } from '../../store/plan.ts';
import { moved, recordsOf, until, withSchedule, withPauses, type ListedPlan } from './edits.ts';
import type { Evidence } from './focus.ts';

/** A fault that begins sooner than this after another has ended meets a cluster that is still recovering. */
const recoveryMs = 250;
/** The calls in this time before a fault make the state that it meets. */
export const setUpMs = 300;
/** A run goes on for this long after a failure that no call shows. */
const afterwardsMs = 1000;

const leaderAt = (elections: readonly Election[], ms: number) =>
  (elections.findLast(({ atMs }) => atMs <= ms) ?? elections[0])?.node;

/** When each episode begins. It lasts until the next one does. A fault without an end counts only at its start. */
export function episodeStarts({ course }: ListedPlan): readonly number[] {
  const starts: number[] = [];
  let faultFreeAtMs = -Infinity;
  for (const { atMs, untilMs } of course.faults.toSorted((a, b) => a.atMs - b.atMs)) {
    if (atMs > faultFreeAtMs) starts.push(atMs);
    faultFreeAtMs = Math.max(faultFreeAtMs, (untilMs ?? atMs) + recoveryMs);
  }
  return starts;
}

/**
 * Removes the time from `fromMs` to `toMs`, with all that begins in it. If the leader changed in that time, the two
 * leaders swap places in the rest of the plan, so that a fault that hit the leader still does.
 */
export function withoutPeriod(
  plan: ListedPlan,
  fromMs: number,
  toMs: number,
  elections: readonly Election[],
  nextFaultMs = toMs,
): ListedPlan {
  const { nodes, concurrency, progress } = plan;
  const { operations, faults, healMs } = plan.course;
  const leaders = [leaderAt(elections, fromMs), leaderAt(elections, nextFaultMs)];
  const swap = (name: string): string => (leaders.includes(name) ? (leaders[1 - leaders.indexOf(name)] ?? name) : name);
  const swapThread = (thread: number): number => {
    const home = thread % nodes.length;
    const other = thread - home + nodes.indexOf(swap(nodes[home] ?? ''));
    return other < concurrency ? other : thread;
  };
  // Each kind of fault names nodes in fields of its own: edges, rules, or an administrator's request.
  const swapFault = (fault: FaultRecord): FaultRecord =>
    JSON.parse(JSON.stringify(fault), (_, value: unknown) =>
      typeof value === 'string' ? swap(value) : value,
    ) as FaultRecord;
  const cut = <Item extends { readonly atMs: number }>(items: readonly Item[], swapped: (item: Item) => Item) =>
    items.flatMap((item) => (item.atMs < fromMs ? [item] : item.atMs < toMs ? [] : [swapped(item)]));
  const timeOf = (atMs: number): number => (atMs < toMs ? Math.min(atMs, fromMs) : atMs - (toMs - fromMs));
  const rest = withSchedule(plan, {
    operations: cut(operations, ({ node, ...operation }) => ({
      ...operation,
      thread: swapThread(operation.thread),
      ...(node !== undefined && { node: swap(node) }),
    })),
    faults: cut(faults, swapFault),
    healMs: healMs.filter((atMs) => atMs < fromMs || atMs >= toMs),
  });
  return {
    ...moved(rest, timeOf),
    progress: progress && { ...progress, fromMs: timeOf(progress.fromMs), quorum: progress.quorum.map(swap) },
  };
}

/**
 * Removes what begins after the violation. A run ends with its last call or healing, so a violation that no call shows
 * gets a healing after it.
 */
export function untilViolation(plan: ListedPlan, evidence: Evidence): ListedPlan {
  const { endMs, calls, isStall = false } = evidence;
  if (isStall) return untilStall(plan, evidence);
  if (plan.progress !== null || endMs === Infinity) return plan;
  const cut = until(plan, endMs);
  if (calls.some(({ isNamed }) => isNamed)) return cut;
  return withSchedule(cut, { healMs: [...cut.course.healMs, Math.ceil(endMs) + afterwardsMs] });
}

/**
 * For a violation at an unknown time: plans that end soon after the last fault, or a quarter of the way from there to the
 * end. The calls of a liveness phase often take most of a run, and the final checks need none of them.
 */
export function untilFaultsEnd(plan: ListedPlan): readonly ListedPlan[] {
  const { operations, faults } = plan.course;
  const faultFreeAtMs = Math.max(0, ...faults.map(({ atMs, untilMs }) => untilMs ?? atMs)) + afterwardsMs;
  const restMs = Math.max(0, ...operations.map(({ atMs }) => atMs)) - faultFreeAtMs;
  if (plan.progress !== null || restMs < faultFreeAtMs / 4) return [];
  return [faultFreeAtMs, faultFreeAtMs + restMs / 4].map((ms) => {
    const cut = until(plan, ms);
    return withSchedule(cut, { healMs: [...cut.course.healMs, Math.ceil(ms)] });
  });
}

/**
 * Begins the liveness phase as soon as the faults that began by `untilMs` have ended, and leaves it only the calls that
 * show the stall.
 */
export function untilStall(plan: ListedPlan, evidence: Evidence, untilMs = Infinity): ListedPlan {
  const { progress, course } = plan;
  if (progress === null) return plan;
  const { fromMs, settleMs } = progress;
  const faults = course.faults.filter(({ atMs }) => atMs <= untilMs || atMs >= fromMs);
  // The others last until the healing, which moves with the phase.
  const changes = faults.flatMap(({ atMs, untilMs }) => [atMs, untilMs ?? atMs]).filter((ms) => ms < fromMs);
  const faultFreeAtMs = changes.length === 0 ? fromMs : Math.min(fromMs, Math.floor(Math.max(...changes)) + 1);
  const operations = [...course.operations.filter(({ atMs }) => atMs < faultFreeAtMs), ...failingCalls(plan, evidence)];
  const healMs = course.healMs.filter((atMs) => atMs < fromMs + settleMs);
  return withoutPeriod(withSchedule(plan, { operations, faults, healMs }), faultFreeAtMs, fromMs, []);
}

/** One failing call of each kind at each node, all at the start of the phase's second half. */
function failingCalls(plan: ListedPlan, { calls }: Evidence): readonly OperationRecord[] {
  const { nodes, concurrency, progress, course } = plan;
  const { fromMs = 0, settleMs = 0, quorum = [] } = progress ?? {};
  const succeeded = new Set(calls.filter(({ isOk }) => isOk).map(({ record }) => record));
  const failed = course.operations.filter(
    (one) => one.atMs >= fromMs + settleMs && one.atMs < fromMs + 2 * settleMs && !succeeded.has(one),
  );
  const byNode = Map.groupBy(failed, ({ node, thread }) => node ?? nodes[thread % nodes.length]);
  const each = quorum.every((node) => byNode.has(node)) ? 1 : nodeCallsNeeded;
  return [...byNode.values()]
    .flatMap((ofNode) =>
      [...Map.groupBy(ofNode, ({ f }) => f).values()]
        .flatMap((ofKind) => ofKind.slice(0, each))
        // A call may take a whole timeout, so each gets another of the node's threads if it has enough.
        .map((call, i) => {
          const thread = (call.thread % nodes.length) + i * nodes.length;
          return { ...call, thread: thread < concurrency ? thread : call.thread };
        }),
    )
    .map((call, i) => ({ ...call, atMs: fromMs + settleMs + 1 + i }));
}

/** When the first episode after the last success has ended, or Infinity if that is the last one. */
export function stalledByMs(plan: ListedPlan, { calls, trialStartsMs = [] }: Evidence): number {
  const failing = new Set(failingCalls(plan, { calls, endMs: Infinity }).map(({ f }) => f));
  const { fromMs = 0 } = calls.findLast(({ isOk, record }) => isOk && failing.has(record?.f ?? '')) ?? {};
  const starts = trialStartsMs.length > 0 ? trialStartsMs : episodeStarts(plan);
  return (starts.filter((ms) => ms > fromMs)[1] ?? Infinity) - 0.001;
}

/** Keeps the calls before `firstMs`, which wait for the first leader, then the period, then the calls that show the damage. */
function onlyPeriod(plan: ListedPlan, firstMs: number, [fromMs, toMs]: Period, evidence: Evidence): ListedPlan {
  const named = evidence.calls.filter(({ isNamed }) => isNamed);
  const keys = new Set(named.map(({ key }) => key));
  const lastFaultMs = Math.max(...plan.course.faults.map(({ atMs, untilMs }) => untilMs ?? atMs));
  const endingMs = plan.progress?.fromMs ?? (named.length === 0 ? lastFaultMs : Infinity);
  const operations = plan.course.operations.filter(({ atMs, key }) => atMs < toMs || atMs >= endingMs || keys.has(key));
  const faults = plan.course.faults.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
  const resumeMs = Math.min(endingMs, operations.find(({ atMs }) => atMs >= toMs)?.atMs ?? Infinity);
  const alone = withSchedule(plan, { operations, faults });
  const joined = toMs < resumeMs && resumeMs < Infinity ? withoutPeriod(alone, toMs, resumeMs, []) : alone;
  const short = withPauses(joined, (ms, sinceMs) => (sinceMs >= toMs ? Math.min(ms, afterwardsMs) : ms));
  // Whole seconds, so that periodic timers fire at the same moments of the period.
  const seconds = Math.max(0, Math.floor((Math.min(fromMs - setUpMs, named[0]?.fromMs ?? Infinity) - firstMs) / 1000));
  return withoutPeriod(short, firstMs, firstMs + 1000 * seconds, evidence.elections ?? [], faults[0]?.atMs);
}

type Period = readonly [fromMs: number, toMs: number];

/**
 * Short plans with few of the trials or episodes, the likeliest first: the one after the finding's first call, each by itself from the last one back, since
 * damage may show much later, and also the last two together.
 */
export function fewEpisodes(whole: ListedPlan, evidence: Evidence): readonly ListedPlan[] {
  const plan = untilViolation(whole, evidence);
  const { trialStartsMs = [], endMs } = evidence;
  const starts = trialStartsMs.length > 0 ? trialStartsMs.filter((ms) => ms <= endMs) : episodeStarts(plan);
  // A hold by itself leaves no damage on a disk, and a run has dozens.
  const mayDamage = ([fromMs, toMs]: Period): boolean =>
    plan.course.faults.some(
      (fault) => fault.atMs >= fromMs && fault.atMs < toMs && (!isSiteHold(fault) || toMs === Infinity),
    );
  const periods = starts.map((ms, i): Period => [ms, starts[i + 1] ?? Infinity]);
  const [last, second, ...earlier] = periods.filter(mayDamage).reverse();
  if (last === undefined || starts.length < 2) return [];
  const firstMs = starts[0] ?? 0;
  // A write is mostly lost soon after its acknowledgement. With all that came before, it is lost in exactly the same way.
  const namedMs = evidence.calls.find(({ isNamed }) => isNamed)?.toMs ?? Infinity;
  const afterNamed = periods.filter(mayDamage).find(([, toMs]) => toMs > namedMs && toMs < last[1]);
  const chosen: Period[] = afterNamed === undefined ? [last] : [afterNamed, [firstMs, afterNamed[1]], last];
  if (second !== undefined) chosen.push(second, [second[0], last[1]], ...earlier);
  return chosen
    .map((period) => onlyPeriod(plan, firstMs, period, evidence))
    .filter((one) => recordsOf(one) < recordsOf(whole));
}
