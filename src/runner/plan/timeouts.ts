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
  /** How long replicas may take to agree. */
  readonly replicasMs: number;
  /** A call that is open for this long without a fault has hung. */
  readonly hungCallMs: number;
}

/** As long as the final reads of servers that converge. */
const claimedAgreementS = 60;

export function timeoutsOf(system: SystemFace & Pick<ServerSystem, 'recoversWithinS' | 'settlesWithinS'>): Timeouts {
  const { recoversWithinS, settlesWithinS } = system;
  const declaredS = recoversWithinS ?? 0;
  const failoverMs = 1000 * (recoversWithinS ?? defaultRecoveryS);
  const ofServersS = Math.max(declaredS, isClaimed(system, 'replicas-agree') ? claimedAgreementS : defaultRecoveryS);
  return {
    failoverMs,
    declaredRecoveryMs: 1000 * declaredS,
    afterHealingMs: 1000 * (declaredS > 0 ? declaredS : (settlesWithinS ?? defaultRecoveryS)),
    replicasMs: 1000 * (settlesWithinS ?? (isServerSystem(system) ? ofServersS : defaultRecoveryS)),
    hungCallMs: 2 * failoverMs,
  };
}

/** The length of the last part of a timed run, in which all faults are healed and clients continue. */
export const recoveryMs = (timeLimitS: number): number => Math.min(5000, timeLimitS * 250);
