/** The events that show a violation: its operations and, for a protocol, the steps that its nodes took for them. */

import type { Finding } from '../../checkers/finding.ts';
import { wentWrong } from '../../src/store/trace.ts';
import { namedIn, operationAbout } from '../format/truncate.ts';
import { shorten, value } from '../format/values.ts';
import { clientNaming, clientsIn } from '../protocols/removals.ts';
import { answeredBy } from '../protocols/responder.ts';
import { foundAtNs } from '../run/evidence.ts';
import { answeringNode, clientOf, describeWrong, isLostUpdate, type Call } from '../run/operations.ts';
import type { ReportSubject } from '../run/subject.ts';
import type { Summary } from '../run/summary.ts';
import { withProcesses } from '../space-time/diagram.ts';
import { thingsIn } from '../space-time/named.ts';
import type { ClusterEvent } from './events.ts';
import type { LogQuery } from './logs.ts';
import { keyIn, namedSteps } from './named-steps.ts';
import type { ProtocolTrace } from './step-text.ts';
import { bodyOf, stepsOf } from './steps.ts';
import { commandEvents } from './commands.ts';
import { followCall, originOf, rareSteps } from './updates.ts';
import { explainedSteps } from './explanations.ts';
import { fieldsOf } from '../../src/core/json.ts';

export type SequenceSubject = Pick<ReportSubject, 'nodes' | 'trace' | 'recording' | 'term'> &
  Partial<Pick<ReportSubject, 'rules'>> & {
    /** What the system's own picture says about the violation. It may name commands that the reason does not. */
    readonly diagnosis?: string;
  };

export interface Evidence {
  /** The operations of the finding, or the violation of a node. */
  readonly anchors: readonly ClusterEvent[];
  /** The most telling first. */
  readonly steps: readonly ClusterEvent[];
  /** The nodes that the trace shows to have taken part; null without such a trace. */
  readonly nodes: ReadonlySet<string> | null;
  /** Nothing later can have caused the violation. */
  readonly untilNs: number;
}

const operationMax = 70;
const reasonMax = 200;
const othersMax = 4;

const endOf = ({ invocation, completion }: Call): number => (completion ?? invocation).time;
const isUpdate = ({ invocation }: Call): boolean => invocation.value !== null && invocation.f !== 'read';

/** Null for servers, whose traffic is no protocol's messages. */
function protocolTrace(
  { recording, nodes, term }: SequenceSubject,
  { calls }: Summary,
  untilNs: number,
): ProtocolTrace | null {
  if (recording === null || recording.test.promise !== undefined) return null;
  const broken = recording.records.findIndex((record) => wentWrong(record) && record.time === untilNs);
  const earlier = recording.records.filter(({ time }, seq) => (broken < 0 ? time <= untilNs : seq <= broken));
  const records = withProcesses(earlier, calls);
  return {
    steps: stepsOf(records),
    nodes,
    termName: term,
    placeName: recording.test.holdings?.place ?? 'place',
    labels: recording.test.holdings?.labels ?? { decided: 'decided', undecided: '' },
    keys: new Set(records.filter(({ kind }) => kind === 'request').map((record) => fieldsOf(bodyOf(record))['key'])),
    withClient: clientNaming(records, calls),
    clients: clientsIn(records),
  };
}

const errorsUntil = ({ trace }: SequenceSubject, toNs: number): LogQuery => ({
  topic: 'end',
  nodes: [...new Set(trace.map(({ node }) => node))],
  fromNs: 0,
  toNs,
});

const nodesOf = (events: readonly ClusterEvent[]): readonly string[] => events.flatMap(({ at }) => at?.node ?? []);

/** One step may concern several updates. */
const onceEach = (steps: readonly ClusterEvent[]): readonly ClusterEvent[] =>
  steps.filter(({ order }, i) => steps.findIndex((other) => other.order === order) === i);

/** `token 5` and `971`. A small number alone could mean anything. */
const subjectsIn = (reason: string): readonly string[] => [
  ...thingsIn(reason).flatMap(({ name, number }) => (name === 'process' ? [] : `${name} ${number}`)),
  ...[...namedIn(reason)].filter((word) => /^\d{2,}$/.test(word)),
];

function commandsNamedIn(reason: string, trace: ProtocolTrace): readonly ClusterEvent[] {
  const key = keyIn(reason, trace);
  const clients = subjectsIn(reason).flatMap((word) => trace.clients.get(Number(word)) ?? []);
  return key === undefined ? [] : commandEvents(trace, key, subjectsIn(reason), clients);
}

function nodeEvidence(subject: SequenceSubject, summary: Summary): Evidence {
  const record = subject.trace.find(wentWrong);
  // A stall may be over long before the run is.
  const foundNs = record?.time ?? foundAtNs(summary.checkers.map(({ verdict }) => verdict));
  const ns = foundNs ?? summary.endNs;
  const trace = protocolTrace(subject, summary, ns);
  const reason =
    record?.kind === 'violation' && typeof record.detail === 'string'
      ? `${record.name}: ${record.detail}`
      : summary.reason;
  const { events = [], state = [] } =
    trace === null
      ? {}
      : namedSteps(`${reason} ${subject.diagnosis ?? ''}`, trace, null, subject.rules?.promises[record?.name ?? '']);
  const commands = trace === null ? [] : commandsNamedIn(reason, trace);
  const event: ClusterEvent = {
    kind: 'violation',
    ns,
    text: `${foundNs === null ? 'Found at the end' : 'Violation'}: ${shorten(reason, reasonMax)}`,
    details: state,
    ...(record === undefined ? { logs: errorsUntil(subject, ns) } : { at: { node: record.node, ns } }),
  };
  const nodes = events.length === 0 || record === undefined ? null : new Set(nodesOf(events));
  return {
    anchors: record?.kind === 'crash' ? [] : [event],
    steps: commands.length > 0 ? [...events.slice(0, 2), ...commands] : events,
    nodes,
    untilNs: ns,
  };
}

