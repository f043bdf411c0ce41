/**
 * One simulated protocol node. It runs one process after another on the same disk and clocks, and can be killed, paused
 * and slowed down.
 */

import type { DiskImage, NodeId } from '../../definitions/protocol.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import type { DiskDamage, DiskTrouble, Observation, Skew } from '../../cluster/faults.ts';
import type { ForNode, NodeInput } from './events.ts';
import { observationOf, simulatedMachine, type Machine } from './machine.ts';
import type { NodeWorld } from './node-world.ts';
import { simulatedProcess, type SimulatedProcess } from './process.ts';
import { traceLoss, traceRecovery } from './disk-trace.ts';
import { subjectOfError } from '../../history/violation-subject.ts';
import { isInputError } from '../../core/inputs/place.ts';

type Synced = Extract<NodeInput, { readonly kind: 'synced' }>;

export interface SimulatedNode {
  readonly id: NodeId;
  readonly position: number;
  running(): boolean;
  paused(): boolean;
  /** Starts the process. Returns why it refuses to start, or null if it runs. */
  begin(): string | null;
  /**
   * Resolves once the process has sent a message while one of its writes is not durable, or after `withinUs`. The node sends nothing after
   * that message. The caller must kill the node.
   */
  untilUnsyncedSend(withinUs: number, kind: string | null): Promise<void>;
  /** Kills the process at once. Some of the writes whose sync is pending may survive. */
  kill(): void;
  pause(): void;
  resume(): void;
  setSkew(skew: Skew): void;
  /** Multiplies the base rate of the monotonic clock by `times`. */
  setRate(times: number): void;
  setSlow(perEventUs: number): void;
  setDiskFaults(faults: readonly DiskTrouble[]): void;
  damage(damage: DiskDamage): boolean;
  /** Drops this share of responses from now on. Returns how many were lost so far. */
  loseAnswers(share: number): number;
  /** Handles an event or queues it. Returns false if no handler ran. */
  perform(event: ForNode): boolean;
  /** The node's own measurements, which the nemesis reads. */
  observation(): Omit<Observation, 'heardMs' | 'rttMs'>;
  /** Only the probes of that observation. */
  probes(): Observation['probes'];
  /** The state that the protocol exposes to invariants; null while the node is down. */
  inspect(): object | null;
  /** A live view of the durable disk contents. */
  durable(): DiskImage;
}

/** `found` is the initial contents of its disk. */
export function simulatedNode(world: NodeWorld, id: NodeId, position: number, found?: DiskImage): SimulatedNode {
  const { hash, full } = world;
  const machine = simulatedMachine(world, id, position, found);
  const { clock, waiting, storage, calls } = machine;
  let process: SimulatedProcess | null = null;

  const end = (isPowerCut: boolean): void => {
    const lost = storage.end(isPowerCut);
    calls.lose(waiting.empty());
    // Emitted first, so that listeners can still inspect the node's last state.
    world.emit(id, 'exit', String(machine.incarnation));
    process = null;
    if (full) traceLoss(world, id, lost);
  };
  const powerFails = (): void => end(true);
  /** An exception in a handler crashes the node and is reported as a finding. */
  const crashed = (thrown: unknown): void => {
    // A wrong invariant is no crash of its node.
    if (isInputError(thrown)) throw thrown;
    emitCrash(world, id, thrown);
    end(false);
  };

  const inspect = (): object | null => process?.protocol.inspect?.() ?? null;

  const begin = (): string | null => {
    machine.incarnation++;
    const recovery = recover(world, machine);
    if (recovery.kind === 'refused') return recovery.why;
    process = simulatedProcess(world, machine);
    world.emit(id, 'start', String(machine.incarnation));
    if (full && machine.incarnation > 1) traceRecovery(world, id, recovery.image);
    try {
      process.protocol.start(recovery.image);
      world.happened(id, inspect(), storage.durable());
    } catch (thrown) {
      crashed(thrown);
    }
    return null;
  };

  /** Handles a sync that is due. Returns false while the disk is stalled. */
  const synced = ({ protocol, traced }: SimulatedProcess, { incarnation, ticket }: Synced): boolean => {
    if (incarnation !== machine.incarnation) return false;
    // At this event the trace records the state after the previous step, which must not include this sync.
    const emit = full ? () => world.emit(id, 'sync', String(ticket), traced?.takeWrites(ticket)) : undefined;
    const outcome = storage.finishSync(ticket, emit);
    if (outcome === 'stalled') return false;
    hash.integer(position);
    hash.integer(ticket);
    if (outcome === 'failed') {
      world.emit(id, 'log', 'disk error', 'EIO: i/o error, fsync');
      powerFails();
      return true;
    }
    protocol.onSynced(ticket);
    return true;
  };

  return {
    id,
    position,
    begin,
    inspect,
    running: () => process !== null,
    paused: waiting.paused,
    untilUnsyncedSend: (withinUs, kind) => process?.untilUnsyncedSend(withinUs, kind) ?? Promise.resolve(),
    kill() {
      if (process !== null) powerFails();
    },
    pause() {
      if (process !== null) waiting.pause();
    },
    resume: waiting.resume,
    setSkew: clock.setSkew,
    setRate(times) {
      const before = clock.rate();
      clock.setRate(times);
      process?.rescale(before);
    },
    setSlow: waiting.slow,
    setDiskFaults: storage.setFaults,
    damage: storage.damage,
    loseAnswers: calls.loseAnswers,
    perform(event) {
      if (process === null) {
        if (event.kind === 'request') calls.refuse(event.call, event.request);
        return false;
      }
      let input: NodeInput | null;
      if (event.kind === 'work') input = event.taken = waiting.next(event.backlog);
      else input = waiting.admit(event) ? event : null;
      if (input === null) return false;
      try {
        if (!(input.kind === 'synced' ? synced(process, input) : process.handle(input))) return false;
        world.happened(id, inspect(), storage.durable());
      } catch (thrown) {
        crashed(thrown);
      }
      return true;
    },
    observation: () => ({
      incarnation: String(machine.incarnation),
      probes: { ...process?.probes },
      ...observationOf(machine),
    }),
    probes: () => ({ ...process?.probes }),
    durable: storage.durable,
  };
}

/** Reads the disk for a new process, and logs what was wrong with it. */
function recover(world: NodeWorld, { id, incarnation, storage }: Machine) {
  const recovery = storage.recover();
  if (recovery.kind === 'refused') {
    world.emit(id, 'log', 'refuses to start', recovery.why);
    world.emit(id, 'exit', String(incarnation));
  } else if (recovery.droppedBytes > 0) {
    world.emit(id, 'log', 'recovery dropped an unfinished write', { bytes: recovery.droppedBytes });
  }
  return recovery;
}

function emitCrash(world: NodeWorld, id: NodeId, thrown: unknown): void {
  const name = thrown instanceof Error ? thrown.name : 'Error';
  world.emit(id, 'crash', name, messageWithPlace(thrown), subjectOfError(thrown));
}
