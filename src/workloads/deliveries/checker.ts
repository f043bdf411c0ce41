/**
 * The broadcast checker: which messages nodes deliver, and in which order (Hadzilacos and Toueg, "A modular approach to
 * fault-tolerant broadcasts and related problems", 1994). Keys are topics, each with its own order.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `send` | the message, which no other equals | |
 * | `read` | | `{ order, delivered }`: what the node has delivered so far, and whether that is in the order `none`, `fifo`, `causal` or `total` |
 *
 * Order is inferred from what clients saw. A message follows the sends that its node had acknowledged before it was
 * invoked (`fifo`), and also the messages that a read had shown there (`causal`).
 */

import { firstWhere } from '../../core/arrays.ts';
import {
  acknowledgedAt,
  finalReads,
  idOf,
  indexOf,
  isOk,
  listOf,
  readerOf,
  unreadUpdates,
  type DataKind,
  type Finding,
  type Id,
} from '../../../checkers/data/data-checker.ts';
import { fieldsOf, formatValue } from '../../core/json.ts';
import type { Json } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import { deliveriesPicture } from './picture.ts';
import { acknowledgedUpdates, isCalled } from '../../../checkers/data/results.ts';
import { query, update } from '../../../checkers/data/common-shapes.ts';
import * as shape from '../../../checkers/shapes.ts';

interface Read {
  readonly pair: Pair;
  readonly node: string;
  readonly order: Json;
  readonly delivered: readonly Json[];
  /** The index of each message's first delivery. */
  readonly places: ReadonlyMap<Id, number>;
}

type Add = (kind: string, read: Read, others: readonly (Pair | undefined)[], why: string) => void;

const report = shape.object(
  { delivered: shape.list() },
  {
    optional: { order: shape.orNull(shape.literal('none', 'fifo', 'causal', 'total')) },
    aliases: { order: ['ordering'] },
    others: ['node'],
  },
);

function readsOf(operations: readonly Pair[]): readonly Read[] {
  const reads = operations.filter((pair) => pair.invocation.f === 'read' && isOk(pair));
  return reads.map((pair) => {
    const { order = null, delivered } = fieldsOf(pair.completion?.value);
    const messages = listOf(delivered);
    const places = new Map<Id, number>();
    for (let i = messages.length - 1; i >= 0; i--) places.set(idOf(messages[i] as Json), i);
    return { pair, node: readerOf(pair), order, delivered: messages, places };
  });
}

/** Integrity: only messages that were sent are delivered, and each at most once. */
function integrity(reads: readonly Read[], sends: ReadonlyMap<Id, Pair>, add: Add): void {
  for (const read of reads) {
    for (const [place, message] of read.delivered.entries()) {
      const send = sends.get(idOf(message));
      if (read.places.size < read.delivered.length && read.places.get(idOf(message)) !== place)
        add('duplicate', read, [send], `delivered ${formatValue(message)} twice`);
      const isSent = send !== undefined && send.completion?.type !== 'fail';
      if (!isSent || indexOf(send) > (read.pair.completion?.index ?? 0)) {
        add('unexpected', read, [send], `delivered ${formatValue(message)}, which no client had sent`);
      }
    }
  }
}

/** Agreement: a message that was acknowledged, or delivered by any node, is eventually delivered by all. */
function agreement(
  reads: readonly Read[],
  sends: ReadonlyMap<Id, Pair>,
  shownBy: ReadonlyMap<Id, Read>,
  settledFromNs: number,
  add: Add,
): void {
  const updates = [...sends.values()];
  const last = new Set(
    finalReads(
      reads.map(({ pair }) => pair),
      updates,
    ),
  );
  for (const read of reads) {
    if (!last.has(read.pair) || read.pair.invocation.time < settledFromNs) continue;
    for (const [id, send] of sends) {
      const other = shownBy.get(id);
      if (read.places.has(id) || (other === undefined && !isOk(send))) continue;
      const why = other === undefined ? 'which was acknowledged' : `which ${other.node} has delivered`;
      add('lost', read, [send, other?.pair], `never delivered ${formatValue(send.invocation.value)}, ${why}`);
    }
  }
}

