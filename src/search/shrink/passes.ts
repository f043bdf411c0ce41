/** The shrinking passes, and at the end of the file their order for each kind of system. */

import { removals } from '../../core/delta-debugging.ts';
import type { ListedSchedule, OperationRecord } from '../../store/plan.ts';
import { removeEachItem } from './each-item.ts';
import * as edits from './edits.ts';
import { momentsOf, recordsOf, sizeOf, type ListedPlan } from './edits.ts';
import {
  episodeStarts,
  fewEpisodes,
  stalledByMs,
  untilFaultsEnd,
  untilStall,
  untilViolation,
  withoutPeriod,
} from './episodes.ts';
import { chainsOf, focusedPlans, startingEarly } from './focus.ts';
import { anyFails, repeated, withOtherSeeds, type Pass, type Shrinker } from './shrinker.ts';
import { reachingHolds } from './sites.ts';
import { stalledLines, stallingOnly } from './stalls.ts';
import { checkOf } from '../../store/failures.ts';

/** This many items are removed one by one. */
const few = 6;

/** A pass that removes as many items of a schedule as it can. */
const removing =
  <Item>(
    itemsOf: (schedule: ListedSchedule) => readonly Item[],
    keeping: (kept: readonly Item[], schedule: ListedSchedule) => Partial<ListedSchedule>,
  ): Pass =>
  async ({ best, fails, isOutOfTime }) => {
    const items = itemsOf(best().course);
    // All of them first: often none of these items matters.
    for (const { rest, accept } of removals(items, {
      largest: items.length > few ? items.length : 1,
      backwards: true,
    })) {
      if (isOutOfTime()) return;
      if (await fails(edits.withSchedule(best(), keeping(rest, best().course)))) accept();
    }
  };

const removingGroups = (groupsOf: (all: readonly OperationRecord[]) => Iterable<Iterable<OperationRecord>>): Pass =>
  removing(
    ({ operations }) => {
      const groups = [...groupsOf(operations)];
      return operations.length > few && groups.length > 1 && groups.length < operations.length ? groups : [];
    },
    (kept, { operations }) => {
      const members = new Set(kept.flatMap((group) => [...group]));
      return { operations: operations.filter((operation) => members.has(operation)) };
    },
  );

export const removeFaults = removing(
  ({ faults }) => faults,
  (faults) => ({ faults }),
);
const removeStalledLines = removing(
  ({ faults }) => stalledLines(faults),
  (lines, { faults }) => ({ faults: stallingOnly(faults, lines) }),
);
const removeOperations = removing(
  ({ operations }) => operations,
  (operations) => ({ operations }),
);
const removeHeals = removing(
  ({ healMs }) => healMs,
  (healMs) => ({ healMs }),
);
const removeKeys = removingGroups((all) => Map.groupBy(all, ({ key }) => key).values());
const removeThreads = removingGroups((all) => Map.groupBy(all, ({ thread }) => thread).values());
const removeChains = removingGroups(chainsOf);

/** A pass that takes the first of these candidates that fails. */
const trying =
  (candidatesOf: (best: ListedPlan, shrinker: Shrinker) => readonly ListedPlan[]): Pass =>
  (shrinker) =>
    anyFails(shrinker, candidatesOf(shrinker.best(), shrinker));

const withoutProgress = (plan: ListedPlan, { failure }: Shrinker): ListedPlan =>
  plan.progress === null || checkOf(failure) === 'progress' ? plan : { ...plan, progress: null };

const confirm: Pass = (shrinker) => shrinker.confirm();
const removeProgress = trying((plan, shrinker) => [withoutProgress(plan, shrinker)]);
const removeNodes = repeated(trying(edits.withoutEachNode));
const mergeNodes = repeated(trying(edits.withMergedNodes));
const simplifyWorld = repeated(trying((plan, { settings }) => edits.simplerWorlds(plan, settings)));
const renumber = trying((plan) => [true, false].map((threads) => edits.renumberedPlan(plan, { threads })));
const roundTimes = trying((plan) => [1000, 500, 200, 100, 50, 20, 10, 5, 1].map((ms) => edits.rounded(plan, ms)));
const startEarly = trying((plan) => ((momentsOf(plan)[0] ?? 0) > 2000 ? [startingEarly(plan)] : []));

/** The first guess of `focus`, which costs one short run. */
const keepNamedCalls = trying((plan, shrinker) => {
  const evidence = shrinker.evidence();
  const hasNamed = evidence.calls.some(({ isNamed }) => isNamed);
  return hasNamed ? focusedPlans(withoutProgress(plan, shrinker), evidence).slice(0, 1) : [];
});

