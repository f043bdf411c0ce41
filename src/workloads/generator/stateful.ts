/** A generator whose state follows the results of calls. */

import { callOf, type AnyCall } from '../../history/call.ts';
import type { Operation } from '../../history/operation.ts';
import { reseed } from './context.ts';
import type { Context, Generator } from './generator.ts';
import { done, lift, withRest, type GeneratorLike } from './lift.ts';

/** The argument of `stateful`. Both functions must be pure. */
export interface StatefulOptions<State, Completed> {
  /** The state before the first call. */
  readonly initial: State;
  /**
   * The next operation, whose `ordinal` counts from 0. `context.seed` differs for each. Null waits for a call in flight,
   * and ends the generator if there is none.
   */
  next(state: State, context: Context, ordinal: number): GeneratorLike;
  /** The state after a call has ended, with any outcome. */
  after(state: State, call: Completed): State;
}

/** Makes each operation from a state, which the completed calls of its threads change. */
export function stateful<State, Completed = AnyCall>(options: StatefulOptions<State, Completed>): Generator {
  const from = (state: State, ordinal: number, inFlight: readonly Operation[]): Generator => {
    const self: Generator = {
      next(context) {
        const own = reseed(context, ordinal);
        const step = lift(options.next(state, own, ordinal)).next(own);
        if (step.kind === 'operation') return withRest(step, from(state, ordinal + 1, inFlight));
        return step.kind === 'done' && inFlight.length === 0 ? done : { kind: 'pending', rest: self };
      },
      update(_context, event) {
        if (event.process === 'nemesis') return self;
        if (event.type === 'invoke') return from(state, ordinal, [...inFlight, event]);
        const invocation = inFlight.find(({ process }) => process === event.process);
        if (invocation === undefined) return self;
        const after = options.after(state, callOf({ invocation, completion: event }) as Completed);
        return from(
          after,
          ordinal,
          inFlight.filter((other) => other !== invocation),
        );
      },
    };
    return self;
  };
  return from(options.initial, 0, []);
}
