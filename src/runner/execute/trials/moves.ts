/** What a trial does while its call is held. */

import { drawRound } from '../../../../nemesis/faults/connection.ts';
import { defaultOutageS } from '../../../../nemesis/faults/outage.ts';
import type { Trouble } from '../../../../nemesis/target/primitive-faults.ts';
import { edgesOf } from '../../../../nemesis/topology.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { isServerSystem } from '../../../definitions/server.ts';
import type { CallStep } from '../../../cluster/faults.ts';
import type { Random } from '../../../core/random.ts';
import { machinesOf, type Trials } from '../../../store/plan.ts';
import { gapMs } from '../../check/races/calls.ts';
import type { Run } from '../run.ts';
import type { Clients } from '../clients/clients.ts';
import type { Call } from '../clients/threads.ts';
import type { TrialFaults } from './faults.ts';
import type { Release } from '../../../../nemesis/fault.ts';

/** A call under a hold. */
export interface Held {
  readonly call: Call;
  /** Null if the call has ended without reaching the step, or may not be held. */
  readonly step: CallStep | null;
  readonly release: Release;
}

export interface Trial {
  readonly run: Run;
  readonly clients: Clients;
  readonly faults: TrialFaults;
  readonly prng: Random;
  /** Feedback has chosen the call and its step, and will not choose them again. */
  isAimed: boolean;
  /**
   * Starts a call on the same data as `rival`, at the node with this position. Null if no client or no call is there.
   */
  startRival(rival: Call, position: number): Call | null;
  /** Makes the next rival the same call again. */
  repeat(): void;
  /** `startRival` under a hold. Resolves when the call is held, has ended, or has waited for `ms`. */
  holdRival(rival: Call, position: number, ms: number): Promise<Held | null>;
}

export interface Move {
  readonly weight: number;
  /** Whether it can follow a hold at this step; null stands for a call that is not held. */
  fits(trial: Trial, step: CallStep | null, call: Call): boolean;
  /** The hold and all faults are over when it resolves. Calls may still be in flight. */
  make(trial: Trial, held: Held): Promise<void>;
}

/** A call that has not ended after this time probably waits for the held one. */
const patienceMs = 300;
/** The same where the system does not claim to survive slowness. */
const shortPatienceMs = 50;
/** How long a machine stays down: shorter than any timeout, or long enough for clients to try to reconnect. */
const downMs = [gapMs, gapMs, 300, 3000] as const;
/** How long a needed server is away: beyond most timeouts, and often across a timer of the program's upkeep. */
const awayMs = [5000, 8000, 12_000, 20_000, 20_000] as const;
const startsWithinMs = 30_000;
/** A crash at a file operation waits for that call and two overlapping ones to end. */
const overlapProbability = 0.25;
const connectionsMax = 1000;

const patience = ({ faults }: Trial, step: CallStep | null): number =>
  step !== null && faults.mayHoldLong(step) ? patienceMs : shortPatienceMs;

const positionOf = ({ run: { plan } }: Trial, { thread }: Call): number => thread % plan.nodes.length;
const nodeOf = (trial: Trial, call: Call): NodeId => trial.run.plan.nodes[positionOf(trial, call)] ?? '';

/** A disk belongs to one node. A connection is often shared by all calls of a node, and a timer stops them all. */
function rivalPosition(trial: Trial, { call, step }: Held): number {
  const ofMessage = trial.isAimed ? 0 : 0.25;
  const sameNodeProbability = step?.kind === 'file' ? 0.8 : step?.kind === 'timer' ? 0 : ofMessage;
  const others = Math.max(1, trial.run.plan.nodes.length - 1);
  return positionOf(trial, call) + (trial.prng.next() < sameNodeProbability ? 0 : 1 + trial.prng.int(others));
}

async function runRival(trial: Trial, held: Held, position: number): Promise<boolean> {
  const rival = trial.startRival(held.call, position);
  if (rival === null) return false;
  await trial.clients.ended([rival], patience(trial, held.step));
  await trial.clients.sleep(gapMs);
  return rival.completion !== null;
}

const deaths = (trial: Trial, machine: NodeId): readonly ('kill' | 'power')[] =>
  (['kill', 'power'] as const).filter((kind) => trial.faults.allows(machine, kind));

/** Kills the machine, lets the call go on, and restarts the machine. */
async function restart(trial: Trial, held: Held, node: NodeId, kinds = deaths(trial, node)): Promise<void> {
  const { clients, faults, prng } = trial;
  const end = await faults.inject({ kind: prng.pick(kinds), node });
  await held.release();
  await clients.sleep(prng.pick(downMs));
  await end();
  await untilListens(trial, node);
}

/** Calls that overlap may share a sync. The power fails after their responses, before another sync can make up for it. */
async function cutPowerAfterOverlap(trial: Trial, held: Held): Promise<void> {
  const { call } = held;
  const others = [1, 2].flatMap(() => trial.startRival(call, positionOf(trial, call)) ?? []);
  await held.release();
  await trial.clients.ended([call, ...others], patienceMs);
  await restart(trial, held, nodeOf(trial, call), ['power']);
}