/** Calls take much of a run's time, and those on other keys mostly don't matter. It costs one run. */
const keepNamedKeys = trying((plan, { evidence }) => {
  const keys = new Set(evidence().calls.flatMap(({ isNamed, key }) => (isNamed ? [key] : [])));
  const operations = plan.course.operations.filter(({ key }) => keys.has(key));
  const isWorthARun = operations.length > 0 && operations.length <= plan.course.operations.length / 2;
  return isWorthARun ? [edits.withSchedule(plan, { operations })] : [];
});

/** Reads and failed calls leave nothing in the replicas, and lie between the updates, where no chunk has them alone. */
const removeCallsWithoutEffect = trying((plan, { evidence }) => {
  const { calls, isStall = false } = evidence();
  const fromMs = isStall ? (plan.progress?.fromMs ?? Infinity) : Infinity;
  const useless = calls.filter((call) => call.hasNoEffect === true && !call.isNamed && call.fromMs < fromMs);
  // A finding names no call if replicas differ, but only reads may show that.
  const early = useless.filter(({ toMs }) => toMs < Math.max(0, ...plan.course.faults.map(({ atMs }) => atMs)));
  return [useless, early, useless.filter(({ isOk }) => !isOk)].flatMap((removed) => {
    const records = new Set(removed.map(({ record }) => record));
    const operations = plan.course.operations.filter((operation) => !records.has(operation));
    return operations.length < plan.course.operations.length - 1 ? [edits.withSchedule(plan, { operations })] : [];
  });
});

/** When a listed run ends, apart from its final checks. */
const endOf = ({ course: { operations, healMs } }: ListedPlan): number =>
  Math.max(0, ...operations.map(({ atMs }) => atMs), ...healMs);

const cutAfterViolation = trying((plan, shrinker) => {
  const evidence = shrinker.evidence();
  const cut = untilViolation(withoutProgress(plan, shrinker), evidence);
  if (evidence.isStall === true)
    return [untilStall(plan, evidence, stalledByMs(plan, evidence)), cut].filter(
      (one) => recordsOf(one) < recordsOf(plan) || endOf(one) < endOf(plan),
    );
  // A drawn run may have waited for a node after its last call, which the list does not say.
  const endsTooEarly = endOf(plan) < evidence.endMs && endOf(cut) >= evidence.endMs;
  return recordsOf(cut) < recordsOf(plan) || endsTooEarly ? [cut] : [];
});

const cutAfterFaults = trying((plan, shrinker) =>
  shrinker.evidence().endMs === Infinity ? untilFaultsEnd(withoutProgress(plan, shrinker)) : [],
);

/** Removes episodes before the last one, with their operations and their time, which makes all later runs shorter. */
const removeEpisodes: Pass = async ({ best, fails, evidence, isOutOfTime }) => {
  const earlier = episodeStarts(best()).slice(0, -1);
  for (const { from, size, accept } of removals(earlier, { largest: earlier.length })) {
    const { [from]: fromMs, [from + size]: toMs } = episodeStarts(best());
    if (fromMs === undefined || toMs === undefined || isOutOfTime()) return;
    if (await fails(withoutPeriod(best(), fromMs, toMs, evidence().elections ?? []))) accept();
  }
};

const shortenRun = repeated(cutAfterViolation, removeEpisodes);

/** Each candidate takes a fraction of the whole run's time. */
const keepFewEpisodes = trying((plan, shrinker) => fewEpisodes(withoutProgress(plan, shrinker), shrinker.evidence()));

const keepLikeliestEpisode = trying((plan, { evidence }) =>
  plan.course.faults.length > few ? fewEpisodes(plan, evidence()).slice(0, 1) : [],
);

/** Finds the shortest failing prefix by bisection. */
const cutEnd: Pass = async ({ best, fails }) => {
  const { operations, faults } = best().course;
  let high = [...operations, ...faults].reduce((last, { atMs }) => Math.max(last, atMs), 0);
  for (let low = 0; high - low > 50;) {
    const middle = (low + high) / 2;
    if (await fails(edits.until(best(), middle))) high = middle;
    else low = middle;
  }
};

