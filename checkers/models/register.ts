/**
 * A register, or many under different keys: read, write and compare-and-set. It is absent (null) before the first write.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `read` (`get`) | null | `ok`: the value |
 * | `write` (`put`, `set`) | the value | `ok` |
 * | `cas` (`compare-and-set`) | `[from, to]` | `ok`: it was `from`; `fail`: it was another |
 *
 * Knossos' `register` and `cas-register` are this one with and without `cas`.
 */

import type { Json } from '../../src/history/operation.ts';
import { canonical, equal, formatValue, isList } from '../../src/core/json.ts';
import {
  bundled,
  byKey,
  impossible,
  keyValueText,
  type Model,
  type ModelOperation,
  type TimedOperation,
  type Explanation,
} from './model.ts';
import { declarations } from './declarations.ts';
import { registerCalls, valueDoubt } from './vocabulary.ts';

export const register: Model<Json> = bundled({
  name: 'register',
  init: null,
  objection: declarations.register.objection,
  doubt: valueDoubt,
  matters({ f, outcome }) {
    const call = registerCalls.known(f);
    return outcome === 'ok' || (outcome === 'info' ? call !== 'read' : call === 'cas');
  },
  observes(operation) {
    const call = registerCalls.known(operation.f);
    return call === 'cas' ? casObserves(operation) : call === 'read';
  },
  step(state, operation) {
    const { f, input, output, outcome } = operation;
    switch (registerCalls.known(f)) {
      case 'read':
        return outcome === 'info' || equal(state, output) ? state : impossible;
      case 'write':
        return equal(state, input) ? state : input;
      case 'cas':
        return afterCas(state, operation);
    }
  },
  neededAmong: observedAmong,
  partition: byKey,
  family: 'register',
  from: (init) => ({ ...register, init, explain: explainFrom(init) }),
  key: canonical,
  describe: formatValue,
  describeOperation(operation) {
    const { f, key, input, output } = operation;
    switch (registerCalls.known(f)) {
      case 'read':
        return `read ${keyValueText(key, formatValue(output))}`;
      case 'write':
        return `wrote ${keyValueText(key, formatValue(input))}`;
      case 'cas':
        return describeCas(operation);
    }
  },
  explain: explainFrom(null),
});

function explainFrom(init: Json): NonNullable<Model<Json>['explain']> {
  const isRead = ({ f }: TimedOperation): boolean => registerCalls.known(f) === 'read';
  return (failed, others) => explainValue({ init, show, isRead }, failed, others);
}

function show(operation: TimedOperation): Shown {
  switch (registerCalls.known(operation.f)) {
    case 'read':
      return shownByRead(operation);
    case 'write':
      return { after: operation.input };
    case 'cas':
      return shownByCas(operation);
  }
}

/**
 * A write of unknown outcome whose value was never observed need not be tried. Remove it from a linearization. No
 * operation before the next write depends on its value, since no read returned that value and no compare-and-set
 * expected it. So those operations stay possible, and from the next write on the states are the same. The exception is
 * a failed compare-and-set, which is possible precisely because the value was different. If there is one, every write
 * is needed.
 */
function observedAmong(operations: readonly ModelOperation[]): (pending: ModelOperation) => boolean {
  if (operations.some(({ outcome }) => outcome === 'fail')) return () => true;
  const observed = new Set<string>();
  for (const operation of operations) {
    const call = registerCalls.known(operation.f);
    if (call === 'read') observed.add(canonical(operation.output));
    else if (call === 'cas') observed.add(canonical(casOf(operation)[0]));
  }
  return (pending) => {
    const isCas = registerCalls.known(pending.f) === 'cas';
    return observed.has(canonical(isCas ? casOf(pending)[1] : pending.input));
  };
}

// Explanations of a wrong register value, which the user can verify in the history without searching through orders.

/** What an operation reveals about the register's value; undefined where it reveals nothing. */
export interface Shown {
  /** The value right before it. */
  readonly before?: Json | undefined;
  /** The value right after it. */
  readonly after?: Json | undefined;
}

/** What a compare-and-set shows. */
export function shownByCas(operation: TimedOperation): Shown {
  const [from, to] = casOf(operation);
  if (operation.outcome === 'fail') return {};
  return operation.outcome === 'ok' ? { before: from, after: to } : { after: to };
}

export function shownByRead({ outcome, output }: TimedOperation): Shown {
  return outcome === 'ok' ? { before: output, after: output } : {};
}

/** How the explanation reads the operations of a model. */
interface ValueView {
  /** The initial value. */
  readonly init: Json;
  readonly show: (operation: TimedOperation) => Shown;
  readonly isRead: (operation: TimedOperation) => boolean;
}

