/** A run as a transcript: every event that changes something, in fixed columns, with clients and faults among them. */

import type { ClusterState, Json, NodeId, NodeView } from '../../../definitions/protocol.ts';
import { formatPrimitiveFault } from '../../../../nemesis/target/primitive-faults.ts';
import { truncateText } from '../../../../reports/format/truncate.ts';
import { describeOrigin } from '../../../../reports/program/origins.ts';
import { followSessions } from '../../../../reports/space-time/no-sessions.ts';
import { wholeText as saidIn } from '../../../../reports/space-time/payloads.ts';
import { count, operation as operationSentence, value as describeValue } from '../../../../reports/format/values.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { fieldsOf } from '../../../core/json.ts';
import { isTestCommand } from '../../../core/tests-workload.ts';
import type { Operation } from '../../../history/operation.ts';
import { machinesOf, type RunPlan } from '../../../store/plan.ts';
import { idiomOf, nothingSeen } from '../../../store/transcript/idiom.ts';
import { observer, type Stamp } from '../../../store/transcript/observer.ts';
import { transcript, type Kind, type Line, type Transcript } from '../../../store/transcript/transcript.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { traceRecords } from '../../../runner/store/trace-record.ts';
import type { TraceRecord } from '../../../store/run.ts';
import { simulate, type SimulateOptions } from '../execute/simulate.ts';

/** Simulates the plan, which must be listed, and records its transcript. */
export async function runTranscript(
  plan: RunPlan,
  underTest: SystemUnderTest,
  { anew }: Pick<SimulateOptions, 'anew'> = {},
) {
  const idiom = idiomOf(underTest.system);
  const machines = machinesOf(plan);
  const entries: (Line | 'fold')[] = [];
  const { up, probes, follow } = followNodes();
  const paused = new Set<NodeId>();
  let nodes: ClusterState | null = null;
  let nowMs = 0;
  const trace = wholeTrace(underTest);

  const view = (node: NodeId): NodeView =>
    nodes === null || !up.has(node)
      ? nothingSeen
      : idiom.look({ state: nodes.node(node), probes: probes.get(node) ?? new Map(), disk: nodes.disk(node) });
  const roleOf = (who: string): string => {
    if (!machines.includes(who)) return '';
    if (!up.has(who)) return '†';
    if (paused.has(who)) return '‖';
    const { role } = view(who);
    return role === null ? '·' : idiom.glyph(role);
  };
  const stamp = (who: string): Stamp => ({ atMs: nowMs, role: roleOf(who), term: view(who).term });
  /** The transcript ends at the first violation; the rest is only the shutdown of the run. */
  let isOver = false;
  const note = (who: string, kind: Kind, text: string, as: Stamp = stamp(who)): void => {
    if (isOver) return;
    entries.push({ who, ...as, kind, text });
    isOver = kind === '⚡';
  };
  const fold = (): unknown => isOver || entries.push('fold');
  const quotes = makeQuotes();
  const saysNoSessions = followSessions();
  const seen = observer({ idiom, view, stamp, write: note, fold, answer: answerText, quote: quotes.quote });
  const writeLine = (who: string, kind: Kind, text: string): void => {
    seen.settle();
    note(who, kind, text);
  };

  const answers = makeAnswers(stamp);
  const calls = new Map<Operation['process'], Operation>();
  const onClient = (operation: Operation): void => {
    const { process, type } = operation;
    if (type === 'invoke') calls.set(process, operation);
    writeLine(`p${process}`, type === 'invoke' ? '?' : '.', clientText(calls.get(process) ?? operation, operation));
  };
  const onFault = ({ f, value }: Operation): void => {
    if (f === 'heal') {
      paused.clear();
      writeLine('', '~', 'everything is healed');
      return;
    }
    const { course } = plan;
    const id = (value as { readonly id?: unknown } | null)?.id;
    const fault = course.kind === 'listed' && typeof id === 'number' ? course.faults[id] : undefined;
    if (fault === undefined) return;
    const begins = f.startsWith('start-');
    if (fault.kind === 'pause' && !('perEventMs' in fault)) {
      writeLine(fault.node, begins ? '‖' : '▸', begins ? 'stands still' : 'goes on');
      if (begins) paused.add(fault.node);
      else paused.delete(fault.node);
      return;
    }
    writeLine('', begins ? '≁' : '~', `${formatPrimitiveFault(fault, plan.nodes)}${begins ? '' : ': over'}`);
  };

  const outcome = await simulate(plan, underTest, {
    ...omitUndefined({ anew }),
    trace: 'full',
    onNodes(state) {
      nodes = state;
    },
    onStep: seen.settle,
    onEvent(event, atMs) {
      nowMs = atMs;
      trace.add(event, atMs);
      follow(event);
      quotes.observe(event);
      if (saysNoSessions(event)) return;
      if (!isOver) answers.event(event, atMs);
      seen.event(event);
      if (isOfThread(event))
        writeLine(event.node, '!', `${event.name}, for ${event.origin?.client}`.replaceAll('process ', 'p'));
      // Node events from before the test's start arrive together, so write each one out separately.
      if (atMs <= 0) seen.settle();
    },
    onOperation(operation) {
      nowMs = operation.time / 1e6;
      if (operation.process !== 'nemesis') onClient(operation);
      else if (operation.type === 'invoke') onFault(operation);
    },
  });
  seen.settle();
  return {
    outcome,
    /** In their order; times are ms after the test's start. */
    lines: entries.filter((entry) => entry !== 'fold'),
    questions: answers.questions,
    records: trace.records,
    /** The lines as text; `notes` go before what happened at their time. */
    text: (notes: readonly Note[] = []): string => textOf(transcript(titleOf(plan), machines), entries, notes),
  };
}

