/**
 * Merges the logs of a real run's nodes into one sequence. Entries follow their timestamps, except that causes always
 * come first: the clocks of two processes never agree exactly. Each prefix is therefore a consistent global state
 * (Chandy and Lamport 1985), and is as close to one real instant as the clocks allow.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { CutEntry, InputEntry, InputStreams } from '../../cluster/input-log.ts';
import { senderOf } from '../../cluster/protocol-host/process.ts';

type Entry = InputEntry | CutEntry | NodeEvent;

export interface Step {
  readonly node: NodeId;
  readonly entry: Entry;
}

/** What the re-execution has produced so far. */
export interface Effects {
  /** The messages that were sent and will be delivered, as JSON by id. A duplicated one is delivered twice. */
  readonly messages: Map<string, { readonly text: string; deliveriesLeft: number }>;
  /** The calls that have a response, until the order has taken that into account. */
  readonly responded: Set<number>;
  /** The incarnations that have exited. */
  readonly exited: Set<string>;
}

/** Re-executing the inputs gives these events again. */
const isRepeated = ({ kind }: Entry): boolean => kind === 'probe' || kind === 'start';
const isEvent = (entry: Entry): entry is NodeEvent => 'node' in entry;

/** A position in the entries of one node. */
class Cursor {
  readonly node: NodeId;
  /** The next entry to execute; undefined at the end. */
  head: Entry | undefined;
  /** The repeated events before `head`. */
  #skipped: Entry[] = [];
  readonly #rest: Iterator<Entry, undefined>;

  constructor(node: NodeId, entries: Iterable<Entry>) {
    this.node = node;
    this.#rest = entries[Symbol.iterator]() as Iterator<Entry, undefined>;
    this.advance();
  }

  advance(): void {
    this.#skipped = [];
    while ((this.head = this.#rest.next().value) !== undefined && isRepeated(this.head)) this.#skipped.push(this.head);
  }

  remainingEvents(): readonly NodeEvent[] {
    const events = this.#skipped.filter(isEvent);
    for (; this.head !== undefined; this.head = this.#rest.next().value) if (isEvent(this.head)) events.push(this.head);
    return events;
  }
}

export function causalOrder({ entries, calls, responses }: InputStreams<NodeEvent>, effects: Effects) {
  const cursors = Array.from(entries, ([node, own]) => new Cursor(node, own));
  /** How many of `responses` have been produced without a gap. */
  let produced = 0;

  const timeOf = (cursor: Cursor): number => cursor.head?.at ?? Infinity;

  /** The node that has yet to cause this input; undefined if none has. */
  const awaitedNode = ({ record: [input] }: InputEntry): NodeId | undefined => {
    if (input.kind === 'message') return effects.messages.has(input.id) ? undefined : input.from;
    if (input.kind !== 'request' || input.call === null) return undefined;
    while (effects.responded.delete(responses[produced] ?? -1)) produced++;
    return produced < (calls[input.call]?.responsesBefore ?? 0) ? calls[responses[produced] ?? -1]?.node : undefined;
  };
  const isOrphan = ({ record: [input] }: InputEntry): boolean =>
    input.kind === 'message' && effects.exited.has(senderOf(input.id));

  return {
    /** Null at the end. The caller must execute each step before it asks for the next. */
    next(): Step | null {
      let cursor = cursors.reduce((a, b) => (timeOf(b) < timeOf(a) ? b : a));
      for (let depth = 0; ; depth++) {
        const entry = cursor.head;
        if (entry === undefined) return null;
        const awaited = entry.kind === 'input' ? awaitedNode(entry) : undefined;
        if (entry.kind !== 'input' || awaited === undefined) {
          cursor.advance();
          return { node: cursor.node, entry };
        }
        const cause = cursors.find(({ node }) => node === awaited);
        if (cause?.head === undefined || isOrphan(entry) || depth === cursors.length)
          return entry.isLate ? null : { node: awaited, entry: { kind: 'gap', at: entry.at } };
        cursor = cause;
      }
    },
    /** The events that the nodes logged after the steps so far. */
    remainingEvents: (): readonly NodeEvent[] =>
      cursors.flatMap((cursor) => cursor.remainingEvents()).sort((a, b) => a.at - b.at),
  };
}
