/**
 * Searches under bounds on the timed-out calls (`timeout-bounds.ts`), and raises the bounds step by step.
 *
 * The full search keeps all such calls available forever. When it is stuck, it tries their sequences at the furthest
 * position, and may never finish, or never get back to the one call that took effect much earlier. Under bounds the calls
 * expire, as they do in real systems, so backtracking stays cheap. A linearization that is found here is one of the part.
 * If there is none, that is a bounded answer: it holds unless a timed-out call went beyond the bounds.
 *
 * The first series of attempts bounds only the delay. That is not enough if many calls time out together, so where it
 * is stuck, a second series also bounds how many calls take effect.
 */

import type { Part } from '../part.ts';
import { definedBounds, withBounds } from '../timeout-bounds.ts';
import type { TimeoutBounds } from '../verdict.ts';
import { explorer, type Explorer } from './explorer.ts';
import type { Setting } from './setting.ts';
import { timelineOf, type Timeline } from './timeline.ts';

/** Within `bounds`, the first `explained` completions have a linearization, and the part has none. */
export interface BoundedAnswer {
  readonly bounds: TimeoutBounds;
  readonly explained: number;
  /** The bounds of the first attempt that got as far. Searching under them again is much cheaper. */
  readonly cheapest: TimeoutBounds;
}

/** Whether an answer says something about a search that has linearized this many completions. */
export const isNear = (answer: BoundedAnswer, explained: number): boolean => answer.explained + nearby >= explained;

export interface BoundedSearch {
  /**
   * Returns the explorer that has reached the end of the part, if there is one. `none`: an attempt has failed without
   * meeting its bounds, so the part has no linearization. `exhausted`: no attempt is left.
   */
  advance(pause: () => boolean): Explorer | 'none' | 'exhausted' | 'paused';
  /** How many of the first completions this search, or the full one, has linearized. */
  explained(): number;
  /** The strongest of the answers that get furthest; null if none gets nearly as far as that. */
  answer(): BoundedAnswer | null;
  work(): number;
  bytes(): number;
}

const delays = [0, 2, 8, 32, 128, 512];
/** An answer with this delay and any number of effects says more than one that bounds the effects. */
const goodDelay = 8;
/** The delay of the attempts that bound the effects. */
const delayWithEffects = 32;
/**
 * Late effects may excuse the first of several wrong results, so an answer counts if the search gets at most this many
 * completions further without it. An answer that ends earlier shows only that its bounds were too tight.
 */
const nearby = 32;

interface Attempt {
  readonly bounds: TimeoutBounds;
  readonly timeline: Timeline;
  readonly search: Explorer;
}

