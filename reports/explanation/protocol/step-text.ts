/** Describes a step of a protocol in one sentence. It knows no protocol, and so uses the system's own words for messages and states. */

import { fieldsOf, isFields, jsonText, listOf, textOf, type Json } from '../../../src/core/json.ts';
import type { Holding, TraceRecord } from '../../../src/store/run.ts';
import { wentWrong } from '../../../src/store/trace.ts';
import { duration, shorten, value } from '../../format/values.ts';
import type { Message } from '../../space-time/messages.ts';
import { naming, wordsIn } from '../../space-time/named.ts';
import type { Candidate } from '../evidence.ts';
import {
  bodyOf,
  causeOf,
  chainTo,
  earlierSteps,
  nearMax,
  quorumOf,
  removedBy,
  typeOf,
  type NodeStep,
  type StateChange,
} from '../graph.ts';
import { firstWords, labelOf, nodeList, plainText, wordCount } from '../wording.ts';
import { isOfOtherKey, type Focus, type ProtocolTrace } from './focus.ts';

/** Clauses are added while the sentence stays within this. */
const wordsMax = 20;
const joinedWordsMax = 28;
const quoteWordsMax = 11;
const payloadMax = 300;
const detailsMax = 8;
/** A message that took longer is worth a remark. */
const lateNs = 100e6;

const quote = (text: string): string => `“${firstWords(plainText(text), quoteWordsMax)}”`;

/** The fields of a payload that are plain values, at any depth: `term 3`. */
function plainFields(json: Json): readonly string[] {
  return Object.entries(fieldsOf(json)).flatMap(([name, part]) => {
    if (['type', 'session', 'sequence'].includes(name)) return [];
    if (isFields(part)) return plainFields(part);
    return part === null || listOf(part).some((item) => typeof item === 'object')
      ? []
      : `${name === 'key' || name === 'f' ? '' : `${name} `}${value(part)}`;
  });
}

/** A system without its own summaries gets the type of a message as one, which says too little. */
function summaryOf({ body, brief = null }: Pick<Message, 'body'> & Partial<Message>): string {
  const type = typeOf(body);
  if (brief !== null && brief !== type && !brief.startsWith('{')) return brief;
  return `${type} ${plainFields(body).join(', ')}`.trim() || value(body);
}

/** `vote` for `vote? 5:2, t3`. */
const nameOf = (message: Message): string => typeOf(message.body) || (wordsIn(summaryOf(message))[0] ?? 'message');

export const messageDetails = (received: readonly NodeStep[], sent: readonly Message[]): readonly string[] =>
  [
    ...received.slice(-detailsMax).map(({ input }) => `from ${input?.name}: ${jsonText(input?.detail ?? null)}`),
    ...[...Map.groupBy(sent, ({ content }) => content)]
      .slice(0, detailsMax)
      .map(([content, same]) => `to ${nodeList(same.map(({ to }) => to))}: ${content}`),
  ].map((line) => shorten(line, payloadMax));

function describeHeld(held: readonly Holding[], { termName }: ProtocolTrace): string {
  const texts = Map.groupBy(held, ({ what, round }) => {
    // Each command of a batch ends with its session and sequence number.
    const [first = '', ...others] = what.split(/ \(\d+\.\d+\)(?:, |$)/).filter(Boolean);
    const whole = [first, ...others].join(', ');
    const command =
      others.length === 0 || wordCount(whole) <= quoteWordsMax
        ? quote(whole)
        : `a batch of ${others.length + 1} that begins with ${quote(first)}`;
    return what === round || round === '' ? command : `${command} (${/^\d/.test(round) ? `${termName} ` : ''}${round})`;
  });
  const withVoters = [...texts].map(([text, same]) => {
    const voters = same.flatMap(({ by }) => by ?? []);
    return voters.length === 0 ? text : `${text} from ${nodeList(voters)}`;
  });
  return withVoters.join(', ') || 'nothing';
}

/** What each node last reported for a place, up to a step. */
export function describeState(place: string, last: NodeStep, trace: ProtocolTrace): readonly string[] {
  const state = new Map(
    trace.steps.flatMap(({ seq, node, changes }) =>
      changes.filter((one) => one.place === place && seq <= last.seq).map(({ after }) => [node, after] as const),
    ),
  );
  return [...Map.groupBy(state.keys(), (node) => describeHeld(state.get(node) ?? [], trace))].map(
    ([text, nodes]) => `${trace.placeName} ${place} at ${nodeList(nodes)}: ${text}`,
  );
}

