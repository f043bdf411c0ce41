/** Lists all checks of a run with their results, and withholds the verdict of a test whose required checks never ran. */

import { failsOnNames } from '../../definitions/server.ts';
import { outcomes } from '../../history/columns.ts';
import { waiverOf } from '../../store/required-checks.ts';
import { refusedReadChecks } from './refused-reads.ts';
import { logChecks } from './logs.ts';
import {
  partsAsChecks,
  passedInRun,
  checkId,
  neverChecked,
  type PassEvidence,
  type Check,
  type CheckResult,
} from '../../../checkers/checks.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { claimNames } from '../../definitions/protocol.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { andMore } from '../../history/format.ts';
import { isClaimed } from '../resolve/claims.ts';
import { finalRestartChecks } from './restart-scope.ts';
import { startFaultChecks, faultChecks } from './fault-checks.ts';
import { isModulePath } from '../resolve/modules.ts';
import type { FinishedRun } from './finished-run.ts';
import { rowChecks } from './fault-table.ts';
import type { Verdicts } from './results.ts';
import { phaseChecks } from './version-phases.ts';
import { useChecks } from './use/list.ts';
import { isTrial, withAlteredResults } from './altered-results.ts';
import { crashLimitOf } from '../../definitions/operator.ts';
import { roleGroups } from '../../definitions/groups.ts';
import { definitionsOf } from '../../definitions/roles.ts';
import { baseName } from '../../history/nemesis-record.ts';
import { plannedFaults } from '../../store/plan.ts';

/** Null for a pass that nothing could have failed, such as a measurement or a note. */
function resultOf(
  { valid, reason = 'no reason was given', isNeeded }: Verdict,
  evidence: PassEvidence | undefined,
  isRequired: boolean,
): CheckResult | null {
  if (isNeeded === false) return null;
  if (valid !== true) return { status: valid === false ? 'failed' : 'not-checked', reason };
  if (evidence === undefined) return isRequired ? { status: 'not-checked', reason: 'it had nothing to judge' } : null;
  return evidence.count === 0 ? null : { status: 'passed', evidence };
}

/** The checks that are in a run only if its definition or workload asks for them. */
const declaredChecks = ['consistency', 'invariants', 'returns', 'successes'];

export function checksOfVerdicts(
  run: Pick<FinishedRun, 'plan' | 'underTest' | 'requirements' | 'supports' | 'history'>,
  verdicts: Readonly<Record<string, Verdict>>,
): readonly Check[] {
  const { plan, underTest, requirements, history } = run;
  const ofWorkload = requirements.checkers.map(({ name }) => name);
  const required = [...declaredChecks, ...failsOnNames, ...ofWorkload];
  const succeeded = history
    .callColumns()
    .outcome.subarray(0, history.callCount)
    .filter((one) => one === outcomes.ok);
  // The trial with altered results says whether such a checker can fail at all.
  const ofCalls = succeeded.length === 0 ? undefined : { count: succeeded.length, unit: 'operation' };
  const ofVerdicts = Object.entries(verdicts).flatMap(([name, verdict]): readonly Check[] => {
    const claim = claimNames.find((one) => one === name);
    // The user has not asked for the claims of a bundled system.
    const isNamed =
      claim === undefined ? required.includes(name) : isClaimed(underTest.system, claim) && isModulePath(plan.system);
    // The final reads of a protocol wait for as long as this checker needs only if they are transactions.
    const isIncidental = name === 'updates' && !run.supports.runPrograms;
    const isRequired = isNamed && !isIncidental && verdict.isApplicable !== false;
    const passEvidence = verdict.passEvidence ?? (ofWorkload.includes(name) ? ofCalls : undefined);
    const result = resultOf(verdict, passEvidence, isRequired);
    return [
      ...(result === null
        ? []
        : [{ kind: claim === undefined ? 'checker' : 'claim', name, isRequired, ...result } as const]),
      ...partsAsChecks(verdict.checks, passEvidence),
    ];
  });
  // A verdict may have an entry for itself, which then replaces the derived one.
  return lastOfEach(ofVerdicts);
}