/** A write, a sync or a thread switch of a Linux program. Those of other programs come with their source lines. */
const isOfThread = ({ kind, origin }: NodeEvent): boolean =>
  kind === 'file' && origin?.lines.length === 0 && origin.library === undefined;

/** `operation` is the invocation itself, or its completion. */
function clientText(invocation: Operation, operation: Operation): string {
  const { type, error } = operation;
  // A test command is named by its key, and chooses its nodes itself.
  const { node, key }: Partial<Operation> = isTestCommand(invocation) ? {} : operation;
  const prefix = key === undefined ? '' : `${key}: `;
  if (type === 'invoke')
    return `${prefix}${operationSentence(operation, null)}${node === undefined ? '' : `, at ${node}`}`;
  const why = error === undefined ? '' : ` (${error})`;
  const outcome = type === 'ok' ? 'ok' : type === 'fail' ? `failed${why}` : `unknown${why}`;
  return `${prefix}${operationSentence(invocation, operation)}: ${outcome}`;
}

/** Which nodes are up, and what their probes have said since they started. */
function followNodes() {
  const up = new Set<NodeId>();
  const probes = new Map<NodeId, Map<string, Json>>();
  const follow = ({ node, kind, name, detail }: NodeEvent): void => {
    if (kind === 'start') {
      up.add(node);
      probes.set(node, new Map());
    } else if (kind === 'exit') up.delete(node);
    else if (kind === 'probe') probes.get(node)?.set(name, detail ?? null);
  };
  return { up, probes, follow };
}

function wholeTrace({ system }: SystemUnderTest) {
  const records: TraceRecord[] = [];
  const recordsOf = traceRecords(system, () => null);
  const add = (event: NodeEvent, atMs: number): void => {
    for (const record of recordsOf(event, atMs)) records.push(record);
  };
  return { records, add };
}

/** Messages of programs are truncated to this length, and followed by the source line that sent them. */
const saidMax = 100;

function makeQuotes() {
  const places = new Map<string, string>();
  const keyOf = (from: string, to: string, detail: Json | undefined): string =>
    JSON.stringify([from, to, detail ?? null]);
  return {
    observe({ kind, node, name, detail, origin }: NodeEvent): void {
      if (kind === 'send' && origin !== undefined) places.set(keyOf(node, name, detail), describeOrigin(origin));
    },
    quote(text: string, { kind, node, name, detail }: NodeEvent): string {
      const place = places.get(kind === 'deliver' ? keyOf(name, node, detail) : keyOf(node, name, detail)) ?? '';
      return `${saidIn(detail ?? null) === null ? text : truncateText(text, saidMax)}${place && `  (${place})`}`;
    },
  };
}

/** Collects each response as a line at the time of its request, when its latency is drawn. */
function makeAnswers(stamp: (who: NodeId) => Stamp) {
  const questions: Line[] = [];
  const invokedAtMs = new Map<string, number>();
  return {
    questions,
    event({ node, kind, name, detail }: NodeEvent, nowMs: number): void {
      const line = `${name} ${node}`;
      if (kind === 'request') invokedAtMs.set(line, nowMs - Number(fieldsOf(detail)['latencyMs'] ?? 0));
      const text = kind === 'reply' ? answerText(name, detail) : null;
      const atMs = invokedAtMs.get(line);
      if (text !== null && atMs !== undefined) questions.push({ who: node, ...stamp(node), atMs, kind: '.', text });
    },
  };
}

/** Null for a redirect. */
function answerText(client: string, detail: Json | undefined): string | null {
  const { body = null } = fieldsOf(detail);
  const { type, value, error } = fieldsOf(body);
  if (type === 'redirect') return null;
  const spokenText = saidIn(body);
  const said =
    spokenText !== null
      ? truncateText(spokenText, saidMax)
      : type === 'ok'
        ? describeValue(value) || 'ok'
        : `${type === 'fail' ? 'failed' : 'unknown'}, ${describeValue(error)}`;
  return `answers ${client.replace(/^process /, 'p')}: ${said}`;
}

const titleOf = ({ system, mutant, nodes, seed }: RunPlan): string =>
  [system, ...(mutant === null ? [] : [`mutant ${mutant}`]), count(nodes.length, 'node'), `seed ${seed}`].join(', ');

interface Note {
  readonly atMs: number;
  readonly text: string;
}

/** A line break in a key or an error must not begin a line of the transcript. */
const oneLine = (text: string): string => text.replaceAll('\n', '\\u000a');

function textOf(written: Transcript, entries: readonly (Line | 'fold')[], notes: readonly Note[]): string {
  const left = [...notes];
  for (const entry of entries) {
    if (entry === 'fold') {
      written.fold();
      continue;
    }
    while (left[0] !== undefined && left[0].atMs <= entry.atMs) {
      const { atMs, text } = left.shift() ?? left[0];
      written.add({ atMs, who: '', role: '', term: null, kind: '§', text: oneLine(text) });
    }
    written.add({ ...entry, text: oneLine(entry.text) });
  }
  return written.text();
}
