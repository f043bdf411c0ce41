/** The work of a campaign worker: running seeds and shrinking failures. It also works on the main thread. */

import type { Definition } from '../../../definitions/definition.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { optimizeEarly } from '../../../core/optimize-early.ts';
import type { Activity } from '../../../runner/check/finished-run.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import { callCountsOf } from '../../../store/exercised.ts';
import { figuresIn } from '../../../store/figures.ts';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import { checkOf, isOfClass, classOf } from '../../../store/failures.ts';
import type { RunHooks } from '../../../runner/execute/run-events.ts';
import { shrinkListed } from '../shrink/shrink-listed.ts';
import { prefixCheck } from './determinism.ts';
import { DoesNotFail, type ShrinkProgress, type ShrunkPlan } from '../../shrink/shrinker.ts';
import { milestones } from './milestones.ts';
import { simulate } from './simulate.ts';
import type { Draw } from '../plan/strategy.ts';
import type { RunObservations } from '../../../store/observations.ts';
import { workloadChecks } from '../../../runner/resolve/workload-checks.ts';
import { runChecksOf } from '../../../store/check-totals.ts';
import { mayNeedStrictDisk, seedFailures } from '../check/seed-failures.ts';
import type { FunctionCoverage } from '../../../cluster/sites.ts';
import { encodeFunctions } from '../../../store/function-coverage.ts';
import { withOriginal } from '../../../store/original-plan.ts';
import { machinesOf } from '../../../store/plan.ts';
import { causeIn, withoutCause } from '../../../core/subclass.ts';
import { isWrongData } from '../../../runner/causes/wrong-data.ts';
import type { Acceptance } from '../../../store/acceptance.ts';
import { probePlan, withTraits } from '../check/seed-causes.ts';
import { runLog } from './run-log.ts';

export { drawFor, type Draw } from '../plan/strategy.ts';

/** This thread's last failing run, which it may be asked to shrink next. */
let lastFailed: { readonly plan: string; readonly outcome: Outcome } | undefined;

interface SeedOptions extends Pick<RunHooks, 'onActivity' | 'stopsAtFirstRace'> {
  readonly hasFeedback?: boolean;
  /** See `placeInOpening`. The first runs of a campaign try the user's checkers. */
  readonly openingPlace?: number;
  /** The beginning of a run with native programs is repeated, because they may not be deterministic. */
  readonly checksExactness?: boolean;
  readonly measuresFunctions?: boolean;
  /** So many runs will follow that it pays to optimize the code of a protocol early. */
  readonly isOfLongCampaign?: boolean;
  /** Gets the result before that repetition, which takes as long as the start of the programs, and before probes. */
  readonly onProvisional?: (result: SeedResult) => void;
  /** Absent: wrong data gets no cause. */
  readonly accept?: readonly Acceptance[];
  /** Gets the log of the run, if it fails. */
  readonly onLog?: (text: string) => void;
}

/** With V8's own threshold, that compiler takes a sixth of a campaign's CPU time. */
const turbofanCalls = 20_000;

/** The real clock, also while a run has replaced the global one. */
const realNow = performance.now.bind(performance);
const silentMaxMs = 2000;

/** Reports how far a slow run has come, unless it reports activities of its own. */
function progressHooks(report: RunHooks['onActivity']): Required<Pick<RunHooks, 'onActivity' | 'onOperation'>> {
  let reportedAt = realNow();
  let reportedS = -1;
  const onActivity = (activity: Activity): void => {
    reportedAt = realNow();
    report?.(activity);
  };
  return {
    onActivity,
    onOperation({ time }) {
      const timeS = Math.floor(time / 1e9);
      if (timeS === reportedS) return;
      reportedS = timeS;
      if (realNow() - reportedAt >= silentMaxMs) onActivity({ text: `${timeS} s simulated` });
    },
  };
}

/**
 * One run of each workload is enough, unless it ends early or has few calls. The first runs of servers take the workloads
 * in turn, and those of a protocol draw them.
 */
function runsThatTryCheckers({ systemKind, workloads: { length } }: Definition): number {
  return systemKind === 'protocol' && length > 1 ? Infinity : length + 2;
}