/** The one with more messages, or else the later one. Of concurrent reads, the earlier one may have more. */
const longer = (a: Read | undefined, b: Read): Read =>
  a !== undefined && (a.delivered.length - b.delivered.length || indexOf(a.pair) - indexOf(b.pair)) > 0 ? a : b;

/** How many of `sorted`, which is in completion order, had completed when `operation` was invoked. */
const completedBefore = (sorted: readonly Pair[], operation: Pair): number =>
  firstWhere(0, sorted.length, (i) => acknowledgedAt(sorted[i] as Pair) > indexOf(operation));

/** Returns a function that finds the longest of the reads that had completed when an operation was invoked. */
function longestBefore(reads: readonly Read[]): (operation: Pair) => Read | undefined {
  const sorted = reads.toSorted((a, b) => acknowledgedAt(a.pair) - acknowledgedAt(b.pair));
  const longest: (Read | undefined)[] = [undefined];
  for (const read of sorted) longest.push(longer(longest.at(-1), read));
  const calls = sorted.map(({ pair }) => pair);
  return (operation) => longest[completedBefore(calls, operation)];
}

/** A node's delivered messages never change or move. */
function permanence(reads: readonly Read[], add: Add): void {
  for (const own of Map.groupBy(reads, ({ node }) => node).values()) {
    const longestCompleted = longestBefore(own);
    let longestInvoked: Read | undefined;
    for (const read of own) {
      const earlier = [longestCompleted(read.pair), longestInvoked];
      longestInvoked = longer(longestInvoked, read);
      const isOver = ({ pair }: Read): boolean => acknowledgedAt(pair) < indexOf(read.pair);
      for (const before of earlier) {
        if (before === undefined) continue;
        // A concurrent read may have seen more.
        const expected = isOver(before) ? before.delivered : before.delivered.slice(0, read.delivered.length);
        const at = expected.findIndex((message, place) => idOf(message) !== idOf(read.delivered[place] ?? null));
        if (at < 0) continue;
        add('changed', read, [before.pair], `has a different message at position ${at + 1} than before`);
        break;
      }
    }
  }
}

/**
 * The known causal predecessors of a message: the sends that its node had acknowledged, and what a read had shown
 * there.
 */
interface Causes {
  /** All messages that the node has acknowledged, in that order. The first `sentBefore` are predecessors. */
  readonly sent: readonly Json[];
  readonly sentBefore: number;
  readonly read: Read | undefined;
}

function causes(reads: readonly Read[], sends: ReadonlyMap<Id, Pair>): ReadonlyMap<Id, Causes> {
  const found = new Map<Id, Causes>();
  const readsAt = Map.groupBy(
    reads.filter(({ order }) => order !== 'fifo'),
    ({ node }) => node,
  );
  for (const [node, own] of Map.groupBy(sends.values(), readerOf)) {
    const acknowledged = own.filter(isOk).sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
    const sent = acknowledged.map(({ invocation }) => invocation.value);
    const readBefore = longestBefore(readsAt.get(node) ?? []);
    for (const send of own)
      found.set(idOf(send.invocation.value), {
        sent,
        sentBefore: completedBefore(acknowledged, send),
        read: readBefore(send),
      });
  }
  return found;
}

/** Returns a function that gives the last place in the read of a list's first messages; infinite if the read lacks one. */
function lastPlaces({ places }: Read): (messages: readonly Json[], length: number) => number {
  const byList = new Map<readonly Json[], number[]>();
  return (messages, length) => {
    const last = byList.getOrInsertComputed(messages, () => [-1]);
    for (let i = last.length - 1; i < length; i++)
      last.push(Math.max(last[i] as number, places.get(idOf(messages[i] as Json)) ?? Infinity));
    return last[length] as number;
  };
}

const isPrefix = (read: Read, other: Read): boolean =>
  read.delivered.every((message, i) => message === other.delivered[i]);

