/** Describes the steps of a protocol's nodes. It knows no protocol, and so quotes messages and states as they were recorded. */

import { fieldsOf, isFields, isList, listOf, type Json } from '../../src/core/json.ts';
import type { Holding, TraceRecord } from '../../src/store/run.ts';
import { duration, listed, moment, shorten, value } from '../format/values.ts';
import type { Message } from '../space-time/messages.ts';
import type { ClusterEvent } from './events.ts';
import { bodyOf, earlierSteps, explanationsIn, typeOf, type NodeStep, type StateChange } from './steps.ts';
import { isExplanation, wentWrong } from '../../src/store/trace.ts';
import { naming } from '../space-time/named.ts';

/** The steps of a run, with the system's words for them. */
export interface ProtocolTrace {
  readonly steps: readonly NodeStep[];
  readonly nodes: readonly string[];
  /** What the system calls a term, and a place of its state. */
  readonly termName: string;
  readonly placeName: string;
  /** The system's terms for decided and undecided entries. */
  readonly labels: { readonly decided: string; readonly undecided: string };
  /** The keys of clients' requests. */
  readonly keys: ReadonlySet<Json | undefined>;
  /** Replaces the session in the name of a request by its client. */
  readonly withClient: (what: string) => string;
  /** The client of each session. */
  readonly clients: ReadonlyMap<Json, string>;
}

/** What the violation concerns. Other parts of states and of long messages are left out. */
export interface Focus {
  readonly places: ReadonlySet<string>;
  readonly key?: string | undefined;
  readonly isRelevant: (part: Json) => boolean;
}

export const noFocus: Focus = { places: new Set(), isRelevant: () => false };

const messageMax = 190;
const itemsMax = 3;
const idMin = 1e14;

/** Random ids and signatures keep enough characters to tell them apart. */
export function formatPayload(json: Json, focus: Focus): string {
  if (typeof json === 'number') return json > idMin ? `…${String(json).slice(-4)}` : String(Number(json.toFixed(3)));
  if (typeof json === 'string')
    return /^[\w.]{16,}$/.test(json) && /\d/.test(json) ? `…${json.slice(-4)}` : value(json);
  if (isList(json)) {
    if (json.some((item) => typeof item !== 'object')) {
      const texts = json.map((item) => formatPayload(item, focus));
      return `[${(texts.length > 8 ? [texts[0], '…', ...texts.slice(-5)] : texts).join(' ')}]`;
    }
    const relevant = json.filter(focus.isRelevant);
    const shown = (relevant.length > 0 ? relevant : json).slice(0, itemsMax);
    const more = shown.length < json.length ? ` and ${json.length - shown.length} more` : '';
    return `[${shown.map((item) => formatPayload(item, focus)).join(' ')}${more}]`;
  }
  if (!isFields(json)) return String(json);
  const { type, ...rest } = json;
  // Short fields come first, so that a long one does not push them out.
  const fields = Object.entries(rest)
    .filter(([name]) => !('f' in json && (name === 'session' || name === 'sequence')))
    // Copies of one message may have timestamps that differ by less than a millisecond.
    .map(
      ([name, part]) =>
        `${name} ${typeof part === 'number' && name.endsWith('At') ? Math.floor(part) : formatPayload(part, focus)}`,
    )
    .sort((a, b) => Number(a.length > 30) - Number(b.length > 30));
  return [value(type), fields.length > 0 || type === undefined ? `{${fields.join(', ')}}` : ''].join(' ').trim();
}

export const quote = (body: Json, focus: Focus): string => `“${shorten(formatPayload(body, focus), messageMax)}”`;

export const nodeList = (nodes: Iterable<string>): string =>
  listed([...nodes].sort((a, b) => a.localeCompare(b, 'en', { numeric: true })));

/** One clause for each distinct message: `“vote” to n1 and n2 (lost on the way to n2)`. */
export function describeSent(messages: readonly Message[], focus: Focus): readonly string[] {
  return [...Map.groupBy(messages, ({ body }) => formatPayload(body, focus)).values()].map((same) => {
    const text = quote(same[0]?.body ?? null, focus);
    const receivers = new Set(same.map(({ to }) => to));
    const lost = [...receivers].filter((node) =>
      same.every(({ to, lost: at, arrivals }) => to !== node || (at !== null && arrivals.length === 0)),
    );
    const loss = lost.length === receivers.size ? ' (lost)' : ` (lost on the way to ${nodeList(lost)})`;
    return `${text} to ${nodeList(receivers)}${lost.length === 0 ? '' : loss}`;
  });
}

/** A message that took longer is worth a remark. */
const lateNs = 50e6;

