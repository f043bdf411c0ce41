/** The global invariants of the correct replicas, which must hold under crashes and Byzantine faults. */

import { changed } from '../../parts/changed.ts';
import { isTrustlessQuorum } from '../../parts/quorum.ts';
import { sameAnswers } from '../../parts/same-answers.ts';
import { sameOrder } from '../../parts/same-order.ts';
import { sameState } from '../../parts/same-state.ts';
import type { Invariant, NodeId } from '../../../src/definitions/protocol.ts';
import type { Kept, PbftState } from './log.ts';
import type { NewView } from './messages.ts';
import { endOf } from './new-view.ts';

const oneCertificate: Invariant<PbftState> = {
  name: 'one-certificate',
  promise: 'no two requests are prepared with the same view and number (Castro and Liskov 1999, section 4.2)',
  otherwise: 'two requests execute at one sequence number, and replicas give clients different responses',
  changes: changed(({ certificates }: PbftState) => certificates),
  watch(replicas) {
    const known = new Map<string, string>();
    const seen = new WeakSet<object>();
    return {
      onEvent(id) {
        for (const { prepared } of replicas.node(id)?.slots.values() ?? []) {
          if (prepared === null || seen.has(prepared)) continue;
          seen.add(prepared);
          const { v, n, m } = prepared;
          const [viewAndNumber, requests] = [
            `${v} ${n}`,
            m.map(({ session, sequence }) => `${session}.${sequence}`).join(' ') || 'nothing',
          ];
          const other = known.get(viewAndNumber) ?? requests;
          known.set(viewAndNumber, other);
          if (other !== requests) {
            return {
              reason: `${id} has prepared ${requests} as number ${n} of view ${v}, and another replica ${other}`,
              slots: [n],
              terms: [v],
            };
          }
        }
        return null;
      },
    };
  },
};

const sameCheckpoints: Invariant<PbftState> = {
  name: 'same-checkpoints',
  promise: 'stable checkpoints of the same number are the same state (Castro and Liskov 1999, section 4.3)',
  otherwise: 'a replica that catches up installs a wrong state, and serves clients from it',
  changes: changed(({ stable }: PbftState) => stable.n),
  watch(replicas) {
    const known = new Map<number, string>();
    return {
      onEvent(id) {
        const { n, state } = replicas.node(id)?.stable ?? { n: 0, state: null };
        const text = JSON.stringify(state);
        const other = known.get(n) ?? text;
        known.set(n, other);
        return other === text
          ? null
          : {
              reason: `the stable checkpoint ${n} of ${id} differs from that of another replica`,
              slots: [n],
              topics: ['snapshot'],
            };
      },
    };
  },
};

const silentWhileChanging: Invariant<PbftState> = {
  name: 'silent-while-changing',
  promise:
    'a replica that changes views accepts nothing before the next one has begun (Castro and Liskov 1999, section 4.4)',
  otherwise: 'an acknowledged request is missing in the next view',
  watch: (replicas) => ({
    onEvent(id) {
      const state = replicas.node(id);
      if (state?.isChanging !== true) return null;
      for (const { n, proposal } of state.slots.values()) {
        if (proposal !== null)
          return {
            reason: `${id} has accepted number ${n} of view ${state.view}, which has not begun there`,
            slots: [n],
            terms: [state.view],
          };
      }
      return null;
    },
  }),
};

