/** Logs like those of Kafka, as Maelstrom defines them: messages with offsets, and consumers that continue at committed offsets. */

import { checkerOf, isOk, nameOf } from '../../checkers/data/data-checker.ts';
import { drainKeys, isOfDrain, kafka as kind } from '../../checkers/data/kafka.ts';
import { listOf } from '../core/json.ts';
import { family, key as keyOf, random } from '../core/random.ts';
import { fromStates, type Outcome } from './final-work.ts';
import { unfolded, type What } from './mix.ts';
import { passes } from './promises.ts';
import { requestClient } from './request-client.ts';
import { unnamed } from './single.ts';
import type { Workload, WorkloadOptions } from './workload.ts';
import { textOf, transactionOf } from '../../checkers/data/messages.ts';
import type { History, Operation } from '../history/operation.ts';
import { pairs } from '../history/pairs.ts';
import type { Generator } from './generator/generator.ts';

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

/** One consumer at a time reads what is left. */
interface Drain {
  /** The client of the next node takes over after a failure, or if this node lacks messages. */
  readonly consumer: number;
  readonly isAssigned: boolean;
  /** The number of polls in a row that returned nothing new. */
  readonly empty: number;
  /** The acknowledged messages that no poll has returned. */
  readonly missing: readonly string[];
  /** Each message with the consumer that got it. Only a new one is progress. */
  readonly received: ReadonlySet<string>;
  /** When the polls without progress began, in ns. */
  readonly idleSince: number | null;
  readonly isTimeUp: boolean;
}
const emptyMax = 3;
const defaultSettleS = 30;
/** How much longer the drain tries to get a response to its last poll. */
const lastPollS = 10;

function undelivered(history: History): readonly string[] {
  const transactions = pairs(history).filter(isOk).map(transactionOf);
  const polled = new Set(transactions.flatMap((one) => one.polled.map(textOf)));
  return transactions.flatMap(({ sent }) => sent.map(textOf)).filter((message) => !polled.has(message));
}

/** Polls until every acknowledged message has arrived, or until none has for `settlesWithinS`. */
function drain({ nodes, concurrency, history = [], settlesWithinS = defaultSettleS }: WorkloadOptions): Generator {
  const atNextNode = (state: Drain): Drain => ({
    ...state,
    consumer: (state.consumer + 1) % Math.min(nodes.length, concurrency),
    isAssigned: false,
    empty: 0,
  });
  const afterPoll = (state: Drain, completion: Operation): Outcome<Drain> | null => {
    const polled = transactionOf({ invocation: completion, completion }).polled.map(textOf);
    const receiptOf = (message: string): string => `${state.consumer} ${message}`;
    const received = new Set([...state.received, ...polled.map(receiptOf)]);
    if (received.size > state.received.size) {
      const missing = state.missing.filter((message) => !received.has(receiptOf(message)));
      return { state: { ...state, missing, received, empty: 0, idleSince: null, isTimeUp: false }, isProgress: true };
    }
    const empty = state.empty + 1;
    if (state.isTimeUp || (empty >= emptyMax && state.missing.length === 0)) return null;
    const idleSince = state.idleSince ?? completion.time;
    const isTimeUp = completion.time - idleSince >= settlesWithinS * 1e9;
    const idle = { ...state, empty, idleSince, isTimeUp };
    return {
      state: empty < emptyMax || isTimeUp ? idle : atNextNode(idle),
      isProgress: state.idleSince === null,
      restS: 0.5,
    };
  };
  const missing = undelivered(history);
  return fromStates<Drain>(
    {
      timeoutS: settlesWithinS + lastPollS,
      isFor: ({ consumer }, thread) => thread === consumer,
      next: ({ isAssigned, isTimeUp }) =>
        isAssigned
          ? { f: 'poll', key: isTimeUp ? drainKeys.last : drainKeys.any, value: [['poll']] }
          : { f: 'assign', key: drainKeys.any, value: logs },
      after(state, completion) {
        if (completion.type !== 'ok') return { state: atNextNode(state), isProgress: false };
        if (state.isAssigned) return afterPoll(state, completion);
        // An assignment is no progress, or polls that always fail would be repeated for ever.
        return { state: { ...state, isAssigned: true }, isProgress: false, restS: 0 };
      },
    },
    [{ consumer: 0, isAssigned: false, empty: 0, missing, received: new Set(), idleSince: null, isTimeUp: false }],
  );
}

const checker = checkerOf('kafka', kind);

export const kafka: Workload = {
  name: 'kafka',
  description: 'sends to logs and polls of them; no message is lost, comes twice or out of order',
  onRequest: true,
  needs: ['send', 'poll', 'assign'],
  contention: {
    keysOf: ({ f, value }) => (f === 'send' ? listOf(value).map((send) => nameOf(listOf(send)[1] ?? null)) : []),
  },
  generator: ({ seed }) => unfolded(1, (ordinal) => [drawn(seed, ordinal), ordinal + 1]),
  finalGenerator: drain,
  settledFor: (check, failure) => (check === checker.name && failure === 'unseen' ? isOfDrain : null),
  open: (cluster, node, process) => unnamed(requestClient(cluster, node, process)),
  promise: passes(checker),
  checkers: () => [checker],
};
