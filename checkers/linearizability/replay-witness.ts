/**
 * Verifies a witness: checks that an order of a part's operations is a linearization (Herlihy & Wing 1990). It shares
 * no code with the methods that find such orders, and is short enough to be checked by reading.
 */

import { outcomes } from '../../src/history/columns.ts';
import { impossible, type CompleteModel, type TimedOperation } from '../models/model.ts';
import { operationAt, type Part } from './part.ts';

const stepsPerPoll = 1024;

/**
 * Returns null if `order` (indices in `part`) is a linearization: it has every completed operation exactly once and
 * every operation of unknown outcome at most once, it respects real time, each client's order and the part's bounds,
 * and the model allows each step. Otherwise returns the first problem, in one sentence. Takes one model step per operation, and returns
 * undefined if `stop` ends that.
 */
export function replayWitness<State>(
  model: CompleteModel<State>,
  part: Part,
  order: ArrayLike<number>,
  stop?: () => boolean,
): string | null | undefined {
  const called = (index: number): string => {
    const operation: TimedOperation = operationAt(part, index);
    return `operation ${operation.invoked} (process ${operation.process} ${model.describeOperation(operation)})`;
  };
  const placed = new Uint8Array(part.count);
  let state = model.init;
  /** Of those placed so far, the one that was invoked last. */
  let latest = -1;
  for (let step = 0, { length } = order; step < length; step++) {
    if (step % stepsPerPoll === stepsPerPoll - 1 && stop?.() === true) return undefined;
    const index = order[step] as number;
    if (!Number.isInteger(index) || index < 0 || index >= part.count) return `there is no operation at place ${index}`;
    if (placed[index] === 1) return `${called(index)} is in it twice`;
    placed[index] = 1;
    const before = part.predecessor?.[index] ?? -1;
    if (before >= 0 && placed[before] === 0)
      return `${called(index)} comes before ${called(before)} of the same client`;
    const returned = part.returned[index] as number;
    if (latest >= 0 && returned < (part.invoked[latest] as number)) {
      return `${called(index)} comes after ${called(latest)}, which was invoked after it had returned`;
    }
    if (latest < 0 || (part.invoked[index] as number) > (part.invoked[latest] as number)) latest = index;
    const next = model.step(state, operationAt(part, index));
    if (next === impossible) return `${called(index)} can't happen when the state is ${model.describe(state)}`;
    state = next;
  }
  for (let index = 0; index < part.count; index++) {
    if (placed[index] === 0 && part.outcome[index] !== outcomes.info) return `${called(index)} is not in it`;
  }
  const beyond = brokenBound(part, order);
  return beyond < 0 ? null : `${called(beyond)} takes effect beyond the bounds on timed-out calls`;
}

/** The first timed-out call in `order` that is one too many for the part's bounds, or comes too late; -1 for none. */
export function brokenBound({ bounds, row, invoked }: Part, order: ArrayLike<number>): number {
  if (bounds === undefined) return -1;
  let effects = 0;
  let lastInvocation = -1;
  for (const index of Array.from(order)) {
    const expiry = bounds.expiries.get(row[index] as number);
    if (expiry !== undefined && (++effects > (bounds.effects ?? Infinity) || lastInvocation > expiry)) return index;
    lastInvocation = Math.max(lastInvocation, invoked[index] as number);
  }
  return -1;
}
