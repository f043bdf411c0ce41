/**
 * The search for a user's model. After a greedy attempt, it starts with the assumptions that hold for nearly all models.
 * It verifies its answer, and starts again with fewer assumptions where one was wrong:
 * - The model does not look at the calling process. `classes.ts` notices if it does.
 * - States with equal contents behave alike. A linearization is replayed, which compares no states. A violation is
 *   searched again with a stricter comparison, for a limited number of steps. That search takes over if it gets further.
 *   If it can't finish, the violation stands, and the verdict states the assumption.
 */

import { NEVER } from '../../../src/history/columns.ts';
import { isModelError, ModelError, type CompleteModel } from '../../models/model.ts';
import { isTooManyStates } from '../../models/nondeterministic.ts';
import type { Strictness } from '../../models/state-comparer.ts';
import { copyAdvice } from '../../models/step-guard.ts';
import { confirmOrder, type Confirmation } from '../confirm.ts';
import type { Part } from '../part.ts';
import { isNear, type BoundedAnswer } from './bounded-search.ts';
import { GreedySearch } from './greedy.ts';
import { pursuit, type Pursuit } from './pursuit.ts';
import type { SearchLimits } from './setting.ts';

const strictnesses: readonly Strictness[] = ['properties', 'structure', 'reference'];

/** Model steps that a stricter search may take without progress. */
const stalledStepsMax = { structure: 1 << 15, reference: 1 << 10 };
/** A model that depends on references shows that early, so later violations are not searched again for it. */
const earlyMax = 200;

/**
 * If the full search takes more than `usualSteps` for each operation, the greedy one continues with a `share` of its
 * steps. With unknown outcomes, a step of the full search costs several times as much, and the order matters more.
 */
const greedyTurns = ({ returned }: Part) =>
  returned.includes(NEVER) ? { usualSteps: 16, share: 1 } : { usualSteps: 64, share: 0.25 };

type Answer = 'found' | 'none';
/** Yields whenever the search is stopped. */
type Task<Result> = Generator<'stopped', Result>;

interface Attempt<State> {
  readonly strictness: Strictness;
  readonly way: Pursuit<State>;
  answer: Answer | null;
}

export function verifiedPursuit<State>(
  model: CompleteModel<State>,
  part: Part,
  limits: SearchLimits,
): Pick<Pursuit<State>, 'advance' | 'order' | 'explained' | 'bounded' | 'visited' | 'bytes'> {
  return new Verification(model, part, limits);
}

class Verification<State> {
  #model: CompleteModel<State>;
  readonly #part: Part;
  readonly #limits: SearchLimits;
  /** Absent if the model compares its own states. All searches of a check share it. */
  readonly #comparer;
  readonly #task = this.#decide();
  #greedy: GreedySearch<State> | null = null;
  #attempt: Attempt<State> | null = null;
  #order: Int32Array = new Int32Array(0);
  #stop = (): boolean => false;

  constructor(model: CompleteModel<State>, part: Part, limits: SearchLimits) {
    this.#model = model;
    this.#part = part;
    this.#limits = limits;
    this.#comparer = model.identity.kind === 'equal' ? model.identity.comparer : undefined;
  }

