/** Repeats the final reads that failed, at other nodes: a standby refuses them, and a node may still be starting. */

import { omitUndefined } from '../core/omit-undefined.ts';
import type { Operation } from '../history/operation.ts';
import type { Pair } from '../history/pairs.ts';
import { isRead, isUsersWorkload } from './declared.ts';
import { fromStates, type FinalWork } from './final-work.ts';
import type { Generator } from './generator/generator.ts';
import type { What } from './mix.ts';
import { keysOf } from './reads.ts';
import type { Workload, WorkloadOptions } from './workload.ts';

const defaultTimeoutS = 10;
/** The pause after a read has failed at every node. It doubles each time. */
const backoffS = { first: 0.5, max: 8 } as const;

/** See `Workload.isFinalRead`. */
export const isFinalReadOf = (workload: Workload, call: Operation): boolean =>
  workload.isFinalRead?.(call) ?? isRead(workload, call);

/**
 * A user's workload that lists its updates has said that its other operations change nothing. Such a final call is
 * retried, but one that has succeeded is not repeated after the restart.
 */
function mayBeFinalRead(workload: Workload, { invocation: { f }, completion }: Pair): boolean {
  const { updates, conditionalUpdates = [], refusals = [], isFinalRead, declaredOperations } = workload;
  if (!isUsersWorkload(workload) || updates === undefined || (isFinalRead ?? declaredOperations) !== undefined)
    return false;
  return ![...updates, ...conditionalUpdates].includes(f) && !refusals.includes(completion?.error ?? '');
}

/** One invocation for each read in `final`, the operations of the final phase, that succeeded at no node. */
export function failedReads(workload: Workload, final: Iterable<Pair>): readonly Operation[] {
  /** The last attempt of each read; null once one has succeeded. */
  const attempts = new Map<string, Operation | null>();
  for (const call of final) {
    const { invocation, completion } = call;
    if (!isFinalReadOf(workload, invocation) && !mayBeFinalRead(workload, call)) continue;
    const name = JSON.stringify([invocation.f, keysOf(invocation)]);
    if (attempts.get(name) !== null) attempts.set(name, completion?.type === 'ok' ? null : invocation);
  }
  return [...attempts.values()].filter((attempt) => attempt !== null);
}

/** Tries each read at one node after the other, until it succeeds or the system has had its time to recover. */
export function retryReads(options: WorkloadOptions, reads: readonly What[]): Generator {
  const { nodes, concurrency, settlesWithinS = defaultTimeoutS, recoversWithinS = 0 } = options;
  const reachable = Math.min(nodes.length, concurrency);
  const timeoutS = Math.max(settlesWithinS, recoversWithinS);
  const work: Omit<FinalWork<{ readonly read: What; readonly failures: number }>, 'first'> = {
    timeoutS,
    failoverNodes: reachable,
    next: ({ read }) => read,
    after({ read, failures }, { type }) {
      if (type === 'ok') return null;
      const rounds = (failures + 1) / reachable;
      const restS = Number.isInteger(rounds) ? Math.min(backoffS.max, backoffS.first * 2 ** (rounds - 1)) : 0;
      return { state: { read, failures: failures + 1 }, isProgress: false, restS };
    },
  };
  const states = reads.map(({ f, key, value }) => ({ read: omitUndefined({ f, key, value }), failures: 0 }));

  // If no node responds, each of hundreds of keys would wait for a timeout at each node.
  const untilOutage = (inner: Generator, sinceNs: number | null, failedLate: ReadonlySet<number>): Generator => ({
    next(context) {
      if (failedLate.size === reachable) return { kind: 'done' };
      const step = inner.next(context);
      return step.kind === 'done' || step.rest === null
        ? step
        : { ...step, rest: untilOutage(step.rest, sinceNs, failedLate) };
    },
    update(context, event) {
      const { type, time, process } = event;
      const rest = inner.update(context, event);
      if (type === 'ok' || sinceNs === null) return untilOutage(rest, time, new Set());
      const isLate = type !== 'invoke' && time - sinceNs >= timeoutS * 1e9;
      const node = (Number(process) % concurrency) % reachable;
      return untilOutage(rest, sinceNs, isLate ? new Set(failedLate).add(node) : failedLate);
    },
  });
  return untilOutage(fromStates(work, states), null, new Set());
}
