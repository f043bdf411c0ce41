/**
 * Decides many parts within one budget. Every part first gets the near-linear methods. The remaining parts then share
 * the general search in round-robin time slices that double in length, so that a hard part can't hide a violation in
 * another.
 */

import type { Budget } from '../budget.ts';
import { modelOfKey, type CompleteModel } from '../models/model.ts';
import { decision, type Answer, type Decision, type MethodChoice } from './decision.ts';
import type { BoundedAnswer } from './general/bounded-search.ts';
import type { Part, Parts } from './part.ts';
import { unlessOutOfTime } from './step-deadline.ts';

/** If all searches together exceed the memory limit, the largest is abandoned first. */
export interface TurnsBudget extends Budget {
  /** Polled regularly: whether to stop at once. */
  cancelled?(): boolean;
  /** A part that has a bounded answer is given up at this time already, which leaves time to explain that answer. */
  readonly boundedDeadline?: number;
}

export type PartAnswer =
  /** The witness is dropped, since it would retain all the data that the method has built. */
  | { readonly kind: 'valid'; readonly method: string }
  | Extract<Answer, { kind: 'invalid' }>
  | {
      readonly kind: 'unknown';
      readonly why: 'time' | 'memory';
      /** How many of the first completions are known to be linearizable. */
      readonly explained: number;
      /** Set if the general search has had a turn, so that `explained` is where it got stuck. */
      readonly hasSearched?: true;
      readonly bounded?: BoundedAnswer;
    }
  /** The check was cancelled, or stopped at the failure of another part. */
  | { readonly kind: 'skipped' };

export type GivenUp = Extract<PartAnswer, { kind: 'unknown' }>;

/** The progress of a check. */
export interface Progress {
  readonly parts: number;
  readonly decided: number;
  /** The number of operations in the decided parts. */
  readonly operations: number;
  /** The number of completions linearized so far in the undecided parts. */
  readonly explained: number;
  readonly bytes: number;
}

export interface TurnOptions {
  readonly methods?: MethodChoice;
  /** End with the first part that is invalid. */
  readonly stopAtFirstFailure?: boolean;
  /** Called for each part as soon as it is decided. */
  readonly onAnswer?: (part: Part, answer: Answer | GivenUp) => void;
  /** Called after each time slice, and after each part that a near-linear method decided. */
  readonly onProgress?: (progress: Progress) => void;
}

const firstTurnMs = 20;
const stopped = { kind: 'stopped' } as const;

/** This many invalid parts keep the core that their method found. The evidence for others starts from scratch. */
const coresMax = 1000;

/** A part whose search has begun. */
interface Searching {
  readonly part: Part;
  readonly search: Decision;
}