function describeChange(change: StateChange, trace: ProtocolTrace): string {
  const { after } = change;
  const [place, removed] = [`${trace.placeName} ${change.place}`, removedBy(change)];
  if (after.length === 0)
    return removed.length === 0 ? '' : `drops ${place}, which was ${describeHeld(removed, trace)}`;
  const status = after.some(({ isDecided }) => isDecided) ? trace.labels.decided : trace.labels.undecided;
  const now = `${describeHeld(after, trace)}${status && `, ${status}`}`;
  return removed.length === 0
    ? `has ${place}: ${now}`
    : `replaces ${describeHeld(removed, trace)} at ${place} with ${now}`;
}

/** Other probes report a state, or only feed pictures. */
export const isEventProbe = ({ kind, name }: TraceRecord): boolean =>
  kind === 'probe' && !/(?:^|\/)(?:role|term|leader|activities|block)$/.test(name);

export const probeOf = ({ records }: NodeStep, wanted: string): Json | undefined =>
  records.findLast(({ kind, name }) => kind === 'probe' && name === wanted)?.detail;

function describeRole(step: NodeStep, { termName }: ProtocolTrace): string {
  const [role, term] = [probeOf(step, 'role'), probeOf(step, 'term')];
  if (role === undefined) return term === undefined ? '' : `enters ${termName} ${value(term)}`;
  return `becomes ${value(role)}${term === undefined ? '' : ` in ${termName} ${value(term)}`}`;
}

function describeReports({ records }: NodeStep): string {
  const reports = records.filter(
    (record) => isEventProbe(record) || (record.kind === 'gauge' && typeof record.detail === 'number'),
  );
  const texts = new Map(
    reports.map(({ name, detail = null }) => [name, quote(detail === null ? name : `${name} ${value(detail)}`)]),
  );
  return texts.size === 0 ? '' : `reports ${[...texts.values()].slice(0, 2).join(', ')}`;
}

function remarkOn({ received, ns, isDuplicate, isOvertaken }: NodeStep): string {
  const ageNs = ns - (received?.sent.ns ?? ns);
  const remarks = [
    isDuplicate ? 'duplicated by the network' : isOvertaken && 'out of order',
    ageNs > lateNs && `${duration(ageNs)} old`,
  ].filter(Boolean);
  return remarks.length === 0 ? '' : ` (${remarks.join(', ')})`;
}

function describeInput(step: NodeStep, { keys }: Focus): string {
  const { input, received } = step;
  if (input?.kind === 'deliver')
    return `gets ${quote(summaryOf(received ?? { body: input.detail ?? null }))} from ${input.name}${remarkOn(step)}`;
  if (input?.kind === 'request')
    return `gets ${quote(summaryOf({ body: bodyOf(input) }).replaceAll(/,(?: value)?/g, ''))} from ${input.name}`;
  if (input?.kind === 'timer') return /^\d+$/.test(input.name) ? 'a timer fires' : `timer ${quote(input.name)} fires`;
  if (input?.kind !== 'sync') return input?.kind === 'start' ? 'starts' : '';
  const writes = listOf(input.detail).map((write) => textOf(write));
  const ofKeys = writes.filter((write) => keys.some((key) => naming(key)(write)));
  const shown = ofKeys.length > 0 ? ofKeys.slice(-1) : writes;
  // The change of state says more than half of a value that the trace has abbreviated already.
  const isLong = step.changes.length > 0 && wordCount(shown.join(' ')) > quoteWordsMax;
  const texts = shown.map((write) => (isLong && write.includes('…') ? write.replace(/ = .*/, '') : write));
  return `syncs ${firstWords(texts.join(', '), quoteWordsMax) || 'its disk'}`;
}

/** Whether the node responds to a client in a step that is about a place at issue, and leaves that place undecided. */
export const respondsUndecided = (
  { records, changes, decisions }: NodeStep,
  { placeName }: ProtocolTrace,
  { places }: Focus,
): boolean =>
  records.some(({ kind }) => kind === 'reply') &&
  changes.some(
    ({ place, after }) =>
      places.has(place) &&
      after.length > 0 &&
      after.every(({ isDecided }) => !isDecided) &&
      decisions.some(({ about }) => about === `${placeName} ${place}`),
  );

