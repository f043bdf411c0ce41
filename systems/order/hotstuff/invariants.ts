/** The global invariants of the correct replicas, which must hold under crashes and Byzantine faults. */

import { changed } from '../../parts/changed.ts';
import { isTrustlessQuorum } from '../../parts/quorum.ts';
import { sameAnswers } from '../../parts/same-answers.ts';
import { sameOrder } from '../../parts/same-order.ts';
import { sameState } from '../../parts/same-state.ts';
import type { Invariant } from '../../../src/definitions/protocol.ts';
import type { Bound } from './hotstuff.ts';
import type { HotStuffState } from './tree.ts';

const oneCertificate: Invariant<HotStuffState> = {
  name: 'one-certificate',
  promise: 'no two blocks of the same height are certified (Yin et al. 2019, lemma 1)',
  otherwise: 'two nodes can commit different blocks at one height, and an acknowledged write is missing at one of them',
  changes: changed(({ qcHigh }: HotStuffState) => qcHigh.height),
  watch(replicas) {
    const known = new Map<number, string>();
    return {
      onEvent(id) {
        const { height, block } = replicas.node(id)?.qcHigh ?? { height: 0, block: '' };
        const other = known.get(height) ?? block;
        if (height > 0) known.set(height, other);
        return height === 0 || other === block
          ? null
          : {
              reason: `${id} has a certificate for a second block of height ${height}`,
              topics: [`height ${height}`, 'vote'],
            };
      },
    };
  },
};

const oneBranch: Invariant<HotStuffState> = {
  name: 'one-branch',
  promise: 'no two blocks are committed of which neither extends the other (Yin et al. 2019, theorem 2)',
  otherwise: 'an acknowledged write is on a branch that other nodes have abandoned',
  changes: changed(({ bExec }: HotStuffState) => bExec.height),
  watch(replicas) {
    /** For each block, the block committed after it. */
    const next = new Map<string, string>();
    return {
      onEvent(id) {
        const { bExec, tree } = replicas.node(id) ?? {};
        for (let at = bExec; at !== undefined;) {
          const parent = tree?.at(at)?.justify;
          if (parent === undefined) return null;
          const known = next.get(parent.block);
          if (known === at.block) return null;
          if (known !== undefined) {
            return {
              reason: `${id} has committed the block of height ${at.height}, and another replica a different one after height ${parent.height}`,
              topics: [`height ${at.height}`, `height ${parent.height}`, 'commit'],
            };
          }
          next.set(parent.block, at.block);
          at = parent;
        }
        return null;
      },
    };
  },
};

const trueCertificates: Invariant<HotStuffState> = {
  name: 'true-certificates',
  promise:
    'a certificate has the votes of a quorum for its block, at the height of that block (Yin et al. 2019, section 4.2)',
  otherwise: 'a Byzantine node revives an abandoned block, and an acknowledged write is lost',
  changes: changed(({ qcHigh }: HotStuffState) => qcHigh.height),
  watch: (replicas) => ({
    onEvent(id) {
      const { qcHigh: qc, tree } = replicas.node(id) ?? {};
      if (qc === undefined || qc.height === 0) return null;
      const { height = qc.height } = tree?.at(qc) ?? {};
      if (height !== qc.height) {
        return {
          reason: `${id} accepts a certificate of height ${qc.height} for a block of height ${height}`,
          topics: [`height ${qc.height}`, `height ${height}`, 'vote'],
        };
      }
      const voters = qc.sigs.map(({ i }) => i);
      if (isTrustlessQuorum(replicas.nodes, new Set(voters))) return null;
      return {
        reason: `${id} accepts a certificate of height ${qc.height} that ${voters.length === 0 ? 'no replica has' : `only ${voters.join(', ')} have`} voted for`,
        nodes: voters,
        topics: [`height ${height}`, 'vote'],
      };
    },
  }),
};

const noHiddenLock: Invariant<HotStuffState> = {
  name: 'no-hidden-lock',
  promise:
    'every quorum knows a certificate as high as any lock, so a new leader can propose a block that all replicas vote for (Yin et al. 2019, lemma 3)',
  otherwise: 'no proposal gets enough votes any more, and clients wait for ever',
  changes: changed(({ bLock }: HotStuffState) => bLock.height),
  watch(replicas) {
    const highest = (id: string): number =>
      replicas.node(id)?.qcHigh.height ??
      (replicas.disk(id).values.get('bound') as Bound | undefined)?.qcHigh.height ??
      0;
    return {
      onEvent(id) {
        const { height } = replicas.node(id)?.bLock ?? { height: 0 };
        // Byzantine nodes expose no state, and count as not knowing the certificate.
        const ignorant = new Set(replicas.nodes.filter((other) => highest(other) < height));
        const isHidden = isTrustlessQuorum(replicas.nodes, ignorant);
        return isHidden
          ? {
              reason: `${id} is locked at height ${height}, of which ${[...ignorant].join(', ')} know nothing`,
              nodes: [...ignorant],
              topics: [`height ${height}`, 'vote'],
            }
          : null;
      },
    };
  },
};

const trueStates: Invariant<HotStuffState> = {
  name: 'true-states',
  promise:
    'a replica votes for the digest of a state only if it has that state (Castro and Liskov 1999, section 4.3, on checkpoints)',
  otherwise: 'a node that catches up installs a state that no correct replica ever had, and clients read from it',
  changes: changed(({ vheight }: HotStuffState) => vheight),
  watch: (replicas) => ({
    onEvent(id) {
      const state = replicas.node(id);
      const named = state?.voted?.state ?? null;
      const own = named === null ? undefined : state?.digestAt(named.height);
      if (named === null || own === undefined || own === named.d) return null;
      return {
        reason: `${id} has voted for a state after height ${named.height} that differs from its own`,
        topics: [`height ${named.height}`, 'vote'],
      };
    },
  }),
};

export const invariants: readonly Invariant<HotStuffState>[] = [
  sameOrder,
  sameState,
  sameAnswers,
  oneCertificate,
  trueCertificates,
  oneBranch,
  noHiddenLock,
  trueStates,
];
