/** Combinators that interleave several generators. */

import { UsageError } from '../../core/errors.ts';
import { key, uniform } from '../../core/random.ts';
import type { Operation } from '../../history/operation.ts';
import { reseed } from './context.ts';
import { checkWeights, positionByWeight } from './distributions.ts';
import type { Context, Generator, OperationStep, Step } from './generator.ts';
import { done, lift, nothing, withRest, type GeneratorLike } from './lift.ts';

/** One of several generators. `id` stays the same when earlier ones are exhausted. */
interface Branch {
  readonly id: number;
  readonly generator: Generator;
}

const branches = (generators: readonly GeneratorLike[]): readonly Branch[] =>
  generators.map((generator, id) => ({ id, generator: lift(generator) }));

/** `all` with `branch` advanced to `rest`; null removes it. */
const advance = (all: readonly Branch[], branch: Branch, rest: Generator | null): readonly Branch[] =>
  rest === null
    ? all.filter((other) => other.id !== branch.id)
    : all.map((other) => (other.id === branch.id ? { id: other.id, generator: rest } : other));

/** The same list if the event changes no generator. */
function updated(all: readonly Branch[], context: Context, event: Operation): readonly Branch[] {
  let after = all;
  for (const branch of all) {
    const generator = branch.generator.update(reseed(context, branch.id), event);
    if (generator !== branch.generator) after = advance(after, branch, generator);
  }
  return after;
}

/** A salt makes the random choices of otherwise identical generators differ. */
export interface Salted {
  readonly salt?: string | number;
}

/** The options of `mix`. */
export interface MixOptions extends Salted {
  /** One for each generator: `[3, 1]` chooses the first three times as often as the second, and 0 never. Default: all equal. */
  readonly weights?: readonly number[];
}

/**
 * Takes each operation from one of the generators, chosen at random among those that are not exhausted. While the
 * chosen one is pending, so is the mix. All of them receive every event.
 */
export function mix(generators: readonly GeneratorLike[], { salt = 0, weights }: MixOptions = {}): Generator {
  if (weights === undefined) return mixed({ salt }, 0, branches(generators));
  if (weights.length !== generators.length)
    throw new UsageError(`mix needs one weight for each of its ${generators.length} generators, not ${weights.length}`);
  checkWeights('mix', weights);
  const possible = branches(generators).filter(({ id }) => weights[id] !== 0);
  return mixed({ salt, weights }, 0, possible);
}

/** `share` is in [0, 1). Undefined if no branch is left. */
function branchAt(share: number, left: readonly Branch[], weights?: readonly number[]): Branch | undefined {
  if (weights === undefined) return left[Math.floor(share * left.length)];
  const weightsLeft = left.map(({ id }) => weights[id] ?? 0);
  return left[positionByWeight(weightsLeft, share)];
}

function mixed(options: MixOptions & Required<Salted>, ordinal: number, all: readonly Branch[]): Generator {
  const self: Generator = {
    next(context) {
      const family = key(context.seed, 'mix', options.salt);
      let left = all;
      for (let at = ordinal; ; at++) {
        const branch = branchAt(uniform(family, at), left, options.weights);
        if (branch === undefined) return done;
        const step = branch.generator.next(reseed(context, branch.id));
        if (step.kind === 'done') left = advance(left, branch, null);
        else if (step.kind === 'pending') {
          return { kind: 'pending', rest: mixed(options, at, advance(left, branch, step.rest)) };
        } else {
          const after = advance(left, branch, step.rest);
          return { ...step, rest: after.length === 0 ? null : mixed(options, at + 1, after) };
        }
      }
    },
    update(context, event) {
      const after = updated(all, context, event);
      return after === all ? self : mixed(options, ordinal, after);
    },
  };
  return self;
}

/**
 * Takes one operation from `first`, then one from `second`, and so on. It ends when the one whose turn it is has no
 * more. Both receive every event.
 */
export function flipFlop(first: GeneratorLike, second: GeneratorLike): Generator {
  return alternating(0, branches([first, second]));
}

function alternating(turn: number, both: readonly Branch[]): Generator {
  return {
    next(context) {
      const branch = both[turn] as Branch;
      const step = branch.generator.next(reseed(context, branch.id));
      if (step.kind === 'done') return done;
      const after = advance(both, branch, step.rest ?? nothing);
      if (step.kind === 'pending') return { kind: 'pending', rest: alternating(turn, after) };
      return withRest(step, alternating(1 - turn, after));
    },
    update: (context, event) => alternating(turn, updated(both, context, event)),
  };
}

/** Takes the earliest operation that any of the generators offers. All of them receive every event. */
export function any(...generators: readonly GeneratorLike[]): Generator {
  return new Earliest(0, branches(generators));
}

class Earliest implements Generator {
  readonly #ordinal: number;
  readonly #all: readonly Branch[];

  constructor(ordinal: number, all: readonly Branch[]) {
    this.#ordinal = ordinal;
    this.#all = all;
  }

  next(context: Context): Step {
    const ordinal = this.#ordinal;
    const all = this.#all;
    // Only those with the earliest time.
    let offers: readonly Offer<Branch>[] = [];
    let waiting: readonly Branch[] | null = null;
    for (const branch of all) {
      const step = branch.generator.next(reseed(context, branch.id));
      if (step.kind === 'operation') {
        const earliest = offers[0]?.step.operation.time;
        if (earliest === undefined || step.operation.time < earliest) offers = [{ source: branch, step }];
        else if (step.operation.time === earliest) offers = [...offers, { source: branch, step }];
      } else if (step.kind === 'pending' && offers.length === 0) waiting = advance(waiting ?? all, branch, step.rest);
    }
    const chosen = soonest(offers, () => uniform(key(context.seed, 'any'), ordinal));
    if (chosen === undefined)
      return waiting === null ? done : { kind: 'pending', rest: new Earliest(ordinal, waiting) };
    const after = advance(all, chosen.source, chosen.step.rest);
    return withRest(chosen.step, after.length === 0 ? null : new Earliest(ordinal + 1, after));
  }

  update(context: Context, event: Operation): Generator {
    const all = updated(this.#all, context, event);
    return all === this.#all ? this : new Earliest(this.#ordinal, all);
  }
}

/** An operation that one of several generators would do next. */
export interface Offer<Source> {
  readonly source: Source;
  readonly step: OperationStep;
}

/**
 * The earliest offer; undefined if there is none. Ties are broken randomly by `lot`, in [0, 1), so that no generator
 * starves because of its position (`jepsen.generator/soonest-op-map`).
 */
export function soonest<Source>(offers: readonly Offer<Source>[], lot: () => number): Offer<Source> | undefined {
  if (offers.length <= 1) return offers[0];
  let time = Infinity;
  for (const offer of offers) time = Math.min(time, offer.step.operation.time);
  const first = offers.filter((offer) => offer.step.operation.time === time);
  return first.length <= 1 ? first[0] : first[Math.floor(lot() * first.length)];
}
