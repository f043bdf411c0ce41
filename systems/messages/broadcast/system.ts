/** Broadcast as a system under test. */

import { orderNamed } from '../../order/protocols.ts';
import { idiomOfParts, ofPart, type Nested } from '../../parts/nest.ts';
import { SettingError } from '../../parts/settings.ts';
import type { Idiom, Json, Settings, System } from '../../../src/definitions/protocol.ts';
import { Broadcast, broadcastDefaults, creating, type BroadcastMessage, type Message } from './broadcast.ts';
import { creatingByOrder, possibleOrders } from './by-order.ts';
import { answersHelp, sentOrder, sentOrderByOrder } from './invariants.ts';
import { mutants, mutantsByOrder } from './mutants.ts';

const toText = ({ from, number, topic, id }: Message): string => `${from}'s ${number}: ${topic} ${JSON.stringify(id)}`;

const idiom: Idiom = {
  glyph: () => '·',
  message(message) {
    const sent = message as unknown as BroadcastMessage;
    if (sent.type === 'have') {
      return { kind: 'have', text: `has ${JSON.stringify(sent.counts)}`, brief: 'have', routine: true };
    }
    const text =
      sent.type === 'submit'
        ? `wants to send ${sent.letter.topic} ${JSON.stringify(sent.letter.id)}`
        : sent.messages.map(toText).join(', ');
    const brief = sent.type === 'submit' ? 'submit' : sent.messages.map(({ id }) => JSON.stringify(id)).join(', ');
    return { kind: sent.type, text, brief, routine: false };
  },
  legend: 'An arrow is labelled with the messages that it carries.',
};

const about = {
  name: 'broadcast',
  family: 'leaderless' as const,
  description: 'reliable broadcast: unordered, FIFO, causal or totally ordered',
  promise: 'what one node delivers, all deliver exactly once, in the configured order',
  paper: 'Hadzilacos and Toueg, A Modular Approach to Fault-Tolerant Broadcasts and Related Problems (1994)',
  workloads: ['deliveries'],
};

const ownOrders: readonly string[] = ['none', 'fifo', 'causal', 'total'];

/** If `order` names a consensus protocol, that protocol orders the messages. */
function under(settings: Settings): System {
  const { order = broadcastDefaults.order } = settings;
  if (possibleOrders.some((name) => name === order)) return byOrder(order);
  if (ownOrders.some((name) => name === order)) return byItself(order);
  throw new SettingError(`no order ${JSON.stringify(order)} (known: ${[...ownOrders, ...possibleOrders].join(', ')})`);
}

const byItself = (order: Json): System<BroadcastMessage> => ({
  ...about,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // Total order depends on the sequencer; with the other orders every node works alone. Data that only one node has is
  // lost with its disk.
  budget: { progress: (nodes) => (order === 'total' ? 0 : nodes - 1), damage: () => 0 },
  idiom,
  invariants: [sentOrder, answersHelp],
  testSettings: { messagesMost: 5 },
  variations: { order: ['none', 'fifo', 'causal', 'total'], gossipMs: [50, 100, 200], messagesMost: [5, 200] },
  create: creating(Broadcast),
  mutants,
  under,
});

function byOrder(order: Json): System<Nested> {
  const { system } = orderNamed(order, possibleOrders);
  const { survives, budget, idiom: orderIdiom = {}, invariants = [], variations = {} } = system;
  return {
    ...about,
    family: system.family ?? 'leader',
    survives,
    ...(budget === undefined ? {} : { budget }),
    idiom: idiomOfParts('order', { order: orderIdiom }),
    invariants: [...invariants.map((invariant) => ofPart('order', invariant)), sentOrderByOrder],
    variations,
    create: creatingByOrder(),
    mutants: mutantsByOrder,
    under,
  };
}

export const system = under({});
