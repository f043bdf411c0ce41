/** Node's timers, on the simulated clock of the process that sets them. */

import type { AsyncResource } from 'node:async_hooks';
import realTimers from 'node:timers';
import { promisify } from 'node:util';
import { Hold } from '../handle-ref.ts';
import { caller, contextNow, type Ending, type Process } from '../../os/process.ts';
import type { Task, World } from '../../os/world.ts';

type Action = (...given: readonly unknown[]) => unknown;

function checked(action: unknown): Action {
  // Let Node throw its own error.
  if (typeof action !== 'function') realTimers.setTimeout(action as never);
  return action as Action;
}

const longestMs = 2 ** 31 - 1;

/** Node's warnings about invalid durations. Some are emitted only once. */
const oddities = [
  { is: (ms: number) => ms > longestMs, problem: 'does not fit into a 32-bit signed integer', name: 'Overflow' },
  { is: (ms: number) => ms < 0, problem: 'is a negative number', name: 'Negative', isOnce: true },
  { is: (ms: number) => Number.isNaN(ms), problem: 'is not a number', name: 'NaN', isOnce: true },
] as const;

function milliseconds(process: Process, delay: unknown): number {
  const ms = delay === undefined ? 1 : Number(delay);
  if (ms >= 1 && ms <= longestMs) return ms;
  const oddity = oddities.find(({ is }) => is(ms));
  if (oddity === undefined) return 1;
  const { problem, name } = oddity;
  const known = process.own('odd durations', () => new Set<string>());
  if (!('isOnce' in oddity) || !known.has(name)) {
    process.warn(`${ms} ${problem}.\nTimeout duration was set to 1.`, `Timeout${name}Warning`);
  }
  known.add(name);
  return 1;
}

const timersOf = (process: Process): Map<number, Timeout> => process.own('timers', () => new Map<number, Timeout>());

/** The fields that begin with an underscore are not documented. Some programs read or change them all the same. */
export class Timeout extends Hold {
  readonly #process = caller();
  readonly #given: readonly unknown[];
  #task: Task | null = null;
  _idleTimeout: number;
  /** Stack traces show the callback under this name. */
  _onTimeout: Action | null;
  _repeat: number | null;
  _destroyed = false;

