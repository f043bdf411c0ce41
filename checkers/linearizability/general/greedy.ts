/**
 * A cheap first attempt to find a linearization: it tries operations in the order of their invocations, and backtracks a
 * little (Wing & Gong 1993). Most valid histories need no more. It builds no tables, hashes only states near a dead end,
 * and keeps only the latest states, so a model whose state keeps growing fits into memory.
 *
 * It may miss a linearization: it trusts hashes, and never moves a completed operation that changed nothing to a later place.
 */

import { NEVER } from '../../../src/history/columns.ts';
import { impossible, type Model } from '../../models/model.ts';
import { StateComparer } from '../../models/state-comparer.ts';
import { operationAt, type Part } from '../part.ts';
import { mixed } from './tries.ts';

/** How many operations can be taken back. */
const lookBack = 256;
const stepsPerPoll = 64;
/** The dead ends are forgotten when there are this many. */
const deadEndsMax = 1 << 16;

export class GreedySearch<State> {
  readonly #model: Model<State>;
  readonly #part: Part;
  readonly #stalledStepsMax: number;
  /** A circular list of the operations that are not linearized. Its head is `part.count`. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #isDone: Uint8Array;
  /** By depth: the operation, and the earliest return among the candidates up to it; -1 if no other is worth trying. */
  readonly #order: Int32Array;
  readonly #bounds: Int32Array;
  /** By depth, modulo `lookBack`. */
  readonly #states: State[];
  /** Hashes of the dead ends: of each set of linearized operations alone, and with the state. */
  readonly #deadEnds = new Set<number>();
  readonly #contents = new StateComparer('properties');
  #doneHash = 0;
  #depth = 0;
  #deepest = 0;
  #returnsLeft = 0;
  /** The beginning of the order that `explained` need not count again, and the completions in it. */
  #fixed = 0;
  #fixedReturns = 0;
  #stepsLeft: number;
  #candidate = 0;
  #bound = NEVER;

  /** The search stops after `stalledStepsMax` steps without progress, plus one for every four linearized operations. */
  constructor(model: Model<State>, part: Part, stalledStepsMax: number) {
    const { count, returned } = part;
    this.#model = model;
    this.#part = part;
    this.#stepsLeft = this.#stalledStepsMax = stalledStepsMax;
    this.#next = new Int32Array(count + 1);
    this.#previous = new Int32Array(count + 1).fill(count);
    for (let place = 0; place < count; place++) {
      this.#next[place] = place + 1;
      this.#previous[place + 1] = place;
      if (returned[place] !== NEVER) this.#returnsLeft++;
    }
    this.#isDone = new Uint8Array(count);
    this.#order = new Int32Array(count);
    this.#bounds = new Int32Array(count);
    this.#states = [model.init];
  }

  /** Returns a linearization, or null if it gives up. */
  advance(stop: () => boolean): Int32Array | null | 'stopped' {
    const { count, invoked } = this.#part;
    for (let steps = 1; this.#returnsLeft > 0; steps++) {
      if (steps % stepsPerPoll === 0 && stop()) return 'stopped';
      const place = this.#candidate;
      if (place < count && (invoked[place] as number) <= this.#bound) this.#try(place);
      else if (this.#stepsLeft < 0 || this.#depth <= Math.max(0, this.#deepest - lookBack + 1)) return null;
      else this.#backtrack();
    }
    return this.#order.subarray(0, this.#depth);
  }

  /** Gives a stalled search this many more steps. */
  allow(steps: number): void {
    this.#stepsLeft = steps;
  }

  /** How many of the first completions are linearized. */
  explained(): number {
    const { count, invoked, returned } = this.#part;
    let first = NEVER;
    for (
      let place = this.#next[count] as number;
      place < count && (invoked[place] as number) < first;
      place = this.#next[place] as number
    )
      first = Math.min(first, returned[place] as number);
    let explained = this.#fixedReturns;
    for (let depth = this.#fixed; depth < this.#depth; depth++) {
      const at = returned[this.#order[depth] as number] as number;
      if (at < first) explained++;
      if (depth === this.#fixed && depth < this.#deepest - lookBack && (at < first || at === NEVER)) {
        this.#fixed++;
        this.#fixedReturns = explained;
      }
    }
    return explained;
  }

  #try(place: number): void {
    const part = this.#part;
    const returned = part.returned[place] as number;
    this.#candidate = this.#next[place] as number;
    if (returned < this.#bound) this.#bound = returned;
    const earlier = part.predecessor?.[place] ?? -1;
    if (earlier >= 0 && this.#isDone[earlier] === 0) return;
    this.#stepsLeft--;
    const before = this.#states[this.#depth % lookBack] as State;
    const operation = operationAt(part, place);
    const after = this.#model.step(before, operation);
    if (after === impossible) return;
    if (this.#model.observes?.(operation) === true || (after === before && returned !== NEVER)) this.#bound = -1;
    const doneHash = this.#doneHash ^ mixed(place, 1);
    if (this.#deadEnds.has(doneHash) && this.#deadEnds.has(this.#hashWith(doneHash, after))) return;

    this.#order[this.#depth] = place;
    this.#bounds[this.#depth] = this.#bound;
    this.#states[++this.#depth % lookBack] = after;
    this.#doneHash = doneHash;
    this.#isDone[place] = 1;
    this.#next[this.#previous[place] as number] = this.#candidate;
    this.#previous[this.#candidate] = this.#previous[place] as number;
    if (returned !== NEVER) this.#returnsLeft--;
    this.#candidate = this.#next[part.count] as number;
    this.#bound = NEVER;
    if (this.#depth <= this.#deepest) return;
    this.#deepest = this.#depth;
    this.#stepsLeft = Math.max(this.#stepsLeft, this.#stalledStepsMax + (this.#depth >> 2));
  }

  #backtrack(): void {
    if (this.#deadEnds.size > deadEndsMax) this.#deadEnds.clear();
    this.#deadEnds
      .add(this.#doneHash)
      .add(this.#hashWith(this.#doneHash, this.#states[this.#depth % lookBack] as State));
    const place = this.#order[--this.#depth] as number;
    this.#doneHash ^= mixed(place, 1);
    this.#isDone[place] = 0;
    this.#candidate = this.#next[place] as number;
    this.#bound = this.#bounds[this.#depth] as number;
    this.#next[this.#previous[place] as number] = this.#previous[this.#candidate] = place;
    if (this.#part.returned[place] !== NEVER) this.#returnsLeft++;
  }

  #hashWith(doneHash: number, state: State): number {
    return mixed(doneHash, this.#contents.hash(this.#model.key?.(state) ?? this.#model.hash?.(state) ?? state));
  }
}
