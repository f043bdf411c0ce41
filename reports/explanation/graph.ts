/**
 * The graph of a trace. A step is one input at one node, with all that the node did in response. Its edges lead to the
 * node's previous step, and to the step that sent its message.
 */

import { fieldsOf, listOf, textOf, type Json } from '../../src/core/json.ts';
import type { Holding, TraceRecord } from '../../src/store/run.ts';
import { beginnings, messagesOf, type Message } from '../space-time/messages.ts';
import { isExplanation } from '../../src/store/trace.ts';

/** A change of what a node holds at one place, such as a slot of its log. */
export interface StateChange {
  readonly place: string;
  readonly before: readonly Holding[];
  readonly after: readonly Holding[];
}

export interface Decision {
  readonly about: string;
  readonly text: string;
}

export interface NodeStep {
  /** The position of its first record in the trace. */
  readonly seq: number;
  readonly node: string;
  readonly ns: number;
  /** Null in the older part of a long run, whose messages are not read. */
  readonly input: TraceRecord | null;
  readonly received: Message | null;
  /** The step that sent that message. */
  readonly sender: NodeStep | null;
  readonly previous: NodeStep | null;
  /** How often the node had started. */
  readonly starts: number;
  /** The network had delivered that message before. */
  readonly isDuplicate: boolean;
  /** A message that its sender had sent later arrived before it. */
  readonly isOvertaken: boolean;
  readonly sent: Message[];
  /** From `env.explain`. */
  readonly decisions: Decision[];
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
    if (kind === 'drop' || kind === 'refuse') continue;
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
        seq,
        node,
        ns,
        input,
        received,
        sender,
        previous: step ?? null,
        starts: (step?.starts ?? 0) + Number(kind === 'start'),
        isDuplicate,
        isOvertaken,
        sent: [],
        decisions: [],
        changes: [],
        records: [],
      };
      steps.push(step);
      latest.set(node, step);
    }
    if (kind === 'send' && message !== null) {
      step.sent.push(message);
      senders.set(message, step);
    } else if (kind === 'held') {
      const after = listOf(record.detail).filter(isHolding);
      step.changes.push({ place: name, before: held.get(`${node} ${name}`) ?? [], after });
      held.set(`${node} ${name}`, after);
    } else if (isExplanation(record)) {
      const { about, text } = fieldsOf(record.detail);
      step.decisions.push({ about: textOf(about), text: textOf(text) });
    } else if (input === null) step.records.push(record);
  }
  return steps;
}

/** The outermost `type` in a message; empty if it has none. */
export function typeOf(body: Json): string {
  if (typeof body !== 'object' || body === null) return '';
  const { type } = fieldsOf(body);
  return typeof type === 'string' ? type : (Object.values(body).map(typeOf).find(Boolean) ?? '');
}

/** The body of a client's request, or of the reply to it. */
export const bodyOf = (record: TraceRecord | null | undefined): Json => fieldsOf(record?.detail)['body'] ?? null;

/** What the node held before the change and no longer does. */
export const removedBy = ({ before, after }: StateChange): readonly Holding[] =>
  before.filter(({ what }) => !after.some((one) => one.what === what));

/** The node's last steps since it started, the latest first. */
export function earlierSteps({ previous, starts }: NodeStep, most: number): readonly NodeStep[] {
  const steps: NodeStep[] = [];
  for (let step = previous; step?.starts === starts && steps.length < most; step = step.previous) steps.push(step);
  return steps;
}

/** How many of a node's steps are searched for the request of a sync, and for the messages of a quorum. */
export const nearMax = 60;
const quorumNs = 1e9;

/**
 * The step that led to this one; null for a timer or a client's request. The trace does not say which step asked for a
 * sync. If the node then responds to `peer`, it was most likely the last message of that peer that got no response.
 */
export function causeOf(step: NodeStep, peer = ''): NodeStep | null {
  // A program may go on working long after its input.
  if (step.input === null) return earlierSteps(step, nearMax).find(({ input }) => input !== null) ?? null;
  if (step.input.kind !== 'sync') return step.sender;
  const near = earlierSteps(step, nearMax).filter(({ input }) => input?.kind !== 'sync');
  const { key } = fieldsOf(step.sent.find(({ to }) => to === peer)?.body);
  const isBroadcast = step.sent.some(
    (one, i) => i > 0 && one.to !== step.sent[0]?.to && one.content === step.sent[0]?.content,
  );
  const isUnanswered = ({ input, sent }: NodeStep): boolean =>
    input?.name === peer &&
    sent.every(({ to }) => to !== peer) &&
    (key === undefined || fieldsOf(input.detail)['key'] === key);
  return (
    (isBroadcast ? undefined : near.find(isUnanswered)) ??
    near.find(
      ({ input, changes, decisions, records }) =>
        input?.kind === 'request' || changes.length + decisions.length + records.length > 0,
    ) ??
    near[0] ??
    null
  );
}

/** The step, its cause, the cause of that, and so on. `peer` got its response. */
export function chainTo(last: NodeStep | undefined, most: number, peer = last?.sent[0]?.to): readonly NodeStep[] {
  if (last === undefined || most === 0) return [];
  return [last, ...chainTo(causeOf(last, peer) ?? undefined, most - 1, last.node)];
}

/** The step, and the last one in which the node received a message of the same type from each other peer. */
export function quorumOf(step: NodeStep): readonly NodeStep[] {
  const kindOf = ({ received }: NodeStep): string =>
    JSON.stringify([typeOf(received?.body ?? null), fieldsOf(received?.body)['key'], fieldsOf(received?.body)['part']]);
  const alike = [step, ...earlierSteps(step, nearMax)].filter(
    (other) => other.received !== null && step.ns - other.ns < quorumNs && kindOf(other) === kindOf(step),
  );
  return [...Map.groupBy(alike, ({ received }) => received?.from).values()].flatMap((same) => same.slice(0, 1));
}
