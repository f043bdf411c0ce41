import type { Operation } from '../../history/operation.ts';
import type { Context, Generator, Step } from './generator.ts';
import { done, withRest } from './lift.ts';

type Gate = () => 'open' | 'shut' | 'over';

/** The generator's operations while the gate is open. */
export const gated = (gate: Gate, inner: Generator): Generator => new Gated(gate, inner);

class Gated implements Generator {
  readonly #gate: Gate;
  readonly #inner: Generator;

  constructor(gate: Gate, inner: Generator) {
    this.#gate = gate;
    this.#inner = inner;
  }

  next(context: Context): Step {
    const state = this.#gate();
    if (state !== 'open') return state === 'over' ? done : { kind: 'pending', rest: this };
    const step = this.#inner.next(context);
    if (step.kind === 'done') return step;
    if (step.kind === 'pending') return { kind: 'pending', rest: this.#with(step.rest) };
    return withRest(step, step.rest && this.#with(step.rest));
  }

  update(context: Context, event: Operation): Generator {
    return this.#with(this.#inner.update(context, event));
  }

  #with(inner: Generator): Generator {
    return inner === this.#inner ? this : new Gated(this.#gate, inner);
  }
}
