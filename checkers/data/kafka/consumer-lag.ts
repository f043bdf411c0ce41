/** Measures how far the consumers of a partitioned log lag behind, in time and in messages. */

import { drainKeys } from '../../../src/history/drain-keys.ts';
import type { Process } from '../../../src/history/operation.ts';
import { findingOf, processOf, type Finding, type Measured } from '../data-checker.ts';
import type { MessageTable } from './message-table.ts';
import { POLL, SEND } from './messages.ts';

export interface ConsumerLag {
  /** How many messages were acknowledged and not polled yet. */
  readonly waiting: readonly Measured[];
  /** A lower bound, in ms, on how long a message that a poll did not reach had existed when the poll was invoked. */
  readonly lag: readonly Measured[];
  /** The polls and partitions whose lag exceeds the limit. */
  readonly findings: readonly Finding[];
}

export function consumerLag(table: MessageTable, limitMs: number): ConsumerLag {
  const ends = new Float64Array(table.rowCount);
  const rows: number[] = [];
  for (let row = 0; row < table.rowCount; row++) {
    if (!table.isOk(row) || (table.startOf(row) === table.endOf(row) && !table.hasPolled(row))) continue;
    ends[row] = table.pairAt(row).completion?.time ?? 0;
    rows.push(row);
  }
  rows.sort((a, b) => (ends[a] as number) - (ends[b] as number));
  return {
    waiting: peaks(waitingCounts(table, rows), (i) => ends[rows[i] as number] as number),
    ...lags(table, highestOffsets(table, rows), ends, limitMs),
  };
}

const WAITING = 1;
const POLLED = 2;

/** The number of waiting messages after each of these rows. */
function waitingCounts(table: MessageTable, rows: readonly number[]): Int32Array {
  const states = new Uint8Array(table.messageCount);
  const counts = new Int32Array(rows.length);
  let waiting = 0;
  rows.forEach((row, i) => {
    for (let access = table.startOf(row); access < table.endOf(row); access++) {
      const message = table.messageOf(access);
      if (states[message] === POLLED) continue;
      if (states[message] === WAITING) waiting--;
      states[message] = table.kindOf(access) === SEND ? WAITING : POLLED;
      if (states[message] === WAITING) waiting++;
    }
    counts[i] = waiting;
  });
  return counts;
}

/** By partition: the accesses of these rows that showed a higher offset than all before them. */
function highestOffsets(table: MessageTable, rows: readonly number[]): readonly (readonly number[])[] {
  const accesses = table.keys.map((): number[] => []);
  const highest = new Float64Array(accesses.length).fill(-1);
  for (const row of rows)
    for (let access = table.startOf(row); access < table.endOf(row); access++) {
      const partition = table.partitionOf(access);
      if (table.offsetOf(access) > (highest[partition] as number)) {
        highest[partition] = table.offsetOf(access);
        accesses[partition]?.push(access);
      }
    }
  return accesses;
}

interface Position {
  readonly partition: number;
  /** When the partition was assigned to the consumer. */
  readonly since: number;
  /** The highest offset that the consumer has received. */
  offset: number;
  /** So many of the partition's highest offsets are known to be at most `offset`. */
  passed: number;
}

interface Consumer {
  readonly isSubscribed: boolean;
  readonly positions: Map<number, Position>;
  /** Those that may lag. A long run has many partitions that were read to their final end. */
  readonly active: Set<Position>;
}

/**
 * A consumer lags only while the partition is assigned to it. After a `subscribe`, the assignment is known only for
 * partitions from which the poll returned messages.
 */
