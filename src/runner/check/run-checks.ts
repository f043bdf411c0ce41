/** Lists all checks of a run with their results, and withholds the verdict of a test whose required checks never ran. */

import {
  partsAsChecks,
  passedInRun,
  checkId,
  neverChecked,
  type Check,
  type CheckResult,
} from '../../../checkers/checks.ts';
import { notChecked, type Verdict } from '../../../checkers/verdict.ts';
import { claimNames } from '../../definitions/protocol.ts';
import { andMore } from '../../history/format.ts';
import { isClaimed } from '../resolve/claims.ts';
import { finalRestartChecks } from './restart-scope.ts';
import { startFaultChecks, faultChecks } from './fault-checks.ts';
import { isModulePath } from '../resolve/modules.ts';
import type { FinishedRun } from './finished-run.ts';
import { rowChecks } from './fault-table.ts';
import { phaseChecks } from './version-phases.ts';
import { useChecks } from './use/list.ts';
import { alteredResultsChecks } from './altered-results.ts';
import { crashLimitOf } from '../../definitions/operator.ts';
import { roleGroups } from '../../definitions/groups.ts';
import { definitionsOf } from '../../definitions/roles.ts';
import { baseName } from '../../history/nemesis-record.ts';
import { plannedFaults } from '../../store/plan.ts';

const resultOf = ({ valid, reason = 'no reason was given', passEvidence }: Verdict): CheckResult =>
  valid === true
    ? { status: 'passed', evidence: passEvidence ?? passedInRun.evidence }
    : { status: valid === false ? 'failed' : 'not-checked', reason };

export function checksOfVerdicts(
  run: Pick<FinishedRun, 'plan' | 'underTest' | 'requirements' | 'supports'>,
  verdicts: Readonly<Record<string, Verdict>>,
): readonly Check[] {
  const { plan, underTest, requirements } = run;
  const required = ['consistency', 'invariants', ...requirements.checkers.map(({ name }) => name)];
  const ofVerdicts = Object.entries(verdicts).flatMap(([name, verdict]): readonly Check[] => {
    const claim = claimNames.find((one) => one === name);
    // The user has not asked for the claims of a bundled system.
    const isNamed =
      claim === undefined ? required.includes(name) : isClaimed(underTest.system, claim) && isModulePath(plan.system);
    // Only the final reads of servers wait for as long as this checker needs.
    const isIncidental = name === 'updates' && !run.supports.runPrograms;
    const isRequired = isNamed && !isIncidental && verdict.isApplicable !== false;
    return [
      { kind: claim === undefined ? 'checker' : 'claim', name, isRequired, ...resultOf(verdict) },
      ...partsAsChecks(verdict.checks, verdict.passEvidence),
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
  return lastOfEach([
    ...checksOfVerdicts(run, verdicts),
    ...rowChecks(run, ofKinds),
    ...ofKinds,
    ...startFaultChecks(run),
    ...phaseChecks(run),
    ...fullOutageChecks(run),
    ...finalRestartChecks(run),
    ...logFileChecks(run),
    ...useChecks(run),
    ...(run.hooks.triesCheckers === true && run.end.isComplete ? alteredResultsChecks(run, verdicts) : []),
  ]);
}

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

function logFileChecks({ cluster }: FinishedRun): readonly Check[] {
  const files = cluster.logFilesRead?.() ?? null;
  if (files === null) return [];
  const verdict = files > 0 ? { valid: true } : notChecked('no node has such a file to search for "forbiddenLogs"');
  return [{ kind: 'claim', name: 'logFiles', isRequired: false, ...resultOf(verdict) }];
}

/** `checks` are those of all runs of a test. Null if each required one ran in some run. */
export function missingChecksVerdict(checks: readonly Check[]): Verdict | null {
  const missing = neverChecked(checks).filter(({ isRequired }) => isRequired);
  const [first] = missing;
  if (first === undefined) return null;
  const ofClaims = first.kind === 'claim' ? ' If a failover takes longer than "recoversWithinS", raise that.' : '';
  return {
    valid: 'unknown',
    reason: `the ${first.kind} "${first.name}" was not checked: ${first.reason}${andMore(missing.length)}`,
    advice: `A check that did not run is no pass. Give it what it lacks, or more chances with --time-limit or --runs.${ofClaims}`,
  };
}
