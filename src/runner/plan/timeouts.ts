/** Resolves the timeouts of a run from the definition's `recoversWithinS` and `settlesWithinS`. */

import { defaultRecoveryS, isServerSystem, type ServerSystem } from '../../../systems/server.ts';
import { isClaimed } from '../resolve/claims.ts';
import type { SystemFace } from '../../../systems/protocol.ts';

export interface Timeouts {
  /** How long an outage may last while a majority is up and connected. */
  readonly failoverMs: number;
  /** The time for recovery that the definition asks for; 0 if it names none. */
  readonly declaredRecoveryMs: number;
  /** How long clients may have to wait after the final healing. */
  readonly afterHealingMs: number;
  /** How long an operation, a key or a node may stay unserved without a fault. */
  readonly unservedMs: number;
  /** How long replicas may take to agree. */
  readonly replicasMs: number;
  /** A call that is open for this long without a fault has hung. */
  readonly hungCallMs: number;
}

/** As long as the final reads of servers that converge. */
const claimedAgreementS = 60;
/** Circuit breakers and leases commonly last 30 s. */
const beyondLeasesS = 35;

export function timeoutsOf(
  system: SystemFace & Pick<ServerSystem, 'recoversWithinS' | 'settlesWithinS' | 'promises'>,
): Timeouts {
  const { recoversWithinS, settlesWithinS } = system;
  const declaredS = recoversWithinS ?? 0;
  const failoverMs = 1000 * (recoversWithinS ?? defaultRecoveryS);
  const ofServersS = Math.max(declaredS, isClaimed(system, 'replicas-agree') ? claimedAgreementS : defaultRecoveryS);
  const leastS = recoversWithinS === undefined || system.promises !== undefined ? beyondLeasesS : 0;
  return {
    failoverMs,
    declaredRecoveryMs: 1000 * declaredS,
    afterHealingMs: 1000 * (declaredS > 0 ? declaredS : (settlesWithinS ?? defaultRecoveryS)),
    unservedMs: 1000 * Math.max(leastS, 2 * declaredS, settlesWithinS ?? 0),
    replicasMs: 1000 * (settlesWithinS ?? (isServerSystem(system) ? ofServersS : defaultRecoveryS)),
    hungCallMs: 2 * failoverMs,
  };
}

/** The length of the last part of a timed run, in which all faults are healed and clients continue. */
export const recoveryMs = (timeLimitS: number): number => Math.min(5000, timeLimitS * 250);
