/** Counts the outcomes of the transactions of `kafka-txn`, and lists what a run never exercised as not checked. */

import { resultOn, type Check } from '../../../checkers/checks.ts';
import { CONSUME, messagesOf } from '../../../checkers/data/kafka/messages.ts';
import { passOn, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { listOf } from '../../core/json.ts';
import { count, number } from '../../history/format.ts';
import type { History, Process } from '../../history/operation.ts';
import { intendedFailures } from './transactions.ts';

function countsOf(history: History) {
  const counts = { committed: 0, aborted: 0, fenced: 0, failed: 0, unknown: 0, consumed: 0, moves: 0 };
  const owners = new Map<string, Process>();
  for (const { f, type, process, value, error } of history) {
    if (f !== 'txn' || type === 'invoke') continue;
    if (type === 'info') counts.unknown++;
    else if (error === intendedFailures.aborted) counts.aborted++;
    else if (error === intendedFailures.fenced) counts.fenced++;
    else if (type === 'fail') counts.failed++;
    else {
      counts.committed++;
      for (const { key } of messagesOf(listOf(value), CONSUME)) {
        counts.consumed++;
        if ((owners.get(key) ?? process) !== process) counts.moves++;
        owners.set(key, process);
      }
    }
  }
  return counts;
}

export interface CoverageVerdict extends Verdict {
  readonly counts: Readonly<ReturnType<typeof countsOf>>;
}

const parts = [
  ['aborted', 'aborts', 'no call of "abort" succeeded'],
  ['fenced', 'fencing', 'no producer was fenced in a transaction'],
  ['consumed', 'consumer group', 'no committed transaction consumed a message'],
  ['moves', 'rebalances', 'no two members of the consumer group consumed from the same log'],
] as const;

export const transactionCoverage: Checker<CoverageVerdict> = {
  name: 'kafka-txn',
  description: 'evidence of commits, aborts, fenced producers and rebalances',
  check(history) {
    const counts = countsOf(history);
    if (counts.committed === 0) {
      const advice = 'Look at the errors of "txn" in the report.';
      return { valid: 'unknown', reason: 'no transaction committed', advice, counts };
    }
    const checks = parts.map(([counted, part, reason]): Check => {
      const subject = { kind: 'checker', name: `kafka-txn (${part})`, isRequired: false } as const;
      return { ...subject, ...resultOn(counts[counted], 'case', reason) };
    });
    return { ...passOn(counts.committed, 'committed transaction'), checks, counts };
  },
  summary: ({ counts: { committed, aborted, fenced, failed, unknown, consumed, moves } }) =>
    `Transactions: ${number(committed)} committed, ${number(aborted)} aborted, ${number(fenced)} fenced, ${number(failed)} failed, ${number(unknown)} with an unknown outcome. ` +
    `The consumer group consumed ${count(consumed, 'message')}, and a log moved to another member ${count(moves, 'time')}.`,
};