/** Shortens each pause as far as it can, and moves everything after it earlier. */
export const shortenPauses: Pass = async ({ best, fails, isOutOfTime }) => {
  const shorten = async (index: number): Promise<boolean> => {
    const moments = momentsOf(best());
    const endMs = moments[index] ?? 0;
    for (let byMs = Math.floor(endMs - (moments[index - 1] ?? 0)) - 1; byMs > 0; byMs >>= 1)
      if (await fails(edits.moved(best(), (atMs) => (atMs >= endMs ? atMs - byMs : atMs)))) return true;
    return false;
  };
  for (let index = momentsOf(best()).length - 1; index >= 0 && !isOutOfTime(); index--) while (await shorten(index));
};

/** Tries the parts of the plan that the failure points to, the small ones also with other seeds. */
const focus: Pass = async (shrinker) => {
  const plan = withoutProgress(shrinker.best(), shrinker);
  const guesses = focusedPlans(plan, shrinker.evidence());
  const small = guesses.filter((guess) => recordsOf(guess) <= recordsOf(plan) / 2);
  const reseeding = withOtherSeeds(shrinker, () => 2);
  return (
    (await anyFails(shrinker, small)) || (await anyFails(reseeding, small)) || anyFails(shrinker, [...guesses, plan])
  );
};

/** Small numbers, short pauses and round times, as far as calls keep their nodes and their order. It mostly takes one run. */
const tidy: Pass = async ({ best, fails }) => {
  const steps: readonly ((plan: ListedPlan) => ListedPlan)[] = [
    (plan) => edits.calling(edits.renumberedPlan(plan, { threads: true }), edits.calledNodes(plan)),
    edits.withShortPauses,
    (plan) =>
      [1, 0.1, 0.01]
        .map((ms) => edits.rounded(plan, ms))
        .find((one) => momentsOf(one).length === momentsOf(plan).length) ?? plan,
  ];
  if (await fails(steps.reduce((plan, step) => step(plan), best()))) return;
  for (const step of steps) await fails(step(best()));
};

interface Effort {
  /** Skips the passes unless the plan has more operations and faults than this. */
  readonly longerThan?: number;
  readonly otherSeeds?: number;
  /** For a candidate that is a quarter shorter: such a step saves many small ones. */
  readonly otherSeedsIfShort?: number;
}

const withEffort =
  ({ longerThan = -1, otherSeeds = 0, otherSeedsIfShort = otherSeeds }: Effort, ...passes: readonly Pass[]): Pass =>
  async (shrinker) => {
    const length = (): number => recordsOf(shrinker.best());
    const count = (plan: ListedPlan): number => (recordsOf(plan) <= 0.75 * length() ? otherSeedsIfShort : otherSeeds);
    for (const pass of passes) if (length() > longerThan) await pass(withOtherSeeds(shrinker, count));
  };

const reduceProtocol = repeated(
  removeKeys,
  removeThreads,
  removeFaults,
  removeOperations,
  removeFaults,
  removeHeals,
  simplifyWorld,
  removeNodes,
);

export const protocolPasses: readonly Pass[] = [
  confirm,
  shortenRun,
  withEffort({ otherSeedsIfShort: 4 }, removeProgress, cutEnd, reduceProtocol),
  withEffort({ otherSeeds: 6 }, reduceProtocol),
  withEffort({ longerThan: 2 * few, otherSeeds: 40 }, reduceProtocol),
  renumber,
  roundTimes,
  shortenPauses,
  roundTimes,
  // With other times, what was needed before may be needed no more.
  withEffort({ otherSeedsIfShort: 4 }, reduceProtocol),
];

const removalsOfServices = [
  removeFaults,
  removeStalledLines,
  removeKeys,
  removeChains,
  removeThreads,
  removeOperations,
  removeHeals,
];
const reduceService = (effort: Effort): Pass =>
  repeated(withEffort(effort, ...removalsOfServices), mergeNodes, simplifyWorld);

/** A run of programs costs as much as a hundred of a protocol, so these make few. */
const frugalPasses = [
  withEffort({ longerThan: 2 * few }, ...removalsOfServices),
  // Before the last removals, which would have to be tried again after any other change.
  mergeNodes,
  simplifyWorld,
  tidy,
  reduceService({}),
  reduceService({ longerThan: few, otherSeeds: 3 }),
  reduceService({ longerThan: 2 * few, otherSeeds: 12 }),
  startEarly,
  reduceService({}),
];

export const servicePasses: readonly Pass[] = [focus, confirm, ...frugalPasses];

/** The passes give up when they have used this share of the budget without progress. */
const withPatience =
  (share: number, ...passes: readonly Pass[]): Pass =>
  async (shrinker) => {
    const limited = shrinker.withPatience(share);
    for (const pass of passes) await pass(limited);
  };

