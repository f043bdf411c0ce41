/**
 * Decides whether a stored failure is gone. Its plan has to pass, and so do enough variations for its measured rate, each
 * in the situation of the failure. So does the run that it was shrunk from, and a cluster of that size.
 */

import type { Valid } from '../../../../checkers/verdict.ts';
import { isSiteHold } from '../../../../nemesis/target/primitive-faults.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';
import { featuresOfSystem } from '../../../runner/resolve/features.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import {
  checkOf,
  classOf,
  isOfClass,
  isOfClassAnywhere,
  type RunFailure,
  namedFailure,
} from '../../../store/failures.ts';
import { acceptanceOf, type Acceptance } from '../../../store/acceptance.ts';
import { originalPlan } from '../../../store/original-plan.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { isListed } from '../../shrink/edits.ts';
import { withNamedHolds } from '../shrink/name-holds.ts';
import { threadCpuMs, withOpenEnd } from '../shrink/shrink-listed.ts';
import { simulate } from '../execute/simulate.ts';
import { gatherEvidence, type Evidence } from './evidence.ts';
import { ratesOf, withRates } from './failure-rate.ts';
import { variationRunner } from './variation-runner.ts';
import { addedNodeRoles, onAllNodes } from './original-size.ts';
import { varySites, type MovedSite, type SiteRuns } from './site-variations.ts';
import { Situation, type VariationRun } from './situation.ts';
import { holdsIn, perturbations, randomVariations, varyHolds, type MovedHold } from './variations.ts';
import { causeIn, isSameFailure } from '../../../core/subclass.ts';
import { needsProbing, withCauses } from '../../../runner/causes/probe.ts';