/** No entry replaces a failure with a pass. */
const lastOfEach = (checks: readonly Check[]): readonly Check[] =>
  [...Map.groupBy(checks, checkId).values()].flatMap(
    (all) => all.findLast(({ status }) => status === 'failed') ?? all.slice(-1),
  );

export function checksOf(run: FinishedRun, verdicts: Readonly<Record<string, Verdict>>): readonly Check[] {
  const ofKinds = faultChecks(run);
  const ofVerdicts = checksOfVerdicts(run, verdicts);
  const isTried = run.hooks.triesCheckers === true && run.end.isComplete;
  const all = lastOfEach([
    ...(isTried ? withAlteredResults(ofVerdicts, run, verdicts) : ofVerdicts),
    ...rowChecks(run, ofKinds),
    ...ofKinds,
    ...startFaultChecks(run),
    ...phaseChecks(run),
    ...fullOutageChecks(run),
    ...finalRestartChecks(run),
    ...logChecks(run),
    ...refusedReadChecks(run),
    ...useChecks(run),
    ...doubtChecks(run),
  ]);
  return all.map((check) =>
    check.status === 'passed' ? { ...check, ...omitUndefined({ warning: warningOf(check, verdicts) }) } : check,
  );
}

const warningOf = ({ kind, name }: Check, verdicts: Verdicts): string | undefined =>
  kind === 'checker' || kind === 'claim' ? verdicts[name]?.warning : undefined;

const doubtChecks = ({ cluster }: FinishedRun): readonly Check[] =>
  (cluster.doubts?.() ?? []).map((doubt) => ({ kind: 'claim', isRequired: true, status: 'not-checked', ...doubt }));

/** Only for a definition that limits its crashes, or needs an operator after them. */
function fullOutageChecks({ plan, underTest: { system }, faults }: FinishedRun): readonly Check[] {
  if (plan.course.kind !== 'drawn' || !plannedFaults(plan).some((kind) => ['kill', 'power'].includes(baseName(kind))))
    return [];
  const skipped = (name: string, reason: string): Check => ({
    kind: 'fault',
    name,
    isRequired: false,
    status: 'not-checked',
    reason,
  });
  const isLimited = roleGroups(system, plan).some(({ nodes }) => crashLimitOf(system, nodes) < nodes.length);
  const ofLimit = isLimited ? [skipped('crash of all nodes', '"crashesAtOnce" rules it out')] : [];
  if (definitionsOf(system).every(({ restartGroup }) => restartGroup === undefined)) return ofLimit;
  const calls = faults.commands.results.filter(({ name }) => name === 'restartGroup');
  return [
    ...ofLimit,
    calls.some(({ error }) => error === null)
      ? { kind: 'fault', name: 'restartGroup', isRequired: false, ...passedInRun }
      : skipped('restartGroup', calls.length > 0 ? 'each call of it failed' : 'no crash took the majority away'),
  ];
}

/** `checks` are those of all runs of a test. Null if each required one ran in some run. */
export function missingChecksVerdict(checks: readonly Check[]): Verdict | null {
  const missing = neverChecked(checks).filter(({ isRequired }) => isRequired);
  const [first] = missing;
  if (first === undefined) return null;
  const ofClaims =
    first.name === 'majority-progress' ? ' If a failover takes longer than "recoversWithinS", raise that.' : '';
  const remedy = isTrial(first)
    ? 'The checker, model or statement may be wrong, so that it can never fail: try it on a server with a bug.'
    : 'Give it what it lacks, or more chances with --time-limit or --runs.';
  return {
    valid: 'unknown',
    reason: `the ${first.kind} "${first.name}" was not checked: ${first.reason}${andMore(missing.length)}`,
    advice: `A check without evidence is no pass. ${remedy}${ofClaims} To do without it, test with ${waiverOf(missing)}.`,
  };
}
