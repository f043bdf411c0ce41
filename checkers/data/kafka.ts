/**
 * Checks partitioned logs such as those of Kafka and Redpanda (`jepsen.tests.kafka`).
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `send`, `poll`, `txn` | `[["send", key, value], ["poll"], …]` | see below |
 * | `assign`, `subscribe` | a list of keys | |
 *
 * A send completes as `["send", key, [offset, value]]`, and a poll as `["poll", { key: [[offset, value], …] }]`.
 *
 * Each value is sent once. A send counts if it was acknowledged, or if any message of its transaction was polled. Polls
 * always count: consumers must never receive uncommitted messages, whatever the outcome of their own transaction. After
 * a `subscribe`, partitions may be revoked and reassigned between two transactions, so positions are compared only
 * within one transaction. If that happens within a transaction, its completion includes `["rebalance", [key, …]]`
 * (Jepsen's `:rebalance-log`).
 */

import { addTo } from '../../src/core/arrays.ts';
import { formatValue } from '../../src/core/json.ts';
import type { Json, Process } from '../../src/history/operation.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { count } from '../../src/history/format.ts';
import {
  findingOf,
  hasFailed,
  idOf,
  indexOf,
  isOk,
  listOf,
  nameOf,
  processOf,
  type DataKind,
  type Finding,
  type Id,
  type Options,
} from './data-checker.ts';
import { lagFinding, lags, peaks, unseen } from './consumer-lag.ts';
import { textOf, transactionObjection, transactionOf, type Message, type Transaction } from './messages.ts';
import { cycleFinding } from './orders.ts';
import { precedence, type Because } from './precedence.ts';

/** A value, and the operation that revealed its offset. */
interface Entry {
  readonly value: Json;
  readonly by: Pair;
}

/** One partition, reconstructed from committed sends and from polls. */
interface Log {
  readonly key: string;
  /** Values by offset: more than one only if something is wrong. */
  readonly at: Map<number, Map<Id, Entry>>;
  /**
   * The dense index of each known offset. Offsets have gaps, because Kafka uses some for records that clients never
   * see.
   */
  readonly placeOf: Map<number, number>;
  /** The offsets of each value, in the order in which they were observed. */
  readonly offsetsOf: Map<Id, number[]>;
}

function logsOf(
  transactions: readonly Transaction[],
  isCommitted: (transaction: Transaction) => boolean,
): Map<string, Log> {
  const logs = new Map<string, Log>();
  for (const transaction of transactions) {
    const { pair, sent, polled } = transaction;
    for (const { key, offset, value } of isCommitted(transaction) ? [...sent, ...polled] : polled) {
      if (offset === null) continue;
      const log: Log = logs.get(key) ?? { key, at: new Map(), placeOf: new Map(), offsetsOf: new Map() };
      logs.set(key, log);
      const id = idOf(value);
      const values = log.at.get(offset) ?? new Map<Id, Entry>();
      log.at.set(offset, values);
      if (values.has(id)) continue;
      values.set(id, { value, by: pair });
      addTo(log.offsetsOf, id, offset);
    }
  }
  for (const { at, placeOf } of logs.values()) {
    for (const [index, offset] of [...at.keys()].sort((a, b) => a - b).entries()) placeOf.set(offset, index);
  }
  return logs;
}

/** `waiting`: the most messages that were acknowledged and not polled yet. `lagMs`: see `lags`. */
type Counted = 'sent' | 'polled' | 'unseen' | 'waiting' | 'lagMs';

export interface KafkaOptions extends Options {
  /** How far behind a consumer may be, in milliseconds; null for any time. */
  readonly lagMs: number | null;
  /** Whether consumers polled until no message was left. If so, a message that was never polled is lost. */
  readonly drained: boolean;
}

/** The keys that mark the final drain in a history of Clew's. `last` is a poll after the time for deliveries has run out. */
export const drainKeys = { any: 'drain', last: 'end of drain' } as const;

export const isOfDrain = ({ key }: { readonly key?: string }): boolean =>
  key === drainKeys.any || key === drainKeys.last;

const endsDrain = ({ pair, polled }: Transaction): boolean =>
  pair.invocation.key === drainKeys.last && isOk(pair) && polled.length === 0;

const isTransaction = ({ invocation: { f } }: Pair): boolean => f === 'send' || f === 'poll' || f === 'txn';

