/**
 * Holds a user's model, or a nondeterministic one, to a deadline. The searches look at the clock only after dozens of steps, and a replay or the
 * plain search after thousands, which is too late if one step is slow.
 */

import type { Deadline } from '../budget.ts';
import { bundled, isBundled, type CompleteModel, type Model } from '../models/model.ts';
import { isPowerSet, isTooManyStates } from '../models/nondeterministic.ts';

class OutOfTime extends Error {
  override readonly name = 'OutOfTime';
}

/** The clock is read about this often. Reading it costs as much as a fast step does. */
const pollMs = 10;
const stepsPerPollMax = 256;

/** The model whose `step` throws after the deadline. Call it only within `unlessOverBudget`. */
export function withStepDeadline(model: CompleteModel<unknown>, { deadline, now }: Deadline): CompleteModel<unknown> {
  if ((isBundled(model) && !isPowerSet(model)) || deadline === Infinity) return model;
  let polledAt = -Infinity;
  let stepsPerPoll = 1;
  let stepsLeft = 1;
  const poll = (): void => {
    const time = now();
    stepsPerPoll = time - polledAt < pollMs ? Math.min(2 * stepsPerPoll, stepsPerPollMax) : 1;
    polledAt = time;
    stepsLeft = time >= deadline ? 1 : stepsPerPoll;
    if (time >= deadline) throw new OutOfTime('the time budget was used up');
  };
  const beforeStep = (): void => {
    if (--stepsLeft === 0) poll();
  };
  const limited = <Given extends Model<unknown>>(given: Given): Given => {
    const { ofKey, guard } = given;
    const result: Given = {
      ...given,
      step(state, operation) {
        beforeStep();
        return given.step(state, operation);
      },
      ...(guard && { guard: { ...guard, verify: () => guard.verify(beforeStep) } }),
      ...(ofKey && { ofKey: (key) => limited(ofKey(key)) }),
    };
    return isBundled(given) ? (bundled<unknown>(result) as Given) : result;
  };
  return limited(model);
}

/** The result of `work`; null if a step of the model ran out of time, or led to too many states. */
export function unlessOverBudget<Result>(work: () => Result): Result | null {
  try {
    return work();
  } catch (thrown) {
    if (thrown instanceof OutOfTime || isTooManyStates(thrown)) return null;
    throw thrown;
  }
}

/** The same for the search itself, which has to report a model with too many states. */
export function unlessOutOfTime<Result>(work: () => Result): Result | null {
  try {
    return work();
  } catch (thrown) {
    if (thrown instanceof OutOfTime) return null;
    throw thrown;
  }
}
