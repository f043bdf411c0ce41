/** A node's clocks, and the timers of one incarnation, which run on its monotonic clock. */

import type { Skew } from '../../cluster/faults.ts';
import { choose, type Prng } from '../../core/prng.ts';
import type { ProcessOptions } from './knobs.ts';

/** Virtual time starts here, in ms since the epoch. */
const epochMs = 1_700_000_000_000;

export interface NodeClock {
  monotonicMs(): number;
  wallMs(): number;
  /** The wall clock minus true time, in ms. */
  skewMs(): number;
  /** Replaces the skew that was set before. */
  setSkew(skew: Skew): void;
  /** The rate of the monotonic clock. */
  rate(): number;
  /** Multiplies the base rate of the monotonic clock from now on, without a jump. The rate must be positive. */
  setRate(times: number): void;
  /** Replaces the base rate, and runs at it from now on. */
  setBaseRate(rate: number): void;
}

export function nodeClock(nowUs: () => number, ownRate: number): NodeClock {
  let skew: Skew = { offsetMs: 0, rate: 1 };
  let skewSetUs = 0;
  let baseRate = ownRate;
  let rate = ownRate;
  let baseUs = 0;
  let rateSetUs = 0;

  const monotonicUs = (): number => baseUs + (nowUs() - rateSetUs) * rate;
  const skewMs = (): number => skew.offsetMs + ((skew.rate - 1) * (nowUs() - skewSetUs)) / 1000;
  const runAt = (wanted: number): void => {
    if (!(wanted > 0)) throw new RangeError(`a monotonic clock can't run at the rate ${wanted}`);
    baseUs = monotonicUs();
    rateSetUs = nowUs();
    rate = wanted;
  };
  return {
    monotonicMs: () => monotonicUs() / 1000,
    wallMs: () => epochMs + nowUs() / 1000 + skewMs(),
    skewMs,
    setSkew(wanted) {
      skew = wanted;
      skewSetUs = nowUs();
    },
    rate: () => rate,
    setRate: (times) => runAt(baseRate * times),
    setBaseRate(wanted) {
      baseRate = wanted;
      runAt(wanted);
    },
  };
}

/** A timer can be reset to a later deadline while the event for its earlier one is still queued. */
export interface Timer {
  readonly name: string;
  /** When it fires, in µs of virtual time; -1 when it is not set. */
  dueUs: number;
  /** The time of its one valid queued event; -1 if there is none. */
  waitingUs: number;
}

export interface Timers {
  set(name: string, afterMs: number): void;
  cancel(name: string): void;
  /** Called for the event of `timer` at `atUs`. Returns whether the timer fires. */
  fires(timer: Timer, atUs: number): boolean;
  /** Reschedules the timers after the clock's rate has changed from `oldRate`. */
  rescale(oldRate: number): void;
}

export interface TimersOptions {
  readonly nowUs: () => number;
  /** The rate of the node's monotonic clock. */
  readonly rate: () => number;
  /** Draws how late the next timer fires, in µs. */
  readonly lateUs: () => number;
  /** Schedules an event for the timer at `atUs`. */
  readonly push: (timer: Timer, atUs: number) => void;
}

/** Returns a function that draws the extra delay of each timer that is set. */
export function lateness(rng: Prng, family: number, { lateTimerPerMille, lateTimerUs }: ProcessOptions): () => number {
  if (lateTimerPerMille === 0) return () => 0;
  let set = 0;
  return () => {
    // Each timer uses two draws: whether it is late, and by how much.
    const ordinal = 2 * set++;
    if (rng.draw(family, ordinal) * 1000 >= lateTimerPerMille) return 0;
    return choose(lateTimerUs, rng.draw(family, ordinal + 1));
  };
}

/** Up to this many expired timers are kept for reuse, since most protocols use a few names repeatedly. */
const idleMax = 32;

export function timers({ nowUs, rate, lateUs, push }: TimersOptions): Timers {
  const byName = new Map<string, Timer>();

  const wait = (timer: Timer): void => {
    // An event that is queued for an earlier time reschedules itself when it is due.
    if (timer.waitingUs >= 0 && timer.waitingUs <= timer.dueUs) return;
    timer.waitingUs = timer.dueUs;
    push(timer, timer.dueUs);
  };

  return {
    set(name, afterMs) {
      let timer = byName.get(name);
      if (timer === undefined) byName.set(name, (timer = { name, dueUs: -1, waitingUs: -1 }));
      // Rounds up, so that a timer set for its remaining time always advances the clock.
      timer.dueUs = nowUs() + Math.max(0, Math.ceil((afterMs * 1000) / rate())) + lateUs();
      wait(timer);
    },
    cancel(name) {
      const timer = byName.get(name);
      if (timer !== undefined) timer.dueUs = -1;
    },
    fires(timer, atUs) {
      if (timer.waitingUs !== atUs) return false;
      timer.waitingUs = -1;
      if (timer.dueUs < 0) return false;
      if (timer.dueUs > nowUs()) {
        wait(timer);
        return false;
      }
      timer.dueUs = -1;
      if (byName.size > idleMax) byName.delete(timer.name);
      return true;
    },
    rescale(oldRate) {
      const now = nowUs();
      for (const timer of byName.values()) {
        if (timer.dueUs <= now) continue;
        timer.dueUs = now + Math.ceil(((timer.dueUs - now) * oldRate) / rate());
        wait(timer);
      }
    },
  };
}