function describeSender({ received, input, ns, isDuplicate, isOvertaken }: NodeStep): string {
  if (received === null) return input?.name ?? 'another node';
  const notes = [
    isDuplicate ? 'a duplicate' : isOvertaken && 'overtaken by a later message',
    ns - received.sent.ns > lateNs && `sent ${duration(ns - received.sent.ns)} earlier`,
  ].filter(Boolean);
  return `${received.from}${notes.length === 0 ? '' : ` (${notes.join('; ')})`}`;
}

function describeSenders(steps: readonly NodeStep[]): string {
  const senders = [...Map.groupBy(steps, describeSender)].map(([sender, { length }]) =>
    length === 1 ? sender : `${sender} (${length} times)`,
  );
  return `${nodeList(senders.slice(0, 2 * itemsMax))}${senders.length > 2 * itemsMax ? ', and more' : ''}`;
}

/** One clause for each distinct message that these steps received. */
export const describeReceived = (steps: readonly NodeStep[], focus: Focus): readonly string[] =>
  [...Map.groupBy(steps, ({ input }) => formatPayload(input?.detail ?? null, focus)).values()].map(
    (same) => `${quote(same[0]?.input?.detail ?? null, focus)} from ${describeSenders(same)}`,
  );

/** The first and the last ones, since those say how an exchange began and what ended it. */
export const fewClauses = (clauses: readonly string[], most = itemsMax): string =>
  (clauses.length <= most + 1
    ? clauses
    : [clauses[0], `[${clauses.length - most} left out]`, ...clauses.slice(1 - most)]
  ).join('; ');

export function describeHeld(held: readonly Holding[], { withClient, termName, labels }: ProtocolTrace): string {
  const texts = Map.groupBy(held, ({ what, round, isDecided }) => {
    const notes = [
      what !== round && (/^\d/.test(round) ? `${termName} ${round}` : round),
      isDecided ? labels.decided : labels.undecided,
    ].filter(Boolean);
    return `“${shorten(withClient(what).replaceAll(/\d{11,}(\d{4})/g, '…$1'), 100)}”${notes.length === 0 ? '' : ` (${notes.join(', ')})`}`;
  });
  const withVoters = [...texts].map(([text, same]) => {
    const voters = same.flatMap(({ by }) => by ?? []);
    return voters.length === 0 ? text : `${text} from ${nodeList(voters)}`;
  });
  return withVoters.join(', ') || 'nothing';
}

/** `Last reported for entry 5: n1 and n2 had …; no report from n3.` */
export function describeState(place: string, state: ReadonlyMap<string, StateChange>, trace: ProtocolTrace): string {
  const groups = Map.groupBy(state.keys(), (node) => {
    const { before = [], after = [] } = state.get(node) ?? {};
    return after.length === 0 && before.length > 0
      ? `${describeHeld(before, trace)} earlier, but no longer`
      : describeHeld(after, trace);
  });
  const clauses = [...groups].map(([text, nodes]) => `${nodeList(nodes)} had ${text}`);
  const others = trace.nodes.filter((node) => !state.has(node));
  return `Last reported for ${trace.placeName} ${place}: ${fewClauses(clauses, 4)}${others.length === 0 ? '' : `; no report from ${nodeList(others)}`}.`;
}

/** What the node held before the change and no longer does. */
export const removedBy = ({ before, after }: StateChange): readonly Holding[] =>
  before.filter(({ what }) => !after.some((one) => one.what === what));

function describeChange(change: StateChange, trace: ProtocolTrace): string {
  const [place, removed] = [`${trace.placeName} ${change.place}`, removedBy(change)];
  if (change.after.length + removed.length === 0) return '';
  if (change.after.length === 0) return `no longer has ${describeHeld(removed, trace)} at ${place}`;
  const now = describeHeld(change.after, trace);
  return removed.length === 0
    ? `now has ${now} at ${place}`
    : `replaces ${describeHeld(removed, trace)} at ${place} with ${now}`;
}

/** Probes that only feed pictures, or repeat the role. */
const unquotedProbes = /(?:^|\/)(?:activities|leader)$/;

