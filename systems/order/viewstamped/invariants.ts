/** The global invariants of Viewstamped Replication. */

import { changed } from '../../parts/changed.ts';
import { isMajority } from '../../parts/quorum.ts';
import type { Invariant, NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import type { VrState } from './viewstamped.ts';

export const committedKept: Invariant<VrState> = {
  name: 'committed-kept',
  promise: 'the log of a new view has every operation committed in earlier ones (Liskov and Cowling 2012, section 8.1)',
  otherwise: 'an acknowledged write is gone after a view change',
  watch(replicas) {
    /** By op-number, from 1: each operation (unless a checkpoint covers it) and the view in which it was committed. */
    const committed: { readonly command?: Command | undefined; readonly inView: number }[] = [{ inView: 0 }];
    const leads = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const replica = replicas.node(id);
        if (replica === null) return null;
        const { deliveries, isPrimary, view, log } = replica;
        for (let op = committed.length; op <= deliveries.count; op++) {
          committed.push({ command: log.at(op)?.command, inView: view });
        }
        if (!isPrimary || leads.get(id) === view) return null;
        leads.set(id, view);
        for (let op = log.first + 1; op < committed.length; op++) {
          const { command, inView = view } = committed[op] ?? {};
          // A primary that starts its view late cannot know what later views have committed.
          if (inView >= view) break;
          const here = log.at(op)?.command;
          if (here === undefined)
            return {
              reason: `${id} leads view ${view} without operation ${op}, which view ${inView} committed`,
              slots: [op],
              terms: [view, inView],
            };
          if (command === undefined || (here.session === command.session && here.sequence === command.sequence))
            continue;
          return {
            reason: `${id} leads view ${view} with an operation ${op} that differs from the one committed in view ${inView}`,
            slots: [op],
            terms: [view, inView],
          };
        }
        return null;
      },
    };
  },
};

export const viewLogKept: Invariant<VrState> = {
  name: 'view-log-kept',
  promise:
    'a replica in a view has the view’s initial log and every operation that it has had in that view, even after a crash (Liskov and Cowling 2012, section 4.3)',
  otherwise: 'after a crash a replica has forgotten what it acknowledged, and an acknowledged write can be lost',
  watch(replicas) {
    /** The op-number at which each view started. */
    const began = new Map<number, number>();
    const had = new Map<NodeId, { readonly view: number; readonly op: number }>();
    return {
      onEvent(id) {
        const replica = replicas.node(id);
        if (replica?.status !== 'normal') return null;
        const { isPrimary, view } = replica;
        const { op } = replica.log;
        const before = had.get(id);
        if (before?.view === view && before.op === op) return null;
        had.set(id, { view, op });
        if (isPrimary && !began.has(view)) began.set(view, op);
        const least = Math.max(began.get(view) ?? 0, before?.view === view ? before.op : 0);
        return op < least
          ? {
              reason: `${id} takes part in view ${view} with the log up to ${op}, which must go up to ${least}`,
              slots: [least],
              terms: [view],
            }
          : null;
      },
    };
  },
};

export const answersThisRecovery: Invariant<VrState> = {
  name: 'answers-this-recovery',
  promise:
    'a recovering replica counts only the responses to its current recovery (Liskov and Cowling 2012, section 4.3)',
  otherwise: 'a replica comes back with an old log, and an acknowledged write since is lost',
  changes: changed(({ responses }: VrState) => responses.size),
  watch: (replicas) => ({
    onEvent(id) {
      const { nonce, responses } = replicas.node(id) ?? {};
      for (const [from, response] of responses ?? []) {
        if (response.nonce !== nonce)
          return { reason: `${id} counts a response from ${from} to an earlier recovery`, nodes: [from] };
      }
      return null;
    },
  }),
};

/** The number of recent views to track. */
const maxViews = 8;

export const preparedByMajority: Invariant<VrState> = {
  name: 'prepared-by-majority',
  promise:
    'an operation is committed once a majority has it in the current view, and a replica in a view change no longer counts (Liskov and Cowling 2012, sections 4.1 and 4.2)',
  otherwise: 'a new view begins without an acknowledged write',
  watch(replicas) {
    /** The highest op-number that each replica had in each view. */
    const had = new Map<number, Map<NodeId, number>>();
    const known = new Map<NodeId, { readonly view: number; readonly count: number }>();
    return {
      onEvent(id) {
        const replica = replicas.node(id);
        if (replica?.status !== 'normal') return null;
        const { view, log, isPrimary, deliveries } = replica;
        const { count } = deliveries;
        let inView = had.get(view);
        if (inView === undefined) {
          had.set(view, (inView = new Map<NodeId, number>()));
          const [oldest = view] = had.keys();
          if (had.size > maxViews) had.delete(oldest);
        }
        if (log.op > (inView.get(id) ?? -1)) inView.set(id, log.op);
        const before = known.get(id);
        if (before?.view === view && before.count === count) return null;
        known.set(id, { view, count });
        // The operations that a view begins with may have been committed in an earlier view.
        if (!isPrimary || before?.view !== view || count < before.count) return null;
        const having = replicas.nodes.filter((node) => (inView.get(node) ?? -1) >= count);
        return isMajority(replicas.nodes, new Set(having))
          ? null
          : {
              reason: `${id} has committed operation ${count} in view ${view}, where only ${having.join(', ')} had it`,
              nodes: having,
              slots: [count],
              terms: [view],
            };
      },
    };
  },
};
