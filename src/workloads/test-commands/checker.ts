/**
 * Judges the exits of test commands. The key of an operation is the name of a command. `drive` runs one that has to pass in
 * spite of faults, and `test` an ordinary test. After healing, `check` runs a final command, and `reach` asks whether any
 * test has reached the system.
 *
 * The value of an unsuccessful completion has the `status` and `isViolation` of its `TestExit`, or the status `skipped`. That of
 * a successful one lists the errors of earlier attempts in `retried`.
 */

import type { Finding } from '../../../checkers/finding.ts';
import { passOn, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { count } from '../../history/format.ts';
import { fieldsOf, listOf } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { commandChecks, excusedChecks, type RunTests } from './checks.ts';

export const afterHealing = 'fails after healing';

const statusOf = ({ completion }: Pair) => fieldsOf(completion?.value)['status'];

function checkFailures(history: History, all: readonly Pair[]) {
  const firstFault = history.find(({ process, f }) => process === 'nemesis' && f !== 'heal')?.index ?? Infinity;
  const findings = new Map<string, Finding>();
  /** By command, its first failure. */
  const failures = new Map<string, string>();
  const excused: { readonly name: string; readonly error: string }[] = [];
  for (const { invocation, completion } of all) {
    const { f, key = '', index } = invocation;
    const { first, isViolation, retried, status } = fieldsOf(completion?.value);
    for (const error of listOf(retried)) if (typeof error === 'string') excused.push({ name: key, error });
    if (completion?.type !== 'fail') continue;
    if (f === 'test' && completion.index > firstFault && isViolation !== true && first === undefined) {
      excused.push({ name: key, error: completion.error ?? 'failed' });
      continue;
    }
    // A command that failed before the run began has no operation of its own.
    const name = typeof first === 'string' ? first : key;
    const isFinal = f === 'check' && first === undefined;
    const when =
      completion.index < firstFault || first !== undefined
        ? 'without any fault, '
        : isFinal
          ? 'after all faults had ended, '
          : '';
    const kind = `${name} ${isFinal ? afterHealing : 'fails'}`;
    const reason = `${when}${name} ${completion.error ?? 'failed'}`;
    const timeout = status === 'timeout' && isViolation !== true && { isTimeout: true };
    if (!findings.has(kind)) findings.set(kind, { kind, reason, operation: index, others: [], ...timeout });
    if (!failures.has(name)) failures.set(name, reason);
  }
  return { findings: [...findings.values()], failures, excused };
}

/** Whether a run without failures has tested anything. */
function checkCompleteness(all: readonly Pair[]): Verdict {
  const ofKind = (...names: readonly string[]) => all.filter(({ invocation }) => names.includes(invocation.f));
  const unfinished = ofKind('check').find((call) => call.completion?.type !== 'ok' && statusOf(call) !== 'skipped');
  if (unfinished !== undefined)
    return {
      valid: 'unknown',
      reason: `${unfinished.invocation.key ?? ''} has no result after healing: ${unfinished.completion?.error ?? 'it did not end'}`,
    };
  const drivers = ofKind('drive');
  if (!(drivers.length > 0 ? drivers : ofKind('test', 'check')).some(({ completion }) => completion?.type === 'ok'))
    return {
      valid: 'unknown',
      reason: 'no test command ran to its end',
      advice: 'If the commands need more time, raise the label clew.timeout.',
    };
  if (ofKind('reach').some(({ completion }) => completion?.value === false))
    return {
      valid: 'unknown',
      reason: 'the tests passed, but none of them connected to another service',
      advice: 'Check the host names and ports that the tests use, and whether they ignore errors.',
    };
  return passOn(all.filter(({ completion }) => completion?.type === 'ok').length, 'execution');
}

function timeoutWarnings(all: readonly Pair[]): readonly string[] {
  const killed = all.filter((call) => call.completion?.type === 'info' && statusOf(call) === 'timeout');
  return [...Map.groupBy(killed, ({ invocation }) => invocation.key ?? '')].map(
    ([name, { length }]) => `The command ${name} was killed ${count(length, 'time')} at its clew.timeout.`,
  );
}

/** Without `tests`, it knows only the commands in the history. */
export const testExitsOf = (tests?: RunTests): Checker<Verdict & { readonly findings?: readonly Finding[] }> => ({
  name: 'test-commands',
  description: 'test commands that fail',
  summary: ({ checks = [] }) =>
    `${count(checks.filter(({ status }) => status === 'passed').length, 'command')} passed.`,
  check(history) {
    const all = pairs(history);
    const { findings, failures, excused } = checkFailures(history, all);
    const [finding] = findings;
    const warning = [...(tests?.suite.warnings ?? []), ...timeoutWarnings(all)].join(' ');
    return {
      ...(finding === undefined ? checkCompleteness(all) : { valid: false, reason: finding.reason, findings }),
      checks: [...commandChecks(all, failures, tests), ...excusedChecks(excused)],
      ...(warning !== '' && { warning }),
    };
  },
});

export const testExits = testExitsOf();
