/** Splits the trace of a protocol into steps: one input at one node, with all that the node did in response. */

import { fieldsOf, isFields, isList, listOf, type Json } from '../../src/core/json.ts';
import type { Holding, TraceRecord } from '../../src/store/run.ts';
import { beginnings, messagesOf, type Message } from '../space-time/messages.ts';
import { isExplanation } from '../../src/store/trace.ts';

/** A change of what a node holds at one place, such as a slot of its log. */
export interface StateChange {
  readonly place: string;
  readonly before: readonly Holding[];
  readonly after: readonly Holding[];
}

export interface NodeStep {
  /** Among all steps. */
  readonly index: number;
  readonly node: string;
  readonly ns: number;
  /** Null in the older part of a long run, whose messages are not read. */
  readonly input: TraceRecord | null;
  readonly received: Message | null;
  /** The step that sent that message. */
  readonly sender: NodeStep | null;
  /** The network had delivered that message before. */
  readonly isDuplicate: boolean;
  /** A message that its sender had sent later arrived before it. */
  readonly isOvertaken: boolean;
  readonly sent: Message[];
  /** Those of `sent` that precede the step's probes. */
  readonly sentFirst: Message[];
  readonly changes: StateChange[];
  /** Replies to clients, probes, and whatever else the node recorded. */
  readonly records: TraceRecord[];
}

const isHolding = (json: Json): json is Holding => typeof fieldsOf(json)['what'] === 'string';

export function stepsOf(records: readonly TraceRecord[]): readonly NodeStep[] {
  const messages = new Map(
    messagesOf(records).flatMap((message) => [message.sent, ...message.arrivals].map(({ seq }) => [seq, message])),
  );
  const senders = new Map<Message | null, NodeStep>();
  const latest = new Map<string, NodeStep>();
  const held = new Map<string, readonly Holding[]>();
  /** By link: when the newest message that has arrived was sent. */
  const newest = new Map<string, number>();
  const steps: NodeStep[] = [];
  for (const [seq, record] of records.entries()) {
    const { node, kind, name, time: ns } = record;
    if (kind === 'drop') continue;
    const message = messages.get(seq) ?? null;
    const input = beginnings.has(kind) ? record : null;
    let step = latest.get(node);
    if (input !== null || step?.ns !== ns) {
      const received = kind === 'deliver' ? message : null;
      const isDuplicate = received !== null && received.arrivals[0]?.seq !== seq;
      const sender = senders.get(received) ?? null;
      const isOvertaken = received !== null && received.sent.ns < (newest.get(`${name} ${node}`) ?? -Infinity);
      if (received !== null && !isOvertaken) newest.set(`${name} ${node}`, received.sent.ns);
      step = {
        index: steps.length,
        node,
        ns,
        input,
        received,
        sender,
        isDuplicate,
        isOvertaken,
        sent: [],
        sentFirst: [],
        changes: [],
        records: [],
      };
      steps.push(step);
      latest.set(node, step);
    }
    if (kind === 'send' && message !== null) {
      step.sent.push(message);
      if (step.records.every((one) => one.kind === 'reply')) step.sentFirst.push(message);
      senders.set(message, step);
    } else if (kind === 'held') {
      const after = listOf(record.detail).filter(isHolding);
      step.changes.push({ place: name, before: held.get(`${node} ${name}`) ?? [], after });
      held.set(`${node} ${name}`, after);
    } else if (input === null) step.records.push(record);
  }
  return steps;
}

/** Whether `test` accepts the value or one inside it. The elements of a list have the name of its field. */
export function contains(json: Json, test: (part: Json, field: string) => boolean, field = ''): boolean {
  if (test(json, field)) return true;
  if (isList(json)) return json.some((item) => contains(item, test, field));
  return isFields(json) && Object.entries(json).some(([name, part]) => contains(part, test, name));
}

export const hasKey = (json: Json, key: string): boolean =>
  contains(json, (part, field) => part === key || field === key);

/** Whether a message or request names keys, and this is none of them. */
export const isOfOtherKey = (json: Json, key = ''): boolean =>
  key !== '' && !hasKey(json, key) && contains(json, (part, field) => field === 'key' && typeof part === 'string');

export const explanationsIn = (
  records: readonly TraceRecord[],
): readonly { readonly about: string; readonly text: string }[] =>
  records.filter(isExplanation).flatMap(({ detail }) => {
    const { about, text } = fieldsOf(detail);
    return typeof about === 'string' && typeof text === 'string' ? [{ about, text }] : [];
  });

/** The outermost `type` in a message; empty if it has none. */
export function typeOf(body: Json): string {
  if (typeof body !== 'object' || body === null) return '';
  const { type } = fieldsOf(body);
  return typeof type === 'string' ? type : (Object.values(body).map(typeOf).find(Boolean) ?? '');
}

/** The body of a client's request, or of the reply to it. */
export const bodyOf = (record: TraceRecord | null | undefined): Json => fieldsOf(record?.detail)['body'] ?? null;

/** The steps of the same node since it last started, the latest first. */
export function earlierSteps(steps: readonly NodeStep[], { index, node }: NodeStep): readonly NodeStep[] {
  const own = steps.slice(0, index + 1).filter((step) => step.node === node);
  return own
    .slice(
      Math.max(
        0,
        own.findLastIndex(({ input }) => input?.kind === 'start'),
      ),
      -1,
    )
    .reverse();
}

/** Each node's last change of a place, up to the given step. */
export function stateAfter(
  steps: readonly NodeStep[],
  { index }: NodeStep,
  place: string,
): ReadonlyMap<string, StateChange> {
  return new Map(
    steps
      .slice(0, index + 1)
      .flatMap(({ node, changes }) => changes.filter((one) => one.place === place).map((change) => [node, change])),
  );
}
