/**
 * A simulated cluster that follows an explicit schedule: no message arrives, no timer fires and no slow sync completes
 * unless a step says so. It wraps each protocol's `Env`, and the ordinary simulator does the rest.
 */

import type { DiskImage, Env, Json, NodeId, Protocol, System } from '../../definitions/protocol.ts';
import { stepMs, type PlaySteps, type RequestStep, type Step } from '../../cluster/steps.ts';
import { simulatedCluster, type SimulatedCluster, type SimulatedClusterOptions } from './cluster.ts';
import type { SimulatorKnobs } from './knobs.ts';

/** Short fixed latencies, so that all effects of a step end before the next one. */
const instantKnobs: SimulatorKnobs = {
  network: { latencyUs: [100] },
  client: { latencyUs: [100] },
  disk: { syncUs: [1] },
  process: { startUs: [50] },
  pingEveryUs: null,
};

export function scheduledCluster(options: SimulatedClusterOptions): SimulatedCluster & { readonly play: PlaySteps } {
  const { deployment, simulator = {} } = options;
  const { trace = 'state' } = simulator;
  const { system, controller } = scheduled(deployment.system);
  const cluster = simulatedCluster({
    ...options,
    deployment: { ...deployment, system },
    simulator: { ...instantKnobs, trace },
  });
  const { clock, faults } = cluster;
  return {
    ...cluster,
    async play(steps, observer) {
      for (const [i, step] of steps.entries()) {
        const nextMs = clock.now() + stepMs;
        const why = step.what === 'request' ? controller.setDiskMode(step) : controller.act(step);
        if (why !== null) {
          observer.missed(`step ${i + 1} can’t happen: ${why}`);
          continue;
        }
        if (step.what === 'request') observer.ask(step);
        if (step.what === 'crash' || step.disk === 'lost') {
          // A response to a client may be sent before the crash.
          await clock.sleep(stepMs / 2);
          observer.crash(step.node, true);
          await faults.kill(step.node);
          await faults.start(step.node);
          observer.crash(step.node, false);
        }
        await clock.sleep(Math.max(0, nextMs - clock.now()));
      }
    },
  };
}

/** The controlled state of one incarnation of a node: its timers, its clock and its pending disk operations. */
interface NodeControl {
  readonly env: Env<Json>;
  /** Deadlines on the node's own clock, by timer name. */
  readonly timers: Map<string, number>;
  nowMs: number;
  /** Timers that are due before this time fire in the current step. */
  untilMs: number;
  disk: 'usual' | 'lost' | 'slow';
  /** Writes and syncs that wait for the disk. */
  held: (() => void)[];
}

interface Controller {
  /** Executes a step. Returns null, or the reason why it is impossible. */
  act(step: Exclude<Step, RequestStep>): string | null;
  /** Sets the node's disk mode to that of the step. */
  setDiskMode(step: Step): null;
}

function scheduled(system: System): { readonly system: System; readonly controller: Controller } {
  const present = new Map<NodeId, NodeControl>();
  const lives = new Map<NodeId, number>();
  const sent = new Map<string, () => void>();

  const controlled =
    (create: System['create']): System['create'] =>
    (env, settings) => {
      const life = lives.get(env.self) ?? 0;
      lives.set(env.self, life + 1);
      const control: NodeControl = { env, timers: new Map(), nowMs: 0, untilMs: 0, disk: 'usual', held: [] };
      present.set(env.self, control);
      const { disk, ticketOf } = heldDisk(control);
      const position = [env.self, ...env.peers].sort().indexOf(env.self);
      let draws = 0;
      const protocol = create(
        {
          ...env,
          disk,
          send(to, message) {
            sent.set(nameOf(env.self, to, message), () => env.send(to, message));
          },
          setTimer(name, afterMs) {
            // Among timers with the same deadline, the one set last fires last.
            control.timers.delete(name);
            control.timers.set(name, control.nowMs + Math.max(0, afterMs));
          },
          cancelTimer(name) {
            control.timers.delete(name);
          },
          monotonicNow: () => control.nowMs,
          wallNow: () => epochMs + control.nowMs,
          random: () => drawn(position, life, draws++),
          buggify: () => false,
        },
        settings,
      );
      return onOwnClock(protocol, control, ticketOf);
    };

  const setDiskMode = ({ node, disk }: Step): null => {
    const control = present.get(node);
    if (control !== undefined && disk !== undefined) control.disk = disk;
    return null;
  };
  return {
    system: {
      ...system,
      create: controlled(system.create),
      mutants: system.mutants.map((mutant) => ({ ...mutant, create: controlled(mutant.create) })),
    },
    controller: {
      setDiskMode,
      act(step) {
        const { node } = step;
        const control = present.get(node);
        if (control === undefined) return `${node} has never started`;
        switch (step.what) {
          case 'message': {
            const send = sent.get(nameOf(step.from, node, step.message));
            if (send === undefined) return `${step.from} has not sent ${node} ${JSON.stringify(step.message)}`;
            setDiskMode(step);
            send();
            return null;
          }
          case 'timer': {
            const next = firstDue(control.timers);
            if (next === null) return `${node} has set no timer`;
            setDiskMode(step);
            control.untilMs = next.dueMs + (step.passMs ?? 0);
            control.env.setTimer(next.name, 0);
            return null;
          }
          case 'wait':
            control.nowMs = Math.min(control.nowMs + step.passMs, firstDue(control.timers)?.dueMs ?? Infinity);
            return null;
          case 'synced': {
            const { held } = control;
            control.disk = 'usual';
            control.held = [];
            for (const write of held) write();
            return null;
          }
          case 'crash':
            return null;
        }
      },
    },
  };
}

