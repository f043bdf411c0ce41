/** Checks that updates succeed while a minority of the nodes is down or cut off, and nothing else is wrong. */

import type { Verdict } from '../../../checkers/verdict.ts';
import type { ClusterView } from '../../../nemesis/reactive/view.ts';
import { minorityOf } from '../../../nemesis/topology.ts';
import type { Definition } from '../../../systems/definition.ts';
import type { NodeId, SystemFace } from '../../../systems/protocol.ts';
import { defaultRecoveryS } from '../../../systems/server.ts';
import { fieldsOf, type Json } from '../../core/json.ts';
import { count, duration } from '../../history/format.ts';
import { baseName, faultStep } from '../../history/nemesis-record.ts';
import type { Operation } from '../../history/operation.ts';
import { failedClaim, isChecked, isClaimed } from '../claims.ts';
import { removals } from '../../../nemesis/reactive/episodes.ts';
import { tcpBackoff } from './tcp-backoff.ts';

type Recovering = SystemFace & { readonly recoversWithinS?: number };

export const recoveryTimeoutMs = ({ recoversWithinS = defaultRecoveryS }: Recovering): number => 1000 * recoversWithinS;

/** Whether the system is expected to serve without any minority of its nodes. */
export function toleratesMinority(system: SystemFace, nodes: number): boolean {
  const { budget } = system;
  if (nodes < 3 || !isChecked(system, 'majority-progress')) return false;
  if (isClaimed(system, 'majority-progress')) return true;
  if (budget === undefined) return 'status' in system;
  return budget.amnesia === undefined && budget.power === undefined && budget.progress(nodes) >= minorityOf(nodes);
}

/** The faults whose effect the view shows. Progress is not required while any other is active. */
const visibleFaults: readonly string[] = removals.any;
/** These leave nothing behind. After others, such as a change of members, a majority of the nodes may be no quorum. */
const transientFaults = [...visibleFaults, 'packet', 'clock', 'hold'];
/** The shapes that hit the same nodes for as long as they last. */
const steadyShapes: readonly Json[] = ['one', 'minority', 'halves', 'primaries', 'leader-minority', 'listed'];

/** A time in which no fault began or ended. */
interface Period {
  readonly fromNs: number;
  readonly majority: readonly NodeId[];
  /** For this long, TCP may still keep the majority apart. The time for recovery begins after that. */
  readonly backoffMs: number;
  /** The updates that were invoked at nodes of the majority. */
  readonly attempts: Operation[];
}

type Stall = Verdict & { readonly lateAttempts?: number };

/** How many updates failed after an ordinary failover would have ended. 0 for the verdicts of other checks. */
export const lateAttemptsOf = (verdict: Stall | undefined): number => verdict?.lateAttempts ?? 0;

export function majorityProgress(system: Definition, view: ClusterView) {
  // The transport of protocols reconnects by itself, and a mere warning is not worth the longer waits.
  const backoff = system.systemKind === 'servers' && isClaimed(system, 'majority-progress') ? tcpBackoff(view) : null;
  const obscuring = new Set<Json | undefined>();
  let isLasting = false;
  /** A listed fault is recorded before it takes effect, so the links are read later, and dated back to this time. */
  let lastFaultMs = 0;
  /** Undefined until the first operation after a fault; null if there is nothing more to check until the next. */
  let period: Period | null | undefined;
  let served = 0;
  let stall: Stall | null = null;
  let warning: string | undefined;

  const onFault = ({ f, type, time, value }: Operation): void => {
    if (type === 'invoke') backoff?.update(lastFaultMs);
    lastFaultMs = time / 1e6;
    period = type === 'invoke' ? null : undefined;
    const step = faultStep(f);
    if (step === null || type === 'invoke') return;
    const kind = baseName(step.kind);
    const { id, shape = null, done } = fieldsOf(value);
    const isVisible = visibleFaults.includes(kind) && steadyShapes.includes(shape) && !('perEventMs' in fieldsOf(done));
    isLasting ||= !transientFaults.includes(kind);
    if (step.verb === 'stop') obscuring.delete(id);
    else if (!isVisible) obscuring.add(id);
  };
  const begin = (fromNs: number): Period | null => {
    const majority = view.nodes.filter((node) => view.isAvailable(node));
    const isConnected = majority.every((a) => majority.every((b) => view.areConnected(a, b)));
    const isDue = majority.length > 0 && majority.length < view.nodes.length && isConnected;
    if (!isDue || isLasting || obscuring.size > 0) return null;
    backoff?.update(lastFaultMs);
    return { fromNs, majority, backoffMs: backoff?.remainingMs(majority, fromNs / 1e6) ?? 0, attempts: [] };
  };
  const judge = ({ fromNs, majority, backoffMs, attempts }: Period, nowNs: number): void => {
    const timeoutNs = recoveryTimeoutMs(system) * 1e6;
    // Early failures are those of an ordinary failover.
    const lateAttemptsFrom = (startNs: number): number =>
      nowNs - startNs < timeoutNs ? 0 : attempts.filter(({ time }) => time - startNs >= timeoutNs / 2).length;
    if (lateAttemptsFrom(fromNs) === 0) return;
    if (!majority.every((node) => view.isUp(node) && attempts.some((attempt) => attempt.node === node))) return;
    const reason = `none of ${count(attempts.length, 'update')} succeeded in ${duration(nowNs - fromNs)}, while ${majority.join(', ')} were up and connected`;
    const lateAttempts = lateAttemptsFrom(fromNs + backoffMs * 1e6);
    if (lateAttempts > 0) stall ??= { ...failedClaim(system, 'majority-progress', reason), lateAttempts };
    else warning ??= `${reason}. TCP's backoff after an earlier partition may explain that: a longer test would tell.`;
  };

  return {
    onOperation(operation: Operation): void {
      const { process, type, time, node = '' } = operation;
      if (period && view.isServing(period.fromNs / 1e6)) {
        served++;
        period = null;
      }
      if (process === 'nemesis') {
        if (period) judge(period, time);
        onFault(operation);
        return;
      }
      if (period === undefined) period = begin(time);
      if (type === 'invoke' && period?.majority.includes(node) === true && view.isUpdate(operation))
        period.attempts.push(operation);
    },
    /** How much longer than the time for recovery the current faults have to last, for a verdict on an outage. */
    backoffMs: (nowMs: number): number => begin(nowMs * 1e6)?.backoffMs ?? 0,
    /** Null if the run had nothing to check. */
    verdict(): Verdict | null {
      if (stall !== null || (served === 0 && warning === undefined)) return stall;
      const summary = `Updates succeeded without a minority of the nodes ${count(served, 'time')}.`;
      return { valid: true, summary, ...(warning !== undefined && { warning }) };
    },
  };
}
