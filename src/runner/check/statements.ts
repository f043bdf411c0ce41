/** Copies the SQL behind a violation into its finding. The statements of all other operations are not stored. */

import type { Finding } from '../../../checkers/finding.ts';
import { findingsIn, type WithFindings } from './final-state.ts';
import type { Statements } from './finished-run.ts';

const operationsMax = 12;

export function withStatements(verdict: WithFindings, recorded: Statements): WithFindings {
  if (recorded.size === 0 || findingsIn(verdict).length === 0) return verdict;
  const findings = findingsIn(verdict).map((finding): Finding => {
    const { operation: wrong, arrows = [], smallest, others = [] } = finding as Partial<Finding>;
    const named = [
      wrong ?? -1,
      ...arrows.flatMap(({ from, to }) => [from, to]),
      ...others,
      ...(smallest?.positions ?? []),
    ];
    const sql = [...new Set(named)]
      .filter((operation) => recorded.has(operation))
      .slice(0, operationsMax)
      .sort((a, b) => a - b)
      .map((operation) => ({ operation, statements: recorded.get(operation) ?? [] }));
    return sql.length === 0 ? finding : { ...finding, sql };
  });
  return { ...verdict, findings };
}