/** `full` is the search without these bounds. */
export function boundedSearch<State>(setting: Setting<State>, part: Part, full: Explorer): BoundedSearch {
  const { classes, transitions, tries, needed, limits } = setting;
  let ofDelay: Attempt | null = null;
  let ofEffects: Attempt | null = null;
  let nextDelay = 0;
  /** How many more effects the next attempt allows than the furthest order needed. */
  let spareEffects = 0;
  /** The order that has come furthest. */
  let furthest = { explained: 0, effects: 0 };
  /** The answers that have come furthest, the strongest of each series last. */
  let answers: BoundedAnswer[] = [];
  let finishedWork = 0;
  /** The work since the last progress, for each series. */
  let stuckWork = { ofDelay: 0, ofEffects: 0 };

  const noteProgress = (search: Explorer): void => {
    if (search.explained() <= furthest.explained) return;
    furthest = { explained: search.explained(), effects: search.effects() };
    spareEffects = 0;
    stuckWork = { ofDelay: 0, ofEffects: 0 };
  };
  const noteAllProgress = (): void => {
    for (const search of [full, ofDelay?.search, ofEffects?.search]) if (search !== undefined) noteProgress(search);
  };
  const begin = (bounds: TimeoutBounds): Attempt => {
    const timeline = timelineOf(withBounds(part, bounds), classes, needed, tries);
    const search = explorer({ ...setting, timeline }, { position: timeline.returns.length, accepts: () => true });
    finishedWork += part.count;
    return { bounds, timeline, search };
  };
  const run = ({ search }: Attempt, pause: () => boolean): 'goal' | 'exhausted' | 'paused' => {
    const isNew = search.visited() === 0;
    return isNew && search.enter(0, transitions.initial, 0, 0, 0) === 'goal' ? 'goal' : search.advance(pause);
  };
  /** Records an attempt that has found no order. Returns the bounds that made a difference to it. */
  const finish = ({ bounds, timeline, search }: Attempt): TimeoutBounds => {
    finishedWork += search.work();
    const hasMetExpiry = search.furthest() >= timeline.firstExpiry;
    const met = definedBounds(
      search.hasMetEffectsMax() ? timeline.effectsMax : undefined,
      hasMetExpiry ? bounds.delay : undefined,
    );
    const explained = search.explained();
    const [first] = answers;
    if (explained === first?.explained) answers.push({ bounds: met, explained, cheapest: first.cheapest });
    else if (explained > (first?.explained ?? -1)) answers = [{ bounds: met, explained, cheapest: bounds }];
    return met;
  };
  const isTurnOfEffects = (): boolean =>
    stuckWork.ofDelay > limits.stuckAfter + 2 * stuckWork.ofEffects &&
    (ofDelay?.bounds.delay ?? Infinity) <= goodDelay &&
    furthest.effects + spareEffects < needed.length;

  return {
    advance(pause) {
      let isPaused = false;
      const pollPause = (): boolean => (isPaused = pause());
      const wasPaused = (): boolean => isPaused;
      while (ofDelay !== null || nextDelay < delays.length) {
        noteAllProgress();
        const series = isTurnOfEffects() ? 'ofEffects' : 'ofDelay';
        const attempt: Attempt =
          series === 'ofDelay'
            ? (ofDelay ??= begin({ delay: delays[nextDelay++] as number }))
            : (ofEffects ??= begin({ effects: furthest.effects + spareEffects, delay: delayWithEffects }));
        const workBefore = attempt.search.work();
        const isSliceOver = (): boolean => attempt.search.work() > workBefore + limits.stuckAfter;
        const outcome = run(attempt, () => pollPause() || isSliceOver());
        if (outcome === 'goal') return attempt.search;
        stuckWork[series] += attempt.search.work() - workBefore;
        noteAllProgress();
        if (outcome === 'exhausted') {
          if (series === 'ofDelay') ofDelay = null;
          else {
            ofEffects = null;
            spareEffects += 1 + Math.floor(spareEffects / 4);
          }
          if (Object.keys(finish(attempt)).length === 0) return 'none';
        }
        if (wasPaused() || pause()) return 'paused';
      }
      ofEffects = null;
      return 'exhausted';
    },
    explained() {
      noteAllProgress();
      return furthest.explained;
    },
    answer() {
      noteAllProgress();
      const best = strongest(answers, furthest.effects);
      return best !== undefined && isNear(best, furthest.explained) ? best : null;
    },
    work: () => finishedWork + (ofDelay?.search.work() ?? 0) + (ofEffects?.search.work() ?? 0),
    bytes: () => bytesOf(ofDelay) + bytesOf(ofEffects),
  };
}

/** A bound on the effects says little unless it exceeds those that the earlier results needed. */
function strongest(answers: readonly BoundedAnswer[], neededEffects: number): BoundedAnswer | undefined {
  const ofDelay = answers.findLast(({ bounds }) => bounds.effects === undefined);
  if ((ofDelay?.bounds.delay ?? 0) >= goodDelay) return ofDelay;
  return answers.findLast(({ bounds }) => (bounds.effects ?? 0) > neededEffects) ?? ofDelay ?? answers.at(-1);
}

const bytesOf = (attempt: Attempt | null): number =>
  attempt === null ? 0 : attempt.search.bytes() + attempt.timeline.bytes();