/** The answers, in the order of `parts`. */
export function decideInTurns(
  model: CompleteModel<unknown>,
  parts: Parts,
  budget: TurnsBudget,
  options: TurnOptions = {},
): readonly PartAnswer[] {
  const { deadline, boundedDeadline = deadline, bytesMax, now, cancelled = () => false } = budget;
  const answers = Array.from<PartAnswer | undefined>({ length: parts.length });
  /** Null before a part's first time slice, so that it holds no memory. */
  const waiting = new Map<number, Searching | null>();
  /** The parts for which the methods have more to try than the first round had time for. */
  const unfinished = new Set<number>();
  const kept = answerKeeper();
  let decided = 0;
  let operations = 0;
  /** Totals over the waiting searches. */
  let bytes = 0;
  let explained = 0;
  /** Subtracts the figures of `search` from the totals (`sign` -1), or adds them. */
  const count = (search: Decision, sign: 1 | -1): void => {
    bytes += sign * search.bytes();
    // It may take a pass over the part.
    if (options.onProgress !== undefined) explained += sign * search.explained();
  };
  const answered = (index: number, part: Part, answer: Answer | GivenUp): void => {
    answers[index] = kept(answer);
    const search = waiting.get(index)?.search;
    if (search !== undefined) count(search, -1);
    waiting.delete(index);
    decided++;
    operations += part.count;
    options.onAnswer?.(part, answer);
  };
  const isOver = (): boolean => cancelled() || now() >= deadline;
  const isEnough = (answer: Answer): boolean => answer.kind === 'invalid' && options.stopAtFirstFailure === true;
  const report = (): void => options.onProgress?.({ parts: parts.length, decided, operations, explained, bytes });
  const finished = (rest: (index: number) => PartAnswer): readonly PartAnswer[] =>
    answers.map((answer, index) => answer ?? rest(index));
  const skipped = (): PartAnswer => ({ kind: 'skipped' });
  const begin = (index: number): Searching => {
    const part = parts.at(index) as Part;
    const methods = unfinished.has(index) ? options.methods : 'search';
    const begun = { part, search: decision(modelOfKey(model, part.key), part, methods) };
    waiting.set(index, begun);
    return begun;
  };

  /** Abandons the largest search; on a tie, the running one. */
  const shrink = (running: number, itsSearch: Searching): void => {
    let [index, largest] = [running, itsSearch];
    for (const [other, open] of waiting) {
      if (open !== null && open.search.bytes() > largest.search.bytes()) [index, largest] = [other, open];
    }
    answered(index, largest.part, givenUp('memory', largest.search));
  };

  // In the first round, a part that no near-linear method decides waits without having begun its search.
  for (let index = 0; index < parts.length && !isOver(); index++) {
    const part = parts.at(index) as Part;
    const first = decision(modelOfKey(model, part.key), part, options.methods);
    const answer = first.quick();
    if (first.hasAttempts()) unfinished.add(index);
    if (answer === null) waiting.set(index, null);
    else {
      answered(index, part, answer);
      report();
      if (isEnough(answer)) return finished(skipped);
    }
  }
  for (let turnMs = firstTurnMs; waiting.size > 0 && !isOver(); turnMs *= 2) {
    for (const [index, begun] of waiting) {
      if (isOver()) break;
      const open = begun ?? begin(index);
      const { part, search } = open;
      count(search, -1);
      const heldByOthers = bytes;
      const until = Math.min(now() < boundedDeadline ? boundedDeadline : deadline, deadline, now() + turnMs);
      const isFull = (): boolean => heldByOthers + search.bytes() > bytesMax;
      const answer = unlessOutOfTime(() => search.advance(() => isFull() || cancelled() || now() >= until)) ?? stopped;
      count(search, 1);
      if (answer.kind === 'stopped') {
        if (isFull()) shrink(index, open);
        else if (until >= boundedDeadline && boundedDeadline < deadline && search.bounded() !== null)
          answered(index, part, givenUp('time', search));
      } else {
        answered(index, part, answer);
        if (isEnough(answer)) return finished(skipped);
      }
      report();
    }
  }
  if (cancelled()) return finished(skipped);
  return finished((index) => {
    const search = waiting.get(index)?.search;
    return search === undefined ? notBegun : givenUp('time', search);
  });
}

const notBegun: GivenUp = { kind: 'unknown', why: 'time', explained: 0 };

function givenUp(why: GivenUp['why'], search: Decision): GivenUp {
  const bounded = search.bounded();
  return {
    kind: 'unknown',
    why,
    explained: search.explained(),
    ...(search.hasSearched() && { hasSearched: true }),
    ...(bounded && { bounded }),
  };
}

/** Returns a function that reduces an answer to what must be kept until all parts are decided. */
function answerKeeper(): (answer: Answer | GivenUp) => PartAnswer {
  const valid = new Map<string, PartAnswer>();
  let invalid = 0;
  return (answer) => {
    if (answer.kind === 'unknown') return answer;
    const { method } = answer;
    if (answer.kind === 'invalid')
      return invalid++ < coresMax ? answer : { kind: 'invalid', method, core: null, explained: answer.explained };
    const shared = valid.get(method) ?? { kind: 'valid', method };
    valid.set(method, shared);
    return shared;
  };
}
