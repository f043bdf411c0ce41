/** Describes one step of a trace: `gets “append 70” from n1`, `sends “has 70” to n1`. */

import { fieldsOf, type Fields } from '../../../src/core/json.ts';
import type { Json } from '../../../src/history/operation.ts';
import type { TraceRecord } from '../../../src/store/run.ts';
import { plain } from '../../../src/store/transcript/idiom.ts';
import { messagesOf, type Message } from '../../space-time/messages.ts';
import { wholeText } from '../../space-time/payloads.ts';
import { eventText, shorten, value } from '../../format/values.ts';
import { fieldOf, isDecision } from './state.ts';

const textMax = 300;

const briefOf = ({ brief, body }: Pick<Message, 'brief' | 'body'>): string =>
  brief ?? plain.message(body as Parameters<typeof plain.message>[0]).brief;

/** Formats a client's request or reply, without protocol-internal fields. */
function describeClient(detail: Json | undefined): string {
  const text = wholeText(fieldsOf(detail)['body'] ?? null);
  if (text !== null) return text;
  const { type, f, key, value: content = null, error, leader } = fieldsOf(fieldsOf(detail)['body']);
  const parts = [type, f, key, content, error, leader].filter((word) => word !== undefined && word !== null);
  return parts.map((word) => value(word)).join(' ');
}

/**
 * Describes the records from index `from` on, one sentence each. Earlier records supply the labels of delivered
 * messages.
 */
export function describeStep(records: readonly TraceRecord[], from: number): readonly string[] {
  const arrived = new Map<number, Message>();
  for (const message of messagesOf(records)) {
    for (const { seq } of [...message.arrivals, message.lost ?? { seq: -1 }]) arrived.set(seq, message);
  }
  const lines: string[] = [];
  /** The state table shows these too, so they are used only if there is nothing else to say. */
  const states: string[] = [];
  const sent = new Map<string, string[]>();
  const flush = (): void => {
    for (const [brief, to] of sent) lines.push(`sends “${brief}” to ${to.join(', ')}`);
    sent.clear();
  };
  for (const [i, record] of records.slice(from).entries()) {
    const { kind, name, detail = null } = record;
    if (kind === 'send') {
      const brief = briefOf({ brief: record.brief ?? null, body: detail });
      sent.set(brief, [...(sent.get(brief) ?? []), name]);
      continue;
    }
    const field = fieldOf(record);
    if (field !== null) states.push(`${field} is ${value(detail)}`);
    const parts = describeRecord(record, arrived.get(from + i) ?? { brief: null, body: detail });
    if (parts === null) continue;
    flush();
    lines.push(parts);
  }
  flush();
  return (lines.length > 0 ? lines : states).map((line) => shorten(line, textMax));
}

/** `decides n1.3 (fast path)`. */
const describeDecision = ({ name = null, state = null }: Fields): string =>
  `decides ${value(name)} (${typeof state === 'string' ? state : value(state)})`;

/** Null for records that the state table already shows. */
function describeRecord(record: TraceRecord, message: Pick<Message, 'brief' | 'body'>): string | null {
  const { kind, name, detail } = record;
  const more =
    detail === undefined || detail === null || kind === 'file'
      ? ''
      : `: ${typeof detail === 'string' ? detail : value(detail)}`;
  switch (kind) {
    case 'gap':
      return detail === 'begin' ? `the trace leaves out ${name} from here on` : `the trace has ${name} again`;
    case 'deliver':
      return `gets “${briefOf(message)}” from ${name}`;
    case 'drop':
      return `“${briefOf(message)}” to ${name} is lost`;
    case 'timer':
      return `timer ${name} fires`;
    case 'sync':
      return 'its writes are on disk';
    case 'request':
      return `gets “${describeClient(detail)}” from ${name}`;
    case 'reply':
      return `answers ${name} “${describeClient(detail)}”`;
    case 'refuse':
      return `is down and refuses “${describeClient(detail)}” of ${name}`;
    case 'start':
      return 'starts';
    case 'recovery':
      return `reads ${name}${more}`;
    case 'exit':
      return 'goes down';
    case 'crash':
      return `crashes: ${name}${more}`;
    case 'violation':
      return `${name}${more}`;
    case 'held':
    case 'things':
    case 'narrated':
      return null;
    case 'gauge':
      return isDecision(record) ? describeDecision(fieldsOf(detail)) : null;
    default:
      return fieldOf(record) === null ? `${eventText(name)}${more}` : null;
  }
}
