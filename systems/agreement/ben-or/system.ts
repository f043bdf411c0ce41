/** Ben-Or's randomized agreement as a system under test. */

import type { Idiom, System } from '../../../src/definitions/protocol.ts';
import { adversary } from './adversary.ts';
import { BenOr, creating, type BenOrMessage, type News } from './ben-or.ts';
import { invariants } from './invariants.ts';
import { mutants } from './mutants.ts';

function toText(message: News): string {
  const { type, key, value } = message;
  return `${key}: ${type === 'decided' ? `${value} is decided` : `${type} ${value ?? '?'} in round ${message.round}`}`;
}

const idiom: Idiom = {
  glyph: () => '·',
  message(message) {
    const sent = message as unknown as BenOrMessage;
    if (sent.type === 'again') {
      return { kind: 'again', text: `again, ${sent.said.map(toText).join(', ')}`, brief: 'again', routine: true };
    }
    const brief = `${sent.type === 'decided' ? '' : `${sent.round} `}${sent.type} ${sent.value ?? '?'}`;
    return { kind: sent.type, text: toText(sent), brief, routine: false };
  },
  legend: '`2 report 1`: in round 2 the node prefers 1. `2 proposal ?`: it has received no majority for either value.',
  activities: {
    title: 'What the nodes preferred and proposed in each round',
    legend:
      'A row is a node, and a column a round: on its left what the node reported, on its right what it proposed. A node proposes what a majority has reported to it, if there is such a value.',
    states: { 0: 'blue', 1: 'amber', '?': 'grey' },
    unit: 'round',
  },
};

export const system: System<BenOrMessage> = {
  name: 'ben-or',
  family: 'leaderless',
  description: 'one decision for each key, 0 or 1, by tossing coins: no leader, no timeouts, no clocks',
  promise: 'at most one value is decided, and it was proposed; a majority decides with probability 1',
  paper: 'Ben-Or, Another Advantage of Free Choice (1983); Rabin, Randomized Byzantine Generals (1983)',
  workloads: ['binary-decision'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk', 'adversary'],
  budget: { progress: (nodes) => Math.ceil(nodes / 2) - 1, damage: () => 0 },
  idiom,
  invariants,
  variations: { coin: ['own', 'common'], deal: [1, 2, 3, 4, 5, 6, 7, 8], repeatMs: [30, 50, 100] },
  coverage: ['tossed'],
  figures: [{ probe: 'rounds', title: 'Rounds until a node decided', by: 'coin' }],
  adversary,
  create: creating(BenOr),
  mutants,
};