export interface CheckFixOptions {
  /** The least number of variations of seed and timing. The default is 200 for a protocol, and 20 for programs. */
  readonly variations?: number | undefined;
  /** CPU seconds for the variations of one failure. The default is 600 if its rate was measured, and otherwise 120. */
  readonly budgetS?: number | undefined;
  /** Known failures, which do not count. The stored one always does. */
  readonly accept?: readonly Acceptance[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface VariationOptions extends CheckFixOptions {
  /** A crash with the same message in another function counts as the stored failure. */
  readonly mayHaveMoved?: boolean;
  /** Gets the classes of each run, also the accepted ones. */
  readonly onRun?: (variation: RunPlan, failures: readonly string[]) => void;
}

/** For a check at an earlier commit, which has other bugs. A variation with one of those is no evidence either way. */
export const anyOtherFailure = { accept: [{ failure: '*', reason: 'an earlier commit' }], mayHaveMoved: true } as const;

export interface FixCheck {
  /**
   * False: a variation has a failure that is not accepted. Unknown: too few passed for the measured rate. Without a
   * rate, true says only that the failure did not recur: all variations were tried, and at least half had a verdict.
   */
  readonly valid: Valid;
  readonly isMeasured: boolean;
  /** Null without a rate that applies to the program as it is now. */
  readonly evidence: Evidence | null;
  /** The stored class of failure. */
  readonly failure: string;
  readonly tried: number;
  /** A variation with any failure is not among them, even if that failure is accepted. */
  readonly passed: number;
  readonly isOutOfTime: boolean;
  /** Why variations had no verdict. */
  readonly undecided: readonly string[];
  /** Why variations did not get to the situation of the failure. */
  readonly misses: readonly string[];
  /** The operations whose calls succeeded with the bug, and are now refused during a fault or after a conflicting call. */
  readonly refused: readonly string[];
  /** The runs on a cluster of the original size that count as evidence. Null unless shrinking has removed nodes. */
  readonly originalSize: { readonly nodes: number; readonly passed: number } | null;
  readonly holds: readonly MovedHold[];
  readonly sites: readonly MovedSite[];
  /** The variation that fails, with its failure as `found`. */
  readonly failing: RunPlan | null;
}

/** For each role of the nodes that shrinking has removed. */
const originalSizeVariations = 4;
/** Where the schedule gives too little evidence, they may still find the bug. */
const scenarioVariations = 3;

/** A list of steps has no seed or timing, and a real cluster varies by itself. */
export const hasVariations = ({ cluster = 'sim', course }: RunPlan): boolean =>
  cluster === 'sim' && course.kind !== 'steps';

/**
 * Runs `stored` and its variations, until one fails. Any failure that is not accepted counts, since half a fix often
 * changes the symptom, and a fix may add a bug. Rejects if a run breaks.
 */
export async function checkFix(
  stored: RunPlan,
  underTest: SystemUnderTest,
  failure: string,
  options: VariationOptions = {},
  onProgress?: (tried: number) => void,
): Promise<FixCheck> {
  const rates = ratesOf(stored);
  const isMeasured = rates.length > 0;
  const { variations = featuresOfSystem(underTest.system).affordManyRuns ? 200 : 20 } = options;
  const { budgetS = isMeasured ? 600 : 120, signal } = options;
  const suite = underTest.system.compose?.tests;
  const plan = withOpenEnd(withRates(stored, []), underTest, failure);
  const hasHolds = isListed(plan) && holdsIn(plan.course.faults).length > 0;
  const hasSites = isListed(plan) && plan.course.faults.some(isSiteHold);
  const startMs = threadCpuMs();
  const usedS = (): number => (threadCpuMs() - startMs) / 1000;
  const state = { tried: 0, passed: 0, isOutOfTime: false, failing: null as RunPlan | null };
  const undecided = new Set<string>();
  let decided = 0;
  const runner = variationRunner(underTest, failure, signal);

  const execute = async (variation: RunPlan, trace: 'state' | 'full' = 'state') => {
    if (state.failing !== null) return null;
    state.isOutOfTime ||= signal?.aborted === true || (state.tried > 0 && usedS() >= budgetS);
    if (state.isOutOfTime) return null;
    const { outcome, doubt } = await runner.run(variation, trace);
    const { all, counted: failures } = await failuresIn(outcome, underTest, failure, options);
    options.onRun?.(variation, all.map(classOf));
    const found = failures.find(({ check }) => check === checkOf(failure)) ?? failures[0];
    if (found !== undefined) state.failing = { ...variation, found: namedFailure(found) };
    else if (doubt === undefined) decided++;
    else undecided.add(doubt);
    state.tried++;
    onProgress?.(state.tried);
    const run = variationRunOf(outcome, doubt);
    if (run.isClean) state.passed++;
    return run;
  };
  const traced = new Map<string, ReturnType<typeof execute>>();
  const executeOnce = (variation: RunPlan): ReturnType<typeof execute> => {
    const key = JSON.stringify(variation);
    const run = traced.get(key) ?? execute(variation, 'full');
    traced.set(key, run);
    return run;
  };
  const probe: SiteRuns['probe'] = async (variation, onSite) =>
    state.failing !== null || state.isOutOfTime
      ? []
      : (await simulate(variation, underTest, { onSite, replicas: 'skip' })).injected();

  const situation = new Situation(plan, isMeasured ? stored.measured?.calls : undefined, underTest, execute);
  const attempt = (variation: RunPlan) => situation.attempt(variation);

  const vary = async () => {
    // The variations of holds include the plan itself.
    if (!hasHolds && !hasSites) await execute(plan);
    const atSites = hasSites ? await varySites(plan, { execute, probe }) : null;
    const sites = atSites?.sites ?? [];
    const moved = hasHolds
      ? await varyHolds(atSites?.plan ?? plan, executeOnce)
      : { plan: atSites?.plan ?? plan, placements: [atSites?.plan ?? plan], holds: [] };
    const scenario = originalPlan(plan);
    // At another site, the schedule may fail far more rarely than it did in the measurement.
    const plans = {
      schedule: sites.length === 0 ? moved.placements : [],
      scenario: scenario === null ? [] : [scenario],
    };
    const triedBefore = state.tried;
    let evidence: Evidence | null = null;
    for (const rate of rates.filter(({ of }) => plans[of].length > 0)) {
      evidence = await gatherEvidence(rate, plans[rate.of], { attempt, usedS, budgetS, variations, suite });
      state.isOutOfTime ||= state.failing === null && evidence.neededS !== undefined;
      if (isSufficient(evidence) || state.isOutOfTime) break;
    }
    const left = hasVariations(plan) ? Math.max(0, variations - (state.tried - triedBefore)) : 0;
    for (const variation of randomVariations(moved.plan, left, suite)) {
      if ((await execute(variation)) === null) break;
    }
    // These leave out the runs on more nodes, where a call may go to one that is down on purpose.
    const hasMostlyPassed = !state.isOutOfTime && decided >= state.tried / 2;
    const refused = [...situation.refused];
    const originalSize = scenario && (await checkUnshrunk(moved.plan, scenario, underTest, situation));
    if (scenario !== null && isMeasured && !isSufficient(evidence))
      for (const variation of randomVariations(scenario, scenarioVariations, suite)) await execute(variation);
    return { holds: moved.holds, sites, evidence, refused, originalSize, hasMostlyPassed };
  };
  const { evidence, originalSize, hasMostlyPassed, ...changes } = await vary().finally(runner.stop);
  const { failing, isOutOfTime } = state;
  const hasOriginalSize =
    originalSize === null || evidence?.rate.of === 'scenario' || (originalSize.passed > 0 && !isOutOfTime);
  const isEnough = isMeasured ? isSufficient(evidence) && hasOriginalSize : hasMostlyPassed;
  return {
    ...state,
    passed: state.passed + situation.refusedRuns,
    valid: failing !== null ? false : isEnough && signal?.aborted !== true ? true : 'unknown',
    failure,
    isMeasured,
    evidence,
    undecided: [...undecided],
    misses: [...situation.misses],
    originalSize,
    ...changes,
    failing: failing !== null && isListed(failing) ? await withNamedHolds(failing, underTest) : failing,
  };
}

function variationRunOf({ history, injected, failures, unknown }: Outcome, doubt: string | undefined): VariationRun {
  const faults = injected();
  const isValid = failures.length === 0 && unknown === null;
  return {
    history,
    injected: () => faults,
    isClean: isValid && doubt === undefined,
    isUnchecked: isValid && doubt !== undefined,
  };
}

/** A failure counts if it may be the stored one, or is not accepted. Failures are probed if that depends on their cause. */
async function failuresIn(
  outcome: Outcome,
  underTest: SystemUnderTest,
  stored: string,
  { accept = [], mayHaveMoved = false, signal }: VariationOptions,
) {
  const hasCause = causeIn(stored) !== undefined;
  const failures =
    hasCause || needsProbing(outcome, accept) ? await withCauses(outcome, underTest, { signal }) : outcome.failures;
  const mayBeStored = (one: RunFailure): boolean =>
    hasCause ? isSameFailure(classOf(one), stored) : (mayHaveMoved ? isOfClassAnywhere : isOfClass)(one, stored);
  const counted = failures.filter((one) => mayBeStored(one) || acceptanceOf(accept, classOf(one)) === undefined);
  return { all: failures, counted };
}

const isSufficient = (evidence: Evidence | null): boolean => evidence !== null && evidence.passed >= evidence.needed;

/** Runs the schedule with the nodes that shrinking has removed, and then the scenario that found the failure. */
async function checkUnshrunk(
  plan: RunPlan,
  scenario: RunPlan,
  underTest: SystemUnderTest,
  situation: Situation,
): Promise<FixCheck['originalSize']> {
  const { nodes } = scenario;
  const isSmaller = plan.nodes.length < nodes.length && plan.nodes.every((node) => nodes.includes(node));
  // The quorum of a liveness phase may be none of the larger cluster.
  const count = isSmaller && plan.progress === null ? originalSizeVariations : 0;
  const larger = [...perturbations(plan, 'check', count)]
    .filter(isListed)
    .flatMap((variation) => addedNodeRoles.map((role) => onAllNodes(variation, nodes, role, underTest)));
  let passed = 0;
  for (const variation of [...larger, scenario]) if ((await situation.attempt(variation)) === true) passed++;
  if (!isSmaller) return null;
  for (const variation of randomVariations(scenario, scenarioVariations))
    if (passed < scenarioVariations && (await situation.attempt(variation)) === true) passed++;
  return { nodes: nodes.length, passed };
}
