/** Resolves the timeouts of a run from the definition's `recoversWithinS` and `settlesWithinS`. */

import { defaultRecoveryS, isServerSystem, type ServerSystem } from '../../definitions/server.ts';
import { isClaimed } from '../resolve/claims.ts';
import type { SystemFace } from '../../definitions/protocol.ts';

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
  /** How many times its length a limit has to be exceeded for a violation: 1 if the definition states it. */
  readonly grace: Readonly<Record<'failover' | 'afterHealing' | 'unserved' | 'settling' | 'start', number>>;
}

/** The fields of a definition that state a limit. */
export type LimitField = 'recoversWithinS' | 'settlesWithinS' | 'startsWithinS';

/** A server that exceeds one of Clew's defaults has broken no promise, so it gets this many times as long. */
export const graceOfDefaults = 3;

/** As long as the final reads of servers that converge. */
const claimedAgreementS = 60;
/** Circuit breakers and leases commonly last 30 s. */
const beyondLeasesS = 35;

type WithLimits = SystemFace & Pick<ServerSystem, LimitField | 'promises'>;

export function timeoutsOf(system: WithLimits): Timeouts {
  const { recoversWithinS, settlesWithinS } = system;
  const declaredS = recoversWithinS ?? 0;
  const failoverMs = 1000 * (recoversWithinS ?? defaultRecoveryS);
  const ofServersS = Math.max(declaredS, isClaimed(system, 'replicas-agree') ? claimedAgreementS : defaultRecoveryS);
  const leastS = recoversWithinS === undefined || system.promises !== undefined ? beyondLeasesS : 0;
  const graceUnless = (isStated: boolean): number => (isServerSystem(system) && !isStated ? graceOfDefaults : 1);
  return {
    failoverMs,
    declaredRecoveryMs: 1000 * declaredS,
    afterHealingMs: 1000 * (declaredS > 0 ? declaredS : (settlesWithinS ?? defaultRecoveryS)),
    unservedMs: 1000 * Math.max(leastS, 2 * declaredS, settlesWithinS ?? 0),
    replicasMs: 1000 * (settlesWithinS ?? (isServerSystem(system) ? ofServersS : defaultRecoveryS)),
    hungCallMs: 2 * failoverMs,
    grace: {
      failover: graceUnless(recoversWithinS !== undefined),
      afterHealing: graceUnless((recoversWithinS ?? settlesWithinS) !== undefined),
      unserved: graceUnless(recoversWithinS !== undefined || (settlesWithinS ?? 0) >= beyondLeasesS),
      settling: graceUnless(settlesWithinS !== undefined),
      start: graceUnless(system.startsWithinS !== undefined),
    },
  };
}