export const kafka: DataKind<Counted, KafkaOptions> = {
  description: 'messages of a partitioned log that were lost, duplicated, reordered, or polled too early or too late',
  operations: ['send', 'poll', 'txn', 'assign', 'subscribe'],
  // A client that crashes continues as a new process.
  knows: (f) => ['crash', 'debug-topic-partitions'].includes(f),
  options: { lagMs: null, drained: false },
  isWhole: true,
  objection: (pair) => (isTransaction(pair) ? transactionObjection(pair) : null),
  examine(operations, { lagMs, drained }) {
    const transactions = operations.filter(isTransaction).map(transactionOf);
    /** By key and value: the transaction that sent it, and the first acknowledged transaction that polled it. */
    const sender = new Map<string, Transaction>();
    const poller = new Map<string, Transaction>();
    for (const transaction of transactions) {
      for (const message of transaction.sent) sender.set(textOf(message), transaction);
      if (!isOk(transaction.pair)) continue;
      for (const message of transaction.polled)
        if (!poller.has(textOf(message))) poller.set(textOf(message), transaction);
    }
    const isCommitted = ({ pair, sent }: Transaction): boolean =>
      isOk(pair) || (!hasFailed(pair) && sent.some((message) => poller.has(textOf(message))));
    const logs = logsOf(transactions, isCommitted);
    const behind = lags(operations, transactions);
    const lag = peaks(behind.map(({ pair, ns }) => ({ time: pair.invocation.time, value: ns / 1e6 })));
    const waiting = peaks(unseen(transactions));
    const acknowledged = transactions.filter(({ pair }) => isOk(pair)).flatMap(({ sent }) => sent);
    const isDrained = drained || transactions.some(endsDrain);
    const lostOf = (some: readonly Transaction[]) => lostWrites(logs, some, poller, isDrained);
    const confirmed = transactions.filter(({ pair }) => isOk(pair));
    const senders = new Map(confirmed.map(({ pair }) => [indexOf(pair), pair]));
    const missing = lostOf(confirmed).flatMap(({ operation, others }) => senders.get(others[0] ?? operation) ?? []);
    const lostBySender = Map.groupBy(missing, (pair) => pair);
    const unread = confirmed.flatMap(({ pair, sent }) => {
      const unpolled = sent.filter((message) => !poller.has(textOf(message)));
      return unpolled.slice(lostBySender.get(pair)?.length ?? 0).map(() => pair);
    });
    const unchecked = unread.length === 0 ? null : `no poll reached ${count(unread.length, 'acknowledged message')}`;
    const hasDrain = operations.some(({ invocation }) => isOfDrain(invocation));
    return {
      writes: { acknowledged: confirmed.flatMap(({ pair, sent }) => sent.map(() => pair)), missing, unread },
      unchecked,
      doubt: hasDrain && unchecked !== null ? `${unchecked}, since the final polls did not complete` : null,
      findings: [
        ...contradictions(logs),
        ...lostOf(transactions.filter(isCommitted)),
        ...earlyPolls(transactions, sender),
        ...unsentMessages(logs, sender),
        ...leaps(operations, transactions, logs),
        ...behind.filter(({ ns }) => lagMs !== null && ns > lagMs * 1e6).map(lagFinding),
        ...cycles(transactions, sender),
      ],
      counts: {
        sent: acknowledged.length,
        polled: poller.size,
        unseen: acknowledged.filter((message) => !poller.has(textOf(message))).length,
        waiting: Math.max(0, ...waiting.map(({ value }) => value)),
        lagMs: Math.round(Math.max(0, ...lag.map(({ value }) => value))),
      },
      overTime: { 'Messages waiting': waiting, 'Lag in ms': lag },
    };
  },
  tested: 'polled',
  untested: 'nothing was polled',
  summary({ sent, polled, unseen, waiting, lagMs }) {
    const rest =
      unseen === 0 ? '' : `; ${count(unseen, 'acknowledged message')} at the ends of partitions were never polled`;
    const most = `At most ${count(waiting, 'message')} waited at a time, and consumers were up to ${lagMs} ms behind.`;
    return `${count(polled, 'message')} were polled, ${count(sent, 'send')} were acknowledged, and the logs agree${rest}. ${most}`;
  },
};