  readonly advance = (stop: () => boolean): Answer | 'stopped' => {
    this.#stop = stop;
    return this.#task.next().value;
  };
  readonly order = (): Int32Array => this.#order;
  readonly explained = (): number => {
    // The greedy search knows no bounds.
    const greedily = this.#part.bounds === undefined ? (this.#greedy?.explained() ?? 0) : 0;
    return Math.max(greedily, this.#attempt?.way.explained() ?? 0);
  };
  readonly bounded = (): BoundedAnswer | null => {
    const way = this.#attempt?.way;
    const answer = way === undefined || way.isTooCoarse() ? null : way.bounded();
    return answer !== null && isNear(answer, this.explained()) ? answer : null;
  };
  readonly visited = (): number => this.#attempt?.way.visited() ?? 0;
  readonly bytes = (): number => this.#attempt?.way.bytes() ?? 0;

  *#decide(): Task<Answer> {
    const { greedyStepsMax, workPerStep } = this.#limits;
    if (this.#model.guard !== undefined && greedyStepsMax > 0)
      this.#greedy = new GreedySearch(this.#model, this.#part, greedyStepsMax);
    if (yield* this.#tryGreedily()) return 'found';
    this.#attempt = this.#begin(this.#comparer?.strictness ?? 'reference');
    const { usualSteps, share } = greedyTurns(this.#part);
    for (;;) {
      const attempt: Attempt<State> = this.#attempt;
      // The two searches try different orders first, so either may be much faster on a hard valid history.
      for (let steps = usualSteps * this.#part.count + greedyStepsMax + 1; ; steps *= 2) {
        yield* this.#run(attempt, () => attempt.way.work() >= steps * workPerStep);
        if (attempt.answer !== null || attempt.way.isTooCoarse()) break;
        this.#greedy?.allow(steps * share);
        if (yield* this.#tryGreedily()) return 'found';
      }
      if (attempt.way.isTooCoarse()) {
        this.#model = { ...this.#model, distinguishesProcesses: true };
        this.#attempt = this.#begin(attempt.strictness);
        continue;
      }
      this.#model.guard?.verify();
      const next = attempt.answer === 'found' ? this.#replay(attempt) : yield* this.#challenge(attempt);
      if (next === null) return attempt.answer as Answer;
      this.#attempt = next;
      // Other parts and the evidence need the stricter comparison too.
      const comparer = this.#comparer;
      if (comparer !== undefined && comparer.strictness !== 'reference') comparer.strictness = next.strictness;
    }
  }

  *#tryGreedily(): Task<boolean> {
    try {
      return yield* this.#advanceGreedily();
    } catch (thrown) {
      // The greedy search keeps whole sets of states, and the full one does not.
      if (!isTooManyStates(thrown)) throw thrown;
      this.#greedy = null;
      return false;
    }
  }

  *#advanceGreedily(): Task<boolean> {
    const greedy = this.#greedy;
    if (greedy === null) return false;
    let order = greedy.advance(this.#stop);
    for (; order === 'stopped'; order = greedy.advance(this.#stop)) yield 'stopped';
    this.#model.guard?.verify();
    if (order === null) return false;
    this.#order = order;
    if (confirmOrder(this.#model, this.#part, order).kind === 'refuted') {
      this.#greedy = null;
      return false;
    }
    this.#attempt = null;
    return true;
  }

  /** Null if the linearization is right, and else a stricter attempt. */
  #replay(attempt: Attempt<State>): Attempt<State> | null {
    const { way, strictness } = attempt;
    this.#order = this.#comparing(strictness, way.order);
    const replay = this.#confirmOrder();
    if (replay.kind !== 'refuted') return null;
    this.#requireIntactStates(attempt);
    const stricter = strictnesses[strictnesses.indexOf(strictness) + 1];
    if (stricter !== undefined) return this.#begin(stricter);
    throw new ModelError(
      `the model "${this.#model.name}" rejects an order that it had allowed: ${replay.problem}. Its step must be a pure function, and agree with its key, equal and observes`,
    );
  }

  /** A model that compares its own states needs no replay to test an assumption, so it can do without one. */
  #confirmOrder(): Confirmation {
    try {
      return confirmOrder(this.#model, this.#part, this.#order);
    } catch (thrown) {
      if (!isTooManyStates(thrown) || this.#comparer !== undefined) throw thrown;
      return { kind: 'undecided' };
    }
  }

  /** Null if the violation stands, and else a stricter attempt. */
  *#challenge(attempt: Attempt<State>): Task<Attempt<State> | null> {
    this.#requireIntactStates(attempt);
    const { way, strictness } = attempt;
    const reached = way.explained();
    let isAssumed = strictness === 'properties' && this.#comparer?.assumptions !== 0;
    for (const stricter of ['structure', 'reference'] as const) {
      if (stricter === 'structure' ? !isAssumed : strictness === 'reference' || reached > earlyMax) continue;
      const other = yield* this.#searchPast(reached, stricter);
      if (other.way.explained() > reached) return other;
      if (other.answer === 'none') isAssumed = false;
    }
    if (isAssumed && this.#comparer !== undefined) this.#comparer.hasAssumed = true;
    return null;
  }

  *#searchPast(reached: number, strictness: keyof typeof stalledStepsMax): Task<Attempt<State>> {
    const attempt = this.#begin(strictness);
    const { way } = attempt;
    let furthest = -1;
    let workMax = 0;
    const isEnough = (): boolean => {
      if (way.explained() > furthest) workMax = way.work() + stalledStepsMax[strictness] * this.#limits.workPerStep;
      furthest = way.explained();
      return furthest > reached || way.work() > workMax;
    };
    try {
      yield* this.#run(attempt, isEnough);
    } catch (thrown) {
      // With a stricter comparison, a nondeterministic model can have too many states.
      if (!isModelError(thrown) || way.explained() > reached) throw thrown;
    }
    return attempt;
  }

  *#run(attempt: Attempt<State>, isEnough: () => boolean): Task<void> {
    const { way, strictness } = attempt;
    const isOver = (): boolean => way.isTooCoarse() || isEnough();
    while (attempt.answer === null && !isOver()) {
      const answer = this.#comparing(strictness, () => way.advance(() => isOver() || this.#stop()));
      if (answer !== 'stopped') attempt.answer = answer;
      else if (!isOver()) yield 'stopped';
    }
  }

  #begin(strictness: Strictness): Attempt<State> {
    const wanted = { any: true, accepts: () => true };
    const way = this.#comparing(strictness, () => pursuit(this.#model, this.#part, wanted, this.#limits));
    return { strictness, way, answer: null };
  }

  #requireIntactStates({ strictness, way }: Attempt<State>): void {
    if (this.#comparing(strictness, way.isIntact)) return;
    throw new ModelError(
      `the step of the model "${this.#model.name}" changed a state that it was given: ${copyAdvice}`,
    );
  }

  #comparing<Result>(strictness: Strictness, action: () => Result): Result {
    const comparer = this.#comparer;
    if (comparer === undefined) return action();
    const before = comparer.strictness;
    comparer.strictness = strictness;
    try {
      return action();
    } finally {
      comparer.strictness = before;
    }
  }
}
