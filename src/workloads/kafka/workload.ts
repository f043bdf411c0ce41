/**
 * Partitioned logs like those of Kafka. `kafka` has single sends and polls, as Maelstrom defines them. `kafka-txn` adds
 * transactions and a consumer group.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { kafka as kind } from '../../../checkers/data/kafka/checker.ts';
import { messagesOf, SEND } from '../../../checkers/data/kafka/messages.ts';
import { listOf, type Json } from '../../core/json.ts';
import { family, key as keyOf, random } from '../../core/random.ts';
import { isOfDrain } from '../../history/drain-keys.ts';
import { unfolded, type What, uniqueValue } from '../mix.ts';
import { passes } from '../promises.ts';
import { requestClient } from '../request-client.ts';
import { unnamed } from '../single.ts';
import type { Workload, WorkloadOptions } from '../workload.ts';
import { intendedFailures, transactionalClient } from './transactions.ts';
import { transactionCoverage } from './coverage.ts';
import { drain } from './drain.ts';
import { groupDrain } from './group-drain.ts';
import { phases } from '../generator/index.ts';
import { logAccesses } from '../accesses.ts';

const logs = Array.from({ length: 8 }, (_, i) => `log${i}`);
/** Shares of the operations outside transactions; the rest are polls. */
const plainShares = { send: 0.5, assign: 0.08 };
const sharesBesideTransactions = { send: 0.25, assign: 0.25 };
const key = 'logs';

const choices = family('kafka');

function drawn(options: WorkloadOptions, ordinal: number, shares = plainShares): What {
  const rng = random(keyOf(choices(options.seed), ordinal));
  const share = rng.next();
  if (share < shares.send) return { f: 'send', key, value: [['send', rng.pick(logs), uniqueValue(options, ordinal)]] };
  if (share >= shares.send + shares.assign) return { f: 'poll', key, value: [['poll']] };
  return { f: 'assign', key, value: logs.filter(() => rng.next() < 0.5) };
}

const checker = checkerOf('kafka', kind);

export const kafka: Workload = {
  name: 'kafka',
  description: 'sends to logs and polls of them; no message is lost, comes twice or out of order',
  onRequest: true,
  needs: ['send', 'poll', 'assign'],
  contention: {
    keysOf: ({ value }) => messagesOf(listOf(value), SEND).map((message) => message.key),
  },
  partitionOf: ({ f, value }) => (f === 'send' ? messagesOf(listOf(value), SEND)[0]?.key : undefined),
  generator: (options) => unfolded(1, (ordinal) => [drawn(options, ordinal), ordinal + 1]),
  accessesOf: logAccesses,
  finalGenerator: (options) => drain(logs, options),
  canRepeatFinalPhase: true,
  settledFor: (check, failure) =>
    check === checker.name && ['unseen', 'group-stall'].includes(failure) ? isOfDrain : null,
  open: (cluster, node, process) => unnamed(requestClient(cluster, node, process)),
  promise: passes(checker),
  checkers: () => [checker],
};

/** That an operation is a transaction, and that a transaction has each of these steps. */
const probabilities = { transaction: 0.6, consume: 0.6, wait: 0.1, abort: 0.15, fence: 0.06 } as const;
const sendsMax = 4;
const waitMsMax = 300;

const transactionChoices = family('kafka-txn');

/** The operation may send the `sendsMax` values from `firstValue` on. */
function drawWithTransactions(options: WorkloadOptions, firstValue: number): What {
  const rng = random(keyOf(transactionChoices(options.seed), firstValue));
  if (rng.next() >= probabilities.transaction) return drawn(options, firstValue, sharesBesideTransactions);
  const steps = Array.from({ length: 1 + rng.int(sendsMax) }, (_, i): Json => [
    'send',
    rng.pick(logs),
    uniqueValue(options, firstValue + i),
  ]);
  const ending = rng.next();
  // The first send registers a transaction with the broker, so the fence is never the first step.
  if (ending < probabilities.fence) steps.splice(1 + rng.int(steps.length), 0, ['fence']);
  // With a second poll, a rebalance between the two would make the client commit offsets of logs that it has lost.
  if (rng.next() < probabilities.consume) steps.splice(rng.int(steps.length + 1), 0, ['consume']);
  // On a fast broker, faults and rebalances would otherwise hardly ever meet an open transaction.
  if (rng.next() < probabilities.wait) steps.push(['wait', 1 + rng.int(waitMsMax)]);
  if (ending >= 1 - probabilities.abort) steps.push(['abort']);
  return { f: 'txn', key, value: steps };
}

const transactionMethods = ['init', 'subscribe', 'begin', 'send', 'poll', 'commit', 'abort'];

export const kafkaTransactions: Workload = {
  ...kafka,
  name: 'kafka-txn',
  description: 'transactions on logs, with a consumer group; each is atomic, and each message is consumed once',
  needs: ['assign', ...transactionMethods],
  compoundOperations: { txn: transactionMethods },
  isExcused: ({ error }) => error === intendedFailures.aborted || error === intendedFailures.fenced,
  generator: (options) => unfolded(1, (value) => [drawWithTransactions(options, value), value + sendsMax]),
  finalGenerator: (options) => phases(drain(logs, options), groupDrain(options)),
  open: (cluster, node, process) => transactionalClient(cluster, node, process, logs),
  checkers: () => [checker, transactionCoverage],
};
