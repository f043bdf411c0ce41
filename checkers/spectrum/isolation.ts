/** The checker that requires an isolation level of a workload's transactions. */

import { count } from '../../src/history/format.ts';
import { lossEvidence, type Loss } from '../data/loss.ts';
import { lostAppends, lostValues } from '../data/updates.ts';
import { findingOf } from '../explanation/finding.ts';
import type { Finding } from '../finding.ts';
import type { AnomalyFound, IsolationLevel } from '../transactions/levels.ts';
import { watchLists } from '../transactions/watch-lists.ts';
import { readsAny, type Checker, type Verdict } from '../verdict.ts';
import { modelFor, describeStrongest, titleOf, type SpectrumModel } from './lattice.ts';
import { checkSpectrum, promising } from './spectrum.ts';
import { requireObservation } from '../observed.ts';
import { sharedColumnsWithLists } from '../../src/history/compact-history.ts';

export interface IsolationVerdict extends Verdict {
  readonly transactions: number;
  /** The strongest levels that hold. */
  readonly strongest: readonly SpectrumModel[];
  readonly anomalies: readonly AnomalyFound[];
  /** What the history can't show, in a sentence. */
  readonly unseen?: string;
  /** Absent if no acknowledged write was lost. */
  readonly loss?: Loss;
  /** The title of the required level. A stored verdict may lack it. */
  readonly guarantee?: string;
  /** Why the level does not hold. */
  readonly findings: readonly Finding[];
}

/** Invalid unless the transactions of the history have at least this level. */
export function isolation(
  level: IsolationLevel,
  budget: { readonly timeBudgetMs?: number } = {},
): Checker<IsolationVerdict> {
  const checker: Checker<IsolationVerdict> = {
    name: 'isolation',
    description: `transactions that are not ${titleOf(level, 'transactions')}, with a minimal example`,
    holdsIf: 'linearizable',
    summary: ({ transactions, strongest }) => {
      const held = describeStrongest({ strongest, models: [], of: 'transactions' });
      return `${count(transactions, 'transaction')}; the strongest level that holds: ${held}.`;
    },
    check: readsAny((history) => {
      const columns = sharedColumnsWithLists(history);
      const verdict = checkSpectrum(columns, { ...budget, also: level });
      const { valid, reason, models, strongest, anomalies = [], unseen } = promising(verdict, level);
      const found = models.find(({ model }) => model === modelFor(level, verdict.of));
      const cause = models.find(({ model }) => model === found?.follows) ?? found;
      const result = {
        valid,
        ...(reason === undefined ? {} : { reason }),
        guarantee: titleOf(level, 'transactions'),
        transactions: columns.count,
        strongest,
        anomalies,
        ...(unseen === undefined ? {} : { unseen }),
        ...(valid === false && { ...lostValues(history), ...lossEvidence(lostAppends(history), history) }),
        findings: valid === false ? (cause?.explanations ?? []).map(findingOf) : [],
      };
      return requireObservation(result, columns);
    }),
    watch: (now) => watchLists(level, checker.check, now),
  };
  return checker;
}