/** `sent` are copies of one message. */
function describeOutput(
  { input, records, changes, decisions }: NodeStep,
  sent: readonly Message[],
  { nodes, hasDisk }: ProtocolTrace,
): string {
  const [message] = sent;
  const reply = records.find(({ kind }) => kind === 'reply');
  if (reply !== undefined && (message === undefined || records.some(wentWrong)))
    return `responds ${quote(summaryOf({ body: bodyOf(reply) }))} to ${reply.name}`;
  if (message === undefined) return '';
  const receivers = new Set(sent.map(({ to }) => to));
  const text = `${quote(summaryOf(message))}${sent.every(({ lost, arrivals }) => lost !== null && arrivals.length === 0) ? ' (lost)' : ''}`;
  if (receivers.size === 1 && receivers.has(input?.name ?? ''))
    return `replies ${text}${hasDisk && changes.length + decisions.length > 0 ? ' in the same step' : ''}`;
  return `sends ${text} to ${receivers.size > 1 && receivers.size >= nodes.length - 1 ? 'all' : nodeList(receivers)}`;
}

/** Of those that concern no other key or place: the ones that name a value at issue, or else are about the subject, or else any. */
function describeDecisions(
  { decisions }: NodeStep,
  trace: ProtocolTrace,
  { topics, keys, places, valueTests }: Focus,
): readonly string[] {
  const isOfOther = (about: string): boolean =>
    (keys.length > 0 && trace.keys.has(about)) ||
    (places.size > 0 && decisions.length > 1 && about.startsWith(`${trace.placeName} `));
  const possible = decisions.filter(({ about }) => topics.has(about) || !isOfOther(about));
  const own = possible.filter(({ about }) => topics.has(about));
  const withValues = valueTests.flatMap((isIn) => own.find(({ text }) => isIn(text)) ?? []);
  const best = own.length > 2 && withValues.length > 0 ? own.filter((one) => withValues.includes(one)) : own;
  const texts = [...Map.groupBy(best.length > 0 ? best : possible, ({ text }) => text)].map(([text, { length }]) =>
    length === 1 ? text : `${text} (${length} times)`,
  );
  return texts.filter((_, i) => i === 0 || i >= texts.length - 2);
}

/** The input of a step that has a decision, if it is unusual or has a value. */
function describeTrigger(step: NodeStep, input: string): string {
  if (step.input?.kind === 'timer') return `on its timer ${quote(step.input.name)}`;
  if (step.input?.kind === 'sync') return input.includes('=') ? `after it ${input}` : '';
  return remarkOn(step) !== '' || step.records.some(wentWrong) ? `when it ${input}` : '';
}

/** If a decision names peers whose last responses are of an earlier term than the node's own messages: those terms. Otherwise empty. */
function describeOldResponses(
  step: NodeStep,
  decisions: readonly string[],
  { termName }: ProtocolTrace,
  { keys }: Focus,
): string {
  const termOf = (message?: Message | null): number => Number(fieldsOf(message?.body)[termName]);
  const hasTerm = (message: Message | null): boolean =>
    termOf(message) >= 0 && !isOfOtherKey(message?.body ?? null, keys);
  const recent = [step, ...earlierSteps(step, nearMax)];
  const ownTerm = termOf(recent.flatMap(({ sent }) => sent).find(hasTerm));
  const byPeer = Map.groupBy(
    recent.filter(({ received }) => hasTerm(received)),
    ({ received }) => received?.from ?? '',
  );
  const old = [...byPeer].flatMap(([peer, [last]]) => {
    const isResponse = chainTo(last, 3).some(({ node, received }) => node === peer && received?.from === step.node);
    const term = termOf(last?.received);
    return isResponse && term < ownTerm && decisions.some(naming(peer)) ? [{ peer, term }] : [];
  });
  const parts = [...Map.groupBy(old, ({ term }) => term)].map(
    ([term, same]) => `${nodeList(same.map(({ peer }) => peer))} last responded in ${termName} ${term}`,
  );
  return parts.join(', ');
}

/** Joins clauses to sentences, and begins another where one would get long. */
const sentencesOf = (clauses: readonly string[], subordinate: string): readonly string[] =>
  clauses.reduce<readonly string[]>((all, clause) => {
    const joined = `${all.at(-1)}${clause === subordinate ? ',' : ';'} ${clause}`;
    return all.length > 0 && wordCount(joined) <= joinedWordsMax ? all.with(-1, joined) : [...all, clause];
  }, []);

/** The `needed` clauses, and as many of the `optional` ones as fit. */
const fitting = (needed: readonly string[], optional: readonly string[], most: number): readonly string[] =>
  optional.reduce(
    (kept, clause) =>
      kept.includes(clause) || wordCount([...kept, clause].join(' ')) > most ? kept : [...kept, clause],
    needed,
  );

/**
 * A node's decisions come first, and long ones have a row each. Without a decision, the sentence goes from the input to
 * the output. Of several messages that it sent, it quotes the `preferred` one. Empty if the step did nothing.
 */