/**
 * Explains an operation by the value that it observed: that value was never written, or it was certainly overwritten
 * before the operation was invoked. It claims only what holds in every linearization.
 */
export function explainValue(
  view: ValueView,
  failed: TimedOperation,
  others: readonly TimedOperation[],
): Explanation | null {
  const { init, show, isRead } = view;
  const seen = show(failed).before;
  if (seen === undefined) return null;
  const value = formatValue(seen);
  const writers = others.filter((other) => !isRead(other) && is(show(other).after, seen));
  const wasThere = equal(seen, init);
  if (writers.length === 0) {
    return wasThere
      ? goneInitially(view, failed, others)
      : { clause: `nobody had written ${value} before`, witnesses: [], unwritten: seen };
  }
  if (wasThere) return null;

  const settled = settledBy(view, writers, seen, others);
  const replacement = replacedAfter(view, settled, seen, failed, others);
  if (replacement === null) return null;
  return {
    clause: describeReplacement(view, replacement, failed, 'the newer value '),
    witnesses: [...writers.slice(-3), replacement],
  };
}

const is = (value: Json | undefined, other: Json): boolean => value !== undefined && equal(value, other);

function goneInitially(view: ValueView, failed: TimedOperation, others: readonly TimedOperation[]): Explanation | null {
  // The initial value needs no writer: it was there before everything.
  const replacement = replacedAfter(view, -1, view.init, failed, others);
  return replacement === null
    ? null
    : { clause: describeReplacement(view, replacement, failed), witnesses: [replacement] };
}

/**
 * The history index by which every writer of `value` must have taken effect; infinite if one may take effect at any
 * time. A writer takes effect before its completion. A value's only writer also takes effect before any observer of the
 * value completes.
 */
function settledBy(
  { show }: ValueView,
  writers: readonly TimedOperation[],
  value: Json,
  others: readonly TimedOperation[],
): number {
  let settled = -1;
  for (const writer of writers) {
    let by = writer.completed;
    if (writers.length === 1) {
      for (const other of others) {
        if (other !== writer && is(show(other).before, value)) by = Math.min(by, other.completed);
      }
    }
    settled = Math.max(settled, by);
  }
  return settled;
}

/** Finds the last operation between `settled` and the invocation of `failed` that shows another value than `value`. */
function replacedAfter(
  { show }: ValueView,
  settled: number,
  value: Json,
  failed: TimedOperation,
  others: readonly TimedOperation[],
): TimedOperation | null {
  const showsOther = (other: TimedOperation): boolean => {
    if (other.invoked <= settled || other.completed >= failed.invoked) return false;
    const { after } = show(other);
    return after !== undefined && !equal(after, value);
  };
  return others.findLast(showsOther) ?? null;
}

/** `process 2 had written the newer value 13 before that read began`. */
function describeReplacement(
  { show, isRead }: ValueView,
  other: TimedOperation,
  failed: TimedOperation,
  newer = '',
): string {
  const { after = null } = show(other);
  const [verb, ofAbsence] = isRead(other) ? ['read', 'found it absent'] : ['written', 'deleted it'];
  const what = after === null ? ofAbsence : `${verb} ${newer}${formatValue(after)}`;
  return `process ${other.process} had ${what} before that ${failed.f} began`;
}

// Compare-and-set, whose value is `[from, to]`, as all models understand it.

/** The values that a compare-and-set expects and writes. */
export function casOf({ input }: Pick<ModelOperation, 'input'>): readonly [from: Json, to: Json] {
  if (!isList(input)) throw new TypeError(`a cas takes [from, to], not ${formatValue(input)}`);
  const [from = null, to = null] = input;
  return [from, to];
}

/** Whether a compare-and-set changes nothing wherever it can happen. */
export function casObserves(operation: ModelOperation): boolean {
  const [from, to] = casOf(operation);
  return operation.outcome === 'fail' || equal(from, to);
}

/** The register's value after a compare-and-set with that outcome on `value`, or `impossible`. */
export function afterCas(value: Json, operation: ModelOperation): Json | typeof impossible {
  const [from, to] = casOf(operation);
  const matches = equal(value, from);
  if (operation.outcome === 'fail') return matches ? impossible : value;
  if (!matches) return impossible;
  return equal(value, to) ? value : to;
}

export function describeCas(operation: ModelOperation): string {
  const [from, to] = casOf(operation);
  const swap = `${operation.key === null ? '' : `${operation.key} `}from ${formatValue(from)} to ${formatValue(to)}`;
  return operation.outcome === 'fail' ? `failed to change ${swap}` : `changed ${swap}`;
}
