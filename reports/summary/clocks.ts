/** How far the recorded clock faults had set each node's clock off. Faults on the same node add up. */

import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import { baseName, idleFate, type ClockOffset } from '../../src/history/nemesis-record.ts';
import { duration } from '../format/values.ts';
import { intervalsAt } from './intervals.ts';

/** The fields of a fault that say what it did to clocks. */
export interface ClockFault {
  readonly kind: string;
  readonly shape: string;
  readonly done: Json;
  readonly nodes: readonly string[];
  readonly fromNs: number;
  readonly toNs: number;
}

export interface ClockChange {
  readonly node: string;
  readonly fromNs: number;
  readonly toNs: number;
  readonly offsetMs: number;
  /** Of the wall clock. */
  readonly rate: number;
  readonly timerRate: number;
  /** The clock flips between the offset and the true time, at moments that are not recorded. */
  readonly isStrobe: boolean;
}

const numberOr = (json: Json | undefined, otherwise: number): number => (typeof json === 'number' ? json : otherwise);

/** Empty for other kinds of fault. It reads the records of the nemesis, of scenarios and of listed plans. */
export function clockChanges(fault: ClockFault & Parameters<typeof idleFate>[0]): readonly ClockChange[] {
  const { kind, shape, done, nodes, fromNs, toNs } = fault;
  if (baseName(kind) !== 'clock' || idleFate(fault) !== undefined) return [];
  return listOf(fieldsOf(done)['parts'] ?? [done]).flatMap((part) => {
    const { node: only, skew = part, timerRate, periodMs } = fieldsOf(part);
    const { offsetMs, rate } = fieldsOf(skew);
    const change = {
      offsetMs: numberOr(offsetMs, 0),
      rate: shape === 'timers' ? 1 : numberOr(rate, 1),
      timerRate: numberOr(timerRate ?? (shape === 'timers' ? rate : 1), 1),
      isStrobe: periodMs !== undefined,
    };
    return (typeof only === 'string' ? [only] : nodes).map((node) => ({ node, fromNs, toNs, ...change }));
  });
}

const changesAt = (changes: readonly ClockChange[], node: string, ns: number): readonly ClockChange[] =>
  changes.filter((change) => change.node === node && change.fromNs <= ns && ns <= change.toNs);

/** In ms, for changes that are all in force at `ns`. A strobe counts with its offset. */
const totalOffset = (changes: readonly ClockChange[], ns: number): number =>
  changes.reduce((sum, { offsetMs, rate, fromNs }) => sum + offsetMs + ((rate - 1) * (ns - fromNs)) / 1e6, 0);

/** `1 h ahead`, `250 ms behind`. */
function describeOffset(ms: number): string {
  if (ms === 0) return 'the true time';
  const minutes = Math.abs(ms) / 60_000;
  const rounded = minutes >= 60 ? `${Number((minutes / 60).toFixed(1))} h` : `${Math.round(minutes)} min`;
  return `${minutes >= 10 ? rounded : duration(Math.abs(ms) * 1e6)} ${ms > 0 ? 'ahead' : 'behind'}`;
}

const describeRate = (rate: number): string => `${Number(rate.toPrecision(3))} times as fast`;

/** What a fault does, for its label: `1 h ahead`, `timers 1.3 times as fast`. */
export function describeChange({ offsetMs, rate, timerRate, isStrobe }: ClockChange): string {
  return [
    ...(offsetMs === 0 ? [] : [`${describeOffset(offsetMs)}${isStrobe ? ', on and off' : ''}`]),
    ...(rate === 1 ? [] : [describeRate(rate)]),
    ...(timerRate === 1 ? [] : [`timers ${describeRate(timerRate)}`]),
  ].join(', ');
}

/** Clauses such as `n2’s clock was 1 h ahead`; none if no fault had changed it. */
export function describeClock(changes: readonly ClockChange[], node: string, ns: number): readonly string[] {
  const active = changesAt(changes, node, ns);
  const total = totalOffset(active, ns);
  const steady = totalOffset(
    active.filter(({ isStrobe }) => !isStrobe),
    ns,
  );
  const timerRate = active.reduce((product, change) => product * change.timerRate, 1);
  const clauses = timerRate === 1 ? [] : [`${node}’s timers ran ${describeRate(timerRate)}`];
  if (steady !== total)
    return [`${node}’s clock was flipping between ${describeOffset(steady)} and ${describeOffset(total)}`, ...clauses];
  return Math.abs(total) < 1 ? clauses : [`${node}’s clock was ${describeOffset(total)}`, ...clauses];
}

/** Other checks may date a failure before its cause, such as a lost write by its acknowledgement. */
const exactlyTimed = ['linearizable', 'crashes', 'invariants'];

/**
 * The largest offset of a wall clock that may have caused a failure of this check. A fault that had ended counts too, since
 * an expired key does not come back. Undefined if all clocks were true. With `isExact`, no later fault counts for any check.
 */
export function largestOffset(
  faults: readonly ClockFault[],
  check: string,
  failedNs: number,
  isExact = false,
): ClockOffset | undefined {
  const untilNs = isExact || exactlyTimed.includes(check) ? failedNs : Infinity;
  const changes = faults.flatMap(clockChanges).filter(({ fromNs }) => fromNs <= untilNs);
  let largest: ClockOffset | undefined;
  for (const [node, own] of Map.groupBy(changes, (change) => change.node)) {
    const times = own.flatMap(({ fromNs, toNs }) => [fromNs, toNs - 1, toNs]).map((ns) => Math.min(ns, untilNs));
    const ownAt = intervalsAt(own);
    for (const ns of times) {
      // One fault may begin just as another ends.
      const active = ownAt(ns).filter(({ toNs }) => ns < toNs);
      const offsetMs = Math.round(totalOffset(active, ns));
      if (Math.abs(offsetMs) > Math.abs(largest?.offsetMs ?? 0))
        largest = { node, offsetMs, atMs: Math.round(ns / 1e6) };
    }
  }
  return largest;
}

/** A system of the user's is named by the path of its file, and a bundled one by plain words. */
export const isOwnSystem = (system: string): boolean => /[./\\]/.test(system);

const boundAdvice =
  ' If the system is not meant to survive such skew, state a lower limit as maxClockSkewMs in its definition.';

/** The definition of a bundled system already has the right limit, and is not the user's to change. */
export const describeSkew = ({ node, offsetMs, atMs }: ClockOffset, isOwn: boolean, run = 'this run'): string =>
  `Clocks were skewed in ${run}: ${node}’s was ${describeOffset(offsetMs)} at ${duration(atMs * 1e6)}. ` +
  `That need not be the cause.${isOwn ? boundAdvice : ''}`;
