/**
 * The depth-first search through the configurations of a part.
 *
 * A configuration is a linearization of the history up to some return. It consists of the position (the number of
 * returns passed), the model state, the open mutators that have taken effect (`done`), the open observers that have
 * (`seen`), and the number of pending operations of each class that have (`used`). Pending operations are those that
 * never returned. Each component is one integer (see `tries.ts`), whatever the concurrency.
 *
 * Only a return forces a linearization point (just-in-time linearization, Lowe 2017, section 5): at position `p`,
 * operations are linearized one by one until `returns[p]` is. This misses no linearization. Cut any linearization after
 * each returning operation, in the order of the returns; the operations left over never returned, and are tried after
 * the last return.
 *
 * The search prunes as follows, without losing a linearization:
 * - An open observer is linearized as soon as it can be. It has to be linearized eventually, and moving it earlier
 *   affects no other operation, since it changes no state. It is not enough that an operation changes nothing in the
 *   *current* state: a write of the current value may be needed after a write of another value.
 * - If the model names no observers, an operation that changes nothing in the current state is `seen`. It may then return
 *   without a step, or still be applied where it does change the state. So the subsets of such operations are not tried.
 * - Among open mutators of one class that are all `seen`, or all not,
 *   the one that returns first is linearized first. If it came after another that was
 *   open at the same time, the two could be swapped.
 * - Among pending operations of one class, the one that was invoked first is linearized first, since it can stand
 *   wherever a later one can. One that leaves the state unchanged is skipped.
 * - For a nondeterministic model, each configuration has one of the possible states, and not the whole set. An operation
 *   that may leave this state as it is counts as `seen`, although it would change the set.
 * - A configuration is skipped if a visited one dominates it (`visited.ts`).
 * - A configuration is skipped if the next outstanding observer can never take effect from it (`Model.admits`).
 *
 * Each configuration has a frame (`frames.ts`). Its candidates are numbered: -1 lets a `seen` operation return,
 * and 0 applies the returning operation. Then
 * come the open mutators, which are listed again when the search backtracks to the frame. Then come the pending
 * classes, in two passes: those after which the returning operation is possible, and the others.
 */

import { candidates as candidatesOf, type Candidates } from './candidates.ts';
import { Frames } from './frames.ts';
import type { Effort, Setting } from './setting.ts';
import { PASS, settling, START, type Settling } from './settling.ts';
import { isSeen, OBSERVER, OPTIONAL } from './timeline.ts';
import { visited } from './visited.ts';

/** What an explorer looks for: a configuration at `position` or later whose state is acceptable. */
export interface Goal {
  readonly position: number;
  readonly accepts: (state: number) => boolean;
}

export interface Explorer {
  /** Adds a starting configuration. Allowed only before the first `advance`, or after it returned `exhausted`. */
  enter(position: number, state: number, done: number, seen: number, used: number): 'goal' | 'entered';
  /**
   * Runs until a goal is reached, everything is explored, or `pause` returns true. It may be called again in every
   * case.
   */
  advance(pause: () => boolean): 'goal' | 'exhausted' | 'paused';
  /** The state of the configuration that was entered last: after `goal`, the one at the goal. */
  state(): number;
  /** The operations, as indices in the part, that lead from the starting configuration to that one. */
  order(): number[];
  /** The most returns that any configuration has passed. */
  furthest(): number;
  /** How many of them are completions, and how many operations of unknown outcome took effect on the first way there. */
  explained(): number;
  effects(): number;
  /** Whether `Timeline.effectsMax` has ruled out a move. */
  hasMetEffectsMax(): boolean;
  visited(): number;
  /** Table look-ups so far: a deterministic measure of time. */
  work(): number;
  bytes(): number;
}

/** What a move applies: an operation that returned (or nothing), a pending one, or a timed-out call that has bounds. */
const COMPLETED = 0;
const PENDING = 1;
const EXPIRING = 2;
type Move = typeof COMPLETED | typeof PENDING | typeof EXPIRING;

/** The number of the first candidate that is a pending operation. */
const pendingFirst = 1 << 30;

/**
 * With `isUnlimited`, a pending operation may take effect any number of times. That over-approximates the history but
 * leaves far less to explore, because `used` no longer distinguishes configurations.
 */