function operationEvent(call: Call, finding: Finding, isWrong: boolean, responder: string | null): ClusterEvent {
  const { invocation, completion } = call;
  const node = answeringNode(call);
  const label = operationAbout(call, finding.reason, operationMax, true);
  const error = completion?.error === undefined ? '' : ` (${shorten(completion.error, reasonMax)})`;
  const outcome =
    completion?.type === 'ok'
      ? 'succeeds'
      : `${completion?.type === 'fail' ? 'fails' : 'has an unknown outcome'}${error}`;
  const text = `“${label}” of ${clientOf(call)}${node === null ? '' : ` at ${node}`} ${isWrong ? `${describeWrong(call, finding)}${error}` : outcome}.`;
  const event = { kind: isWrong ? 'violation' : 'operation', ns: endOf(call), text } as const;
  if (node === null) return event;
  return {
    ...event,
    at: { node, ns: invocation.time },
    details: responder === null || responder === node ? [] : [`Answered by ${responder}.`],
    traffic: { node, fromNs: invocation.time, label: 'During it' },
  };
}

/** The finding's other operations, and the updates whose values its sentence names. Updates come before reads. */
function callsBehind(finding: Finding, wrong: Call, { byIndex, calls }: Summary): readonly Call[] {
  const words = namedIn(finding.brief ?? finding.reason);
  const ofKey = calls.filter(
    (call) => isUpdate(call) && call.invocation.key === wrong.invocation.key && call.invocation.time <= endOf(wrong),
  );
  const writers = [...Map.groupBy(ofKey, ({ invocation }) => value(invocation.value))].flatMap(([text, same]) =>
    words.has(text) && same.length === 1 ? same : [],
  );
  const inProof = (finding.arrows ?? []).flatMap(({ from, to }) => [from, to]);
  const others = finding.others.flatMap((index) => byIndex.get(index) ?? []).reverse();
  const updates = others.filter(isUpdate);
  const named = updates.filter((call) => writers.includes(call));
  // A proof about a list needs the append of each element, but the sentence names the one at issue.
  const atIssue = updates.length >= othersMax && named.length > 0 ? named : updates;
  const ranked = new Set([
    ...(updates.length > 0 ? atIssue : writers.slice(-2)),
    ...others.filter((call) => !isUpdate(call)),
    ...inProof.flatMap((index) => byIndex.get(index) ?? []),
  ]);
  return [...ranked].filter((call) => call !== wrong).slice(0, othersMax);
}

/** `finding` is the one that the page leads with. */
export function evidenceOf(finding: Finding | null, summary: Summary, subject: SequenceSubject): Evidence {
  const wrong = summary.byIndex.get(finding?.operation ?? -1);
  if (finding === null || wrong === undefined || finding.unmet !== undefined) return nodeEvidence(subject, summary);
  const calls = [...callsBehind(finding, wrong, summary), wrong];
  const lastNs = Math.max(...calls.map(endOf));
  const untilNs = isLostUpdate(wrong, finding.kind) && lastNs === endOf(wrong) ? summary.endNs : lastNs;
  const trace = protocolTrace(subject, summary, untilNs);
  const reader = answeringNode(
    calls.find((call) => isLostUpdate(wrong, finding.kind) && endOf(call) === lastNs) ?? wrong,
  );
  const followed = calls.map((call) => trace && followCall(call, trace, reader));
  const anchors = calls.map((call, i): ClusterEvent => {
    const event = operationEvent(call, finding, call === wrong, answeredBy(call, summary.stories, subject.term));
    const { traffic: _traffic, details = [], ...rest } = event;
    const own = followed[i] ?? null;
    if (call === wrong && finding.kind === 'no-progress') return { ...event, logs: errorsUntil(subject, lastNs) };
    return own === null
      ? event
      : { ...rest, ns: own.reply?.ns ?? rest.ns, at: own.at, details: [...details, ...own.details] };
  });
  if (trace === null) return { anchors, steps: [], nodes: null, untilNs };
  const reason = finding.brief ?? finding.reason;
  const commands = commandEvents(
    trace,
    wrong.invocation.key ?? '',
    subjectsIn(reason),
    calls.map(clientOf),
    finding.misses,
  );
  const origin = calls.length === 1 && !isUpdate(wrong) ? originOf(wrong, trace) : [];
  const ofUpdates = [...origin, ...followed.flatMap((one) => one?.events ?? [])];
  const rare = rareSteps(trace, reader, Math.min(...calls.map(({ invocation }) => invocation.time)));
  const handling = followed.flatMap((one) => (one === null ? [] : [one.request, one.reply ?? one.request]));
  const handlers = [...new Set([...(reader === null ? [] : [reader]), ...handling.map(({ node }) => node).reverse()])];
  const explained = explainedSteps({ reason, context: wrong.invocation.key ?? '', nodes: handlers, handling }, trace);
  const steps =
    ofUpdates.length + commands.length > 0 || calls.some((call) => call !== wrong && isUpdate(call))
      ? [...commands, ...onceEach([...ofUpdates, ...explained, ...(explained.length > 0 ? [] : rare)])]
      : onceEach([...explained, ...namedSteps(reason, trace, reader).events]);
  const nodes = new Set([...nodesOf([...anchors, ...steps]), ...followed.flatMap((one) => one?.nodes ?? [])]);
  return { anchors, steps, nodes: finding.kind === 'no-progress' ? null : nodes, untilNs };
}
