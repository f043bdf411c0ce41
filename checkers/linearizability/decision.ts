/** Decides one part: the first near-linear method of the model's family that applies, else the general search. */

import type { Stop } from '../budget.ts';
import type { Family, CompleteModel } from '../models/model.ts';
import type { BoundedAnswer } from './general/bounded-search.ts';
import { search } from './general/search.ts';
import { subPart, type Part } from './part.ts';
import type { Method } from './method.ts';
import { appendListPrefixes } from './methods/append-list.ts';
import { kvAppends } from './methods/kv-appends.ts';
import { kvRegisters, registerZones } from './methods/register-zones.ts';
import { fifoQueueOvertaking } from './methods/fifo-queue.ts';
import { priorityQueueInTime } from './methods/priority-queue.ts';
import { setByElement, setChain } from './methods/set.ts';
import { stackFromBottom } from './methods/stack.ts';
import { unorderedQueuePresence } from './methods/unordered-queue.ts';
import { callsOf, respectsOrder } from './ties.ts';
import { brokenBound } from './replay-witness.ts';
import { clientGroups, guessedTicks, knownPositions } from '../../src/history/ties.ts';
import { elementsOf, type Sequence } from '../models/sequence.ts';
import { queueOrderWithTies } from './methods/fifo-queue-ties.ts';

/** The general search, as results name it. */
export const generalSearch = 'wing-gong-lowe';

/** `search` skips the near-linear methods, so that the two can be compared. */
export type MethodChoice = 'best' | 'search';

export type Answer =
  | {
      readonly kind: 'valid';
      readonly method: string;
      /** A linearization of the part, as in `MethodAnswer.witness`. */
      witness(): Int32Array;
    }
  | {
      readonly kind: 'invalid';
      readonly method: string;
      /** Operations that are not linearizable on their own, if the method found some along the way. */
      readonly core: readonly number[] | null;
      /** How many of the first completions are known to be linearizable. */
      readonly explained: number;
    };

export type DecisionAnswer = Answer | { readonly kind: 'stopped' };

export interface Decision {
  /**
   * The answer of a near-linear method; null if none applies. `advance` calls this first, unless it was called before.
   */
  quick(): Answer | null;
  /** Whether the methods have more to try before the general search. */
  hasAttempts(): boolean;
  /** Whether the general search has begun. */
  hasSearched(): boolean;
  /** Runs until there is an answer or `stop` returns true. After `stopped` it may be called again. */
  advance(stop: Stop): DecisionAnswer;
  /** How many of the first completions are known to be linearizable. */
  explained(): number;
  /** Without an answer: the strongest one under bounds on the timed-out calls, if there is one. */
  bounded(): BoundedAnswer | null;
  /** Bytes in use. */
  bytes(): number;
}

/** Does no significant work until `quick` or `advance` is called. */
export function decision(model: CompleteModel<unknown>, part: Part, choice: MethodChoice = 'best'): Decision {
  let begun: ReturnType<typeof search> | null = null;
  let isQuick = choice === 'best';
  let attempts = isQuick ? (part.predecessor === undefined ? methodsAnswer : attemptsWithTies)(model, part) : null;
  const attempt = (): Answer | null => {
    isQuick = false;
    const step = attempts?.next();
    if (step?.done !== true) return null;
    attempts = null;
    // The methods know no bounds. Their violation stands all the more, but their order may go beyond the bounds.
    const answer = step.value;
    const isBeyond = part.bounds !== undefined && answer?.kind === 'valid' && brokenBound(part, answer.witness()) >= 0;
    return isBeyond ? null : answer;
  };
  const quick = (): Answer | null => (isQuick ? attempt() : null);
  const hasAttempts = (): boolean => attempts !== null;
  return {
    quick,
    hasAttempts,
    hasSearched: () => begun !== null,
    explained: () => begun?.explained() ?? 0,
    bounded: () => begun?.bounded() ?? null,
    bytes: () => begun?.bytes() ?? 0,
    advance(stop) {
      const answer = quick();
      if (answer !== null) return answer;
      while (hasAttempts()) {
        if (stop()) return { kind: 'stopped' };
        const found = attempt();
        if (found !== null) return found;
      }
      const running = (begun ??= search(model, part));
      const kind = running.advance(stop);
      if (kind === 'stopped') return { kind };
      if (kind === 'valid') return { kind, method: generalSearch, witness: () => running.witness() };
      return { kind, method: generalSearch, core: null, explained: running.explained() };
    },
  };
}

