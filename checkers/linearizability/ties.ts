/** The order of the operations of a part whose history has `concurrentTies`. See `src/history/ties.ts`. */

import { NEVER, type HistoryColumns } from '../../src/history/columns.ts';
import { guessedTicks, knownPositions, positionOf, type Tick, type TimedCalls } from '../../src/history/ties.ts';

/** The fields of a `Part` that give its order. */
interface PartOrder {
  readonly invoked: Int32Array;
  readonly returned: Int32Array;
  readonly predecessor?: Int32Array;
}

interface PartRows extends PartOrder {
  readonly row: Int32Array;
  readonly columns: HistoryColumns;
}

/** The operations of a part, at their positions in the history. */
export function callsOf({ row, returned, columns }: PartRows): TimedCalls {
  const times = (all: Float64Array): Float64Array =>
    new Float64Array(row.length).map((_, place) => all[row[place] as number] as number);
  return {
    process: row.map((one) => columns.process[one] as number),
    invoked: row.map((one) => columns.invoked[one] as number),
    completed: row.map((one, place) => (returned[place] === NEVER ? NEVER : (columns.completed[one] as number))),
    invokedAt: times(columns.invokedAt),
    completedAt: times(columns.completedAt),
  };
}

/** Positions that make the operations of a tick overlap, and the predecessors that keep each client's order. */
export function knownOrder(part: PartRows): PartOrder {
  const calls = callsOf(part);
  const ticks = [...guessedTicks(calls)];
  const { invoked, completed: returned } = knownPositions(calls, ticks);
  moveUntimed(calls, ticks, invoked);
  const latest = new Map<number, number>();
  const predecessor = calls.process.map((client, place) => {
    const before = latest.get(client) ?? -1;
    if (returned[place] !== NEVER) latest.set(client, place);
    return before >= 0 && (returned[before] as number) > (invoked[place] as number) ? before : -1;
  });
  return { invoked, returned, ...ifAny(predecessor) };
}

/** The expiry of a lease has a position but no time. Within a tick, it moves along with the invocation before it. */
function moveUntimed(calls: TimedCalls, ticks: readonly Tick[], invoked: Int32Array): void {
  let place = 0;
  for (const tick of ticks) {
    const [first, last] = [positionOf(calls, tick[0] as number), positionOf(calls, tick.at(-1) as number)];
    for (; (calls.invoked[place] ?? NEVER) <= last; place++) {
      if (Number.isNaN(calls.invokedAt[place]) && (invoked[place] as number) >= first)
        invoked[place] = Math.max(first, invoked[place - 1] ?? 0);
    }
  }
}

const ifAny = (predecessor: Int32Array): Pick<PartOrder, 'predecessor'> =>
  predecessor.some((place) => place >= 0) ? { predecessor } : {};

/**
 * The predecessors within `subset`, which has the operations `chosen` of a part. A predecessor that is left out, or that
 * has not returned in the subset, is replaced by its own.
 */
export function predecessorsAmong(
  predecessor: Int32Array,
  chosen: ArrayLike<number>,
  { invoked, returned }: PartOrder,
): Pick<PartOrder, 'predecessor'> {
  /** By place in the part: the operation of the subset that its successors have to follow. */
  const replacements = new Map([[-1, -1]]);
  return ifAny(
    invoked.map((start, i) => {
      const place = chosen[i] as number;
      let earlier = predecessor[place] ?? -1;
      while (!replacements.has(earlier)) earlier = predecessor[earlier] as number;
      const before = replacements.get(earlier) as number;
      replacements.set(place, returned[i] === NEVER ? before : i);
      return before >= 0 && (returned[before] as number) > start ? before : -1;
    }),
  );
}

/** Whether the places in `order` respect real time and the predecessors. */
export function respectsOrder({ invoked, returned, predecessor }: PartOrder, order: Int32Array): boolean {
  const isPlaced = new Uint8Array(invoked.length);
  let latest = -1;
  return order.every((place) => {
    const before = predecessor?.[place] ?? -1;
    isPlaced[place] = 1;
    latest = Math.max(latest, invoked[place] as number);
    return (returned[place] as number) >= latest && (before < 0 || isPlaced[before] === 1);
  });
}

/** Returns a function from a position of the part to the position of the same event in the history. */
export function historyPositions({ row, invoked, returned, columns }: PartRows): (position: number) => number {
  const moved = new Map<number, number>();
  for (const [place, one] of columns.concurrentTies === true ? row.entries() : []) {
    if (Number.isNaN(columns.invokedAt[one])) continue;
    moved.set(invoked[place] as number, columns.invoked[one] as number);
    if (returned[place] !== NEVER) moved.set(returned[place] as number, columns.completed[one] as number);
  }
  return (position) => moved.get(position) ?? position;
}
