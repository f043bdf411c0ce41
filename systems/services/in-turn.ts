/** Invariants of the wait queue for permits: no waiter is overtaken, and no waiter outlives its session. */

import type { Machine } from '../machines/machine.ts';
import type { SemaphoreState, Semaphores, Waiting } from '../machines/semaphores.ts';
import { applied } from '../parts/changed.ts';
import type { ReplicaState } from '../parts/same-order.ts';
import type { Invariant, NodeId } from '../../src/definitions/protocol.ts';

const statesOf = ({ machine }: ReplicaState): ReadonlyMap<string, SemaphoreState> =>
  (machine as Pick<Semaphores, 'states'> & Machine).states();

/** Finds a waiter that is still waiting, and a later one that has been granted permits since `before`. */
function overtaken(before: SemaphoreState, now: SemaphoreState): readonly [first: Waiting, later: Waiting] | null {
  const still = before.waiting.findIndex(({ session, sequence }) =>
    now.waiting.some((other) => other.session === session && other.sequence === sequence),
  );
  const first = before.waiting[still];
  if (first === undefined) return null;
  // Earlier waiters and existing holders may have permits.
  const earlier = new Set([...before.waiting.slice(0, still), ...before.holders].map(({ session }) => session));
  const later = now.holders.find(({ token, session }) => token > before.token && !earlier.has(session));
  return later === undefined ? null : [first, later];
}

export const inTurn: Invariant<ReplicaState> = {
  name: 'in-turn',
  promise: 'permits are granted to waiters in request order',
  otherwise: 'a client that asked first is served last, or never',
  changes: applied,
  watch(replicas) {
    const seen = new Map<NodeId, ReadonlyMap<string, SemaphoreState>>();
    return {
      onEvent(id) {
        const replica = replicas.node(id);
        if (replica === null) return null;
        const before = seen.get(id);
        const now = new Map(statesOf(replica));
        seen.set(id, now);
        for (const [key, state] of now) {
          const earlier = before?.get(key);
          if (earlier === undefined || earlier === state) continue;
          const [first, later] = overtaken(earlier, state) ?? [];
          if (first === undefined || later === undefined) continue;
          return {
            reason: `at ${id}, session ${later.session} got permits of ${key}, and session ${first.session}, which had asked before, still waits`,
            keys: [key],
            sessions: [later.session, first.session],
          };
        }
        return null;
      },
    };
  },
};

export const placesEnd: Invariant<ReplicaState> = {
  name: 'places-end',
  promise: 'a waiter is removed from the queue when its session ends',
  otherwise: 'the next permit goes to a client that has gone, and those behind it wait',
  changes: applied,
  watch: (replicas) => ({
    onEvent(id) {
      const replica = replicas.node(id);
      if (replica === null) return null;
      for (const [key, { waiting }] of statesOf(replica)) {
        const gone = waiting.find(({ session }) => !replica.isOpen(session));
        if (gone !== undefined)
          return {
            reason: `at ${id}, session ${gone.session} has ended and still waits for ${key}`,
            keys: [key],
            sessions: [gone.session],
          };
      }
      return null;
    },
  }),
};