export function explorer<State>(setting: Setting<State>, goal: Goal, isUnlimited = false): Explorer {
  const { timeline, transitions, tries, limits } = setting;
  const { workPerQuestion, workPerStep, pendingDelay } = limits;
  const { returns, observers, pending } = timeline;
  const { firstEqual } = transitions;
  /** The calls that other explorers have made to the same model. */
  let otherCalls = 0;
  let ownCalls = 0;
  let isRunning = false;
  let pollAt = workPerQuestion;
  const effort: Effort = {
    looks: 0,
    total: () => effort.looks + workPerStep * (isRunning ? transitions.modelCalls() - otherCalls : ownCalls),
    isDue: () => effort.total() >= pollAt,
  };
  const frames = new Frames();
  const candidates = candidatesOf(setting, frames, effort);
  const at = settling(setting, effort);
  const known = visited(tries, observers.depth, pending.depth);
  /** The number of entered configurations at which the best postponed frame is resumed. */
  let delayedUntil = pendingDelay;
  let entered = 0;
  let furthest = 0;
  let effectsAtFurthest = 0;
  let begun = { position: 0, done: 0, seen: 0 };

  const pushOne: Push = (from, via, move, state, used) => {
    const position = from < 0 ? begun.position : (frames.positions[from] as number);
    const seen = from < 0 ? begun.seen : (frames.seens[from] as number);
    at.position = position;
    at.done = from < 0 ? begun.done : (frames.dones[from] as number);
    at.seen = seen;
    at.settle(via, state, null);
    if (!at.isPromising(state)) return 0;
    const spent = from < 0 ? 0 : (frames.spents[from] as number) + (move === COMPLETED ? 0 : 1);
    if (at.position > furthest) {
      furthest = at.position;
      effectsAtFurthest = spent;
      delayedUntil = entered + pendingDelay;
    }
    const first = firstEqual === null ? state : firstEqual(state, at.position, at.done);
    if (!known.add(at.position, first, at.done, at.seen, used)) return 0;
    entered++;
    const frame = frames.push();
    frames.positions[frame] = at.position;
    frames.states[frame] = state;
    frames.dones[frame] = at.done;
    frames.seens[frame] = at.seen;
    frames.useds[frame] = used;
    frames.spents[frame] = spent;
    frames.vias[frame] = via;
    frames.froms[frame] = from;
    const isOnlyState = move === PENDING && at.position === position && at.seen === seen;
    frames.befores[frame] = isOnlyState ? (frames.states[from] as number) : -1;
    // If the previous frame could pass this return, it has done so, and has tried this move afterwards.
    const mayPass =
      at.position < returns.length &&
      isSeen(timeline, at.seen, at.position) &&
      (from < 0 || at.position > position || !isSeen(timeline, seen, position));
    frames.trieds[frame] = mayPass ? -1 : 0;
    candidates.forget(frame);
    return at.position >= goal.position && goal.accepts(state) ? 2 : 1;
  };
  const push = transitions.membersOf === null ? pushOne : pushingMembers(setting, frames, pushOne);
  const counted = timeline.effectsMax < Infinity && !isUnlimited ? countingEffects(setting, push) : null;
  const tryNext = attempts(setting, frames, candidates, effort, isUnlimited, counted?.push ?? push);
  const run: Explorer['advance'] = (pause) => {
    for (;;) {
      if (effort.isDue()) {
        pollAt = effort.total() + workPerQuestion;
        if (pause()) return 'paused';
      }
      if ((frames.depth === 0 || entered >= delayedUntil) && frames.resume()) delayedUntil = entered + pendingDelay;
      if (frames.depth === 0) return 'exhausted';
      effort.looks++;
      if (tryNext() === 2) return 'goal';
    }
  };

  return {
    enter(position, state, done, seen, used) {
      frames.count = 0;
      frames.depth = 0;
      begun = { position, done, seen };
      return push(-1, START, COMPLETED, state, used) === 2 ? 'goal' : 'entered';
    },
    advance(pause) {
      otherCalls = transitions.modelCalls() - ownCalls;
      isRunning = true;
      const answer = run(pause);
      isRunning = false;
      ownCalls = transitions.modelCalls() - otherCalls;
      return answer;
    },
    state: () => frames.states[frames.top()] as number,
    order: () => orderOf(frames, at, begun, observers.slotOf.length),
    furthest: () => furthest,
    explained: () => timeline.completionsBefore(furthest),
    effects: () => effectsAtFurthest,
    hasMetEffectsMax: () => counted?.hasMetMax() ?? false,
    visited: known.count,
    work: effort.total,
    bytes: () => known.bytes() + frames.bytes() + candidates.bytes(),
  };
}

/** Repeats the moves from `begun` to the top frame, in a part of `count` operations. */
function orderOf(frames: Frames, at: Settling, begun: Partial<Settling>, count: number): number[] {
  const path: number[] = [];
  for (let frame = frames.top(); frame >= 0; frame = frames.froms[frame] as number) path.push(frame);
  const order: number[] = [];
  for (const frame of path.reverse()) {
    const from = frames.froms[frame] as number;
    if (from < 0) Object.assign(at, begun);
    else {
      at.position = frames.positions[from] as number;
      at.done = frames.dones[from] as number;
      at.seen = frames.seens[from] as number;
    }
    at.settle(frames.vias[frame] as number, frames.states[frame] as number, order);
  }
  const last = new Int32Array(count);
  for (let i = 0; i < order.length; i++) last[order[i] as number] = i;
  return order.filter((place, i) => last[place] === i);
}

/**
 * Pushes a configuration, unless it is pruned. Returns 0 if it is pruned, 1 if it is pushed, and 2 if it is also the
 * goal.
 */
type Push = (from: number, via: number, move: Move, state: number, used: number) => number;

