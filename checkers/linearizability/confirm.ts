/**
 * Confirms the answers of the fast methods and the general search with small code: an order by `replay-witness.ts`, and
 * a violation by `wgl.ts`.
 */

import { complete, isBundled, isModelError, type CompleteModel } from '../models/model.ts';
import { isTooManyStates } from '../models/nondeterministic.ts';
import type { Part } from './part.ts';
import { replayWitness } from './replay-witness.ts';
import { wgl } from './wgl.ts';

/** `undecided`: the limits of the confirmation were reached, so the answer stands unconfirmed. */
export type Confirmation =
  | { readonly kind: 'confirmed' | 'undecided' }
  | { readonly kind: 'refuted'; readonly problem: string };

/** The search for a user's model has its orders replayed before it answers, and once is enough. */
const replayed = new WeakMap<Int32Array, Part>();

/** `stop` is polled now and then. */
export function confirmOrder<State>(
  model: CompleteModel<State>,
  part: Part,
  order: Int32Array,
  stop?: () => boolean,
): Confirmation {
  if (replayed.get(order) === part) return { kind: 'confirmed' };
  const problem = replayWitness(model, part, order, stop);
  if (problem === undefined) return { kind: 'undecided' };
  if (problem !== null) return { kind: 'refuted', problem };
  if (!isBundled(model)) replayed.set(order, part);
  return { kind: 'confirmed' };
}

/** The plain search takes exponential time, and recurses once for each operation. */
const operationsMax = 500;
const callsMax = 5000;

/** Whether `part` has no linearization that begins in the state `init`. */
export function confirmViolation(model: CompleteModel<unknown>, part: Part, init: unknown = model.init): Confirmation {
  if (part.count > operationsMax) return { kind: 'undecided' };
  // Without its guard, a user's model has a comparison of states that assumes nothing about their properties.
  const { guard: _guard, ...unguarded } = model;
  const { identity } = complete(unguarded);
  const equal = (a: unknown, b: unknown): boolean =>
    identity.kind === 'key' ? identity.key(a) === identity.key(b) : identity.equal(a, b);
  try {
    const isLinearizable = wgl({ init, step: model.step.bind(model), equal }, part, callsMax);
    if (isLinearizable !== true) return { kind: isLinearizable === null ? 'undecided' : 'confirmed' };
  } catch (thrown) {
    if (isBundled(model) || (isModelError(thrown) && !isTooManyStates(thrown))) throw thrown;
    // A user's step need not expect the orders that its own `admits` or `observes` rule out.
    return { kind: 'undecided' };
  }
  const otherCause = isBundled(model) ? '' : ", unless the model's step breaks a promise of its optional fields";
  return {
    kind: 'refuted',
    problem: `the plain search found an order of the operations that should have none${otherCause}`,
  };
}
