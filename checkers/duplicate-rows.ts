/** Finds the operations in which the SQL client got two rows with one primary key. No isolation level allows that. */

import { DUPLICATE_ROWS } from '../src/history/operation.ts';
import { pairs } from '../src/history/pairs.ts';
import { findingOf, processOf, verdictOn } from './data/data-checker.ts';
import type { Checker } from './verdict.ts';

export const duplicateRows: Checker = {
  name: 'duplicate-rows',
  description: 'results of a select that have two rows with the same primary key',
  summary: () => 'No select returned two rows with the same primary key.',
  check(history) {
    const findings = pairs(history)
      .filter(({ completion }) => completion?.error === DUPLICATE_ROWS)
      .map((pair) =>
        findingOf('duplicate', `a select of ${processOf(pair)} returned two rows with the same primary key`, pair),
      );
    return verdictOn(findings, { valid: true }, {});
  },
};
