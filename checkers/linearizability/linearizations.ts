/** Chooses the orders that the option `linearization` puts into a verdict, so that its size is bounded. */

import type { Linearization } from '../explanation/linearization.ts';
import { modelOfKey, type CompleteModel } from '../models/model.ts';
import type { MethodChoice } from './decision.ts';
import { describeOrder, orderBefore } from './evidence/orders.ts';
import type { FailingPrefix } from './evidence/prefix.ts';
import type { Part } from './part.ts';

const partsMax = 20;
/** The most steps of one part, and of all parts together. */
const stepsMax = 1000;
const allStepsMax = 4000;

export interface PartLinearization {
  /** Where an invalid part fails, or a valid one begins. It makes the choice the same for any number of threads. */
  readonly position: number;
  readonly order: Linearization;
}

const byImportance = (a: PartLinearization, b: PartLinearization): number =>
  Number(a.order.valid) - Number(b.order.valid) || a.position - b.position;

/** Collects the orders of one thread. */
export class LinearizationCollector {
  readonly found: PartLinearization[] = [];
  readonly #model: CompleteModel<unknown>;

  constructor(model: CompleteModel<unknown>) {
    this.#model = model;
  }

  /** Keeps the first steps. */
  addValid(part: Part, witness: () => Int32Array): void {
    const position = part.invoked[0] ?? 0;
    if (position > (this.found[partsMax - 1]?.position ?? Infinity)) return;
    this.#add(position, describeOrder(modelOfKey(this.#model, part.key), { part, places: witness() }, 0, stepsMax));
  }

  /** Keeps the last steps before the failure. */
  addInvalid(prefix: FailingPrefix, stop: () => boolean, methods: MethodChoice): void {
    const model = prefix.model ?? modelOfKey(this.#model, prefix.part.key);
    const order = orderBefore(model, prefix, stop, methods);
    if (order === null) return;
    const skipped = Math.max(0, order.places.length - stepsMax);
    this.#add(prefix.positions, describeOrder(model, order, skipped, stepsMax, prefix));
  }

  #add(position: number, order: Linearization | null): void {
    if (order === null) return;
    this.found.push({ position, order });
    this.found.sort(byImportance).splice(partsMax);
  }
}

/** Combines the orders of all threads. At most `invalidMax` are of invalid parts. */
export function chooseLinearizations(all: readonly PartLinearization[], invalidMax: number): readonly Linearization[] {
  const chosen = all
    .toSorted(byImportance)
    .map(({ order }) => order)
    .filter(({ valid }, i) => valid || i < invalidMax)
    .slice(0, partsMax);
  if (chosen.reduce((sum, { steps }) => sum + steps.length, 0) <= allStepsMax) return chosen;
  return chosen.map((order) => shortened(order, Math.floor(allStepsMax / chosen.length)));
}

function shortened(order: Linearization, most: number): Linearization {
  const { valid, steps, skipped, start } = order;
  if (valid) return { ...order, steps: steps.slice(0, most) };
  const dropped = Math.max(0, steps.length - most);
  return {
    ...order,
    skipped: skipped + dropped,
    start: steps[dropped - 1]?.state ?? start,
    steps: steps.slice(dropped),
  };
}