/** Null when no near-linear method applies. It pauses only for the further attempts of a method. */
function* methodsAnswer(model: CompleteModel<unknown>, part: Part): Generator<void, Answer | null> {
  if (model.family === undefined) return null;
  for (const method of methods[model.family]) {
    let answer = method.decide(model, part);
    if (answer.kind === 'inapplicable' && answer.attempts !== undefined) {
      yield;
      answer = yield* answer.attempts;
    }
    if (answer.kind === 'valid') return { kind: 'valid', method: method.name, witness: () => answer.witness() };
    if (answer.kind === 'invalid') {
      return {
        kind: 'invalid',
        method: method.name,
        explained: 0,
        get core() {
          return answer.core ?? null;
        },
      };
    }
  }
  return null;
}

/**
 * Most near-linear methods know only positions. Their violation counts if the positions claim no more than is known,
 * and their linearization counts if it respects all that is known.
 */
function* methodsAnswerWithTies(model: CompleteModel<unknown>, part: Part): Generator<void, Answer | null> {
  if (model.family === undefined) return null;
  const { predecessor: _ignored, ...relaxed } = part;
  const isLinearization = (answer: Answer | null): boolean =>
    answer?.kind === 'valid' && respectsOrder(part, answer.witness());
  const answer = yield* methodsAnswer(model, part);
  if (answer?.kind === 'invalid' || isLinearization(answer)) return answer;
  const { invoked, completed } = callsOf(part);
  const guessed = yield* methodsAnswer(model, { ...relaxed, invoked, returned: completed });
  return isLinearization(guessed) ? guessed : null;
}

/** The methods, and then what is slower, but much faster than the general search. It pauses between its steps. */
function* attemptsWithTies(model: CompleteModel<unknown>, part: Part): Generator<void, Answer | null> {
  const first = yield* methodsAnswerWithTies(model, part);
  if (first !== null) return first;
  yield;
  const { predecessor: _ignored, ...relaxed } = part;
  const answer = yield* methodsAnswer(model, relaxed);
  if (answer?.kind !== 'valid') return answer;
  // Positions can express the order of one client at a time.
  const calls = callsOf(part);
  const ticks = [...guessedTicks(calls)];
  for (const clients of clientGroups(calls, ticks)) {
    yield;
    const { invoked, completed } = knownPositions(calls, ticks, clients);
    const places = invoked.map((_, place) => place).sort((a, b) => (invoked[a] as number) - (invoked[b] as number));
    const found = yield* methodsAnswer(model, subPart({ ...relaxed, invoked, returned: completed }, places));
    if (found?.kind === 'invalid')
      return { ...found, core: found.core?.map((place) => places[place] as number).sort((a, b) => a - b) ?? null };
  }
  if (model.family !== 'fifo-queue' || elementsOf(model.init as Sequence).length > 0) return null;
  const order = yield* queueOrderWithTies(part, answer.witness());
  const method = 'fifo-queue-ties';
  if (order === 'invalid') return { kind: 'invalid', method, core: null, explained: 0 };
  return order && { kind: 'valid', method, witness: () => order };
}

/** Decides a part in one call; null if `stop` ended it. */
export function decidePart(
  model: CompleteModel<unknown>,
  part: Part,
  stop: Stop,
  choice: MethodChoice = 'best',
): Answer | null {
  const answer = decision(model, part, choice).advance(stop);
  return answer.kind === 'stopped' ? null : answer;
}

// The methods for each family of models, the cheapest first.

export const methods: Readonly<Record<Family, readonly Method[]>> = {
  register: [registerZones],
  kv: [kvRegisters, kvAppends],
  'append-list': [appendListPrefixes],
  set: [setChain, setByElement],
  'fifo-queue': [fifoQueueOvertaking],
  'unordered-queue': [unorderedQueuePresence],
  stack: [stackFromBottom],
  'priority-queue': [priorityQueueInTime],
};
