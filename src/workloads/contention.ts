/**
 * Makes updates overlap, and counts those that did on one key. Paced calls hardly ever meet at a fast server, and never
 * where only one node serves and has one writer.
 */

import { passOn, notChecked, readsCompact, type Checker, type Verdict } from '../../checkers/verdict.ts';
import { isList, listOf, type Json } from '../core/json.ts';
import { count, number } from '../history/format.ts';
import type { Operation } from '../history/operation.ts';
import { threadOf } from './generator/context.ts';
import type { Context, Generator, Invocation, Step } from './generator/generator.ts';
import { withRest } from './generator/lift.ts';
import { appended, withFirst, without } from './generator/lists.ts';
import { keysOf } from './reads.ts';
import { outcomes } from '../history/columns.ts';

type Call = Pick<Invocation, 'f' | 'key' | 'value'>;

export interface Contention {
  /** The keys that an update touches. Empty for any other call. */
  keysOf(call: Call): readonly string[];
  /** A call depends on its client's earlier ones, so none may be skipped or given to another client. */
  readonly hasSessions?: boolean;
}

/** For operations that name their key. */
export const contentionOf = (...updates: readonly string[]): Contention => ({
  keysOf: (call) => (updates.includes(call.f) ? keysOf(call) : []),
});

const stepsOf = ({ f, value }: Call) => (f === 'txn' ? listOf(value).filter(isList) : []);
const writeSteps: readonly unknown[] = ['w', 'append', 'insert', 'delete'];
const writesOf = (call: Call) => stepsOf(call).filter(([f]) => writeSteps.includes(f));

export const transactionContention: Contention = { keysOf: (call) => (writesOf(call).length > 0 ? keysOf(call) : []) };

/** The calls between two pairs of updates. */
const callsBetween = 16;
/** How many calls may be skipped for a conflicting one. Each uses up a part of its key's operations. */
const drawsMax = 24;
/** One of this many pairs has different keys. It is odd, so that those too are within a node and between nodes in turn. */
const differentKeysEvery = 3;
const recentKeysMax = 32;
/** A scenario ends its partition after a few updates. Pairs would use those up before a read has met the deposed leader. */
const updatesInPartition = 8;

export interface PairOptions {
  readonly contention: Contention;
  /** The number of nodes, to which the threads are bound in turn. */
  readonly nodes: number;
  /** `lastIndex` is where in the history the latest fault was in place, and infinite while one is starting. */
  readonly faults: () => { readonly lastIndex: number; readonly isPartitioned: boolean };
}

interface State {
  /** By node: the indices of the latest updates that it has acknowledged in a row. */
  readonly served: readonly (readonly number[])[];
  readonly inFlight: readonly Operation[];
  /** The update that has just begun, and gets a second one. */
  readonly first: Operation | null;
  readonly callsSincePair: number;
  readonly pairCount: number;
  readonly recentKeys: readonly string[];
}

/** The operations of `load`. Now and then, and for a new key, an update is followed at once by a second one. */
export function withConflictingUpdates(options: PairOptions, load: Generator): Generator {
  return new Paired(options, load, {
    served: Array.from({ length: options.nodes }, () => []),
    inFlight: [],
    first: null,
    callsSincePair: callsBetween,
    pairCount: 0,
    recentKeys: [],
  });
}

class Paired implements Generator {
  readonly #options: PairOptions;
  readonly #inner: Generator;
  readonly #state: State;

  constructor(options: PairOptions, inner: Generator, state: State) {
    this.#options = options;
    this.#inner = inner;
    this.#state = state;
  }

