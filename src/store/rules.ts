/**
 * The rules of a run: which checks apply, and what happens at a violation or a crash. Planning writes them, and listing
 * and shrinking copy them. Claims and timeouts stay in the definition, since correcting one may be the fix of a failure.
 */

import { list, object, oneOf, type Check, optional, texts } from '../core/checks.ts';

/** The checks that only some runs have. Each also needs a system that it applies to. */
export const optionalChecks = [
  // Updates succeed while a minority of the nodes is out.
  'majority-progress',
  // That check also judges an outage with all nodes up, which is otherwise left to the liveness phase.
  'whole-cluster-progress',
  // Before the first fault, clients get no unexpected errors, and responses don't keep slowing down.
  'without-faults',
  // The last reads show the settled state. A list that lacks the final phase can't have this check.
  'final-state',
  // After the final checks, the nodes are restarted and checked again. A list has that among its faults, and lasts until they end.
  'final-restart',
  // A run that is invalid already ends, where it would wait long for a restarted server or a replica. So does one that serves no call.
  'stops-waiting',
  // The user's `replicaDigest` is also called during the load, to show that it depends on the data.
  'digest-changes',
] as const;

export type OptionalCheck = (typeof optionalChecks)[number];

export interface RunRules {
  readonly checks: readonly OptionalCheck[];
  /** For a protocol's invariants, the digests of replicas, and violations in the growing history. */
  readonly onViolation: 'stop' | 'continue';
  /** For a server's invariant, assertions and forbidden logs. It still serves, so the run may show other bugs. */
  readonly onServerViolation: 'stop' | 'continue';
  /** `restart` stops the run if the system does not survive kills, or is in a crash loop. */
  readonly onCrash: 'stop' | 'restart' | 'leave-down';
  /**
   * For a cluster of servers, whose runs are expensive. A broken `invariant` or claim on terms or commits ends the run at once, and an
   * assertion, a forbidden log line or an invalid history soon afterwards. Replicas get only a short wait after an invalid history.
   * `accepted` has the classes of `accept`, whose checks do none of this. In a run of a protocol, such a checker lists all its classes.
   */
  readonly endsEarly?: { readonly accepted: readonly string[] };
  /**
   * For a protocol in a campaign. The load slows down while the liveness phase only waits for the roles to stay as they are,
   * and the nemesis asks all nodes for their roles in one event.
   */
  readonly skipsIdleWork?: true;
  /** The history is checked while it grows, and not only at the end. */
  readonly checksIncrementally: boolean;
  /** The nemesis measures the effect of each fault. */
  readonly measuresFaults: boolean;
  /**
   * The run is a whole test: it has no verdict unless its faults took effect, its operations were served, and its required
   * checks ran. This never makes a run invalid.
   */
  readonly requiresCoverage: boolean;
}

/** What a run does when it fails. */
export const reactions = {
  stop: { onViolation: 'stop', onServerViolation: 'stop', onCrash: 'stop' },
  continue: { onViolation: 'continue', onServerViolation: 'continue', onCrash: 'leave-down' },
  // A run of servers is expensive, and a frequent failure would hide the others.
  search: { onViolation: 'stop', onServerViolation: 'continue', onCrash: 'restart' },
} as const satisfies Record<string, Partial<RunRules>>;

const flag = oneOf([true, false]);
const reaction = oneOf(['stop', 'continue']);

export const rulesCheck: Check = object({
  checks: list(`a list out of ${optionalChecks.join(', ')}`, (name) => optionalChecks.some((known) => known === name)),
  onViolation: reaction,
  onServerViolation: reaction,
  onCrash: oneOf(['stop', 'restart', 'leave-down']),
  endsEarly: optional(object({ accepted: texts })),
  skipsIdleWork: optional(oneOf([true])),
  checksIncrementally: flag,
  measuresFaults: flag,
  requiresCoverage: flag,
} satisfies Record<keyof RunRules, Check>);
