/** The global invariants of Ben-Or's protocol. */

import type { Invariant } from '../../../src/definitions/protocol.ts';
import type { BenOrState, Bit } from './ben-or.ts';

/** Two majorities intersect in a node, and that node reports only one value. */
const oneProposal: Invariant<BenOrState> = {
  name: 'one-proposal',
  promise: 'all proposals of a round name the same value, and so do all decisions (Ben-Or 1983, protocol A)',
  otherwise: 'two clients receive different decisions',
  watch(nodes) {
    const known = new Map<string, Bit>();
    return {
      onEvent(node) {
        for (const message of nodes.node(node)?.news ?? []) {
          const { type, key, value } = message;
          if (value === null || type === 'report' || type === 'ready') continue;
          const what =
            type === 'decided' ? `the decision on ${key}` : `the proposal of round ${message.round} on ${key}`;
          const before = known.get(what) ?? value;
          known.set(what, value);
          if (before !== value)
            return {
              reason: `${node} takes ${value} for ${what}, but another node has taken ${before}`,
              keys: [key],
              values: [value, before],
              topics: type === 'decided' ? [] : [`round ${message.round}`],
            };
        }
        return null;
      },
    };
  },
};

/**
 * With a common coin, at least every second round is the last with probability 1/2, under any schedule. With local
 * coins, the nodes may have to wait until all toss the same value. Even a billion keys would hardly exceed these bounds
 * once.
 */
const maxRounds = (nodes: number, isCoinCommon: boolean): number => (isCoinCommon ? 60 : 40 * 2 ** (nodes - 1));

const endsSoon: Invariant<BenOrState> = {
  name: 'ends-soon',
  promise:
    'the nodes decide with probability 1: no node is still undecided after an astronomically unlikely number of rounds',
  otherwise: 'clients wait for a decision that does not come',
  watch(nodes) {
    return {
      onEvent(node) {
        const { news, isCoinCommon } = nodes.node(node) ?? { news: [], isCoinCommon: false };
        const most = maxRounds(nodes.nodes.length, isCoinCommon);
        const late = news.find((message) => message.type !== 'decided' && message.round > most);
        return late === undefined
          ? null
          : { reason: `${node} has no decision on ${late.key} after ${most} rounds`, keys: [late.key] };
      },
    };
  },
};

export const invariants: readonly Invariant<BenOrState>[] = [oneProposal, endsSoon];