function describeRecord(record: TraceRecord, trace: ProtocolTrace, focus: Focus): readonly string[] {
  const { kind, name, detail = null } = record;
  if (kind === 'reply') return [`responds ${quote(bodyOf(record), focus)} to ${name}`];
  if (isExplanation(record)) {
    const isShown = (about: string): boolean =>
      focus.key === undefined || about === focus.key || !trace.keys.has(about);
    return explanationsIn([record])
      .filter(({ about }) => isShown(about))
      .map(({ text }) => text);
  }
  if (kind === 'gauge' && typeof detail === 'number') return [`reports ${name} ${detail}`];
  if (kind !== 'probe' || unquotedProbes.test(name)) return [];
  if (name === 'role') return [`becomes ${value(detail)}`];
  if (name === 'term') return [`is in ${trace.termName} ${value(detail)}`];
  return [`reports “${name}${detail === null ? '' : ` ${shorten(formatPayload(detail, focus), 80)}`}”`];
}

function describeSynced({ detail }: TraceRecord, { key }: Focus): string {
  const writes = listOf(detail).filter((write) => typeof write === 'string');
  const ofKey = key === undefined ? [] : writes.filter(naming(key));
  const shown = (ofKey.length > 0 ? ofKey : writes).map((write) =>
    shorten(write.replaceAll(/\d{11,}(\d{4})/g, '…$1'), 100),
  );
  return shown.length === 0 ? '' : ` (now durable: ${fewClauses(shown)})`;
}

function describeInput(step: NodeStep, focus: Focus): readonly string[] {
  const { input } = step;
  if (input?.kind === 'deliver') return [`receives ${describeReceived([step], focus).join('')}`];
  if (input?.kind === 'request') return [`receives ${quote(bodyOf(input), focus)} from ${input.name}`];
  if (input?.kind === 'timer') return [`handles its timer “${input.name}”`];
  if (input?.kind === 'sync') return [`finishes a disk sync${describeSynced(input, focus)}`];
  return input?.kind === 'start' ? ['starts'] : [];
}

/** How far back the other messages of a quorum are searched. */
const quorumNs = 1e9;

/** The last messages of the same type that the node received before this one. A quorum consists of such. */
export function describeEarlierVotes(step: NodeStep, trace: ProtocolTrace, focus: Focus): readonly string[] {
  const body = step.received?.body ?? null;
  const [type, { key, part }] = [typeOf(body), fieldsOf(body)];
  if (type === '') return [];
  const isAlike = (other: Json): boolean =>
    typeOf(other) === type && fieldsOf(other)['key'] === key && fieldsOf(other)['part'] === part;
  const alike = earlierSteps(trace.steps, step)
    .filter(({ received, ns }) => received !== null && step.ns - ns < quorumNs && isAlike(received.body))
    .slice(0, trace.nodes.length - 1)
    .reverse();
  if (alike[0] === undefined) return [];
  return [
    `Before that, since ${moment(alike[0].ns)}, it had received ${fewClauses(describeReceived(alike, focus), 4)}.`,
  ];
}

export function stepEvent(step: NodeStep, trace: ProtocolTrace, focus: Focus): ClusterEvent {
  const { node, ns, changes, records, sent, sentFirst } = step;
  const relevant = sent.filter(({ body }) => focus.isRelevant(body));
  const describe = (some: readonly (TraceRecord | undefined)[]): readonly string[] => [
    ...new Set(some.flatMap((record) => (record === undefined ? [] : describeRecord(record, trace, focus)))),
  ];
  // A gauge may change many times in one step.
  const ofKind = (wanted: string): readonly TraceRecord[] => [
    ...new Map(records.filter(({ kind }) => kind === wanted).map((record) => [record.name, record])).values(),
  ];
  const explanations = describe(records.filter(isExplanation));
  // An explanation says more than the probe of the same decision.
  const probes = ofKind('probe').filter(
    ({ name, detail }) => !explanationsIn(records).some(({ about }) => about === detail || name === 'block'),
  );
  const sends = (isFirst: boolean): string => {
    const some = (relevant.length > 0 ? relevant : sent).filter(
      (message) => (records.length > 0 && sentFirst.includes(message)) === isFirst,
    );
    return some.length === 0 ? '' : `sends ${fewClauses(describeSent(some, focus), 2)}`;
  };
  const isBroken = records.some(wentWrong);
  const clauses = [
    ...describeInput(step, focus),
    sends(true),
    fewClauses(explanations, 4),
    ...changes
      .filter(({ place }) => focus.places.has(place) || (isBroken && focus.places.size === 0))
      .slice(-2)
      .map((change) => describeChange(change, trace)),
    fewClauses(describe(probes), 4),
    ...describe([ofKind('gauge').find(({ detail }) => typeof detail === 'number')]),
    fewClauses(describe(ofKind('reply')), 2),
    sends(false),
  ].filter(Boolean);
  return {
    kind: 'step',
    ns,
    order: step.index,
    at: { node, ns },
    text: `${node} ${clauses.join('; ') || 'takes a step'}.`,
  };
}
