/**
 * Executes a real run of a protocol again, from the inputs that its hosts have recorded. This gives what a simulated run
 * has: the state of all nodes for the invariants, and a full trace.
 */

import { setImmediate } from 'node:timers/promises';
import type { ClusterState, Json, NodeId, System } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { InputEntry, InputStreams } from '../../cluster/input-log.ts';
import { emptyImage } from '../../cluster/protocol-host/disk-image.ts';
import type { Input } from '../../cluster/protocol-host/process.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import { invariantChecks } from '../engine/invariants.ts';
import { causalOrder, type Effects, type Step } from './causal-order.ts';
import { reexecutedNode, type ReexecutedNode, type ReexecutedWorld } from './node.ts';
import type { ViolationSubject } from '../../history/violation-subject.ts';

/** Why a re-execution ended before the run did. */
export interface EarlyEnd {
  readonly cause: 'gap' | 'limit' | 'divergence' | 'error';
  readonly reason: string;
}

interface Violation {
  readonly name: string;
  readonly node: NodeId;
  readonly at: number;
  readonly message: string;
  readonly subject?: ViolationSubject;
}

export interface Reexecution {
  readonly inputs: number;
  /** The time of the last step, on the cluster's clock. */
  readonly until: number;
  readonly violations: readonly Violation[];
  readonly earlyEnd: EarlyEnd | null;
}

/** Gets the live state of the nodes, and returns a listener for all events, whose times never fall. */
export type Tracer = (state: ClusterState) => (event: NodeEvent) => void;

/** Signals and the progress display get a turn this often. */
const stepsPerTurn = 5000;

export async function reexecute(system: System, log: InputStreams<NodeEvent>, tracer?: Tracer): Promise<Reexecution> {
  const nodes = new Map<NodeId, ReexecutedNode>();
  const blank = emptyImage();
  const state: ClusterState = {
    nodes: log.configs.map(({ self }) => self),
    node: (id) => nodes.get(id)?.inspect() ?? null,
    disk: (id) => nodes.get(id)?.durable() ?? blank,
  };
  const trace = tracer === undefined ? undefined : withRefusals(log, tracer(state));
  const effects: Effects = { messages: new Map(), responded: new Set(), exited: new Set() };
  const endAt = log.lastInputAt();
  const violations: Violation[] = [];
  let now = 0;
  let inputs = 0;

  const world: ReexecutedWorld = {
    system,
    log,
    effects,
    now: () => now,
    emit: (node, kind, name, detail) =>
      trace?.({ node, at: now, kind, name, ...(detail === undefined ? {} : { detail }) }),
    checks: invariantChecks(system.invariants ?? [], state, (node, name, detail, subject) => {
      violations.push({ name, node, at: now, message: detail, ...(subject && { subject }) });
      trace?.({ node, at: now, kind: 'violation', name, detail, ...(subject && { subject }) });
    }),
    send(from, to, id, text) {
      const deliveriesLeft = log.deliveries(id);
      if (deliveriesLeft > 0) effects.messages.set(id, { text, deliveriesLeft });
      if (trace === undefined) return;
      const body = JSON.parse(text) as Json;
      world.emit(from, 'send', to, body);
      if (deliveriesLeft === 0 && now < endAt - inFlightMs) world.emit(from, 'drop', to, body);
    },
  };

  const handle = (node: NodeId, entry: InputEntry): EarlyEnd | null => {
    const [input] = entry.record;
    const config = input.kind === 'start' ? log.configs.find(({ self }) => self === node) : undefined;
    if (config !== undefined) nodes.set(node, reexecutedNode(world, config, entry));
    if (nodes.get(node)?.handle(entry) !== true) {
      const reason = `${node} handled ${describe(input)} differently than in the run, so the protocol is not deterministic`;
      return { cause: 'divergence', reason };
    }
    inputs++;
    return null;
  };
  const perform = ({ node, entry }: Step): EarlyEnd | null => {
    if (entry.kind === 'gap') return { cause: 'gap', reason: `some recorded inputs of ${node} did not arrive` };
    if (entry.kind === 'limit') return { cause: 'limit', reason: 'the record of inputs reached its size limit' };
    now = Math.max(now, entry.at);
    if (entry.kind === 'input') return handle(node, entry);
    if ('node' in entry) trace?.({ ...entry, at: now });
    if (entry.kind === 'exit') nodes.get(node)?.exit();
    return null;
  };

  const order = causalOrder(log, effects);
  let earlyEnd: EarlyEnd | null = null;
  for (let steps = 1; earlyEnd === null; steps++) {
    const step = order.next();
    if (step === null) break;
    try {
      earlyEnd = perform(step);
    } catch (thrown) {
      earlyEnd = { cause: 'error', reason: `inspecting ${step.node} failed: ${messageWithPlace(thrown)}` };
    }
    if (earlyEnd !== null) {
      nodes.clear();
      world.emit(step.node, 'log', `the trace has no messages from here on: ${earlyEnd.reason}`);
    }
    if (steps % stepsPerTurn === 0) await setImmediate();
  }
  for (const event of order.remainingEvents()) trace?.({ ...event, at: Math.max(now, event.at) });
  return { inputs, until: now, violations, earlyEnd };
}

/** A message that was sent this shortly before the record ends may still have been on its way. */
const inFlightMs = 100;

/** Inserts the requests that reached no process, which only their clients know of. */
function withRefusals({ calls }: InputStreams<NodeEvent>, listener: (event: NodeEvent) => void): typeof listener {
  const refused = calls.filter((call) => call.isRefused);
  let next = 0;
  return (event) => {
    for (let call = refused[next]; call !== undefined && call.sentAt < event.at; call = refused[++next]) {
      const detail = { body: { ...call.request }, latencyMs: 0 };
      listener({ node: call.node, at: call.sentAt, kind: 'refuse', name: call.client, detail });
    }
    listener(event);
  };
}

function describe(input: Input): string {
  switch (input.kind) {
    case 'start':
      return 'its start';
    case 'message':
      return `a message from ${input.from}`;
    case 'timer':
      return `the timer ${input.name}`;
    case 'request':
      return `the request ${input.request.f}`;
    case 'synced':
      return 'a completed sync';
  }
}
