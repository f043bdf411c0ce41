/** Logs like those of Kafka, as Maelstrom defines them: messages with offsets, and consumers that continue at committed offsets. */

import { checkerOf } from '../../checkers/data/data-checker.ts';
import { kafka as kind } from '../../checkers/data/kafka.ts';
import { listOf, type Json } from '../core/json.ts';
import { family, key as keyOf, random } from '../core/random.ts';
import { untilFinished } from './final-work.ts';
import { unfolded, type What } from './mix.ts';
import { passes } from './promises.ts';
import { requestClient } from './request-client.ts';
import { unnamed } from './single.ts';
import type { Workload } from './workload.ts';

const logs = Array.from({ length: 8 }, (_, i) => `log${i}`);
/** Shares of all operations; the rest are polls. */
const shares = { send: 0.5, assign: 0.08 } as const;
const key = 'logs';

const choices = family('kafka');

function drawn(seed: number, ordinal: number): What {
  const rng = random(keyOf(choices(seed), ordinal));
  const share = rng.next();
  if (share < shares.send) return { f: 'send', key, value: [['send', rng.pick(logs), ordinal]] };
  if (share >= shares.send + shares.assign) return { f: 'poll', key, value: [['poll']] };
  return { f: 'assign', key, value: logs.filter(() => rng.next() < 0.5) };
}

/** One consumer reads all that is left, until polls return nothing. */
interface Draining {
  /** After a failure, the client of the next node takes over. */
  readonly consumer: number;
  readonly isAssigned: boolean;
  /** The number of polls in a row that returned nothing. */
  readonly empty: number;
}
const emptyMax = 3;

const hasMessages = (answer: Json): boolean =>
  listOf(answer).some((access) => Object.keys((listOf(access)[1] ?? {}) as object).length > 0);

const checker = checkerOf('kafka', kind);

export const kafka: Workload = {
  name: 'kafka',
  description: 'sends to logs and polls of them; no message is lost, comes twice or out of order',
  onRequest: true,
  needs: ['send', 'poll', 'assign'],
  generator: ({ seed }) => unfolded(1, (ordinal) => [drawn(seed, ordinal), ordinal + 1]),
  finalGenerator: ({ nodes, concurrency }, keys) =>
    untilFinished<Draining>(
      {
        first: { consumer: 0, isAssigned: false, empty: 0 },
        timeoutS: 10,
        isFor: ({ consumer }, thread) => thread === consumer,
        next: ({ isAssigned }) => (isAssigned ? { f: 'poll', value: [['poll']] } : { f: 'assign', value: logs }),
        after({ consumer, isAssigned, empty }, { type, value }) {
          const other = (consumer + 1) % Math.min(nodes.length, concurrency);
          // A new client replaces the failed one, and needs a new assignment.
          if (type !== 'ok') return { state: { consumer: other, isAssigned: false, empty: 0 }, isProgress: false };
          // An assignment is no progress, or polls that always fail would be repeated for ever.
          if (!isAssigned) return { state: { consumer, isAssigned: true, empty: 0 }, isProgress: false, restS: 0 };
          if (hasMessages(value)) return { state: { consumer, isAssigned, empty: 0 }, isProgress: true };
          return empty + 1 === emptyMax
            ? null
            : { state: { consumer, isAssigned, empty: empty + 1 }, isProgress: true, restS: 0.5 };
        },
      },
      keys,
    ),
  open: (cluster, node, process) => unnamed(requestClient(cluster, node, process)),
  promise: passes(checker),
  checkers: () => [checker],
};