/** Pushes a configuration for each single state of a nondeterministic model. */
function pushingMembers<State>({ timeline, transitions }: Setting<State>, frames: Frames, push: Push): Push {
  const { observers } = timeline;
  /** Whether the operation need not be applied at all if it leaves the state as it is. */
  const isOptional = (from: number, via: number, move: Move): boolean => {
    const slot = observers.slotOf[via] ?? -1;
    return move !== COMPLETED || (slot >= 0 && observers.has(frames.seens[from] as number, slot));
  };
  return (from, via, move, state, used) => {
    const members = transitions.membersOf?.(state) ?? null;
    if (members === null) return push(from, via, move, state, used);
    const unchanged = from >= 0 && isOptional(from, via, move) ? frames.states[from] : -1;
    let result = 0;
    // The frame that is pushed last is explored first.
    for (let i = members.length - 1; i >= 0 && result !== 2; i--) {
      const member = members[i] as number;
      if (member !== unchanged) result = Math.max(result, push(from, via, move, member, used));
    }
    return result;
  };
}

/** Adds `Timeline.effectsMax` to `push`. The count is part of `used`, so a configuration with fewer effects dominates. */
function countingEffects<State>({ timeline, tries }: Setting<State>, push: Push): { push: Push; hasMetMax(): boolean } {
  const { depth, count: index } = timeline.pending;
  let hasMetMax = false;
  return {
    push(from, via, move, state, used) {
      if (move !== EXPIRING) return push(from, via, move, state, used);
      const effects = tries.at(used, depth, index);
      if (effects < timeline.effectsMax)
        return push(from, via, move, state, tries.with(used, depth, index, effects + 1));
      hasMetMax = true;
      return 0;
    },
    hasMetMax: () => hasMetMax,
  };
}

/** Tries the next candidate of the top frame: 2 if that leads to the goal. */
function attempts<State>(
  { timeline, transitions, tries }: Setting<State>,
  frames: Frames,
  candidates: Candidates,
  effort: Effort,
  isUnlimited: boolean,
  push: Push,
): () => number {
  const { cls, roles, returns, isReady, pending } = timeline;
  const end = returns.length;
  const { after, allows } = transitions;

  const tryOpen = (frame: number, returning: number, next: number): number => {
    const move = roles[returning] === OPTIONAL ? EXPIRING : COMPLETED;
    return push(frame, returns[returning] as number, move, next, frames.useds[frame] as number);
  };
  const isBlocked = (frame: number, place: number): boolean =>
    isReady !== null &&
    !isReady(place, frames.positions[frame] as number, frames.dones[frame] as number, frames.seens[frame] as number);

  /** Tries pending class `c` if the returning operation is (`wanted`) or is not possible after it. */
  const tryPending = (frame: number, c: number, wanted: boolean): number => {
    effort.looks++;
    const at = frames.positions[frame] as number;
    const state = frames.states[frame] as number;
    const used = frames.useds[frame] as number;
    const its = pending.cls[c] as number;
    const next = after(state, its);
    if (next < 0 || next === state) return 0;
    if ((at < end && allows(next, cls[at] as number)) !== wanted) return 0;
    const before = frames.befores[frame] as number;
    if (before >= 0 && after(before, its) === next) return 0;
    const count = isUnlimited ? 0 : tries.at(used, pending.depth, c);
    const member = (pending.start[c] as number) + count;
    if (member >= (pending.start[c + 1] as number) || (pending.openFrom[member] as number) > at) return 0;
    if (isBlocked(frame, pending.members[member] as number)) return 0;
    const itsUsed = isUnlimited ? used : tries.with(used, pending.depth, c, count + 1);
    return push(frame, pending.members[member] as number, PENDING, next, itsUsed);
  };

  return () => {
    const frame = frames.top();
    const at = frames.positions[frame] as number;
    let candidate = (frames.trieds[frame] as number)++;
    if (candidate >= pendingFirst) {
      candidate -= pendingFirst;
      const classes = pending.classesAt[at] as number;
      if (candidate < classes) return tryPending(frame, classes - 1 - candidate, true);
      candidate -= classes;
      if (candidate < classes) return tryPending(frame, classes - 1 - candidate, false);
      frames.pop();
      return 0;
    }
    const state = frames.states[frame] as number;
    if (candidate < 0) return push(frame, PASS, COMPLETED, state, frames.useds[frame] as number);
    if (candidate === 0) {
      if (at === end || roles[at] === OBSERVER || isBlocked(frame, returns[at] as number)) return 0;
      const next = after(state, cls[at] as number);
      if (next < 0 || (next === state && isSeen(timeline, frames.seens[frame] as number, at))) return 0;
      const before = frames.befores[frame] as number;
      return before >= 0 && after(before, cls[at] as number) === next ? 0 : tryOpen(frame, at, next);
    }
    if (!candidates.list(frame)) {
      frames.trieds[frame] = candidate;
      return 0;
    }
    const returning = candidates.returning(candidate - 1);
    if (returning >= 0) return tryOpen(frame, returning, after(state, cls[returning] as number));
    if ((pending.classesAt[at] as number) > 0) {
      frames.trieds[frame] = pendingFirst;
      frames.postpone();
    } else frames.pop();
    return 0;
  };
}