const nameOf = (from: NodeId, to: NodeId, message: Json): string => `${from} ${to} ${JSON.stringify(message)}`;

/**
 * Wraps the node's disk, and holds writes and syncs while its mode is `slow` or `lost`. The protocol gets sync tickets
 * in the order of its calls.
 */
function heldDisk(control: NodeControl): {
  readonly disk: Env<Json>['disk'];
  readonly ticketOf: (ticket: number) => number;
} {
  const { disk } = control.env;
  const tickets = new Map<number, number>();
  let syncCount = 0;
  const write = (action: () => void): void => {
    if (control.disk === 'usual') action();
    else control.held.push(action);
  };
  return {
    disk: {
      put: (name, value) => write(() => disk.put(name, value)),
      append: (log, record) => write(() => disk.append(log, record)),
      truncate: (log, length) => write(() => disk.truncate(log, length)),
      trim: (log, first) => write(() => disk.trim(log, first)),
      sync() {
        const own = syncCount++;
        write(() => tickets.set(disk.sync(), own));
        return own;
      },
    },
    ticketOf: (ticket) => tickets.get(ticket) ?? ticket,
  };
}

/** Wraps a protocol so that its clock advances to the deadline of each timer that fires. */
function onOwnClock(
  protocol: Protocol<Json>,
  control: NodeControl,
  ticketOf: (ticket: number) => number,
): Protocol<Json> {
  return {
    start: (found: DiskImage) => protocol.start(found),
    onMessage: (from, message) => protocol.onMessage(from, message),
    onTimer(name) {
      control.nowMs = Math.max(control.nowMs, control.timers.get(name) ?? 0);
      control.timers.delete(name);
      protocol.onTimer(name);
      const next = firstDue(control.timers);
      if (next !== null && next.dueMs < control.untilMs) control.env.setTimer(next.name, 0);
    },
    onRequest: (id, request) => protocol.onRequest(id, request),
    onSynced: (ticket) => protocol.onSynced(ticketOf(ticket)),
    ...(protocol.inspect === undefined ? {} : { inspect: () => protocol.inspect?.() ?? {} }),
  };
}

/** The timer that fires next. Of several with the same deadline, it is the one that was set first. */
export function firstDue(
  timers: ReadonlyMap<string, number>,
): { readonly name: string; readonly dueMs: number } | null {
  let first: { readonly name: string; readonly dueMs: number } | null = null;
  for (const [name, dueMs] of timers) if (first === null || dueMs < first.dueMs) first = { name, dueMs };
  return first;
}

/** A node's wall clock when it starts. */
export const epochMs = 1_700_000_000_000;

/**
 * The `ordinal`-th random number of a node's incarnation, independent of the order of events. All are distinct, because
 * protocols derive ids from them that must never repeat, even after a crash.
 */
export const drawn = (position: number, life: number, ordinal: number): number =>
  ((position * 350_377 + life * 611_953 + ordinal * 104_729 + 500_000) % 1_000_003) / 1_000_003;