const changesTogether: Invariant<PbftState> = {
  name: 'changes-together',
  promise:
    'a replica that changes views advances to the next one only when others do (Castro and Liskov 1999, section 4.5.2)',
  otherwise: 'a single replica makes all others change views again and again, and clients wait',
  changes: changed(({ view }: PbftState) => view),
  watch(replicas) {
    /** The last view of each correct replica. */
    const known = new Map<NodeId, { readonly view: number; readonly isChanging: boolean }>();
    return {
      onEvent(id) {
        const state = replicas.node(id);
        if (state === null) return null;
        const { view, isChanging } = state;
        const before = known.get(id);
        known.set(id, { view, isChanging });
        if (before === undefined || !before.isChanging || !isChanging || view <= before.view) return null;
        const others = [...known].filter(([other]) => other !== id);
        // It may be following others, or have seen a quorum request the previous view. Byzantine nodes may have
        // requested any.
        if (others.some(([, other]) => other.view >= view)) return null;
        const behind = others.filter(([, other]) => other.view < before.view).map(([other]) => other);
        const rest = new Set(replicas.nodes.filter((node) => !behind.includes(node)));
        return isTrustlessQuorum(replicas.nodes, rest)
          ? null
          : {
              reason: `${id} leaves view ${before.view} for view ${view}, though ${behind.join(', ')} never wanted the first`,
              nodes: behind,
              terms: [before.view, view],
            };
      },
    };
  },
};

/**
 * The protocol tolerates a second proposal from a Byzantine primary. One from a correct primary uses up that tolerance.
 */
const proposalsKept: Invariant<PbftState> = {
  name: 'proposals-kept',
  promise:
    'a correct primary persists a proposal before it sends it, and proposes nothing else at that number after a crash (Castro and Liskov 1999, section 4.2)',
  otherwise: 'with one more Byzantine node, two requests execute at one sequence number',
  watch(replicas) {
    /** Invariants receive events from correct replicas only. */
    const correct = new Set<NodeId>();
    const looked = new Map<NodeId, PbftState['accepted']>();
    return {
      onEvent(id) {
        correct.add(id);
        const state = replicas.node(id);
        const accepted = state?.accepted ?? null;
        if (state === null || accepted === null || accepted === looked.get(id)) return null;
        looked.set(id, accepted);
        const { v, n, d, i } = accepted.vote;
        if (i === id || !correct.has(i)) return null;
        const { values } = replicas.disk(i);
        const view = values.get('view') as { readonly view: number; readonly newView: NewView | null } | undefined;
        const last = view?.view ?? 0;
        // The primary is in a later view by now, or the number is covered by its new-view message.
        if (last > v || (last === v && n <= endOf(view?.newView ?? null))) return null;
        const kept = values.get(state.keptAs(n)) as Kept | undefined;
        const own = kept?.proposal?.vote;
        if (last === v && kept !== undefined && (kept.n > n || (own?.v === v && own.d === d))) return null;
        return {
          reason: `${id} has accepted number ${n} of view ${v}, which ${i} has proposed but not persisted`,
          nodes: [i],
          slots: [n],
          terms: [v],
        };
      },
    };
  },
};

const latestPrepared: Invariant<PbftState> = {
  name: 'latest-prepared',
  promise:
    'a new view proposes again what was prepared last at each number (Castro and Liskov 1999, section 4.4, on the set O)',
  otherwise: 'an acknowledged request is replaced by another one',
  changes: changed(({ newView }: PbftState) => newView?.v ?? 0),
  watch: (replicas) => ({
    onEvent(id) {
      const { v, changes, votes } = replicas.node(id)?.newView ?? { v: 0, changes: [], votes: [] };
      const prepared = changes.flatMap((change) => change.prepared);
      for (const { n, d } of votes) {
        const [latest] = prepared.filter((certificate) => certificate.n === n).sort((a, b) => b.v - a.v);
        if (latest === undefined || latest.votes.some((vote) => vote.d === d)) continue;
        return {
          reason: `${id} begins view ${v} with something else as number ${n} than what was prepared there in view ${latest.v}`,
          slots: [n],
          terms: [v, latest.v],
        };
      }
      return null;
    },
  }),
};

export const invariants: readonly Invariant<PbftState>[] = [
  sameOrder,
  sameState,
  sameAnswers,
  oneCertificate,
  sameCheckpoints,
  silentWhileChanging,
  changesTogether,
  proposalsKept,
  latestPrepared,
];
