/**
 * Helpers for generators over many independent keys. A few keys are active at a time, and each is replaced by a fresh
 * one after a fixed number of operations, so that no key's history grows too long to check.
 */

import { family, uniform, key } from '../core/random.ts';
import type { Context, Generator, Invocation, Thread } from './generator/generator.ts';
import type { Template } from './generator/index.ts';
import type { Operation, Process } from '../history/operation.ts';
import type { WorkloadMix, WorkloadOptions } from './workload.ts';

export interface KeyOptions {
  /** Keys in use at a time. */
  readonly active: number;
  /** Operations on one key before it is replaced. */
  readonly operations: number;
  /** What names of keys begin with. Default `k`. */
  readonly prefix?: string;
}

const slots = family('key');

/** The workload's key options, overridden by the mix. */
export function mixedKeys(own: KeyOptions, { activeKeys, operationsPerKey }: WorkloadMix = {}): KeyOptions {
  return { ...own, active: activeKeys ?? own.active, operations: operationsPerKey ?? own.operations };
}

/** The key of the `ordinal`-th operation, which slot it takes, and whether it is the key's first. Pure. */
export function keyOf(seed: number, ordinal: number, used: readonly number[], options: KeyOptions) {
  const slot = Math.floor(uniform(slots(seed), ordinal) * options.active);
  const count = used[slot] ?? 0;
  const generation = Math.floor(count / options.operations);
  return {
    slot,
    name: `${options.prefix ?? 'k'}${generation * options.active + slot}`,
    fresh: count % options.operations === 0,
  };
}

/** `used` with one more operation in `slot`. */
export function useSlot(used: readonly number[], slot: number, active: number): readonly number[] {
  if (used.length === active) return used.with(slot, (used[slot] ?? 0) + 1);
  const next: number[] = [];
  for (let i = 0; i < active; i++) next.push((used[i] ?? 0) + (i === slot ? 1 : 0));
  return next;
}

/**
 * Whether the mix makes this thread read-only. At least one thread always writes, or there would be nothing to read.
 * Pure.
 */
export function isReader({ seed, concurrency, mix, firstReader }: WorkloadOptions, thread: Thread): boolean {
  if (firstReader !== undefined) return thread !== 'nemesis' && thread >= firstReader;
  const share = mix?.readers ?? 0;
  if (thread === 'nemesis' || share === 0) return false;
  const writer = Math.floor(uniform(key(seed, 'writer'), 0) * concurrency);
  return thread !== writer && uniform(key(seed, 'reader'), thread) < share;
}

/** The value with this number, which no other update of the run may have. */
export const uniqueValue = ({ valueOffset = 0 }: Pick<WorkloadOptions, 'valueOffset'>, ordinal: number): number =>
  valueOffset + ordinal;

/** The mix settings that `readsAndUpdates` uses. */
export const mixesOfKeys = ['reads', 'readers', 'activeKeys', 'operationsPerKey'] as const;

/** Describes a workload of reads and updates over many keys. */
export interface ReadsAndUpdates {
  /** Seeds the random choices, so that they are independent of those under other names. */
  readonly name: string;
  readonly keys: KeyOptions;
  /** Share of reads, in [0, 1]. */
  readonly reads: number;
  readonly read: Template | ((ordinal: number) => Template);
  /** The `ordinal`-th operation of the run, from 1, if it is no read. `value` is its unique value. */
  update(ordinal: number, value: number): Template;
}

/** An operation that is not yet assigned to a process. */
export type What = Pick<Invocation, 'f' | 'key' | 'value' | 'node'>;

const firstFree = ({ free }: Context): Thread | undefined => free.find((thread) => thread !== 'nemesis');

/** Optional hooks for `unfolded`. */
interface Hooks<State> {
  /**
   * Picks the thread for the next operation; undefined makes the generator wait. Default: the first free client thread.
   */
  choose?(context: Context, state: State): Thread | undefined;
  /** The state after an invocation or a completion. By default nothing changes. */
  onEvent?(state: State, event: Operation): State;
}

/** An infinite generator from a state: `next` returns an operation and the next state. All functions must be pure. */
export function unfolded<State>(
  state: State,
  next: (state: State, thread: Thread, process: Process) => readonly [What, State],
  hooks: Hooks<State> = {},
): Generator {
  const { choose = firstFree, onEvent } = hooks;
  const self: Generator = {
    next(context) {
      const thread = choose(context, state);
      if (thread === undefined) return { kind: 'pending', rest: self };
      const process = context.processOf(thread);
      const [what, after] = next(state, thread, process);
      const operation = { type: 'invoke', process, time: context.time, ...what } as const;
      return { kind: 'operation', operation, rest: unfolded(after, next, hooks) };
    },
    update(_context, event) {
      const after = onEvent?.(state, event) ?? state;
      return after === state ? self : unfolded(after, next, hooks);
    },
  };
  return self;
}

/** The number of operations so far, in total and for each key slot. */
export interface Progress {
  readonly ordinal: number;
  readonly used: readonly number[];
}

/** The random choices for the next operation, from which the workload builds it. */
export interface Drawn {
  /** Its number in the run, from 1. */
  readonly ordinal: number;
  readonly isRead: boolean;
  readonly key: string;
  readonly slot: number;
  readonly thread: Thread;
}

/** An infinite random mix of reads and updates over many keys. `does` builds each operation, and may rename its key. */
export function underKeys(
  { name, keys: own, reads }: Pick<ReadsAndUpdates, 'name' | 'keys' | 'reads'>,
  options: WorkloadOptions,
  does: (drawn: Drawn) => What,
  hooks?: Hooks<Progress>,
): Generator {
  const { seed, mix } = options;
  const keys = mixedKeys(own, mix);
  const next = ({ ordinal, used }: Progress, thread: Thread): readonly [What, Progress] => {
    const { slot, name: chosen } = keyOf(seed, ordinal, used, keys);
    const isRead = isReader(options, thread) || uniform(key(seed, name), ordinal) < (mix?.reads ?? reads);
    return [
      { key: chosen, ...does({ ordinal, isRead, key: chosen, slot, thread }) },
      { ordinal: ordinal + 1, used: useSlot(used, slot, keys.active) },
    ];
  };
  return unfolded({ ordinal: 1, used: [] }, next, hooks);
}

/** An infinite random mix of reads and updates. */
export const readsAndUpdates = (what: ReadsAndUpdates, options: WorkloadOptions): Generator =>
  underKeys(what, options, ({ ordinal, isRead }) => {
    const read = typeof what.read === 'function' ? what.read(ordinal) : what.read;
    const { f, value = null } = isRead ? read : what.update(ordinal, uniqueValue(options, ordinal));
    return { f, value };
  });