  constructor(action: unknown, ms: unknown, given: readonly unknown[] = [], isRepeated = false, isRef = true) {
    super('Timeout');
    this._onTimeout = checked(action);
    this._idleTimeout = milliseconds(this.#process, ms);
    this._repeat = isRepeated ? this._idleTimeout : null;
    this.#given = given;
    if (!isRef) this.unref();
    this.setActive(true);
    this.#task = this.#next();
  }
  #next(): Task {
    const ms = Math.trunc(this._repeat ?? this._idleTimeout);
    return this.#process.timer(ms * 1000, 'timer', () => this.#fire(), contextNow('Timeout'));
  }
  #fire(): void {
    const next = this._repeat === null ? null : this.#next();
    this.#task = next;
    try {
      this._onTimeout?.(...this.#given);
    } finally {
      // The callback may have set these fields to make the timer repeat or stop.
      const goesOn = this._repeat !== null && this._onTimeout !== null && this._idleTimeout !== -1;
      if (!this._destroyed && this.#task === next) {
        if (!goesOn) this.#stop();
        else if (next === null) this.#task = this.#next();
      }
    }
  }
  #stop(): void {
    if (this._destroyed) return;
    this._destroyed = true;
    if (this.#task !== null) this.#task.action = null;
    this.#task = null;
    this.setActive(false);
  }
  refresh(): this {
    // The timer was cleared.
    if (this._onTimeout === null) return this;
    if (this.#task !== null) this.#task.action = null;
    this.setActive(true);
    this._destroyed = false;
    this.#task = this.#next();
    return this;
  }
  close(): this {
    this._onTimeout = null;
    this.#stop();
    return this;
  }
  /** The timer's numeric id, which `clearTimeout` accepts too. */
  [Symbol.toPrimitive](): number {
    const timers = timersOf(this.#process);
    const known = [...timers].find(([, timer]) => timer === this)?.[0];
    const number = known ?? timers.size + 1;
    timers.set(number, this);
    return number;
  }
  [Symbol.dispose](): void {
    this.close();
  }
}

/** The functions that `hurried` has made, and whether one of them is running. */
const hurriedOnes = new WeakSet();
let isHurrying = false;

/**
 * Wraps a function so that every `setImmediate` in it, or of it, runs at the end of the current event. Node's own code
 * uses these only to yield to other connections, and a separate event would cost more than the request itself.
 */
export function hurried<Given extends readonly unknown[]>(action: (...given: Given) => void): typeof action {
  if (hurriedOnes.has(action)) return action;
  const hurry = (...given: Given): void => {
    const before = isHurrying;
    isHurrying = true;
    try {
      action(...given);
    } finally {
      isHurrying = before;
    }
  };
  hurriedOnes.add(hurry);
  return hurry;
}

/** How long a chain of immediates may get before it takes simulated time. */
const freeImmediates = 1000;
/**
 * After each this many, an immediate takes 1 µs more: 100,000 take about half a second, not much longer than in
 * Node.js.
 */
const immediatesPerStep = 10_000;

/**
 * Tracks immediates that schedule each other. If they took no time, a program that polls with `setImmediate` would wait
 * forever for a packet or a timer. So they take time in a long chain, and more as it grows.
 */
class ImmediateChain {
  /** The depth and time of the last immediate that ran. */
  last = { depth: 0, atUs: -1 };
  /** How many immediates got a task of their own. */
  tasks = 0;
  #dueUs = 0;

  /** The depth and delay of a new immediate. It is never due before an earlier one. */
  next({ time }: World): { readonly depth: number; readonly delayUs: number } {
    const nowUs = time.nowUs();
    const depth = this.last.atUs === nowUs ? this.last.depth + 1 : 0;
    const takesUs = depth > freeImmediates ? Math.ceil(depth / immediatesPerStep) : 0;
    this.#dueUs = Math.max(this.#dueUs, nowUs + takesUs);
    return { depth, delayUs: this.#dueUs - nowUs };
  }
}

const chainOf = (process: Process): ImmediateChain => process.own('chain of immediates', () => new ImmediateChain());

/**
 * Schedules the callback of a closed handle. As in libuv, it follows the immediates that the current event sets, such as those
 * of an `error` listener. Immediates that an immediate sets belong to the next iteration of the loop, and so come later.
 */
export function scheduleClose(process: Process, action: () => void, context: AsyncResource): void {
  const schedule = (): Task => process.after(0, 'closed', action, 0, context);
  const task = schedule();
  if (process.taskName === 'immediate') return;
  const chain = chainOf(process);
  const before = chain.tasks;
  process.atEnd(() => {
    if (chain.tasks === before || task.action === null) return;
    task.action = null;
    schedule();
  }, context);
}

export class Immediate extends Hold {
  readonly #task: Ending;
  _destroyed = false;

  constructor(action: unknown, given: readonly unknown[]) {
    super('Immediate');
    const [process, run] = [caller(), checked(action)];
    this.setActive(true);
    const chain = chainOf(process);
    const { depth, delayUs } = chain.next(process.world);
    const act = (): void => {
      chain.last = { depth, atUs: process.world.time.nowUs() };
      this[Symbol.dispose]();
      Reflect.apply(run, this, given);
    };
    const context = contextNow('Immediate');
    const isHurried = isHurrying || hurriedOnes.has(run);
    if (!isHurried) chain.tasks++;
    this.#task = isHurried ? process.atEnd(act, context) : process.after(delayUs, 'immediate', act, 0, context);
  }
  [Symbol.dispose](): void {
    this._destroyed = true;
    this.#task.action = null;
    this.setActive(false);
  }
}

const clear = (timer: unknown): void => {
  if (timer instanceof Timeout) timer.close();
  else if (typeof timer === 'number' || typeof timer === 'string') timersOf(caller()).get(Number(timer))?.close();
};

/** Makes `util.promisify` return the function of that name from `node:timers/promises`. */
const promised = <Made extends object>(name: string, made: Made): Made =>
  Object.defineProperty(made, promisify.custom, {
    get: (): unknown => Reflect.get(process.getBuiltinModule('timers/promises'), name),
  });

export const timers = {
  setTimeout: promised(
    'setTimeout',
    (action: unknown, ms?: unknown, ...given: readonly unknown[]) => new Timeout(action, ms, given),
  ),
  setInterval: (action: unknown, ms?: unknown, ...given: readonly unknown[]) => new Timeout(action, ms, given, true),
  setImmediate: promised(
    'setImmediate',
    (action: unknown, ...given: readonly unknown[]) => new Immediate(action, given),
  ),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate(immediate: unknown): void {
    if (immediate instanceof Immediate) immediate[Symbol.dispose]();
  },
};