const retiming =
  (pass: Pass): Pass =>
  (shrinker) =>
    pass(reachingHolds(shrinker));

/** For guesses from the failure's calls or time. Replicas differ at no known time, and the calls of a stall only show it. */
const ifLocated =
  (pass: Pass): Pass =>
  async (shrinker) => {
    const { isStall = false, endMs } = shrinker.evidence();
    if (!isStall && endMs < Infinity) await pass(shrinker);
  };

/**
 * For passes that change the world, after which the nodes start afresh and all removals have to be tried again. They run
 * if the budget lets that finish: about two runs for each part, twice.
 */
const ifAffordable =
  (...passes: readonly Pass[]): Pass =>
  async (shrinker) => {
    if (shrinker.runsLeft() < 4 * sizeOf(shrinker.best())) return;
    for (const pass of passes) await pass(shrinker);
  };

const finish: Pass = async (shrinker) => {
  await removeEachItem(shrinker);
  await ifAffordable(reduceService({}))(shrinker);
};

/**
 * The state of replicated servers depends on earlier faults, so guesses about calls wait until those are removed. The
 * budget may be enough for only a few dozen runs, so no pass may use it up.
 */
export const clusterPasses: readonly Pass[] = [
  ifLocated(keepNamedCalls),
  cutAfterFaults,
  withPatience(0.2, retiming(keepFewEpisodes)),
  cutAfterViolation,
  removeProgress,
  ifLocated(keepNamedKeys),
  confirm,
  withPatience(0.15, retiming(shortenRun)),
  withPatience(0.1, withEffort({ otherSeeds: 4 }, keepLikeliestEpisode)),
  withPatience(0.15, removeFaults),
  cutAfterViolation,
  cutAfterFaults,
  removeCallsWithoutEffect,
  withPatience(0.05, withEffort({ longerThan: 2 * few }, ifLocated(focus))),
  withPatience(0.1, withEffort({ longerThan: 2 * few }, removeKeys, removeOperations)),
  ifAffordable(withPatience(0.05, simplifyWorld), withPatience(0.07, ...frugalPasses)),
  finish,
];

const reduceGenerated = repeated(
  removeFaults,
  removeOperations,
  removeThreads,
  removeHeals,
  removeNodes,
  simplifyWorld,
);

/** For a plan whose calls the generator makes. These change how many there are and when they come, but no call. */
export const generatedPasses: readonly Pass[] = [
  // The calls of trials were drawn ahead of their times, so the generator may now make others.
  withEffort(
    { otherSeeds: 4 },
    trying((plan) => [plan]),
  ),
  confirm,
  removeProgress,
  cutEnd,
  reduceGenerated,
  withEffort({ longerThan: few, otherSeeds: 4 }, reduceGenerated),
  startEarly,
  roundTimes,
];

/** For calls that depend on each other, and that the generator does not make again. Only the end of such a run can go. */
export const prefixPasses: readonly Pass[] = [confirm, removeProgress, cutEnd];

/** Keeps half of the faults, and the commands that may have met them: those that begin meanwhile, and each thread's last before. */
const halveFaults = repeated(
  trying((plan) => {
    const { operations, faults: all } = plan.course;
    const middle = Math.ceil(all.length / 2);
    const halves = [all.slice(0, middle), all.slice(middle)].filter(({ length }) => length > 0);
    const candidates = halves.map((faults) => {
      const fromMs = Math.min(...faults.map(({ atMs }) => atMs));
      const toMs = Math.max(...faults.map(({ untilMs }) => untilMs ?? Infinity));
      const lastBefore = new Map(operations.filter(({ atMs }) => atMs < fromMs).map((one) => [one.thread, one]));
      const kept = operations.filter((one) =>
        one.atMs < fromMs ? lastBefore.get(one.thread) === one : one.atMs <= toMs,
      );
      return edits.withSchedule(plan, { faults, operations: kept });
    });
    return candidates.filter((candidate) => recordsOf(candidate) < recordsOf(plan));
  }),
);

/** A run of a compose project takes seconds. Keys name its commands, so they stay. A final command points to no earlier one. */
export const testCommandPasses: readonly Pass[] = [
  async (shrinker) => shrinker.best().course.settles === true || keepNamedCalls(shrinker),
  halveFaults,
  confirm,
  repeated(removeFaults, removeThreads, removeOperations),
  removeHeals,
  startEarly,
];
