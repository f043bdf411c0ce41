/**
 * Judges a run of a service that is its own specification. After the run, the calls of each trial are made again one at
 * a time on another instance. A trial that no order explains counts only if it fails again by itself, with a fresh start
 * for it and for each order.
 */

import type { Finding } from '../../../../checkers/finding.ts';
import { passOn, type Verdict } from '../../../../checkers/verdict.ts';
import type { AnyPromises } from '../../../definitions/operations/promises.ts';
import type { ServerSystem } from '../../../definitions/server.ts';
import { count } from '../../../history/format.ts';
import { describeExcused, describeSuspect, type Compared } from '../../../store/compared.ts';
import { drawnPart, type RunPlan } from '../../../store/plan.ts';
import { howOf, resetName } from '../../../workloads/service/resets.ts';
import { classOf, type RunFailure } from '../../../store/failures.ts';
import type { FinishedRun } from '../finished-run.ts';
import { trialsIn, withoutData } from './calls.ts';
import { missingEvidence, warningsAbout } from './evidence.ts';
import { classOfViolation, findingOf, rankOf } from './findings.ts';
import { isolatedPlans, withoutFaults } from './isolate.ts';
import type { Violation } from './check-trial.ts';
import { Screening } from './screening.ts';

export interface RacesVerdict extends Verdict {
  readonly findings: readonly Finding[];
}

export interface RacesOutcome<Outcome> {
  readonly verdicts: Readonly<Record<string, RacesVerdict>>;
  readonly compared: Compared;
  /** By class of failure, the run that has confirmed it. */
  readonly confirmed: ReadonlyMap<string, Outcome>;
}

/** The most runs that are spent on confirming one class. */
const confirmRunsMax = 6;

/** Runs suspect trials by themselves, until one of each class has failed again. */
async function confirm<Outcome extends { readonly failures: readonly RunFailure[] }>(
  suspects: readonly Violation[],
  { hooks }: FinishedRun,
  listed: RunPlan,
  execute: (plan: RunPlan) => Promise<Outcome>,
) {
  const classes = [...Map.groupBy(suspects, classOfViolation)].toSorted(([a], [b]) => rankOf(a) - rankOf(b));
  const confirmed = new Map<string, Outcome>();
  const violations: Violation[] = [];
  const unconfirmed: Violation[] = [];
  const add = (violation: Violation, outcome: Outcome): void => {
    if (confirmed.has(classOfViolation(violation))) return;
    confirmed.set(classOfViolation(violation), outcome);
    violations.push(violation);
  };
  const failingRun = async (plan: RunPlan | null, violation: Violation): Promise<Outcome | null> => {
    const outcome = plan && (await execute(plan));
    return outcome?.failures.some((one) => classOf(one) === classOfViolation(violation)) === true ? outcome : null;
  };
  for (const [failure, all] of classes) {
    /** These fail without their faults too, so they are races. Another trial of the class may still need its fault. */
    const races = new Set<Violation>();
    const tries = all
      .toSorted((a, b) => a.trial.calls.length - b.trial.calls.length)
      .flatMap((violation) =>
        isolatedPlans(listed, violation.trial).map((alone, round) => ({ violation, alone, round })),
      )
      .toSorted((a, b) => a.round - b.round);
    for (const { violation, alone } of tries.slice(0, confirmRunsMax)) {
      if (hooks.signal?.aborted === true) break;
      if (races.has(violation)) continue;
      hooks.onActivity?.({ text: `confirming ${failure}` });
      const outcome = await failingRun(alone, violation);
      if (outcome === null) continue;
      const race = { ...violation, check: 'races' } as const;
      const faultless = violation.check === 'races' ? null : await failingRun(withoutFaults(alone, race.trial), race);
      if (faultless === null) {
        add(violation, outcome);
        break;
      }
      add(race, faultless);
      races.add(violation);
    }
    if (!confirmed.has(failure)) unconfirmed.push(...all.filter((one) => !races.has(one)));
  }
  return { confirmed, violations, unconfirmed };
}

/**
 * For each class, an unconfirmed violation that nothing excuses. The fault of an earlier trial excuses an error,
 * since a pool may keep a broken connection. Fresh starts may show that the sequential instance was at fault.
 */
async function remainingSuspects(unconfirmed: readonly Violation[], screening: Screening) {
  const isAftermath = ({ trial }: Violation): boolean =>
    trial.followsFault && trial.calls.some(({ response }) => response.kind === 'error' || response.kind === 'rejected');
  const suspects: Violation[] = [];
  for (const all of Map.groupBy(unconfirmed, classOfViolation).values()) {
    for (const violation of all.filter((one) => !isAftermath(one))) {
      if ((await screening.checkAfresh(violation.trial)).kind !== 'failed') continue;
      suspects.push(violation);
      break;
    }
  }
  return suspects;
}

const countsOf = (all: readonly string[]): Readonly<Record<string, number>> =>
  Object.fromEntries(
    Array.from(
      Map.groupBy(all, (one) => one),
      ([one, { length }]) => [one, length],
    ),
  );