export async function runSeed(
  draw: Draw,
  seed: number,
  {
    hasFeedback = false,
    openingPlace = Infinity,
    checksExactness = false,
    measuresFunctions = false,
    isOfLongCampaign = false,
    onActivity,
    onProvisional,
    accept,
    onLog,
    stopsAtFirstRace,
  }: SeedOptions = {},
): Promise<SeedResult> {
  const plan = draw(seed);
  const underTest = await systemUnderTestOf(plan);
  if (isOfLongCampaign && underTest.system.systemKind === 'protocol') optimizeEarly(turbofanCalls);
  const reached = hasFeedback ? milestones(plan) : undefined;
  const prefix = checksExactness ? prefixCheck(plan, underTest) : null;
  const nodes = machinesOf(plan).filter((node) => underTest.system.needs?.[node] === undefined);
  const newCoverage = (): FunctionCoverage | undefined =>
    measuresFunctions ? { nodes, programs: new Map() } : undefined;
  const functions = newCoverage();
  const progress = progressHooks(onActivity);
  const log = runLog();
  if (checksExactness) onActivity?.({ text: 'starting the nodes' });
  const outcome = await simulate(plan, underTest, {
    functions,
    ...prefix?.hooks,
    onActivity: progress.onActivity,
    onOperation(operation) {
      prefix?.hooks.onOperation?.(operation);
      progress.onOperation(operation);
    },
    countsSuspects: true,
    countsPairs: true,
    triesCheckers: openingPlace < runsThatTryCheckers(underTest.system),
    onEvent(event, atMs) {
      reached?.onEvent(event, atMs);
      if (onLog !== undefined) log.onEvent(event, atMs);
    },
    ...omitUndefined({ stopsAtFirstRace }),
  });
  const { failures, unknown, hash, events, lastedMs, coverage, history, native } = outcome;
  const advice = unknown === null ? undefined : outcome.verdicts['races']?.advice;
  if (failures.length > 0) lastFailed = { plan: JSON.stringify(plan), outcome };
  if (failures.length > 0) onLog?.(log.text(outcome));
  const wrongData = failures.filter((one) => isWrongData(one, underTest)).map(classOf);
  const plain: SeedResult = {
    seed,
    ...(mayNeedStrictDisk(plan, outcome) ? { syncScope: 'file' } : {}),
    failures: seedFailures(plan, underTest.system, outcome).map(({ after, ...failure }) => ({
      ...failure,
      ...(wrongData.includes(failure.failure) && { isWrongData: true as const }),
      // Later runs avoid these actions, which pays only if the failure has ended this run.
      ...(after && underTest.workload.nonFatalChecks?.includes(checkOf(failure.failure)) !== true && { after }),
    })),
    unknown,
    ...omitUndefined({ unknownIfAccepted: outcome.unknownIfAccepted }),
    hash,
    events,
    operations: history.filter(({ type, process }) => type === 'invoke' && process !== 'nemesis').length,
    virtualMs: Math.round(lastedMs),
    coverage,
    ...encodeFunctions(functions),
    calls: callCountsOf(history),
    ...observationsOf({ ...outcome, checks: [...outcome.checks, ...workloadChecks(underTest)] }),
    ...figuresIn(outcome.figures, underTest.system.figures, plan.settings),
    ...(outcome.pairs && { pairs: outcome.pairs }),
    ...omitUndefined({ milestones: reached?.all(), compared: outcome.compared, advice }),
  };
  const result = accept === undefined ? plain : await withTraits(plain, outcome, underTest, accept, onProvisional);
  if (prefix === null || native === null) return result;
  const repeatable = 'the campaign stopped before it had checked that this run repeats, so failures may not replay';
  onProvisional?.({ ...result, warnings: { ...result.warnings, repeatable } });
  onActivity?.({ text: 'finished; checking that the run repeats' });
  if (await prefix.isRepeatable({ functions: newCoverage() })) return result;
  const inexact = `two runs of seed ${seed} differ, so failures may not replay: ${native.whyInexact()}`;
  return {
    ...result,
    failures: result.failures.map((one) => ({ ...one, reason: `${one.reason} (${inexact})` })),
    unknown: failures.length === 0 ? inexact : unknown,
  };
}

