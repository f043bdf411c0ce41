/** An acceptor's accepted proposals: in memory by slot, on disk in the order of acceptance. */

import type { DiskLog, NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import type { Durable } from '../../parts/durable.ts';

/** A proposal number. It includes the proposer's id, so no two proposers share a ballot. */
export type Ballot = readonly [round: number, proposer: NodeId];

/** Null is a no-op. */
export type Value = Command | null;

export type Proposal = { readonly slot: number; readonly ballot: Ballot; readonly value: Value };

/** Negative if `a` is the lower ballot, 0 if they are the same. */
export function compare(a: Ballot, b: Ballot): number {
  if (a[0] !== b[0]) return a[0] - b[0];
  return a[1] < b[1] ? -1 : a[1] > b[1] ? 1 : 0;
}

const logName = 'accepted';

export class Accepted {
  readonly #disk: Durable;
  /** The latest proposal of each slot, and its position in the log. */
  readonly #bySlot = new Map<number, { readonly proposal: Proposal; readonly position: number }>();
  /** The position of the next record. */
  #end = 0;
  #last = 0;
  #forgotten = 0;

  constructor(disk: Durable) {
    this.#disk = disk;
  }

  /** Loads the log. Slots up to `forgotten` are covered by the snapshot. */
  recover({ first, records }: DiskLog, forgotten: number): void {
    this.#end = first;
    this.#forgotten = this.#last = forgotten;
    for (const record of records) this.#keep(record as Proposal);
  }

  get(slot: number): Proposal | undefined {
    return this.#bySlot.get(slot)?.proposal;
  }

  /** The highest slot in which anything was accepted. */
  get last(): number {
    return this.#last;
  }

  /** The slots up to this one are all chosen, and their proposals have been dropped. */
  get forgotten(): number {
    return this.#forgotten;
  }

  /** All proposals accepted in slots above `slot`. */
  above(slot: number): readonly Proposal[] {
    return Array.from(this.#bySlot.values(), ({ proposal }) => proposal).filter((proposal) => proposal.slot > slot);
  }

  add(proposal: Proposal): void {
    const { slot, ballot } = proposal;
    const before = this.get(slot);
    if (slot <= this.#forgotten || (before !== undefined && compare(before.ballot, ballot) === 0)) return;
    this.#disk.append(logName, proposal);
    this.#keep(proposal);
  }

  forget(upTo: number): void {
    this.#forgotten = upTo;
    this.#last = Math.max(this.#last, upTo);
    let first = this.#end;
    for (const [slot, { position }] of this.#bySlot) {
      if (slot <= upTo) this.#bySlot.delete(slot);
      else first = Math.min(first, position);
    }
    this.#disk.trim(logName, first);
  }

  #keep(proposal: Proposal): void {
    const position = this.#end++;
    const { slot } = proposal;
    if (slot <= this.#forgotten) return;
    this.#bySlot.set(slot, { proposal, position });
    this.#last = Math.max(this.#last, slot);
  }
}
