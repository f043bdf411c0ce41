/** Derives the verdict of a run from its results and from the failures that the user accepts. */

import { compose, type Valid } from '../../../checkers/verdict.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { FailureNames } from '../../core/subclass.ts';
import { acceptanceOf, type AcceptedFailures, type Acceptance } from '../../store/acceptance.ts';
import { classOf, namedFailure, type RunFailure } from '../../store/failures.ts';
import type { Verdicts } from './results.ts';

export interface Decision {
  /** Whether the run is valid, apart from its accepted failures, and if not, why. */
  readonly verdict: { readonly valid: Valid; readonly reason: string | null };
  /** Each class of failure, with the user's reason for accepting it. */
  readonly failures: readonly (FailureNames & { readonly reason: string; readonly accepted?: string })[];
  /** The accepted failures, and the checkers that have no others. */
  readonly accepted: AcceptedFailures;
}

/** Marks the accepted failures. The run's verdict is the worst of its results, apart from those whose failures are all accepted. */
export function decide(verdicts: Verdicts, found: readonly RunFailure[], accept: readonly Acceptance[]): Decision {
  const excuseOf = (one: RunFailure): string | undefined => acceptanceOf(accept, classOf(one))?.reason;
  const failures = found.map((one) => ({
    ...namedFailure(one),
    ...omitUndefined({ accepted: excuseOf(one) }),
  }));
  const others = found.filter((one) => excuseOf(one) === undefined);
  const accepted: AcceptedFailures = {
    failures: failures.flatMap(({ failure, accepted: reason }) => (reason === undefined ? [] : [{ failure, reason }])),
    checkers: [...new Set(found.map(({ check }) => check))].filter((name) =>
      others.every(({ check }) => check !== name),
    ),
  };
  const rest = compose(
    Object.fromEntries(Object.entries(verdicts).filter(([name]) => !accepted.checkers.includes(name))),
  );
  return { failures, accepted, verdict: { valid: rest.valid, reason: others[0]?.reason ?? rest.reason ?? null } };
}