function comparisonOf(
  screening: Screening,
  unconfirmed: readonly Violation[],
  remaining: readonly Violation[],
): Compared {
  const suspects = Object.fromEntries(remaining.map((one) => [classOfViolation(one), screening.describe(one).reason]));
  const { counts, undecided, excused, effects, oracle } = screening;
  const sorted = <Value>(map: ReadonlyMap<string, Value>) =>
    Object.fromEntries([...map].toSorted(([a], [b]) => (a < b ? -1 : 1)));
  const notAgain = unconfirmed.map((one) => `"${classOfViolation(one)}" did not show again after a fresh start`);
  return {
    trials: counts.checked,
    undecided: countsOf([...undecided, ...notAgain]),
    ignored: sorted(oracle.noise.used),
    ...(excused.length > 0 && { excused: countsOf(excused) }),
    ...(Object.keys(suspects).length > 0 && { suspects }),
    ...(effects.observed.size > 0 && { observed: sorted(effects.observed) }),
    ...(counts.byData > 0 && { byData: counts.byData }),
  };
}

/** `listed` gives the run's listed plan, and `execute` runs another plan. */
export async function checkWithoutModel<Outcome extends { readonly failures: readonly RunFailure[] }>(
  run: FinishedRun,
  listed: () => RunPlan,
  execute: (plan: RunPlan) => Promise<Outcome>,
): Promise<RacesOutcome<Outcome>> {
  const { plan, watchers, hooks, underTest } = run;
  const history = run.history.toArray();
  const promises = (underTest.system as ServerSystem).promises as AnyPromises;
  const crashesMs = watchers.failures.crashes.map(({ atMs }) => atMs);
  const all = trialsIn(history, {
    hasObjects: promises.each !== undefined,
    crashesMs,
    untilMs: watchers.service.progress?.phase()?.fromMs,
  });
  const trials = all.filter(({ calls }) => calls.some(({ isRacing, isAfterFault }) => isRacing || isAfterFault));
  const isAlone = plan.course.kind === 'listed' && all.length === 1;
  const resets = history.filter(({ f, type }) => f === resetName && type === 'ok');
  const mostlyRestarts = resets.filter(({ value }) => howOf(value) === 'restart').length > resets.length / 2;
  const screening = new Screening(trials, run, { isAlone, startsFresh: !isAlone && mostlyRestarts });
  const unconfirmed: Violation[] = [];
  const isCostly = drawnPart(plan).trials?.violations === 1 && screening.oracle.reference.startsFresh;
  const stopsEarly = hooks.stopsAtFirstRace === 'always' || (hooks.stopsAtFirstRace === 'if-costly' && isCostly);
  let wanted = stopsEarly ? 1 : Infinity;
  let found = { confirmed: new Map<string, Outcome>(), violations: [] as readonly Violation[] };
  while (found.violations.length === 0 && !screening.isOver) {
    const suspects = await screening.next(wanted);
    wanted = Infinity;
    if (isAlone || suspects.length === 0) found = { ...found, violations: suspects };
    else {
      const result = await confirm(suspects, run, listed(), execute);
      found = result;
      unconfirmed.push(...result.unconfirmed);
    }
  }
  const { confirmed, violations } = found;
  const suspects = await remainingSuspects(hooks.signal?.aborted === true ? [] : unconfirmed, screening);
  const skipped = screening.isOver ? 0 : trials.length - screening.counts.checked;
  const compared = { ...comparisonOf(screening, unconfirmed, suspects), ...(skipped > 0 && { skipped }) };
  const verdictOf = (check: Violation['check'], summary: string): RacesVerdict => {
    const findings = violations.filter((one) => one.check === check).map((one) => findingOf(one, promises));
    if (findings[0] !== undefined) return { valid: false, reason: findings[0].reason, findings };
    const open = suspects.filter((one) => one.check === check).map((one) => findingOf(one, promises));
    if (open[0] === undefined || hooks.countsSuspects === true)
      return { ...passOn(screening.counts.checked, 'trial'), summary, findings };
    return { valid: 'unknown', reason: describeSuspect(open[0].reason), findings: open };
  };
  const explained = `A sequential order explained ${count(screening.counts.passed, 'trial')}`;
  const races = verdictOf('races', `${explained}.`);
  const lacking =
    races.valid === true
      ? missingEvidence(plan, promises, all.map(withoutData), compared, watchers.failures.lastLogs)
      : null;
  const warning = warningsAbout(plan, promises, all.map(withoutData)).join('; ');
  return {
    verdicts: {
      races: {
        ...(lacking === null ? races : { valid: 'unknown', ...lacking, findings: [] }),
        ...compared,
        ...(warning !== '' && { warning: `Bugs may be missed: ${warning}.` }),
      },
      atomicity: verdictOf(
        'atomicity',
        `${['No call that met a fault was left half done', ...describeExcused(compared)].join('. ')}.`,
      ),
    },
    compared,
    confirmed,
  };
}