function orderOfCauses(reads: readonly Read[], sends: ReadonlyMap<Id, Pair>, add: Add): void {
  const before = causes(reads, sends);
  /** By node: a read without a violation. Its prefixes have none either, and most earlier reads are prefixes. */
  const inOrder = new Map<string, Read>();
  for (const read of reads.toReversed()) {
    const later = inOrder.get(read.node);
    if (read.order === 'none' || (later !== undefined && isPrefix(read, later))) continue;
    inOrder.set(read.node, read);
    const lastPlace = lastPlaces(read);
    for (const [id, place] of read.places) {
      const { sent = [], sentBefore = 0, read: seen } = before.get(id) ?? {};
      if (
        lastPlace(sent, sentBefore) <= place &&
        (seen === undefined || lastPlace(seen.delivered, seen.delivered.length) <= place)
      )
        continue;
      inOrder.delete(read.node);
      const isLater = (earlier: Id): boolean => (read.places.get(earlier) ?? Infinity) > place;
      const ofNode = sent.slice(0, sentBefore).map(idOf).find(isLater);
      const cause = ofNode ?? [...(seen?.places.keys() ?? [])].find(isLater);
      if (cause === undefined) continue;
      const [first, second] = [sends.get(cause), sends.get(id)];
      const [one = '', other = ''] = [first, second].map((send) => formatValue(send?.invocation.value ?? null));
      const why = `delivered ${other} before ${one}, which its sender had ${ofNode === undefined ? 'seen' : 'sent'} first`;
      add('overtaken', read, [first, ...(ofNode === undefined ? [seen?.pair] : []), second], why);
    }
  }
}

/** Total order: of any two nodes' sequences, one is a prefix of the other. */
function oneOrder(reads: readonly Read[], add: Add): void {
  const total = reads.filter(({ order }) => order === 'total');
  const [first, ...others] = total.toSorted((a, b) => b.delivered.length - a.delivered.length);
  for (const read of first === undefined ? [] : others) {
    const at = read.delivered.findIndex((message, place) => idOf(message) !== idOf(first?.delivered[place] ?? null));
    if (at >= 0)
      add(
        'order',
        read,
        [first?.pair],
        `has ${formatValue(read.delivered[at] ?? null)} at position ${at + 1}, and ${first?.node ?? ''} has ${formatValue(first?.delivered[at] ?? null)}`,
      );
  }
}

export const deliveriesKind: DataKind<'delivered' | 'reads', { readonly settlesWithinS: number }> = {
  description: 'broadcast messages that are lost, duplicated, never sent, or delivered out of the guaranteed order',
  operations: ['send', 'read'],
  ...acknowledgedUpdates(isCalled('send')),
  /** All messages must be delivered everywhere this long after the last send and the last fault. */
  options: { settlesWithinS: 0 },
  shapes: { send: update(), read: query(report) },
  examine(operations, { settlesWithinS }, healthyFromNs) {
    const sends = new Map(
      operations.flatMap((pair) => (pair.invocation.f === 'send' ? [[idOf(pair.invocation.value), pair]] : [])),
    );
    const reads = readsOf(operations);
    const findings: Finding[] = [];
    const add: Add = (kind, { node, pair }, others, why) => {
      const indices = others.flatMap((other) => (other === undefined || other === pair ? [] : [indexOf(other)]));
      findings.push({ kind, reason: `${node} ${why}`, operation: indexOf(pair), others: [...new Set(indices)] });
    };
    const lastSent = [...sends.values()].reduce(
      (time, { invocation, completion }) => Math.max(time, (completion ?? invocation).time),
      0,
    );
    integrity(reads, sends, add);
    const settledFromNs = Math.max(lastSent, healthyFromNs) + settlesWithinS * 1e9;
    const shownBy = new Map<Id, Read>();
    for (const read of reads) for (const id of read.places.keys()) shownBy.set(id, read);
    agreement(reads, sends, shownBy, settledFromNs, add);
    permanence(reads, add);
    orderOfCauses(reads, sends, add);
    oneOrder(reads, add);
    const settled = reads.map(({ pair }) => pair).filter(({ invocation }) => invocation.time >= settledFromNs);
    return {
      findings,
      unchecked: unreadUpdates(settled, [...sends.values()]),
      counts: { delivered: shownBy.size, reads: reads.length },
    };
  },
  tested: 'reads',
  untested: 'no node ever reported its deliveries',
  summary: ({ delivered, reads }) =>
    `${count(delivered, 'message')} reached all nodes in the guaranteed order, according to ${count(reads, 'read')}.`,
  picture: deliveriesPicture,
};
