/**
 * The models of sessions for counters. A read returns the sum of some additions, and does not show which. This finds how
 * much each read must have seen at least, and runs the sessions until one needs more than can have been added by then.
 */

import type { HistoryColumns } from '../../src/history/columns.ts';
import { integerOf } from '../../src/core/numeric.ts';
import type { Budget } from '../budget.ts';
import { describeOperation } from '../dependencies/describe.ts';
import type { Question } from '../explanation/decide.ts';
import { addedBy, seenBy } from '../models/counter.ts';
import { complete, modelOfKey, operationReader, type Model } from '../models/model.ts';
import type { Verdict } from '../verdict.ts';

/** The sums of some increments, and of some decrements. Neither is negative. */
interface Sums {
  readonly up: bigint;
  readonly down: bigint;
}

const nothing: Sums = { up: 0n, down: 0n };
const abs = (amount: bigint): bigint => (amount < 0n ? -amount : amount);
const plus = ({ up, down }: Sums, amount: bigint): Sums =>
  amount > 0n ? { up: up + amount, down } : { up, down: down - amount };
const covers = (a: Sums, b: Sums): boolean => a.up >= b.up && a.down >= b.down;

interface Call {
  readonly row: number;
  readonly key: string | null;
  readonly amount: bigint;
  readonly isOk: boolean;
  /** The sum that it saw before its own change, without the initial value. Null if it shows none. */
  readonly seen: bigint | null;
}

type Sessions = readonly (readonly Call[])[];

/** What a read has to include: its session's own additions, and those that the session has read. */
interface Requirements {
  readonly own: boolean;
  readonly monotonic: boolean;
}

/** Null if these bounds neither prove nor refute the model. */
export function boundCounters(
  { model, mode, together = [] }: Question,
  columns: HistoryColumns,
  counter: Model<unknown>,
  budget: Budget,
): Verdict | null {
  const sessions = sessionsOf(columns, counter);
  if (sessions === null) return null;
  const isCausal = !['RYW', 'MR', 'MW', 'WFR'].includes(model);
  const has = (guarantee: string): boolean => isCausal || [model, ...together].some((one) => one === guarantee);
  const requirements = { own: has('RYW'), monotonic: has('MR') };
  const calls = sessions.flat();
  const needs = needsOf(sessions, requirements);
  const refuted = ({ row }: Call, clause: string): Verdict => ({
    valid: false,
    reason: `${describeOperation(columns, row, complete(counter))} (operation ${columns.invoked[row] as number}), ${clause}`,
  });

  const totals = new Map<Call['key'], Sums>();
  for (const { key, amount } of calls) totals.set(key, plus(totals.get(key) ?? nothing, amount));
  const impossible = earliest(
    calls.filter((call) => !covers(totals.get(call.key) as Sums, needs.get(call) ?? nothing)),
  );
  if (impossible !== undefined)
    return refuted(impossible, `but no sum of the additions gives that${describe(requirements)}`);
  const waiting = waitingIn(sessions, needs, budget);
  if (waiting === null) return null;
  const stuck = earliest(waiting);
  if (stuck !== undefined) {
    // These two allow a cycle of reads and sessions.
    if (mode === 'strict' || model === 'PRAM') return null;
    return refuted(stuck, `but only an addition that depends on this read gives that${describe(requirements)}`);
  }

  if (!haveOneSize(calls) || model === 'sequential') return null;
  if ([model, ...together].every((one) => one === 'RYW' || one === 'MR')) return { valid: true };
  // With equal additions to one key, a session can see its own and a growing prefix of one order of all. That is causal.
  const changes = new Set(calls.flatMap(({ key, amount }) => (amount === 0n ? [] : `${amount} ${key}`)));
  if (changes.size > 1) return null;
  return isCausal || boundCounters({ model: 'CC' }, columns, counter, budget)?.valid === true ? { valid: true } : null;
}

const earliest = (calls: readonly Call[]): Call | undefined => calls.toSorted((a, b) => a.row - b.row)[0];

function describe({ own, monotonic }: Requirements): string {
  const parts = [...(own ? ['added'] : []), ...(monotonic ? ['read'] : [])];
  return parts.length === 0 ? '' : `, if it includes what the same process had ${parts.join(' and ')}`;
}

/** Null if an operation is not one of a counter of integers. */
function sessionsOf(columns: HistoryColumns, counter: Model<unknown>): Sessions | null {
  const model = complete(counter);
  const operationAt = operationReader(columns);
  const sessions = new Map<number, Call[]>();
  for (let row = 0; row < columns.count; row++) {
    const operation = operationAt(row);
    if (model.objection(operation) !== null) return null;
    if (!model.matters(operation)) continue;
    const { key, outcome } = operation;
    const amount = BigInt(addedBy(operation));
    const shown = seenBy(operation);
    const value = shown === null ? 0 : integerOf(shown.value);
    if (value === null) return null;
    const init = BigInt(modelOfKey(model, key).init as number | bigint);
    const seen = shown === null ? null : BigInt(value) - init - (shown.when === 'after' ? amount : 0n);
    const process = columns.process[row] as number;
    const session = sessions.getOrInsert(process, []);
    session.push({ row, key, amount, isOk: outcome === 'ok', seen });
  }
  return [...sessions.values()];
}

/** For each call that shows a sum: the least that it has seen. */
function needsOf(sessions: Sessions, { own, monotonic }: Requirements): ReadonlyMap<Call, Sums> {
  const needs = new Map<Call, Sums>();
  for (const session of sessions) {
    const known = new Map<Call['key'], Sums>();
    for (const call of session) {
      const { key, amount, isOk, seen } = call;
      let sums = known.get(key) ?? nothing;
      if (seen !== null) {
        const need = plus(sums, seen - (sums.up - sums.down));
        needs.set(call, need);
        if (monotonic) sums = need;
      }
      known.set(key, own && isOk ? plus(sums, amount) : sums);
    }
  }
  return needs;
}

/** Runs each session as far as it can go. Returns the calls that wait for each other; null when the time is up. */
function waitingIn(sessions: Sessions, needs: ReadonlyMap<Call, Sums>, budget: Budget): readonly Call[] | null {
  const added = new Map<Call['key'], Sums>();
  let stacks = sessions.map((session) => session.toReversed());
  for (let hasMoved = true; hasMoved; stacks = stacks.filter(({ length }) => length > 0)) {
    if (budget.now() > budget.deadline) return null;
    hasMoved = false;
    for (const stack of stacks) {
      for (let call = stack.at(-1); call !== undefined; call = stack.at(-1)) {
        const sums = added.get(call.key) ?? nothing;
        if (!covers(sums, needs.get(call) ?? nothing)) break;
        added.set(call.key, plus(sums, call.amount));
        stack.pop();
        hasMoved = true;
      }
    }
  }
  return stacks.map((stack) => stack.at(-1) as Call);
}

/** Whether each key changes in steps of one size, of which its sums are multiples. Then any sum within the bounds can be had. */
function haveOneSize(calls: readonly Call[]): boolean {
  const sizes = new Map(calls.filter(({ amount }) => amount !== 0n).map(({ key, amount }) => [key, abs(amount)]));
  return calls.every(({ key, amount, seen }) => {
    const size = sizes.get(key) ?? 1n;
    return (amount === 0n || abs(amount) === size) && (seen ?? 0n) % size === 0n;
  });
}
