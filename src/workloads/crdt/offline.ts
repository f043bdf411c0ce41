/** Takes replicas offline and brings them back, while their clients go on editing. */

import { key, uniform } from '../../core/random.ts';
import { fromStates } from '../final-work.ts';
import type { Generator } from '../generator/generator.ts';
import type { WorkloadOptions } from '../workload.ts';

/** The longest periods, in calls at the node. Some outlast a key, and most leave time for updates after the return. */
const callsMax = { online: 60, offline: 30 } as const;
const returnsWithinS = 30;

interface Replica {
  /** How often it has gone offline or returned. */
  readonly changes: number;
  readonly callsSinceChange: number;
}

/** Adds the operations `goOffline` and `goOnline` to the load. */
export function withOfflinePeriods({ seed, nodes }: WorkloadOptions, load: Generator): Generator {
  const from = (inner: Generator, replicas: readonly Replica[]): Generator => ({
    next(context) {
      const thread = context.free.find((one) => one !== 'nemesis');
      if (thread === undefined) return { kind: 'pending', rest: from(inner, replicas) };
      const node = thread % nodes.length;
      const { changes, callsSinceChange } = replicas[node] as Replica;
      const isOnline = changes % 2 === 0;
      const length = callsMax[isOnline ? 'online' : 'offline'] * uniform(key(seed, 'offline', node), changes);
      if (callsSinceChange > length) {
        const f = isOnline ? 'goOffline' : 'goOnline';
        const operation = {
          type: 'invoke',
          process: context.processOf(thread),
          time: context.time,
          f,
          value: null,
        } as const;
        return {
          kind: 'operation',
          operation,
          rest: from(inner, replicas.with(node, { changes: changes + 1, callsSinceChange: 0 })),
        };
      }
      const step = inner.next(context);
      if (step.kind === 'done' || step.rest === null) return step;
      return { ...step, rest: from(step.rest, replicas) };
    },
    // It counts responses, since a search for a conflicting update draws many calls that are never made.
    update(context, event) {
      const node = event.type === 'ok' ? nodes.indexOf(event.node ?? '') : -1;
      const replica = replicas[node];
      const counted = replica && replicas.with(node, { ...replica, callsSinceChange: replica.callsSinceChange + 1 });
      return from(inner.update(context, event), counted ?? replicas);
    },
  });
  return from(
    load,
    nodes.map(() => ({ changes: 0, callsSinceChange: 0 })),
  );
}

/** Brings every replica online before the final reads. */
export const allOnline = ({ nodes, concurrency, lost = [], recoversWithinS = 0 }: WorkloadOptions): Generator =>
  fromStates<string>(
    {
      timeoutS: Math.max(returnsWithinS, recoversWithinS),
      isFor: (node, thread) => nodes[thread % nodes.length] === node,
      next: () => ({ f: 'goOnline', value: null }),
      after: (state, { type }) => (type === 'ok' ? null : { state, isProgress: false }),
    },
    nodes.slice(0, concurrency).filter((node) => !lost.includes(node)),
  );
