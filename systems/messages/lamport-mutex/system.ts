/** Lamport's mutual exclusion as a system under test. */

import { idiomOverChannels, overChannels, type Packet } from '../../parts/channels.ts';
import { placeOf, timeOf, type Timestamp } from '../../parts/clocks.ts';
import type { Invariant, NodeId, System } from '../../../src/definitions/protocol.ts';
import { LamportMutex, type Client, type MutexMessage } from './lamport-mutex.ts';
import { mutants } from './mutants.ts';

/** Conditions I and II of the paper, as the nodes see them: a client may learn late that it has a lock. */
const inTurn: Invariant<ReadonlyMap<Timestamp, Client>> = {
  name: 'in-turn',
  promise:
    'a lock is granted only when it is free, and in the order of the requests (Lamport 1978, conditions I and II)',
  otherwise: 'two clients hold the lock at the same time, or one waits for ever',
  watch(nodes) {
    const latest = new Map<string, Timestamp>();
    const holds = (node: NodeId, name: string): boolean =>
      [...(nodes.node(node) ?? [])].some(([, { lock, isHolder }]) => isHolder && lock === name);
    return {
      onEvent(node) {
        for (const [request, { lock, isHolder }] of nodes.node(node) ?? []) {
          const last = latest.get(lock) ?? 0;
          if (!isHolder || request === last) continue;
          latest.set(lock, request);
          const other = nodes.nodes.find((one) => one !== node && holds(one, lock));
          if (other !== undefined)
            return { reason: `${node} was granted ${lock}, which ${other} holds`, nodes: [other], keys: [lock] };
          if (request < last)
            return { reason: `${node} was granted ${lock} for ${named(request)}, after ${named(last)}`, keys: [lock] };
        }
        return null;
      },
    };
  },
};

/** `7.2`: time 7, node 2. */
const named = (timestamp: Timestamp): string => `${timeOf(timestamp)}.${placeOf(timestamp)}`;

/** `7.2 request lock1`: what was sent, and when. */
function toText(message: MutexMessage): string {
  const sent = `${named(message.at)} ${message.type}`;
  if (message.type === 'acknowledge') return sent;
  return `${sent} ${message.type === 'request' ? message.lock : named(message.request)}`;
}

export const system: System<Packet<MutexMessage>> = {
  name: 'lamport-mutex',
  family: 'leaderless',
  description: 'locks without a lock server: the nodes order requests by logical time',
  promise: 'one holder at a time, in the order of the requests; every request is granted while no node fails',
  paper: 'Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978)',
  workloads: ['mutex'],
  // Not kill: every node has to acknowledge each request.
  survives: ['partition', 'packet', 'pause', 'clock'],
  // A client's lease expires by the clock of its node.
  steadyClocks: true,
  invariants: [inTurn],
  idiom: idiomOverChannels({
    glyph: () => '·',
    message(message) {
      const sent = message as unknown as MutexMessage;
      return { kind: sent.type, text: toText(sent), brief: toText(sent), routine: false };
    },
    legend: '7.2 is logical time 7 at node 2.',
  }),
  create: overChannels((env) => new LamportMutex(env)),
  mutants,
};
