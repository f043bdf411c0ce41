/**
 * Proves that no linearization gets past a given return, without searching the whole history before it.
 *
 * A window starts somewhat before that return, from a superset of the real configurations: every reachable model state,
 * combined with every possible number of linearized open mutators in each class. If none of these gets past the return,
 * no real configuration does. A window that is too short lets one through, and then an earlier start is tried.
 *
 * There are two kinds of windows. In the cheap kind, a pending operation may take effect any number of times. Only if
 * no such window succeeds is it limited to once.
 *
 * In a starting configuration, all open observers have taken effect, no pending operation has been used, and the
 * linearized mutators of a class are those that return first. These configurations dominate all real ones.
 */

import { addTo } from '../../../src/core/arrays.ts';
import { explorer, type Explorer, type Goal } from './explorer.ts';
import type { Setting } from './setting.ts';
import { OBSERVER, OPTIONAL, type Timeline } from './timeline.ts';
import type { Transitions } from './transitions.ts';
import type { Tries } from './tries.ts';

export interface Refutation {
  /** `refuted`: the goal is unreachable. `powerless`: no window can decide it. */
  advance(pause: () => boolean): 'refuted' | 'powerless' | 'paused';
  work(): number;
  bytes(): number;
}

/** A window with more starting configurations than this is skipped. */
const beginningsMax = 1 << 17;
/** No window starts where more mutators than this are open. */
const openMax = 1 << 10;
/** Returns in the longest window of the cheap kind. */
const unlimitedMax = 1 << 12;
/** How many start positions are compared for a window. */
const placesCompared = 64;

export function refutation<State>(setting: Setting<State>, states: Reachable, goal: Goal): Refutation {
  const { timeline, transitions, tries, limits } = setting;
  const statesBefore = states.work();
  let size = limits.windowAtFirst;
  let isUnlimited = timeline.pending.count > 0;
  let window: Explorer | null = null;
  let beginnings: Beginnings = none;
  let workBefore = 0;

  /** Opens the next window; null if no worthwhile one is left. */
  const open = (): Explorer | null => {
    if (window !== null) workBefore += window.work();
    window = null;
    while (window === null) {
      if (isUnlimited && (size >= goal.position || size > unlimitedMax)) {
        isUnlimited = false;
        size = limits.windowAtFirst;
      }
      if (size >= goal.position) return null;
      const from = Math.max(1, goal.position - 2 * size);
      beginnings = bestBeginnings(timeline, tries, from, goal.position - size, states.states());
      if (beginnings.count <= beginningsMax) window = explorer(setting, goal, isUnlimited);
      size *= 2;
    }
    return window;
  };

  /** Whether the last return before the goal is of an operation that no state allows. */
  const isPossibleNowhere = (): boolean => {
    const cls = timeline.cls[goal.position - 1];
    if (timeline.roles[goal.position - 1] === OPTIONAL) return false;
    return cls !== undefined && states.states().every((state) => transitions.after(state, cls) < 0);
  };

  return {
    advance(pause) {
      const known = states.advance(pause);
      if (known !== 'known') return known === 'paused' ? 'paused' : 'powerless';
      if (isPossibleNowhere()) return 'refuted';
      for (let current = window ?? open(); current !== null; current = open()) {
        for (let answer = current.advance(pause); answer !== 'goal';) {
          if (answer === 'paused') return 'paused';
          const next = beginnings.next();
          if (next === null) return 'refuted';
          const { position, state, done, seen } = next;
          answer = current.enter(position, state, done, seen, 0) === 'goal' ? 'goal' : current.advance(pause);
        }
      }
      return 'powerless';
    },
    work: () => workBefore + (window?.work() ?? 0) + states.work() - statesBefore,
    bytes: () => window?.bytes() ?? 0,
  };
}

interface Beginnings {
  readonly count: number;
  next(): { readonly position: number; readonly state: number; readonly done: number; readonly seen: number } | null;
}

const none: Beginnings = { count: Infinity, next: () => null };

/** The starting configurations at the position between `from` and `to` that has the fewest. */
function bestBeginnings(
  timeline: Timeline,
  tries: Tries,
  from: number,
  to: number,
  states: readonly number[],
): Beginnings {
  const step = Math.max(1, Math.floor((to - from) / placesCompared));
  let best = Infinity;
  let at = to;
  for (let position = to; position >= from; position -= step) {
    let count = states.length;
    if (openCount(timeline, tries, position) > openMax) continue;
    for (const { length } of openByClass(timeline, tries, position)) count *= length + 1;
    if (count >= best) continue;
    best = count;
    at = position;
  }
  return best === Infinity ? none : beginningsAt(timeline, tries, at, states);
}

