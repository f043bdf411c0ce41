/** One incarnation of a simulated node: a protocol instance, its `Env`, and its timers. */

import type { Env, Json, Protocol } from '../../definitions/protocol.ts';
import { fieldsOf } from '../../core/json.ts';
import { isGauge } from '../../cluster/cluster.ts';
import type { NodeInput } from './events.ts';
import type { Machine } from './machine.ts';
import type { NodeWorld } from './node-world.ts';
import { signatures } from './signatures.ts';
import { lateness, timers as timersOf } from './timers.ts';
import { tracedDisk, type TracedDisk } from './traced-disk.ts';
import { responseCheckOf } from './output-checks.ts';

/** The message kind of all responses to clients. */
const toClient = 'reply';

export interface SimulatedProcess {
  readonly protocol: Protocol<Json>;
  /** Runs the handler for an input. Returns false if none ran, as for a stale timer. */
  handle(input: Exclude<NodeInput, { readonly kind: 'synced' }>): boolean;
  /** Reschedules the timers after the clock's rate has changed from `oldRate`. */
  rescale(oldRate: number): void;
  /**
   * Resolves when the process sends a message of this `kind` (null: any message to a node) while it has unsynced
   * writes; it sends nothing after that. Resolves after `withinUs` at the latest.
   */
  untilUnsyncedSend(withinUs: number, kind: string | null): Promise<void>;
  /** The last value of each probe. */
  readonly probes: Readonly<Record<string, Json>>;
  /** Null unless the trace is full. */
  readonly traced: TracedDisk | null;
}

/** Creates the protocol without starting it. */
export function simulatedProcess(world: NodeWorld, machine: Machine): SimulatedProcess {
  const { rng, knobs, timeline, hash, full, freeze } = world;
  const { id, position, incarnation, clock, storage, calls, buggify } = machine;
  const { nowUs } = timeline;
  const timers = timersOf({
    nowUs,
    rate: clock.rate,
    lateUs: lateness(rng, rng.family('late timer', id, incarnation), knobs.process),
    push(timer, atUs) {
      timeline.push({ kind: 'timer', node: position, incarnation, timer, atUs }, atUs - nowUs());
    },
  });
  const probes: Record<string, Json> = {};
  let killTrigger: { readonly kind: string | null; readonly resolve: () => void } | null = null;
  let isSilent = false;
  const randomFamily = rng.family('protocol', id, incarnation);
  let draws = 0;

  /** Called after each send or reply. Whether writes were unsynced at that time matters only if kills wait for it. */
  const noteSent = (kindNow: () => string): void => {
    if (knobs.process.killWaitMs === 0 || isSilent || !storage.isBehind()) return;
    const kind = kindNow();
    world.early.add(kind);
    if (killTrigger === null || (killTrigger.kind === null ? kind === toClient : killTrigger.kind !== kind)) return;
    isSilent = true;
    killTrigger.resolve();
  };

  const traced = full ? tracedDisk(storage.disk) : null;
  const checkResponse = responseCheckOf(world.create);
  const env: Env<Json> = {
    self: id,
    peers: world.ids.filter((peer) => peer !== id),
    send(to, message) {
      if (isSilent) return;
      world.messages.add(kindOf(message), message);
      const sent = knobs.codec ? (JSON.parse(JSON.stringify(message)) as Json) : message;
      world.transmit(position, to, freeze(sent));
      noteSent(() => kindOf(message));
    },
    setTimer: timers.set,
    cancelTimer: timers.cancel,
    monotonicNow: clock.monotonicMs,
    wallNow: clock.wallMs,
    random: () => rng.draw(randomFamily, draws++),
    disk: traced?.disk ?? storage.disk,
    ...signatures(id),
    reply(request, response) {
      checkResponse(response);
      calls.reply(request, response);
      noteSent(() => toClient);
    },
    probe(name, detail = null) {
      probes[name] = detail;
      if (!isGauge(name)) world.emit(id, 'probe', name, detail);
      else if (full) world.emit(id, 'gauge', name, detail);
    },
    buggify,
    ...(full && { explain: (about: string, text: string) => world.emit(id, 'gauge', 'explanation', { about, text }) }),
  };
  const protocol = world.create(env, world.settings);

  return {
    protocol,
    handle(input) {
      switch (input.kind) {
        case 'deliver': {
          const { link, message } = input;
          const from = world.ids[link.from] ?? '';
          hash.integer(link.from * 64 + position);
          hash.value(message);
          if (full) world.emit(id, 'deliver', from, message);
          protocol.onMessage(from, message);
          return true;
        }
        case 'timer': {
          const { name } = input.timer;
          if (input.incarnation !== incarnation || !timers.fires(input.timer, input.atUs)) return false;
          hash.integer(position);
          hash.value(name);
          if (full) world.emit(id, 'timer', name);
          protocol.onTimer(name);
          return true;
        }
        case 'request':
          protocol.onRequest(calls.take(input.call, input.request), input.request);
          return true;
      }
    },
    rescale: timers.rescale,
    untilUnsyncedSend: (withinUs, kind) =>
      new Promise((resolve) => {
        killTrigger = { kind, resolve: () => void timeline.control(0, resolve) };
        timeline.control(withinUs, resolve);
      }),
    probes,
    traced,
  };
}

/** A message's `type`. Looks inside envelopes, since a node may run several protocols. */
function kindOf(message: Json): string {
  const { type, message: inner = null } = fieldsOf(message);
  return typeof type === 'string' ? type : inner === null ? '' : kindOf(inner as Json);
}