  next(context: Context): Step {
    const state = this.#state;
    const second = state.first && secondUpdate(this.#options, state, this.#inner, context);
    const step = second ?? this.#inner.next(context);
    if (step.kind === 'done' || step.rest === null) return step;
    const after =
      second === null ? state : { ...state, first: null, callsSincePair: 0, pairCount: state.pairCount + 1 };
    const rest = new Paired(this.#options, step.rest, after);
    return step.kind === 'pending' ? { kind: 'pending', rest } : withRest(step, rest);
  }

  update(context: Context, event: Operation): Generator {
    const options = this.#options;
    return new Paired(options, this.#inner.update(context, event), afterEvent(options, this.#state, context, event));
  }
}

function afterEvent({ contention, nodes }: PairOptions, state: State, context: Context, event: Operation): State {
  const { served, inFlight, callsSincePair, pairCount, recentKeys } = state;
  if (event.process === 'nemesis') return state;
  if (event.type === 'invoke') {
    const keys = contention.keysOf(event);
    const isNew = keys.some((key) => !recentKeys.includes(key));
    const isDue = keys.length > 0 && callsSincePair >= (isNew ? 1 : callsBetween);
    return {
      served,
      inFlight: keys.length > 0 ? appended(inFlight, event) : inFlight,
      first: isDue ? event : null,
      callsSincePair: callsSincePair + 1,
      pairCount,
      recentKeys,
    };
  }
  const invocation = inFlight.find(({ process }) => process === event.process);
  if (invocation === undefined) return state;
  const isOk = event.type === 'ok';
  const node = Number(threadOf(context, event.process)) % nodes;
  return {
    served: served.with(node, isOk ? appended(served[node] ?? [], invocation.index).slice(-updatesInPartition) : []),
    inFlight: without(inFlight, invocation),
    first: state.first === invocation ? null : state.first,
    callsSincePair,
    pairCount,
    recentKeys: isOk ? contention.keysOf(invocation).reduceRight(withNewestKey, recentKeys) : recentKeys,
  };
}

function withNewestKey(recentKeys: readonly string[], key: string): readonly string[] {
  const at = recentKeys.indexOf(key);
  return at === 0 ? recentKeys : withFirst(recentKeys, key, at, recentKeysMax);
}

function secondUpdate(
  options: PairOptions,
  { first, served, pairCount }: State,
  load: Generator,
  context: Context,
): Step | null {
  if (first === null) return null;
  const { contention, nodes } = options;
  // A node's reader may make this update, and must not block at a leader that has just been cut off.
  const { lastIndex, isPartitioned } = options.faults();
  const needed = isPartitioned ? updatesInPartition : 1;
  const serves = (thread: number): boolean => (served[thread % nodes]?.at(-needed) ?? -1) > lastIndex;
  const writer = Number(threadOf(context, first.process));
  const free = context.free.filter((one) => one !== 'nemesis').filter(serves);
  // Races within a node and between nodes take turns.
  const thread = free.find((one) => (one % nodes === writer % nodes) === (pairCount % 2 === 0)) ?? free[0];
  if (thread === undefined || !serves(writer)) return null;
  if (contention.hasSessions === true) {
    const step = load.next({ ...context, free: [thread] });
    return step.kind === 'operation' ? { ...step, isUrgent: true } : null;
  }
  const keys = contention.keysOf(first);
  const ofWriter = { ...context, free: [writer] };
  const search = (conflictOf: (call: Call) => Json | undefined): Step | null => {
    let rest: Generator | null = load;
    for (let draws = 0; draws < drawsMax && rest !== null; draws++) {
      const step: Step = rest.next(ofWriter);
      if (step.kind !== 'operation') break;
      const value = conflictOf(step.operation);
      if (value !== undefined)
        return { ...step, operation: { ...step.operation, value, process: context.processOf(thread) }, isUrgent: true };
      ({ rest } = step);
    }
    return null;
  };
  const skew = writeSkewWith(first);
  const sharesKey = (call: Call): boolean => contention.keysOf(call).some((key) => keys.includes(key));
  const onOtherKeys = (call: Call) => (contention.keysOf(call).length > 0 && !sharesKey(call) ? call.value : undefined);
  // Updates of different keys still share logs, files and buffers, which a lock for each key does not protect.
  const wantsOtherKeys = (pairCount + 1) % differentKeysEvery === 0;
  return (
    (wantsOtherKeys ? search(onOtherKeys) : null) ??
    (skew && search(skew)) ??
    search((call) => (sharesKey(call) ? call.value : undefined))
  );
}

/**
 * Snapshot isolation aborts one of two writers of a key. It differs from serializability only where each transaction reads
 * what the other writes, which random ones seldom do. The result makes such a transaction from a drawn write.
 */
function writeSkewWith(first: Call): ((call: Call) => Json | undefined) | null {
  const written = writesOf(first).map(([, key]) => key);
  const onlyRead = stepsOf(first).flatMap(([f, key]) => (f === 'r' && !written.includes(key) ? [key] : []));
  if (onlyRead.length === 0) return null;
  return (call) => {
    const write = writesOf(call).find(([, key]) => onlyRead.includes(key));
    return write && [['r', written[0] ?? null, null], write];
  };
}

export interface ContentionVerdict extends Verdict {
  readonly acknowledged: number;
  /** The acknowledged updates that overlapped another on one of their keys. */
  readonly overlapping: number;
}

export const contentionChecker = (contention: Contention): Checker<ContentionVerdict> => ({
  name: 'contention',
  description: 'evidence that acknowledged updates of one key overlapped',
  check: readsCompact((history) => {
    /** By key: the latest completion of the updates that have begun. */
    const lastEnds = new Map<string, number>();
    const { outcome, invoked, completed } = history.callColumns();
    const overlaps = new Uint8Array(history.callCount);
    let acknowledged = 0;
    for (let row = 0; row < overlaps.length; row++) {
      if (outcome[row] !== outcomes.ok) continue;
      const [start, end] = [invoked[row] as number, completed[row] as number];
      const keys = contention.keysOf(history.at(start) as Operation);
      if (keys.length > 0) acknowledged++;
      for (const key of keys) {
        const lastEnd = lastEnds.get(key) ?? -1;
        // A transaction may name a key twice.
        if (lastEnd > start && lastEnd !== end) overlaps[row] = overlaps[history.rowAt(lastEnd)] = 1;
        if (end > lastEnd) lastEnds.set(key, end);
      }
    }
    const counts = { acknowledged, overlapping: overlaps.reduce((sum, one) => sum + one, 0) };
    if (counts.overlapping > 0) return { ...passOn(counts.overlapping, 'overlapping update'), ...counts };
    const reason = `no two of ${count(acknowledged, 'acknowledged update')} overlapped on one key, so an update that is not atomic would pass; raise --concurrency or --rate`;
    return { ...notChecked(reason), ...counts };
  }),
  summary: ({ acknowledged, overlapping }) =>
    `${number(overlapping)} of ${count(acknowledged, 'acknowledged update')} overlapped another on one key.`,
});