function openCount({ mutators }: Timeline, tries: Tries, position: number): number {
  let count = 0;
  for (let word = 0; word < mutators.words; word++) {
    for (let left = tries.at(mutators.open[position] as number, mutators.depth, word); left !== 0; left &= left - 1) {
      count++;
    }
  }
  return count;
}

/** Slots of the open mutators of each class, those that return first coming first. */
function openByClass({ mutators, cls }: Timeline, tries: Tries, position: number): readonly (readonly number[])[] {
  const open: { readonly slot: number; readonly returning: number }[] = [];
  for (let word = 0; word < mutators.words; word++) {
    let left = tries.at(mutators.open[position] as number, mutators.depth, word);
    while (left !== 0) {
      const slot = (word << 5) + 31 - Math.clz32(left & -left);
      left &= left - 1;
      open.push({ slot, returning: mutators.returnIn(slot, position) });
    }
  }
  open.sort((a, b) => a.returning - b.returning);
  const byClass = new Map<number, number[]>();
  for (const { slot, returning } of open) {
    const its = cls[returning] as number;
    addTo(byClass, its, slot);
  }
  return [...byClass.values()];
}

function beginningsAt(timeline: Timeline, tries: Tries, position: number, states: readonly number[]): Beginnings {
  const { mutators, observers } = timeline;
  const classes = openByClass(timeline, tries, position);
  const counts = classes.map(() => 0);
  let nextState = 0;
  let isOver = false;
  /** The next combination of counts. */
  const advance = (): void => {
    for (let i = 0; i < counts.length; i++) {
      const count = (counts[i] as number) + 1;
      if (count <= (classes[i] as readonly number[]).length) {
        counts[i] = count;
        return;
      }
      counts[i] = 0;
    }
    isOver = true;
  };
  const doneNow = (): number => {
    let done = 0;
    classes.forEach((slots, i) => {
      for (const slot of slots.slice(0, counts[i])) done = mutators.flipped(done, slot);
    });
    return done;
  };
  let done = doneNow();
  return {
    count: classes.reduce((product, { length }) => product * (length + 1), states.length),
    next() {
      if (nextState === states.length) {
        nextState = 0;
        advance();
        done = doneNow();
      }
      if (isOver) return null;
      return { position, state: states[nextState++] as number, done, seen: observers.open[position] as number };
    },
  };
}

// All states that the operations of a part can lead to, in any order and with repetition. This is a superset of the
// states that really occur.

export interface Reachable {
  /** Runs until the states are known or too many, or until `pause` returns true. `pause` is called at every step. */
  advance(pause: () => boolean): 'known' | 'too many' | 'paused';
  /** Numbers of states, once they are known. */
  states(): readonly number[];
  /** Steps so far. */
  work(): number;
}

const statesMax = 512;
const stepsMax = 1 << 16;

export function reachable<State>(timeline: Timeline, { initial, after, membersOf }: Transitions<State>): Reachable {
  const singlesOf = (state: number): readonly number[] => (state < 0 ? [] : (membersOf?.(state) ?? [state]));
  const states = [...singlesOf(initial)];
  const known = new Set(states);
  let classes: readonly number[] | null = null;
  /** The next step: what a class of mutators does to a state. */
  let at = 0;
  let next = 0;
  let work = 0;
  return {
    advance(pause) {
      classes ??= mutatorsOf(timeline);
      while (at < states.length) {
        if (classes.length * states.length > stepsMax || states.length > statesMax) return 'too many';
        const from = states[at] as number;
        while (next < classes.length) {
          work++;
          for (const state of singlesOf(after(from, classes[next++] as number))) {
            if (known.has(state)) continue;
            known.add(state);
            if (classes.length * states.push(state) > stepsMax || states.length > statesMax) return 'too many';
          }
          if (pause()) return 'paused';
        }
        next = 0;
        at++;
      }
      return 'known';
    },
    states: () => states,
    work: () => work,
  };
}

function mutatorsOf({ cls, roles, pending }: Timeline): readonly number[] {
  const classes = new Set<number>(pending.cls);
  for (let p = 0; p < cls.length; p++) if (roles[p] !== OBSERVER) classes.add(cls[p] as number);
  return [...classes];
}
