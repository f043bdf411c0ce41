/**
 * The consensus checker: for each key, all clients get the same value (agreement), and some client proposed it
 * (validity); see Lamport, "Paxos Made Simple", section 1. The proposals are then linearizable, with the winning one
 * first.
 */

import { canonical, formatValue } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import { findingOf, verdictOn, type DataVerdict } from '../../../checkers/data/data-checker.ts';
import type { Finding } from '../../../checkers/finding.ts';
import { passIfAny, type Checker } from '../../../checkers/verdict.ts';

export interface DecisionVerdict extends Omit<DataVerdict, 'counts'> {
  /** Keys with a decision. */
  readonly decided: number;
  /** Responses with a decision. */
  readonly answers: number;
}

export function decision(): Checker<DecisionVerdict> {
  return {
    name: 'decision',
    description: 'different decisions for one key, or a decided value that was never proposed',
    check,
    summary: ({ decided, answers }) =>
      `${count(answers, 'response')} about ${count(decided, 'key')} agree, and every decision had been proposed.`,
  };
}

function check(history: History): DecisionVerdict {
  const byKey = Map.groupBy(pairs(history), ({ invocation }) => invocation.key ?? null);
  let decided = 0;
  let answers = 0;
  const findings: Finding[] = [];
  for (const [key, all] of byKey) {
    const answered = all.filter(
      ({ invocation, completion }) => invocation.f === 'propose' && completion?.type === 'ok',
    );
    if (answered.length === 0) continue;
    decided++;
    answers += answered.length;
    findings.push(...findingsOf(key, all, answered));
  }
  const otherwise = passIfAny(answers, 'response', 'nothing was decided');
  return verdictOn(findings, otherwise, { decided, answers });
}

/** `answered`: the proposals that completed. */
function findingsOf(key: string | null, all: readonly Pair[], answered: readonly Pair[]): readonly Finding[] {
  const [first, ...others] = answered.toSorted((a, b) => completed(a) - completed(b));
  if (first === undefined) return [];
  const value = valueOf(first);
  const other = others.find((each) => valueOf(each) !== value);
  if (other !== undefined) {
    const reason = `${key}: process ${first.invocation.process} was told that ${shownOf(first)} is decided, and process ${other.invocation.process} that ${shownOf(other)} is`;
    return [findingOf('different', reason, other, first)];
  }
  const isProposed = all.some(
    ({ invocation }) => invocation.index < completed(first) && canonical(invocation.value) === value,
  );
  const reason = `${key}: ${shownOf(first)} was decided, which no client had proposed by then`;
  return isProposed ? [] : [findingOf('not-proposed', reason, first)];
}

const completed = ({ completion }: Pair): number => completion?.index ?? Infinity;
const valueOf = ({ completion }: Pair): string => canonical(completion?.value ?? null);
const shownOf = ({ completion }: Pair): string => formatValue(completion?.value ?? null);
