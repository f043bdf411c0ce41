/** The quorum lock's invariants, checked after every event. */

import type { Invariant } from '../../../src/definitions/protocol.ts';
import type { Written } from './messages.ts';
import type { QuorumLockState } from './quorum-lock.ts';

/** A node times its own vote and its lease on the same clock, so clock skew cannot explain a violation. */
const leaseWithinVote: Invariant<QuorumLockState> = {
  name: 'lease-within-vote',
  promise:
    'a holder’s lease, timed from its request, ends no later than its voters’ votes (Sanfilippo 2014, on the validity time)',
  otherwise: 'two clients hold the lock at the same time',
  watch: (nodes) => ({
    onEvent(id) {
      const late = nodes
        .node(id)
        ?.leases()
        .find(({ until, voteEnds }) => until > voteEnds);
      if (late === undefined) return null;
      const ms = Math.ceil(late.until - late.voteEnds);
      return { reason: `${id} holds ${late.key} for ${ms} ms longer than its own vote lasts`, keys: [late.key] };
    },
  }),
};

/** Only this many writes are compared. An older one has been replaced by its holder. */
const maxWrites = 20;

/** A repeated write does harm only if its holder has written again in between. */
const writtenOnce: Invariant<QuorumLockState> = {
  name: 'written-once',
  promise: 'a write that arrives twice executes once, since its holder may have written again in between',
  otherwise: 'a value comes back that the holder of the lock had replaced',
  watch(nodes) {
    /**
     * The latest writes of each incarnation of a node. A restarted node no longer knows which writes it has executed.
     */
    const done = new WeakMap<QuorumLockState, Written[]>();
    return {
      onEvent(id) {
        const state = nodes.node(id);
        const written = state?.written() ?? null;
        if (state === null || written === null) return null;
        const before = done.get(state) ?? [];
        if (before.at(-1) === written) return null;
        done.set(state, [...before.slice(1 - maxWrites), written]);
        return before.some((other) => other.id === written.id && other.guarded.token === written.guarded.token)
          ? {
              reason: `${id} has executed a write with token ${written.guarded.token} twice`,
              values: [written.guarded.value],
              topics: [`token ${written.guarded.token}`],
            }
          : null;
      },
    };
  },
};

export const invariants: readonly Invariant<QuorumLockState>[] = [leaseWithinVote, writtenOnce];