/** Two values at one offset, and one value at two. */
function contradictions(logs: ReadonlyMap<string, Log>): readonly Finding[] {
  const findings: Finding[] = [];
  for (const { key, at, offsetsOf } of logs.values()) {
    for (const [offset, values] of at) {
      const [first, second] = values.values();
      if (first === undefined || second === undefined) continue;
      const reason = `offset ${offset} of partition ${key} is ${formatValue(first.value)} for ${processOf(first.by)} and ${formatValue(second.value)} for ${processOf(second.by)}`;
      findings.push(findingOf('inconsistent-offsets', reason, second.by, first.by));
    }
    for (const [id, [first = 0, second]] of offsetsOf) {
      const [a, b] = [at.get(first)?.get(id), second === undefined ? undefined : at.get(second)?.get(id)];
      if (a === undefined || b === undefined) continue;
      const reason = `${formatValue(a.value)} is in partition ${key} twice, at the offsets ${first} and ${second ?? 0}`;
      findings.push({ kind: 'duplicate', reason, operation: indexOf(b.by), others: [indexOf(a.by)] });
    }
  }
  return findings;
}

/**
 * Committed values that were never polled, although a later value of the partition was polled or the log was drained.
 */
function lostWrites(
  logs: ReadonlyMap<string, Log>,
  committed: readonly Transaction[],
  poller: ReadonlyMap<string, Transaction>,
  drained: boolean,
): readonly Finding[] {
  /** By partition: the highest offset at which a polled value is first. */
  const highest = new Map<string, { offset: number; by: Pair }>();
  for (const { key, offsetsOf } of logs.values()) {
    for (const [id, offsets] of offsetsOf) {
      const by = poller.get(`${key}\n${id}`);
      const offset = Math.min(...offsets);
      if (by !== undefined && offset > (highest.get(key)?.offset ?? -1)) highest.set(key, { offset, by: by.pair });
    }
  }
  return committed.flatMap(({ pair, sent: messages }) => {
    const lastPolled = new Map(messages.flatMap((one, i) => (poller.has(textOf(one)) ? [[one.key, i] as const] : [])));
    return messages.flatMap((message, i): readonly Finding[] => {
      const { key, value } = message;
      const last = Math.max(...(logs.get(key)?.offsetsOf.get(idOf(value)) ?? [Infinity]));
      const reached = highest.get(key);
      if (poller.has(textOf(message))) return [];
      const sent = `${processOf(pair)} sent ${formatValue(value)} to partition ${key}`;
      // Without an offset, it still precedes what its transaction sent later to the partition.
      const isPassed = last === Infinity ? i < (lastPolled.get(key) ?? -1) : last <= (reached?.offset ?? -1);
      if (reached === undefined || !isPassed) {
        const reason = `${sent}, and no consumer ever polled it`;
        return drained ? [{ kind: 'unseen', reason, operation: indexOf(pair), others: [] }] : [];
      }
      const reason = `${sent}${last === Infinity ? '' : ` (offset ${last})`}, and no consumer polled it, though ${processOf(reached.by)} was at offset ${reached.offset}`;
      return [{ kind: 'lost-write', reason, operation: indexOf(reached.by), others: [indexOf(pair)] }];
    });
  });
}

/** Polls of uncommitted messages: those of a failed transaction (G1a), or of the poller's own transaction. */
function earlyPolls(
  transactions: readonly Transaction[],
  sender: ReadonlyMap<string, Transaction>,
): readonly Finding[] {
  return transactions.flatMap((transaction) => {
    const { pair, polled } = transaction;
    return polled.flatMap((message): readonly Finding[] => {
      const by = sender.get(textOf(message));
      const what = `${processOf(pair)} polled ${formatValue(message.value)} from partition ${message.key}`;
      if (by === transaction) {
        const reason = `${what}, which the same transaction had sent and not committed yet`;
        return [{ kind: 'precommitted-read', reason, operation: indexOf(pair), others: [] }];
      }
      if (by === undefined || !hasFailed(by.pair) || !isOk(pair)) return [];
      const reason = `${what}, though ${processOf(by.pair)} had failed to send it`;
      return [{ kind: 'G1a', reason, operation: indexOf(pair), others: [indexOf(by.pair)] }];
    });
  });
}

/** Polled messages that nobody sent. Those before a partition's first sent message may be older than the history. */
function unsentMessages(logs: ReadonlyMap<string, Log>, sender: ReadonlyMap<string, Transaction>): readonly Finding[] {
  const findings: Finding[] = [];
  for (const { key, at, placeOf } of logs.values()) {
    let hasBegun = false;
    for (const offset of placeOf.keys())
      for (const { value, by } of at.get(offset)?.values() ?? []) {
        if (sender.has(textOf({ key, offset, value }))) hasBegun = true;
        // An offset with two values has a finding already.
        else if (hasBegun && at.get(offset)?.size === 1) {
          const reason = `${processOf(by)} polled ${formatValue(value)} from partition ${key} (offset ${offset}), which no client had sent`;
          findings.push(findingOf('unexpected', reason, by));
        }
      }
  }
  return findings;
}

