/**
 * Hashes the commands that a replica has delivered, and checks that all replicas deliver the same ones in the same
 * order.
 */

import type { Invariant, Json, Response } from '../../src/definitions/protocol.ts';
import type { Command, CommandId, Machine } from '../machines/machine.ts';
import type { ThingsObserver } from './things.ts';

/** The number of delivered commands, and the hash of their ids in order. */
export interface Delivered {
  length: number;
  hash: number;
}

/** The state of one sequence after a delivery. */
export interface Step extends Readonly<Delivered> {
  readonly name: string;
}

/** The number of recent steps to keep: more than one event delivers, except on a replica that catches up. */
const stepsKept = 64;

/** The state of a replica that every invariant of replicated systems may see. */
export interface ReplicaState {
  readonly deliveries: Deliveries;
  /** The state machine, in its current state. */
  readonly machine: Machine;
  /** The machine and the sessions as a snapshot would have them. */
  readonly saved: () => Json;
  /** Whether the session was opened and has not ended. */
  readonly isOpen: (session: number) => boolean;
  /** The replica's response to a retry of this command: null if it is blocked, undefined if it was not applied. */
  readonly known: (id: CommandId) => Response | null | undefined;
  /** Holds an optional callback for the resources that each command grants and releases. */
  readonly observer?: ThingsObserver;
}

/**
 * A total order is one sequence, named ''. A protocol that orders only commands that don't commute has a sequence for each name
 * that commands touch.
 */
export class Deliveries {
  /** Commands delivered, no-ops included. */
  count = 0;
  /** Steps since this replica was started. */
  steps = 0;
  readonly #latest: Step[] = [];
  #sequences = new Map<string, Delivered>();
  #place = 0;

  of(name: string): Delivered | undefined {
    return this.#sequences.get(name);
  }

  /**
   * A fingerprint that is equal on replicas that have delivered the same commands, up to the order of commuting ones.
   */
  get place(): number {
    return this.#place;
  }

  /** Adds a command, or a no-op, to the sequences `names`. */
  add(command: Command | null, names: readonly string[]): void {
    this.count++;
    for (const name of names) {
      let delivered = this.#sequences.get(name);
      if (delivered === undefined) this.#sequences.set(name, (delivered = { length: 0, hash: 0 }));
      else this.#place = (this.#place - shareOf(name, delivered)) | 0;
      extend(delivered, command);
      this.#place = (this.#place + shareOf(name, delivered)) | 0;
      this.#latest[this.steps++ % stepsKept] = { name, length: delivered.length, hash: delivered.hash };
    }
  }

  /** The steps after the first `steps`, as far as they are kept. */
  *after(steps: number): Generator<Step> {
    for (let step = Math.max(steps, this.steps - stepsKept); step < this.steps; step++) {
      const taken = this.#latest[step % stepsKept];
      if (taken !== undefined) yield taken;
    }
  }

  save(): Json {
    return [this.count, Array.from(this.#sequences, ([name, { length, hash }]): Json => [name, length, hash])];
  }

  restore(saved: Json): void {
    const [count, sequences] = saved as [number, readonly (readonly [name: string, length: number, hash: number])[]];
    this.count = count;
    this.#sequences = new Map(sequences.map(([name, length, hash]) => [name, { length, hash }]));
    this.#place = 0;
    for (const [name, delivered] of this.#sequences) this.#place = (this.#place + shareOf(name, delivered)) | 0;
  }
}

/** One sequence's contribution to the fingerprint. */
function shareOf(name: string, { length, hash }: Delivered): number {
  let share = hash ^ length;
  for (let i = 0; i < name.length; i++) share = Math.imul(share ^ name.charCodeAt(i), 0x01000193);
  return share;
}

function extend(delivered: Delivered, command: Command | null): void {
  const session = command?.session ?? 0;
  let { hash } = delivered;
  hash = (Math.imul(hash ^ session, 0x01000193) + 1) | 0;
  hash = (Math.imul(hash ^ (session / 2 ** 32), 0x01000193) + 1) | 0;
  delivered.hash = (Math.imul(hash ^ (command?.sequence ?? 0), 0x01000193) + 1) | 0;
  delivered.length++;
}

export const sameOrder: Invariant<Pick<ReplicaState, 'deliveries'>> = {
  name: 'same-order',
  promise: 'all replicas apply the same commands in the same order, as far as the order matters (Schneider 1990)',
  otherwise: 'clients of two nodes permanently read different values for the same key',
  watch(replicas) {
    /** By sequence and length: the hash that the first replica of that length had. */
    const known = new Map<string, Map<number, number>>();
    /** The number of steps already checked, for each incarnation of a replica. */
    const seen = new WeakMap<Deliveries, number>();
    const isOther = ({ name, length, hash }: Step): boolean => {
      let hashes = known.get(name);
      if (hashes === undefined) known.set(name, (hashes = new Map<number, number>()));
      const first = hashes.get(length);
      if (first === undefined) hashes.set(length, hash);
      return first !== undefined && first !== hash;
    };
    return {
      onEvent(id) {
        const deliveries = replicas.node(id)?.deliveries;
        const from = deliveries === undefined ? 0 : (seen.get(deliveries) ?? 0);
        if (deliveries === undefined || from === deliveries.steps) return null;
        seen.set(deliveries, deliveries.steps);
        for (const step of deliveries.after(from)) {
          if (!isOther(step)) continue;
          const which = step.name === '' ? '' : ` that touches ${step.name}`;
          return {
            reason: `up to command ${step.length}${which}, ${id} and another replica have applied different commands, or in a different order`,
            ...(step.name === '' ? { slots: [step.length] } : { keys: [step.name] }),
          };
        }
        return null;
      },
    };
  },
};
