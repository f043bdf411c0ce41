/** Converts the verdicts of `results.json`. Up to 0.7.0, they had some facts only in a sentence. */

import { passedInRun } from '../../../checkers/checks.ts';
import type { Finding } from '../../../checkers/finding.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { withProgram } from '../../core/crash-output.ts';
import { isObject } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { earlierFindings } from './findings.ts';
import { errorOf } from './sentences.ts';

type Fields = Readonly<Record<string, unknown>>;

/** `clew` is the version that has written the run. */
export function migrateVerdicts<Results extends object>(results: Results, clew: unknown): Results {
  return withEvidence(withFindings(results, clew));
}

/** Up to 0.11.0, a pass recorded only that the run had made the check. */
function withEvidence<Results extends object>(results: Results): Results {
  const { checks } = results as Fields;
  if (!Array.isArray(checks)) return results;
  const migrated = (check: unknown): unknown =>
    isObject(check) && check['status'] === 'passed' ? { ...passedInRun, ...check } : check;
  return { ...results, checks: checks.map(withTrialName).map(migrated) };
}

/** Up to 0.11.0, all checkers of a workload shared one trial. */
function withTrialName(check: unknown): unknown {
  if (!isObject(check)) return check;
  const [name, workload] = /^altered-results(?: \((.*)\))?$/.exec(String(check['name'])) ?? [];
  if (name === undefined) return check;
  return { ...check, name: `checkers (altered results${workload === undefined ? '' : `, ${workload}`})` };
}

function withFindings<Results extends object>(results: Results, clew: unknown): Results {
  const { checkers } = results as Fields;
  if (!/^0\.[1-7]\./.test(String(clew)) || !isObject(checkers)) return results;
  const migrated = Object.entries(checkers).map(([name, one]) => [
    name,
    isObject(one) ? migrateVerdict(name, one) : one,
  ]);
  return { ...results, checkers: Object.fromEntries(migrated) as Fields };
}

function migrateVerdict(name: string, verdict: Fields): Fields {
  const { findings, crashes, reason } = verdict;
  const hasFindings = Array.isArray(findings) && findings.some(isFinding);
  const found: readonly unknown[] = hasFindings ? findings : earlierFindings(verdict as unknown as Verdict);
  return {
    ...(name === 'run' && omitUndefined({ error: errorOf(reason) })),
    ...verdict,
    ...(found.length > 0 && { findings: found.map((one) => (isFinding(one) ? withBrief(one) : one)) }),
    ...(Array.isArray(crashes) && { crashes: crashes.map(migrateCrash) }),
  };
}

const isFinding = (found: unknown): found is Finding =>
  isObject(found) && typeof found['reason'] === 'string' && 'operation' in found && Array.isArray(found['others']);

function withBrief(finding: Finding): Finding {
  const { kind, reason, steps } = finding;
  const hasSteps = Array.isArray(steps) && steps.length > 0;
  const repeated = kind === 'no-progress' && hasSteps ? /(?<= healed): .*/s : /; possible states?: .*/s;
  return repeated.test(reason) ? { brief: reason.replace(repeated, ''), ...finding } : finding;
}

function migrateCrash(crash: unknown): unknown {
  if (!isObject(crash) || typeof crash['message'] !== 'string') return crash;
  const { message } = crash;
  return {
    ...(message.includes(' while it was still starting') && { isStarting: true }),
    ...withProgram({ ...crash, message }),
  };
}
