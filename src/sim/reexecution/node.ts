/** One incarnation of a real node, executed again from its recorded inputs. It emits the events of a simulated node. */

import type { DiskImage, Json, NodeId, Request, RequestId, Response, System } from '../../definitions/protocol.ts';
import { isGauge, type NodeEvent } from '../../cluster/cluster.ts';
import type { InputEntry, InputStreams } from '../../cluster/input-log.ts';
import { creatorOf } from '../../cluster/protocol-host/creator.ts';
import { imageOf } from '../../cluster/protocol-host/disk-image.ts';
import { signatures } from '../../cluster/protocol-host/keys.ts';
import { protocolProcess, type Input } from '../../cluster/protocol-host/process.ts';
import { attempt } from '../../core/errors.ts';
import { simulatedDisk } from '../engine/disk.ts';
import { unchanged } from '../engine/events.ts';
import type { InvariantChecks } from '../engine/invariants.ts';
import type { Effects } from './causal-order.ts';

export interface ReexecutedWorld {
  readonly system: System;
  readonly log: InputStreams<NodeEvent>;
  readonly effects: Effects;
  readonly checks: InvariantChecks;
  /** The time of the current step. */
  now(): number;
  emit(node: NodeId, kind: NodeEvent['kind'], name: string, detail?: Json): void;
  send(from: NodeId, to: NodeId, id: string, text: string): void;
}

export interface ReexecutedNode {
  /** Returns false if the outputs differ from those of the real handler. No invariant sees the state then. */
  handle(entry: InputEntry): boolean;
  inspect(): object | null;
  /** The writes whose sync the protocol has seen complete. The real disk may have later ones, too. */
  durable(): DiskImage;
  exit(): void;
}

/** `first` is the incarnation's start. */
export function reexecutedNode(
  world: ReexecutedWorld,
  config: InputStreams<NodeEvent>['configs'][number],
  first: InputEntry,
): ReexecutedNode {
  const { system, log, effects, emit } = world;
  const { self, mutant, traitor, settings } = config;
  const { incarnation } = first;
  const [start] = first.record;
  const checks = traitor === null ? world.checks : null;
  const disk = simulatedDisk({
    onSync: () => undefined,
    freeze: unchanged,
    found: imageOf(start.kind === 'start' ? start.disk : []),
  });
  const keys = signatures(self, config.keys);
  const requests = openRequests(world, self, checks);
  let isRunning = true;
  let clock = { monotonicMs: 0, wallMs: 0, readAt: 0 };
  let verifications: string[] = [];

  const process = protocolProcess(creatorOf(system, mutant, traitor), settings, incarnation, {
    ...keys,
    self,
    peers: log.configs.map((other) => other.self).filter((peer) => peer !== self),
    send: (to, id, text) => world.send(self, to, id, text),
    setTimer: () => undefined,
    cancelTimer: () => undefined,
    // An invariant may read this node's clocks at an event of another, so they go on between its inputs.
    monotonicNow: () => clock.monotonicMs + (world.now() - clock.readAt),
    wallNow: () => clock.wallMs + (world.now() - clock.readAt),
    disk: disk.disk,
    verify: (...args) => (verifications.length > 0 ? verifications.shift() === '1' : keys.verify(...args)),
    reply: requests.reply,
    probe: (name, detail = null) => emit(self, isGauge(name) ? 'gauge' : 'probe', name, detail),
    explain: (about, text) => emit(self, 'gauge', 'explanation', { about, text }),
  });

  /** Does what precedes the handler. Returns the body of a message. */
  const receive = (input: Input): Json => {
    if (input.kind === 'start') emit(self, 'start', system.name, { incarnation });
    if (input.kind === 'timer') emit(self, 'timer', input.name);
    if (input.kind === 'request') requests.add(input.id, input.request, input.call);
    if (input.kind === 'synced') {
      disk.completeSync();
      emit(self, 'sync', String(input.ticket));
    }
    if (input.kind !== 'message') return null;
    const sent = effects.messages.get(input.id);
    const body = JSON.parse(sent?.text ?? 'null') as Json;
    if (sent !== undefined && --sent.deliveriesLeft === 0) effects.messages.delete(input.id);
    emit(self, 'deliver', input.from, body);
    return body;
  };

  return {
    handle({ record: [input, monotonicMs, wallMs, verified, checksum] }) {
      clock = { monotonicMs, wallMs, readAt: world.now() };
      const body = receive(input);
      verifications = verified.split('');
      const outputs = attempt<number | null>(() => process.handle(input, body), null);
      // The crash is a finding already, and has left the state half changed.
      if (checksum === null) isRunning = false;
      else if (outputs !== checksum) return false;
      else checks?.happened(self, process.inspect(), disk.durable());
      return true;
    },
    inspect: () => (isRunning ? process.inspect() : null),
    durable: disk.durable,
    exit() {
      isRunning = false;
      effects.exited.add(incarnation);
    },
  };
}

function openRequests({ log, effects, now, emit }: ReexecutedWorld, self: NodeId, checks: InvariantChecks | null) {
  const open = new Map<RequestId, { readonly request: Request; readonly call: number | null }>();
  const callAt = (call: number | null) =>
    log.calls[call ?? -1] ?? { client: 'another client', sentAt: now(), respondedAt: now() };
  return {
    add(id: RequestId, request: Request, call: number | null): void {
      open.set(id, { request, call });
      const { client, sentAt } = callAt(call);
      emit(self, 'request', client, { body: { ...request }, latencyMs: Math.max(0, now() - sentAt) });
      checks?.onRequest(self, request);
    },
    reply(id: RequestId, response: Response): void {
      const pending = open.get(id);
      if (pending === undefined) return;
      open.delete(id);
      if (pending.call !== null) effects.responded.add(pending.call);
      checks?.answered(self, pending.request, response);
      const { client, respondedAt } = callAt(pending.call);
      const arrival = respondedAt === null ? {} : { latencyMs: Math.max(0, respondedAt - now()) };
      emit(self, 'reply', client, { body: response, ...arrival });
    },
  };
}