export function stepCandidate(
  step: NodeStep,
  trace: ProtocolTrace,
  focus: Focus,
  preferred?: Message,
): readonly Candidate[] {
  const { node, ns, seq, received } = step;
  const message =
    preferred ??
    step.sent.find(({ body }) => focus.isRelevant(body)) ??
    step.sent.find(({ body }) => typeOf(body) !== '') ??
    step.sent[0];
  const sent = step.sent.filter((one) => message !== undefined && summaryOf(one) === summaryOf(message));
  const changed = step.changes.findLast(
    ({ place, before, after }) => focus.places.has(place) && before.length + after.length > 0,
  );
  const decisions = describeDecisions(step, trace, focus);
  const terms = describeOldResponses(step, decisions, trace, focus);
  const response = respondsUndecided(step, trace, focus)
    ? `in the same step ${[describeReports(step), describeOutput(step, [], trace)].filter(Boolean).join(' and ')}`
    : '';
  const change = changed === undefined ? '' : describeChange(changed, trace);
  const [input, output] = [describeInput(step, focus), describeOutput(step, sent, trace)];
  const [role, reports, trigger] = [
    describeRole(step, trace),
    describeReports(step),
    input && describeTrigger(step, input),
  ];
  const isReply = sent.length === 1 && message?.to === received?.from;
  const isBroken = step.records.some(wentWrong);
  const isChangeNeeded = changed !== undefined && (isBroken || removedBy(changed).length > 0);
  const most = isBroken ? joinedWordsMax : wordsMax;
  const [inOrder, kept] =
    decisions.length === 0
      ? [
          [input, role, change, reports, output],
          fitting([input, change, isReply || preferred !== undefined ? output : ''], [role, output, reports], most),
        ]
      : [
          [...decisions, trigger, terms, change, response || output],
          fitting([...decisions, terms, response, isChangeNeeded ? change : ''], [trigger, change, output], most),
        ];
  const cause = step.input?.kind === 'sync' ? causeOf(step, message?.to) : null;
  const quorum = quorumOf(step)
    .filter((one) => one === step || decisions.length > 0 || role !== '')
    .reverse();
  const action = message === undefined ? received && `gets ${nameOf(received)}` : `sends ${nameOf(message)}`;
  const label = decisions.length > 0 ? null : change === '' ? role.replace(/ in .*/, '') || action : labelOf(change);
  const details = [
    ...[...step.decisions.slice(0, detailsMax).map(({ text }) => text), input, role, change, reports].filter(
      (clause) => clause !== '' && (!kept.includes(clause) || wordCount(clause) > joinedWordsMax),
    ),
    ...messageDetails(quorum, step.sent),
  ];
  return sentencesOf(
    inOrder.filter((clause) => clause !== '' && kept.includes(clause)),
    trigger,
  ).map((text, i, { length }) => ({
    kind: 'step',
    node,
    ns,
    seq: seq + i / length,
    label: label ?? labelOf(text),
    text,
    isDecision: decisions.some((decision) => text.includes(decision)),
    sent: i === length - 1 ? sent : [],
    received: i === 0 ? [...quorum, cause].flatMap((one) => one?.received ?? []) : [],
    details: i === 0 ? details : [],
  }));
}

/** The sender's last message about the subject before the one that `step` receives, if no copy of it has arrived. */
export function overtakenBy(step: NodeStep | undefined, { steps }: ProtocolTrace, focus: Focus): readonly Candidate[] {
  const later = step?.received ?? null;
  // A later message about the subject may replace the earlier one.
  if (later === null || focus.isRelevant(later.body)) return [];
  const earlier = steps
    .flatMap(({ sent }) => sent)
    .filter(
      ({ from, to, sent, body }) =>
        from === later.from && to === later.to && sent.seq < later.sent.seq && focus.isRelevant(body),
    );
  const last = earlier.at(-1);
  if (last === undefined || earlier.some(({ content, arrivals }) => content === last.content && arrivals.length > 0))
    return [];
  const fate = last.lost === null ? 'is still on its way' : 'is lost';
  return [
    {
      kind: 'step',
      node: last.from,
      ...last.sent,
      label: `sends ${nameOf(last)}`,
      text: `sends ${quote(summaryOf(last))} to ${last.to}; it ${fate}, and the later ${quote(summaryOf(later))} arrives without it`,
      sent: [last],
      details: messageDetails([], [last]),
    },
  ];
}

/** Each step quotes the message that another of them receives. */
export const stepCandidates = (
  steps: readonly (NodeStep | undefined)[],
  trace: ProtocolTrace,
  focus: Focus,
): readonly Candidate[] =>
  steps.flatMap((step) =>
    step === undefined
      ? []
      : stepCandidate(step, trace, focus, steps.find((other) => other?.sender === step)?.received ?? undefined),
  );
