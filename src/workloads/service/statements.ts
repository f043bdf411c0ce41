/**
 * Checks a definition's statements: `always` for each response, and `inTheEnd` for all calls once the faults are over.
 * Also evaluates `sometimes`, which must be true in at least one run.
 */

import { resultOn, passedInRun, type Check } from '../../../checkers/checks.ts';
import type { Finding } from '../../../checkers/finding.ts';
import { passOn, type DescribedChecker, type Verdict } from '../../../checkers/verdict.ts';
import type { AnyPromises } from '../../definitions/operations/promises.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { History } from '../../history/operation.ts';
import { count } from '../../history/format.ts';
import { callText, valueText } from './call-text.ts';
import { seenIn } from './seen.ts';
import { isInputError } from '../../core/inputs/place.ts';
import { isFailedAssertion } from '../../core/inputs/values.ts';

export interface StatementsVerdict extends Verdict {
  readonly findings: readonly Finding[];
  /** How many responses and final states were checked. */
  readonly looked: number;
}

/** Calls the user's predicate. A failed assertion counts as false. Any other error becomes a UsageError that names the statement. */
function evaluate<Answer>(sentence: string, holds: () => Answer): Answer | false {
  try {
    return holds();
  } catch (thrown) {
    if (isFailedAssertion(thrown)) return false;
    if (isInputError(thrown)) throw thrown;
    throw new UsageError(`the statement "${sentence}" threw an error: ${messageOf(thrown)}`, { cause: thrown });
  }
}

export function statementsChecker(promises: AnyPromises): DescribedChecker<StatementsVerdict> {
  const { always = {}, inTheEnd = {}, each } = promises;
  return {
    name: 'statements',
    description: 'statements of the definition that do not hold',
    summary: ({ looked, checks = [] }) =>
      `All statements ${checks.some(({ status, isRequired }) => isRequired && status !== 'passed') ? 'that were evaluated' : 'of the definition'} held (${count(looked, 'time')}).`,
    check(history) {
      const findings: Finding[] = [];
      const evaluated = new Map<string, number>();
      const noteEvaluated = (sentence: string) => evaluated.set(sentence, (evaluated.get(sentence) ?? 0) + 1);
      let looked = 0;
      for (const [key, seen] of seenIn(history)) {
        for (const call of seen) {
          const { name, answer, given: args } = call;
          if (answer === undefined) continue;
          looked++;
          for (const [sentence, { [name]: holds }] of Object.entries(always)) {
            if (holds === undefined) continue;
            noteEvaluated(sentence);
            if (evaluate(sentence, () => holds(answer, ...args))) continue;
            const reason = `${callText(name, args)} returned ${valueText(answer)}, which breaks "${sentence}"`;
            findings.push({ kind: sentence, reason, operation: call.at, others: [] });
            // Later statements may rely on this one, and throw.
            break;
          }
        }
        const atTheEnd = seen.filter((call) => call.atTheEnd && !call.isUnknown);
        const last = atTheEnd.at(-1);
        if (last === undefined) continue;
        for (const [sentence, holds] of Object.entries(inTheEnd)) {
          looked++;
          noteEvaluated(sentence);
          const answer = evaluate(sentence, () => holds(seen));
          if (answer === true) continue;
          const where = each === undefined ? '' : `${key}: `;
          const reason =
            typeof answer === 'string'
              ? `${where}${answer}, which breaks "${sentence}"`
              : `${where}"${sentence}" does not hold in the end`;
          findings.push({
            kind: sentence,
            reason,
            unmet: sentence,
            needsFinalState: true,
            operation: last.at,
            others: atTheEnd.slice(0, -1).map(({ at }) => at),
          });
        }
      }
      // Report each statement once, at its first violation, in the order of the definition. The first one names the
      // run's failure, and a statement that every run violates must not hide those before it.
      const inTime = findings.toSorted((a, b) => a.operation - b.operation);
      const sentences = Object.keys({ ...always, ...inTheEnd });
      const firsts = sentences.flatMap((sentence) => inTime.find(({ kind }) => kind === sentence) ?? []);
      const [first] = firsts;
      const checks = [...statementChecks(promises, evaluated, firsts), ...sometimesChecks(promises, history)];
      // Only altered results can show that the statements reject anything.
      const pass = evaluated.size === 0 ? passOn(0, 'evaluation') : { valid: true };
      if (first === undefined) return { ...pass, findings: [], looked, checks };
      return { valid: false, reason: first.reason, findings: firsts, looked, checks };
    },
  };
}

function statementChecks(
  { always = {}, inTheEnd }: AnyPromises,
  evaluated: ReadonlyMap<string, number>,
  findings: readonly Finding[],
): readonly Check[] {
  return Object.keys({ ...always, ...inTheEnd }).map((name): Check => {
    const subject = { kind: 'assertion', name, isRequired: true } as const;
    const finding = findings.find(({ kind }) => kind === name);
    if (finding !== undefined) return { ...subject, status: 'failed', reason: finding.reason };
    const operations = always[name];
    const reason =
      operations === undefined
        ? 'no final read got a response'
        : `it was applied to no result of ${Object.keys(operations).join(' or ')}`;
    return { ...subject, ...resultOn(evaluated.get(name) ?? 0, 'evaluation', reason) };
  });
}

function sometimesChecks(promises: AnyPromises, history: History): readonly Check[] {
  if (promises.sometimes === undefined) return [];
  const satisfied = cameTrue(promises, history);
  return Object.keys(promises.sometimes).map((name): Check => {
    const subject = { kind: 'assertion', name, isRequired: false } as const;
    return satisfied.includes(name)
      ? { ...subject, ...passedInRun }
      : { ...subject, status: 'not-checked', reason: 'it was never true' };
  });
}

/** The `sometimes` statements that were true for at least one key. */
export function cameTrue({ sometimes = {} }: AnyPromises, history: History): readonly string[] {
  const all = [...seenIn(history).values()];
  return Object.entries(sometimes).flatMap(([sentence, holds]) =>
    all.some((seen) => evaluate(sentence, () => holds(seen))) ? [sentence] : [],
  );
}
