/**
 * A node's input queue. Inputs wait here while the node is paused, or while a slow node handles an earlier input. A
 * slow node handles inputs one at a time, and a handler's effects happen at the end of its duration. A fast, running
 * node bypasses the queue at no cost.
 */

import type { Timeline } from './timeline.ts';

export interface Backlog<Input> {
  /** True if `input` is to be handled at once. Otherwise it is queued, or dropped because the queue is full. */
  admit(input: Input): boolean;
  /** Called for a `work` event. Returns the input to handle now, if any. */
  next(backlog: number): Input | null;
  paused(): boolean;
  pause(): void;
  resume(): void;
  /** Holds all inputs while `isBlocked`, independently of `pause`. */
  block(isBlocked: boolean): void;
  /** From now on, handling each input takes this many µs longer. */
  slow(perEventUs: number): void;
  setTakesUs(takesUs: BacklogOptions<Input>['takesUs']): void;
  /** Called when the process has exited: drops all queued inputs and returns them. The next process starts unpaused. */
  empty(): readonly Input[];
  /** The queueing and handling time of the last input, in µs. */
  lateUs(): number;
  /** The number of inputs handled. */
  done(): number;
}

export interface BacklogOptions<Input> {
  readonly time: Timeline;
  /** The node's index, for its `work` events. */
  readonly node: number;
  /** How long handling an input takes; null if it takes no time. */
  readonly takesUs: ((input: Input) => number) | null;
  /** Whether to drop an input that finds `waiting` others in the queue. */
  readonly isLost?: (input: Input, waiting: number) => boolean;
}

export function backlog<Input>(options: BacklogOptions<Input>): Backlog<Input> {
  const { time, node, isLost } = options;
  let { takesUs } = options;
  let extraUs = 0;
  let isPaused = false;
  let isBlocked = false;
  /** Paused or blocked. */
  let isStopped = false;
  /** The queue starts at index `first`. `sinceUs` has the arrival times. */
  let waiting: Input[] = [];
  let sinceUs: number[] = [];
  let first = 0;
  let working = false;
  /** Incremented by `empty`, so that `work` events of an earlier process are ignored. */
  let generation = 0;
  let lateUs = 0;
  let done = 0;

  const work = (): void => {
    if (working || isStopped || first === waiting.length) return;
    working = true;
    const us = extraUs + (takesUs === null ? 0 : takesUs(waiting[first] as Input));
    time.push({ kind: 'work', node, backlog: generation, taken: null }, us);
  };

  const updateStopped = (): void => {
    isStopped = isPaused || isBlocked;
    work();
  };

  return {
    admit(input) {
      if (takesUs === null && extraUs === 0 && !isStopped && first === waiting.length) {
        lateUs = 0;
        done++;
        return true;
      }
      if (isLost?.(input, waiting.length - first) === true) return false;
      waiting.push(input);
      sinceUs.push(time.nowUs());
      work();
      return false;
    },
    next(generationOfEvent) {
      if (generationOfEvent !== generation) return null;
      working = false;
      const input = waiting[first];
      if (isStopped || input === undefined) return null;
      lateUs = time.nowUs() - (sinceUs[first] ?? 0);
      done++;
      first++;
      if (first === waiting.length) {
        waiting = [];
        sinceUs = [];
        first = 0;
      } else {
        work();
      }
      return input;
    },
    paused: () => isPaused,
    pause() {
      isPaused = true;
      updateStopped();
    },
    resume() {
      isPaused = false;
      updateStopped();
    },
    block(wanted) {
      isBlocked = wanted;
      updateStopped();
    },
    slow(perEventUs) {
      extraUs = perEventUs;
    },
    setTakesUs(next) {
      takesUs = next;
    },
    empty() {
      const lost = waiting.slice(first);
      waiting = [];
      sinceUs = [];
      first = 0;
      working = false;
      isPaused = isBlocked = isStopped = false;
      generation++;
      lateUs = 0;
      return lost;
    },
    lateUs: () => lateUs,
    done: () => done,
  };
}