async function untilListens({ run, clients }: Trial, node: NodeId): Promise<void> {
  for (let ms = 0; ms < startsWithinMs && run.cluster.listens?.(node) === false; ms += 100) await clients.sleep(100);
}

/** The other machine of a message: a needed server, or another node. */
const farEnd = (trial: Trial, step: CallStep | null, call: Call): NodeId | undefined =>
  step?.peer === undefined ? undefined : step.node === nodeOf(trial, call) ? step.peer : step.node;

const serverOf = (step: CallStep | null): NodeId | undefined => (step?.kind === 'reply' ? step.node : step?.peer);

/**
 * The servers that a fault of this kind may hit: that of the held message, or else any needed one. A call without
 * messages may still depend on a subscription or a worker in the background.
 */
function serversFor({ faults, run }: Trial, step: CallStep | null, kind: string): readonly NodeId[] {
  const own = serverOf(step);
  return (own === undefined ? (run.plan.needs ?? []) : [own]).filter((server) => faults.allows(server, kind));
}

/** What else may keep a node from renewing its lease, whose connection the hold may not block. */
function isolations(trial: Trial, node: NodeId): readonly Trouble[] {
  const { faults, run } = trial;
  const others = machinesOf(run.plan).filter((machine) => faults.allows(machine, 'partition'));
  const isCuttable = others.includes(node) && others.length > 1;
  return [
    ...(faults.allows(node, 'pause') ? [{ kind: 'pause', node } as const] : []),
    ...(isCuttable ? [{ kind: 'partition', edges: edgesOf(node, others) } as const] : []),
  ];
}

