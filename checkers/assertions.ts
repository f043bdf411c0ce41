/** Lists each assertion inside the programs of a run as passed, failed or not checked. */

import type { AssertionResult, AssertionResults } from '../src/core/assertion-results.ts';
import { passedInRun, type Check, type CheckResult } from './checks.ts';

export interface AssertionOptions {
  /** `--without invariants` */
  readonly isIgnored: boolean;
  /** The test leaves out some of the programs, which may be those that evaluate an assertion. */
  readonly isPartial: boolean;
}

function resultOf(assertion: AssertionResult, isIgnored: boolean): CheckResult {
  switch (assertion.outcome) {
    case 'true':
      return passedInRun;
    case 'false':
      return { status: 'not-checked', reason: 'it was never true' };
    case 'declared':
      return assertion.type === 'unreachable'
        ? passedInRun
        : { status: 'not-checked', reason: 'it was never evaluated' };
    case 'excused':
      return { status: 'not-checked', reason: `a disk error excuses that ${assertion.violation}` };
    case 'violated':
      return isIgnored
        ? { status: 'not-checked', reason: `--without invariants ignores that ${assertion.violation}` }
        : { status: 'failed', reason: assertion.violation };
  }
}

export function assertionChecks(
  { assertions, losses }: AssertionResults,
  { isIgnored, isPartial }: AssertionOptions,
): readonly Check[] {
  return [
    ...assertions.map((assertion): Check => {
      const { name, type, outcome } = assertion;
      const isRequired = type === 'always' && outcome !== 'excused' && !isIgnored && !isPartial;
      return { kind: 'assertion', name, isRequired, ...resultOf(assertion, isIgnored) };
    }),
    ...Object.entries(losses).map(([loss, reason]): Check => ({
      kind: 'assertion',
      name: `${loss} assertions`,
      isRequired: false,
      status: 'not-checked',
      reason,
    })),
  ];
}
