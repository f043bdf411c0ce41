/**
 * Reconstructs protocol messages sent over reliable FIFO channels (`systems/parts/channels.ts`). A packet that was lost
 * and retransmitted counts as one message that took longer.
 */

import { fieldsOf, isList, type Json } from '../../src/core/json.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { beginnings } from './messages.ts';
import type { Moment } from '../diagram/moment.ts';

export interface ChannelMessage {
  readonly from: string;
  readonly to: string;
  /** Its sequence number on this channel. */
  readonly number: number;
  readonly body: Json;
  /** A short label; null if the trace has none. */
  readonly brief: string | null;
  readonly sent: Moment;
  /** Null if it had not arrived when the trace ended. */
  readonly received: Moment | null;
}

type Open = { -readonly [Field in keyof ChannelMessage]: ChannelMessage[Field] };

/** All messages from one node to another by sequence number, and those that have not arrived yet. */
interface Link {
  readonly all: Map<number, Open>;
  readonly waiting: Set<Open>;
}

interface Packet {
  /** The number of the first of `messages`. */
  readonly first: number;
  readonly messages: readonly Json[];
}

function packetIn({ detail }: TraceRecord): Packet | null {
  const { first, messages } = fieldsOf(detail);
  return typeof first === 'number' && messages !== undefined && isList(messages) ? { first, messages } : null;
}

/** The receiver's cumulative acknowledgement, as sent while it handled a packet. */
function confirmedIn(turn: readonly TraceRecord[]): number {
  const all = turn.flatMap(({ kind, detail }) => (kind === 'send' ? [fieldsOf(detail)['confirmed']] : []));
  return Math.max(0, ...all.filter((one) => typeof one === 'number'));
}

/** The record at `seq`, and what its node did before its next event. */
function turnAt(records: readonly TraceRecord[], seq: number): readonly TraceRecord[] {
  let end = seq + 1;
  const node = records[seq]?.node;
  while (records[end]?.node === node && !beginnings.has(records[end]?.kind ?? '')) end++;
  return records.slice(seq, end);
}

/** In the order in which they were sent. Empty for protocols without such channels. */
export function channelMessagesIn(records: readonly TraceRecord[]): readonly ChannelMessage[] {
  const links = new Map<string, Link>();
  const linkOf = (from: string, to: string): Link => {
    const key = JSON.stringify([from, to]);
    return links.getOrInsertComputed(key, () => ({ all: new Map(), waiting: new Set() }));
  };
  const isOrdered = !actsOutOfOrder(records);
  for (const [seq, record] of records.entries()) {
    const packet = packetIn(record);
    if (packet === null) continue;
    const { kind, node, name, time: ns, brief = null } = record;
    const numbered = packet.messages.map((body, i) => ({ body, number: packet.first + i }));
    if (kind === 'send') {
      const link = linkOf(node, name);
      for (const { body, number } of numbered) {
        if (link.all.has(number)) continue;
        const label = packet.messages.length === 1 ? brief : null;
        const message = { from: node, to: name, number, body, brief: label, sent: { seq, ns }, received: null };
        link.all.set(number, message);
        link.waiting.add(message);
      }
    } else if (kind === 'deliver') {
      const link = linkOf(name, node);
      const confirmed = confirmedIn(turnAt(records, seq));
      const own = new Set(numbered.map((one) => one.number));
      for (const message of link.waiting) {
        if (isOrdered ? message.number >= confirmed : !own.has(message.number)) continue;
        message.received = { seq, ns };
        link.waiting.delete(message);
      }
    }
  }
  return [...links.values()].flatMap((link) => [...link.all.values()]).sort((a, b) => a.sent.seq - b.sent.seq);
}

/**
 * Whether a node ever acted on a packet, beyond acknowledging it, while an earlier one was missing. If so, the channels
 * are not FIFO.
 */
const actsOutOfOrder = (records: readonly TraceRecord[]): boolean =>
  records.some((record, seq) => {
    const packet = record.kind === 'deliver' ? packetIn(record) : null;
    if (packet === null) return false;
    const [, ...done] = turnAt(records, seq);
    return (
      packet.first > confirmedIn(done) - 1 &&
      done.some(({ kind, detail }) => kind === 'probe' || (kind === 'send' && !('confirmed' in fieldsOf(detail))))
    );
  });