function observationsOf({
  situations,
  sites,
  verdicts,
  checks,
  longestOutageMs,
  replicaReads,
  played,
  playable,
}: Outcome): RunObservations {
  const plays = new Map(playable.map((name) => [name, 0]));
  for (const { name } of played) plays.set(name, (plays.get(name) ?? 0) + 1);
  const warnings = Object.entries(verdicts).flatMap(([name, { warning, warnings: parts }]) =>
    warning === undefined ? [] : Object.entries(parts ?? { [name]: warning }),
  );
  return {
    checks: runChecksOf(checks),
    ...(longestOutageMs === null ? {} : { longestOutageMs }),
    ...(replicaReads > 0 && { replicaReads }),
    ...(plays.size > 0 && { plays: Object.fromEntries(plays) }),
    ...(sites === null ? {} : { sites }),
    ...(situations === null ? {} : { situations }),
    ...(warnings.length === 0 ? {} : { warnings: Object.fromEntries(warnings) }),
  };
}

export interface ShrunkSeed extends ShrunkPlan {
  /** The seed of the campaign's original run. */
  readonly seed: number;
  /** `mayNeedStrictDisk` of the original run. */
  readonly hasRestoredName?: boolean;
  /** As in `Smallest`. */
  readonly narrowClass?: string;
}

/** The result of shrinking a seed's run: a schedule, or why there is none. */
export type Shrinking = { readonly shrunk: ShrunkSeed } | { readonly shrunk: null; readonly why: string };

const notAgain = `its runs did not fail a second time: the code has changed, or they are nondeterministic (--check-determinism)`;
const notListed = `its runs fail from their seeds, but not when their recorded operations and faults are replayed`;

/** Looks for the smallest schedule for the failure of this class that the run of the seed shows. */
export async function shrinkSeed(
  draw: Draw,
  seed: number,
  failure: string,
  budgetMs: number,
  onProgress: (progress: ShrinkProgress, smallest: ShrunkSeed) => void,
): Promise<Shrinking> {
  const plan = draw(seed);
  const underTest = await systemUnderTestOf(plan);
  const failsWith = ({ failures }: Outcome): boolean => failures.some((each) => isOfClass(each, failure));
  const remembered = lastFailed?.plan === JSON.stringify(plan) ? lastFailed.outcome : null;
  const run = remembered ?? (await simulate(plan, underTest));
  // The failure may have been recorded by an earlier session, with other code.
  if (!failsWith(run)) return { shrunk: null, why: notAgain };
  const ofSeed = (shrunk: ShrunkPlan): ShrunkSeed => ({
    seed,
    hasRestoredName: mayNeedStrictDisk(plan, run),
    ...shrunk,
    plan: withOriginal(shrunk.plan, plan),
    ...(shrunk.fallback && { fallback: withOriginal(shrunk.fallback, plan) }),
  });
  try {
    const report = (progress: ShrinkProgress, smallest: ShrunkPlan): void => onProgress(progress, ofSeed(smallest));
    const shrunk = await shrinkListed(run, underTest, failure, { budgetMs, onProgress: report });
    const lacksCause =
      causeIn(failure) === undefined &&
      run.failures.some((one) => isOfClass(one, failure) && isWrongData(one, underTest));
    // A run that could not be shrunk in time is too costly to probe.
    const classes = lacksCause && shrunk.isMinimal ? (await probePlan(shrunk.plan)).classes : [];
    const narrowClass = classes.find((name) => name !== failure && withoutCause(name) === failure);
    return { shrunk: { ...ofSeed(shrunk), ...omitUndefined({ narrowClass }) } };
  } catch (thrown) {
    if (!(thrown instanceof DoesNotFail)) throw thrown;
    if (remembered !== null && !failsWith(await simulate(plan, underTest))) return { shrunk: null, why: notAgain };
    // The listed run may differ from the drawn one: a kill that waits for a trigger may hit another moment, for
    // example.
    return { shrunk: null, why: notListed };
  }
}