function lags(
  table: MessageTable,
  highest: readonly (readonly number[])[],
  ends: Float64Array,
  limitMs: number,
): Omit<ConsumerLag, 'waiting'> {
  const consumers = new Map<Process, Consumer>();
  const findings: Finding[] = [];
  const times: number[] = [];
  const values: number[] = [];
  for (let row = 0; row < table.rowCount; row++) {
    const isOnlySending = !table.hasPolled(row) && table.startOf(row) < table.endOf(row);
    if (!table.isOk(row) || isOnlySending) continue;
    const pair = table.pairAt(row);
    const { process, f, time } = pair.invocation;
    if (f === 'assign' || f === 'subscribe') consumers.set(process, reassigned(table, row, consumers.get(process)));
    if (!table.hasPolled(row)) continue;
    const consumer: Consumer = consumers.get(process) ?? {
      isSubscribed: false,
      positions: new Map(),
      active: new Set(),
    };
    consumers.set(process, consumer);
    receive(table, row, consumer);
    if ((consumer.isSubscribed ? consumer.active : consumer.positions).size === 0) continue;
    let longestMs = 0;
    for (const position of consumer.active) {
      const { partition, since } = position;
      const next = nextAfter(position, highest[partition] ?? [], table);
      if (next === undefined) {
        consumer.active.delete(position);
        continue;
      }
      const ms = (time - Math.max(since, ends[table.rowOf(next)] as number)) / 1e6;
      longestMs = Math.max(longestMs, ms);
      if (ms <= limitMs) continue;
      const witness = table.pairOf(next);
      const reason = `partition ${table.keys[partition]}: ${processOf(pair)} did not get a message that ${processOf(witness)} had known of for ${Math.round(ms)} ms`;
      findings.push(findingOf('lag', reason, pair, witness));
    }
    times.push(time);
    values.push(longestMs);
  }
  return { findings, lag: peaks(values, (i) => times[i] as number) };
}

/** The first of a partition's highest offsets that the consumer has not reached. It is mostly near the previous one. */
function nextAfter(position: Position, accesses: readonly number[], table: MessageTable): number | undefined {
  for (let step = 1; step > 0;) {
    const access = accesses[position.passed + step - 1];
    if (access !== undefined && table.offsetOf(access) <= position.offset) {
      position.passed += step;
      step *= 2;
    } else step >>= 1;
  }
  return accesses[position.passed];
}

function reassigned(table: MessageTable, row: number, before: Consumer | undefined): Consumer {
  const { invocation, completion } = table.pairAt(row);
  const isSubscribed = invocation.f === 'subscribe';
  const kept = invocation.key === drainKeys.seek ? undefined : before?.positions;
  const since = (completion ?? invocation).time;
  const partitions = isSubscribed ? [] : table.partitionsNamed(invocation.value);
  const positions = new Map(
    partitions.map((partition) => [partition, kept?.get(partition) ?? { partition, since, offset: -1, passed: 0 }]),
  );
  return { isSubscribed, positions, active: new Set(positions.values()) };
}

function receive(table: MessageTable, row: number, { isSubscribed, positions, active }: Consumer): void {
  if (isSubscribed) active.clear();
  for (let access = table.startOf(row); access < table.endOf(row); access++) {
    if (table.kindOf(access) !== POLL) continue;
    const partition = table.partitionOf(access);
    let position = positions.get(partition);
    if (position === undefined)
      positions.set(partition, (position = { partition, since: -Infinity, offset: -1, passed: 0 }));
    if (table.offsetOf(access) > position.offset) position.offset = table.offsetOf(access);
    active.add(position);
  }
}

const pointsMax = 200;

/** Downsamples for plotting: the largest value in each of equally long time intervals, in time order. */
function peaks(values: ArrayLike<number>, timeOf: (i: number) => number): readonly Measured[] {
  if (values.length <= pointsMax) return Array.from(values, (value, i) => ({ time: timeOf(i), value }));
  let [from, to] = [Infinity, -Infinity];
  for (let i = 0; i < values.length; i++) {
    from = Math.min(from, timeOf(i));
    to = Math.max(to, timeOf(i));
  }
  const highest = new Int32Array(pointsMax + 1).fill(-1);
  for (let i = 0; i < values.length; i++) {
    const interval = Math.floor((pointsMax * (timeOf(i) - from)) / (to - from + 1));
    const best = highest[interval] as number;
    if (best < 0 || (values[i] as number) >= (values[best] as number)) highest[interval] = i;
  }
  return [...highest].filter((i) => i >= 0).map((i) => ({ time: timeOf(i), value: values[i] as number }));
}