export const moves: Readonly<Record<Exclude<Trials['moves'][number], 'together' | 'stall'>, Move>> = {
  /** One or two other calls run from their start to their end. */
  overtake: {
    weight: 6,
    fits: (_trial, step) => step !== null,
    async make(trial, held) {
      const hasEnded = await runRival(trial, held, rivalPosition(trial, held));
      if (hasEnded && trial.prng.next() < 0.3) await runRival(trial, held, rivalPosition(trial, held));
      if (!hasEnded && held.step?.kind === 'timer') {
        // Nothing overtakes a timer that stops its process. But two calls that wait for it go on at the same moment.
        if (trial.isAimed) trial.repeat();
        await runRival(trial, held, positionOf(trial, held.call));
      }
      await held.release();
    },
  },
  /** Another call runs to a step of its own; then the first call ends, and then the other. */
  cross: {
    weight: 3,
    fits: (_trial, step) => step !== null,
    async make(trial, held) {
      const rival = await trial.holdRival(held.call, rivalPosition(trial, held), patience(trial, held.step));
      await held.release();
      await trial.clients.ended([held.call], patience(trial, rival?.step ?? null));
      await trial.clients.sleep(gapMs);
      await rival?.release();
    },
  },
  /** Seconds pass, so that leases expire and timeouts fire. Then the other nodes get a call each. */
  late: {
    weight: 1.5,
    fits: ({ faults }, step) => step !== null && faults.mayHoldLong(step),
    async make(trial, held) {
      const { run, clients, faults, prng } = trial;
      const more = isolations(trial, nodeOf(trial, held.call));
      const end = more.length > 0 && prng.next() < 0.3 ? await faults.inject(prng.pick(more)) : null;
      if (held.step !== null) faults.noteLongHold(held.step);
      // Mostly the client is still waiting at the end.
      const timeoutMs = Math.min(run.cluster.clients?.answersWithinMs ?? Infinity, prng.pick([5000, 5000, 45_000]));
      await clients.sleep(prng.pick([0.7, 0.7, 0.7, 1.2]) * timeoutMs);
      const { length: nodes } = run.plan.nodes;
      for (let i = nodes === 1 ? 0 : 1; i < nodes; i++) await runRival(trial, held, positionOf(trial, held.call) + i);
      await end?.();
      await held.release();
    },
  },
  /** The receiver executes the request, and the connection breaks in place of the reply. */
  lose: {
    weight: 3,
    fits: ({ faults }, step) => step?.kind === 'request' && faults.allows(step.peer ?? '', 'answer'),
    async make({ clients, faults }, held) {
      const end = await faults.inject({ kind: 'answer', node: held.step?.peer ?? '', share: 1 });
      await held.release();
      await clients.sleep(gapMs);
      await end();
    },
  },
  /** The connections to the server at the other end of the held message are closed or reset. */
  break: {
    weight: 1.5,
    fits: ({ faults }, step) => faults.allows(serverOf(step) ?? '', 'connection'),
    async make({ clients, faults, prng }, held) {
      const how = prng.pick(['close', 'reset'] as const);
      const node = serverOf(held.step) ?? '';
      const end = await faults.inject({ kind: 'connection', node, hits: 'open', how, share: 1, times: connectionsMax });
      await end();
      await held.release();
      await clients.sleep(gapMs);
    },
  },
  /** The connection is closed or reset inside the next message, or between that message and the one after it. */
  tear: {
    weight: 2,
    fits: ({ faults }, step) => faults.allows(serverOf(step) ?? '', 'connection'),
    async make({ clients, faults, prng }, held) {
      const how = prng.pick(['close', 'close', 'reset'] as const);
      const at = prng.pick(['inside', 'after'] as const);
      const node = serverOf(held.step) ?? '';
      const end = await faults.inject({ kind: 'connection', node, hits: 'message', how, at, share: 1, times: 1 });
      await held.release();
      await clients.sleep(gapMs);
      await end();
    },
  },
  /** The connections to a server break, and those that replace them break or hang in their handshake. */
  reconnect: {
    weight: 2,
    fits: (trial, step) => serversFor(trial, step, 'connection').length > 0,
    async make(trial, held) {
      const { clients, faults, prng } = trial;
      const node = prng.pick(serversFor(trial, held.step, 'connection'));
      const { faults: injected, forMs } = drawRound(prng, 'handshake');
      const ends: Release[] = [];
      for (const fault of injected) ends.push(await faults.inject({ kind: 'connection', node, ...fault }));
      await held.release();
      await clients.sleep(gapMs);
      // A pool connects again only when a call needs it to.
      trial.startRival(held.call, positionOf(trial, held.call));
      await clients.sleep(forMs);
      for (const end of ends) await end();
    },
  },
  /** A needed server is down, or out of the node's reach, for 5 to 20 s or a whole outage. The node may get another call meanwhile. */
  down: {
    weight: 1.5,
    fits: (trial, step) => serversFor(trial, step, 'downtime').some((one) => trial.run.plan.needs?.includes(one)),
    async make(trial, held) {
      const { clients, faults, prng } = trial;
      const node = prng.pick(serversFor(trial, held.step, 'downtime'));
      const cut = { kind: 'partition', edges: edgesOf(node, [nodeOf(trial, held.call), node]) } as const;
      const { system } = trial.run.underTest;
      const isOutage = isServerSystem(system) && faults.allows(node, 'outage') && prng.next() < 0.5;
      const ms = isOutage ? 1000 * (system.outageS ?? defaultOutageS) : prng.pick(awayMs);
      const end = await faults.inject(prng.next() < 0.3 ? cut : { kind: 'kill', node });
      await held.release();
      const firstMs = prng.int(Math.ceil(ms));
      await clients.sleep(firstMs);
      if (prng.next() < 0.5) trial.startRival(held.call, positionOf(trial, held.call));
      await clients.sleep(ms - firstMs);
      await end();
      await untilListens(trial, node);
    },
  },
  /** The disk fails the call's next writes or syncs. Afterwards the node may restart, and has to read what they left. */
  disk: {
    weight: 1,
    fits: (trial, step, call) =>
      (step === null ? call.completion === null : step.kind === 'file') &&
      trial.faults.allows(step?.node ?? nodeOf(trial, call), 'disk'),
    async make(trial, held) {
      const { clients, faults, prng, run } = trial;
      const node = held.step?.node ?? nodeOf(trial, held.call);
      const kind = prng.pick(['write-error', 'full', 'io-error'] as const);
      const end = await faults.inject({ kind: 'disk', node, trouble: { kind } });
      await held.release();
      await clients.ended([held.call], patienceMs);
      await end();
      await clients.sleep(gapMs);
      // A program may exit at a disk error, and then needs a start as after a kill.
      if (run.cluster.listens?.(node) !== false && !(faults.allows(node, 'kill') && prng.next() < 0.5)) return;
      await (
        await faults.inject({ kind: 'kill', node })
      )();
      await untilListens(trial, node);
    },
  },
  /** The call's node is killed or loses power: within the call, or just after its response. */
  crash: {
    weight: 1,
    fits: (trial, _step, call) => deaths(trial, nodeOf(trial, call)).length > 0,
    make(trial, held) {
      const node = nodeOf(trial, held.call);
      const mayShareSync = held.step?.kind === 'file' && trial.faults.allows(node, 'power');
      const overlaps = mayShareSync && trial.prng.next() < overlapProbability;
      return overlaps ? cutPowerAfterOverlap(trial, held) : restart(trial, held, node);
    },
  },
  /** The same after another call on that node, which may have made a part of the held call's work durable. */
  'overtake-crash': {
    weight: 1,
    fits: (trial, step, call) => step !== null && deaths(trial, nodeOf(trial, call)).length > 0,
    async make(trial, held) {
      await runRival(trial, held, positionOf(trial, held.call));
      await restart(trial, held, nodeOf(trial, held.call));
    },
  },
  /** `crash` for the machine at the other end of the held message. */
  'crash-peer': {
    weight: 1,
    fits: (trial, step, call) => deaths(trial, farEnd(trial, step, call) ?? '').length > 0,
    make: (trial, held) => restart(trial, held, farEnd(trial, held.step, held.call) ?? ''),
  },
};
