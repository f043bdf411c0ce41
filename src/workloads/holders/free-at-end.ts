/** Checks that a leased lock or semaphore becomes free again once all faults have ended. */

import {
  hasFailed,
  indexOf,
  isOk,
  processOf,
  type Examined,
  type Finding,
} from '../../../checkers/data/data-checker.ts';
import { fieldsOf } from '../../core/json.ts';
import { count, duration } from '../../history/format.ts';
import type { Operation } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';

export function checkFreeAtEnd(
  operations: readonly Pair[],
  healthyFromNs: number,
): Pick<Examined<never>, 'findings' | 'unchecked'> {
  const last = operations.findLast(({ invocation }) => invocation.f === 'acquire');
  if (last === undefined || isOk(last)) return { findings: [], unchecked: null };
  const waiting = stuckFinding(operations, healthyFromNs);
  const findings = waiting.length > 0 ? waiting : expiredFinding(operations, healthyFromNs);
  const open = 'the last acquire did not succeed, but earlier clients may still have held it or waited for it';
  return { findings, unchecked: findings.length > 0 ? null : open };
}

/** A lock counts as stuck after a lone client has waited this long in vain, with no faults active. */
const stuckAfterMs = 5000;

/**
 * Finds a stuck lock: the last acquires failed although every lease had expired. Leases count double, since clock rates
 * may differ by 2 to 1. Clients that timed out may still be queued and get the lock in turn, until a later acquire
 * succeeds.
 */
function stuckFinding(operations: readonly Pair[], healthyFromNs: number): readonly Finding[] {
  const requests = operations.filter(({ invocation: { f } }) => f === 'acquire' || f === 'renew');
  const longestNs = Math.max(0, ...requests.map(leaseNsOf));
  let heldUntilNs = healthyFromNs;
  let freeFromNs = healthyFromNs;
  let waitedNs = 0;
  let failed: readonly Pair[] = [];
  for (const [i, pair] of requests.entries()) {
    const { invocation, completion } = pair;
    const endNs = completion?.time ?? invocation.time;
    const isAcquire = invocation.f === 'acquire';
    const leaseNs = 2 * (isAcquire ? leaseNsOf(pair) : longestNs);
    if (isOk(pair)) {
      heldUntilNs = Math.max(heldUntilNs, endNs + leaseNs);
      freeFromNs = isAcquire ? heldUntilNs : Math.max(freeFromNs, heldUntilNs);
      if (isAcquire) [failed, waitedNs] = [[], 0];
      continue;
    }
    const isAlone = (requests[i + 1]?.invocation.time ?? Infinity) >= endNs;
    if (isAcquire) failed = [...failed, pair];
    if (isAcquire && isAlone) waitedNs += Math.max(0, endNs - Math.max(invocation.time, freeFromNs));
    freeFromNs = Math.max(freeFromNs, endNs) + (hasFailed(pair) ? 0 : leaseNs);
  }
  const last = failed.at(-1);
  if (last === undefined || waitedNs < stuckAfterMs * 1e6) return [];
  const times = `requested ${count(failed.length, 'time')}, and clients waited ${duration(waitedNs)} although all leases had expired`;
  return [
    {
      kind: 'stuck',
      isTimeout: true,
      reason: `no client could acquire it in the end: it was ${times}`,
      operation: indexOf(last),
      others: [],
    },
  ];
}

/** The lease of an `acquire`; infinite if it has none. */
const leaseNsOf = ({ invocation: { f, value } }: Pair): number =>
  f === 'acquire' ? Number(fieldsOf(value)['leaseMs'] ?? Infinity) * 1e6 : 0;

/** The holders that a successful `observe` has named: one of a lock, or a list of them of a semaphore. */
function tokensSeenBy(pair: Pair): readonly number[] {
  if (pair.invocation.f !== 'observe' || !isOk(pair)) return [];
  const holders = [pair.completion?.value].flat();
  return holders.map((holder) => fieldsOf(holder ?? null)['token']).filter((token) => typeof token === 'number');
}

/**
 * Finds a holder that has long outlasted its lease. Behind many clients that have timed out, waiting proves nothing,
 * since each of them may get its turn first.
 */
function expiredFinding(operations: readonly Pair[], healthyFromNs: number): readonly Finding[] {
  const last = operations.findLast((pair) => pair.invocation.f === 'observe' && isOk(pair));
  if (last === undefined) return [];
  const longestNs = operations.reduce((most, pair) => Math.max(most, leaseNsOf(pair)), 0);
  const endOf = ({ completion }: Pair): number => completion?.time ?? Infinity;
  for (const token of tokensSeenBy(last)) {
    const granted = operations.find(
      (pair) => pair.invocation.f === 'acquire' && isOk(pair) && pair.completion?.value === token,
    );
    const known = granted ?? operations.find((pair) => tokensSeenBy(pair).includes(token)) ?? last;
    const renewals = operations.filter(
      (pair) => pair.invocation.f === 'renew' && pair.invocation.value === token && !hasFailed(pair),
    );
    const sinceNs = renewals.reduce((latest, pair) => Math.max(latest, endOf(pair)), endOf(known));
    const heldNs = last.invocation.time - Math.max(sinceNs, healthyFromNs);
    const leaseNs = granted === undefined ? longestNs : leaseNsOf(granted);
    if (heldNs < 2 * leaseNs + stuckAfterMs * 1e6) continue;
    const held = `after ${duration(heldNs)} without a fault or a renewal, and its lease was at most ${duration(leaseNs)}`;
    const reason = `no client could acquire it in the end: ${processOf(last)} still saw token ${token} ${held}`;
    return [{ kind: 'stuck', isTimeout: true, reason, operation: indexOf(last), others: [indexOf(known)] }];
  }
  return [];
}

/**
 * An `acquire` that times out may be waiting its turn. It stays in the queue, and its unused lease delays the next ones, so
 * under load all of them may time out in a working system. `checkFreeAtEnd` decides, with a single client.
 */
export const mayBeQueued = ({ f, type }: Operation): boolean => f === 'acquire' && type === 'info';