interface Position {
  readonly pair: Pair;
  readonly message: Message;
}

/** Consumers that move backward or skip messages, and producers whose messages are not in send order. */
function leaps(
  operations: readonly Pair[],
  transactions: readonly Transaction[],
  logs: ReadonlyMap<string, Log>,
): readonly Finding[] {
  const findings: Finding[] = [];
  const placeOf = ({ key, offset, value }: Message): number | undefined => {
    const log = logs.get(key);
    return log?.placeOf.get(offset ?? log.offsetsOf.get(idOf(value))?.[0] ?? -1);
  };
  const compare = (before: Position | undefined, { pair, message }: Position, what: 'poll' | 'send'): void => {
    const [from, to] = before === undefined ? [] : [placeOf(before.message), placeOf(message)];
    if (before === undefined || from === undefined || to === undefined || to === from + 1) return;
    if (to > from && what === 'send') return;
    const verb = what === 'poll' ? 'polled' : 'sent';
    const steps = `${processOf(pair)} ${verb} ${formatValue(before.message.value)} and then ${formatValue(message.value)}`;
    const skipped = to - from - 1;
    const why =
      to > from ? `and skipped ${count(skipped, 'message')} between them` : 'which does not come after it in the log';
    const isWithin = before.pair === pair;
    const kind = `${isWithin ? 'int-' : ''}${to > from ? 'poll-skip' : `nonmonotonic-${what}`}`;
    const reason = `partition ${message.key}: ${steps}, ${why}`;
    findings.push({ kind, reason, operation: indexOf(pair), others: isWithin ? [] : [indexOf(before.pair)] });
  };
  const byPair = new Map(transactions.map((transaction) => [transaction.pair, transaction]));
  const polled = new Map<Process, Map<string, Position>>();
  const sent = new Map<Process, Map<string, Position>>();
  const subscribed = new Set<Process>();
  for (const pair of operations) {
    const { process, f, value } = pair.invocation;
    if ((f === 'assign' || f === 'subscribe') && !hasFailed(pair)) {
      if (f === 'subscribe') subscribed.add(process);
      else if (isOk(pair)) subscribed.delete(process);
      // A partition that stays assigned keeps its position.
      const kept = new Set(listOf(value).map(nameOf));
      for (const positions of [polled.get(process), sent.get(process)]) {
        for (const key of positions?.keys() ?? []) if (!kept.has(key)) positions?.delete(key);
      }
    }
    const transaction = byPair.get(pair);
    if (transaction === undefined) continue;
    for (const [what, positions] of [
      ['poll', polled],
      ['send', sent],
    ] as const) {
      if (what === 'send' && hasFailed(pair)) continue;
      const known = positions.get(process) ?? new Map<string, Position>();
      const now = new Map(what === 'poll' && subscribed.has(process) ? [] : known);
      for (const message of what === 'poll' ? transaction.polled : transaction.sent) {
        if (what === 'poll' && transaction.rebalanced.includes(message.key)) now.delete(message.key);
        compare(now.get(message.key), { pair, message }, what);
        now.set(message.key, { pair, message });
      }
      // A consumer whose transaction did not commit resumes from its previous position.
      positions.set(process, what === 'send' || isOk(pair) ? now : known);
    }
  }
  return findings;
}

/**
 * Transactions that polled each other's messages in a cycle, or polled from a transaction that was invoked later (G1c,
 * with real time).
 */
function cycles(transactions: readonly Transaction[], sender: ReadonlyMap<string, Transaction>): readonly Finding[] {
  const committed = transactions.filter(({ pair }) => !hasFailed(pair));
  const indices = new Map(committed.map((transaction, index) => [transaction, index]));
  const order = precedence(committed.map(({ pair }) => pair));
  order.realTime();
  const wasPolled: Because = (from, to) => `${processOf(to)} polled what ${processOf(from)} had sent`;
  for (const [index, transaction] of committed.entries()) {
    for (const message of transaction.polled) {
      const by = sender.get(textOf(message));
      const from = by === undefined ? undefined : indices.get(by);
      if (from !== undefined && from !== index) order.before(from, index, wasPolled);
    }
  }
  const cycle = order.cycle();
  return cycle === null ? [] : [cycleFinding('G1c', cycle)];
}
