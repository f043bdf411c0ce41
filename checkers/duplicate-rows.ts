/** Finds the operations in which the SQL client got two rows with one primary key. No isolation level allows that. */

import { DUPLICATE_ROWS } from '../src/history/operation.ts';
import { findingOf, processOf, verdictOn } from './data/data-checker.ts';
import { passOn, readsCompact, type Checker } from './verdict.ts';

export const duplicateRows: Checker = {
  name: 'duplicate-rows',
  description: 'results of a select that have two rows with the same primary key',
  summary: () => 'No select returned two rows with the same primary key.',
  check: readsCompact((history) => {
    const findings = [...history.callColumns().errors]
      .flatMap(([row, error]) => (error === DUPLICATE_ROWS ? row : []))
      .sort((a, b) => a - b)
      .map((row) => history.call(row))
      .map((pair) =>
        findingOf('duplicate', `a select of ${processOf(pair)} returned two rows with the same primary key`, pair),
      );
    return verdictOn(findings, passOn(history.callCount, 'operation'), {});
  }),
};
