/** Searches for a sequential order in which the service gives the responses of a trial. */

import type { AnyPromises } from '../../../definitions/operations/promises.ts';
import { isFields, isList, type Json } from '../../../core/json.ts';
import { familyOf, type Execution, type Response, type Trial, type TrialCall } from './calls.ts';
import { Comparison, type ComparisonOptions, type Difference, type Noise } from './compare.ts';
import type { Reference } from './reference.ts';

/**
 * What a search overlooks, to tell kinds of failure apart: nothing; the responses of reads that raced; their 5xx
 * responses; the claim of a refusal that nothing was done; or all responses of the calls that raced.
 */
export type Leniency = 'none' | 'reads' | 'errors' | 'refusals' | 'responses';

/** The part that a call has in a search. */
interface Role {
  readonly call: TrialCall;
  readonly isOptional: boolean;
  readonly isCompared: boolean;
  /** It takes effect before the operation with this index. */
  readonly end: number;
}

/** A sequential order, and the responses that it got. */
export interface Witness {
  readonly order: readonly TrialCall[];
  readonly execution: Execution;
}

/** An order that gave another response. */
export interface Attempt extends Witness {
  /** The position of the first call whose response differs. */
  readonly at: number;
  /** Empty if the statuses differ. */
  readonly differences: readonly Difference[];
  /** All compared calls whose responses differ. */
  readonly differing: ReadonlySet<TrialCall>;
}

export type Search =
  | { readonly kind: 'found'; readonly witness: Witness }
  | { readonly kind: 'too many' }
  /** The attempt that came nearest is the first. */
  | { readonly kind: 'none'; readonly attempts: readonly Attempt[] };

export interface SequentialOracle {
  readonly promises: AnyPromises;
  readonly reference: Reference;
  readonly noise: Noise;
}

const attemptsMax = 40;
/** Optimistic locking refuses with these only when calls overlap, and rightly so. */
const conflicts: readonly unknown[] = [409, 412, 423];

export const isRead = ({ response }: TrialCall): boolean => response.kind === 'result' && response.isRead;

function rolesOf(
  call: TrialCall,
  trial: Trial,
  { operations, holds }: AnyPromises,
  leniency: Leniency,
): readonly Role[] {
  const { response, isRacing, isAfterFault, end } = call;
  const { mayFail = false, mayHappenAgain = false } = operations[call.f] ?? {};
  const required = { call, isOptional: false, isCompared: true, end };
  const unknown = { call, isOptional: true, isCompared: false, end: isAfterFault ? Infinity : end };
  const isExcused = leniency === 'responses' ? isRacing || isAfterFault : leniency === 'refusals' && isAfterFault;
  if (mayHappenAgain && isRacing) return isAfterFault ? [unknown, { ...unknown }] : [unknown];
  switch (response.kind) {
    case 'result': {
      if (call.isInDoubt === true) return [isRead(call) ? { ...unknown, end } : unknown];
      const updates = trial.calls.filter((other) => !isRead(other) && other.invocation.index < end);
      const isSettled = trial.calls.some(
        ({ isAfterRest, invocation: { index } }) =>
          isAfterRest && index <= call.invocation.index && updates.every((update) => update.end < index),
      );
      const mayBeStale = holds === 'in the end' ? !isSettled : isRacing && leniency === 'reads';
      return [{ ...required, isCompared: !(isRead(call) && mayBeStale) && !(isRacing && leniency === 'responses') }];
    }
    case 'refused':
      if (isExcused) return [unknown];
      return [{ ...required, isOptional: isAfterFault || (isRacing && conflicts.includes(response.status)) }];
    case 'error':
      return isAfterFault || mayFail || isExcused || (isRacing && leniency === 'errors') ? [unknown] : [required];
    case 'rejected':
      return isExcused && isRacing ? [unknown] : [];
    default:
      return [{ ...unknown, end: Infinity }];
  }
}

/** The orders that real time allows, first the one in which the calls ended, without those that begin as a failed one. */
function* ordersOf(
  left: readonly Role[],
  isDead: (order: readonly Role[]) => boolean,
  order: readonly Role[] = [],
): Generator<readonly Role[]> {
  const required = left.filter(({ isOptional }) => !isOptional);
  if (required.length === 0) {
    yield order;
    return;
  }
  const firstEnd = Math.min(...required.map(({ end }) => end));
  for (const next of left.filter(({ call }) => call.invocation.index < firstEnd)) {
    if (isDead(order)) return;
    const rest = left.filter((role) => role !== next && role.end > next.call.invocation.index);
    if (!isDead([...order, next])) yield* ordersOf(rest, isDead, [...order, next]);
  }
}

export const isSameStatus = (one: Response, other: Response): boolean =>
  one.kind === other.kind && (!('status' in one && 'status' in other) || one.status === other.status);

function literalsIn(value: Json): readonly string[] {
  if (typeof value === 'string') return [value];
  if (isList(value)) return value.flatMap(literalsIn);
  return isFields(value) && !('$resultOf' in value) ? Object.values(value).flatMap(literalsIn) : [];
}

/** Returns a function that compares the responses to a call: null if their statuses differ. */
export function responseComparer({ calls }: Trial, options: Omit<ComparisonOptions, 'literals'>) {
  const comparison = new Comparison({ ...options, literals: new Set(calls.flatMap(({ args }) => literalsIn(args))) });
  return ({ f }: TrialCall, one: Response, other: Response): readonly Difference[] | null => {
    if (one.kind === 'result' && other.kind === 'result')
      return comparison.differences(familyOf(f), one.value, other.value);
    return isSameStatus(one, other) ? [] : null;
  };
}

export async function search(
  trial: Trial,
  { promises, reference, noise }: SequentialOracle,
  leniency: Leniency,
): Promise<Search> {
  const roles = trial.calls
    .flatMap((call) => rolesOf(call, trial, promises, leniency))
    .toSorted((a, b) => (a.end === b.end ? 0 : a.end - b.end));
  const attempts: Attempt[] = [];
  const dead = new Set<string>();
  /** Reads that raced with nothing keep their order, and are taken not to matter for the last call. */
  const nameOf = (order: readonly Role[]): string =>
    order
      .flatMap(({ call }, i) => (i < order.length - 1 && isRead(call) && !call.isRacing ? [] : call.invocation.index))
      .join();
  const isDead = (order: readonly Role[]): boolean => order.some((_, i) => dead.has(nameOf(order.slice(0, i + 1))));
  for (const chosen of ordersOf(roles, isDead)) {
    if (attempts.length === attemptsMax) return { kind: 'too many' };
    const order = chosen.map(({ call }) => call);
    const execution = await reference.execute(order);
    const compare = responseComparer(trial, { noise, keys: [trial.key, execution.key] });
    const compared = chosen.map(({ call, isCompared }, i) => {
      // Ids are matched even where the rest of the response is not compared.
      const differences = compare(call, call.response, execution.responses[i] as Response);
      return isCompared ? differences : [];
    });
    const differing = new Set(order.filter((_, i) => compared[i]?.length !== 0));
    const at = compared.findIndex((differences) => differences?.length !== 0);
    if (at < 0) return { kind: 'found', witness: { order, execution } };
    attempts.push({ order, execution, at, differences: compared[at] ?? [], differing });
    dead.add(nameOf(chosen.slice(0, at + 1)));
  }
  const distance = ({ order, at }: Attempt): number => order.length - at;
  return {
    kind: 'none',
    attempts: attempts.toSorted((a, b) => a.differing.size - b.differing.size || distance(a) - distance(b)),
  };
}
