/**
 * Sorts histories whose lines are not in time order, such as concatenated client logs, or logs that record an operation
 * when it completes.
 */

import { NEVER, type HistoryColumns } from './columns.ts';
import { movedRows } from './columns-builder.ts';
import { listsInOrder } from './list-columns.ts';
import type { Operation } from './operation.ts';
import { ordersTies } from './ties.ts';

/**
 * Returns null if the times determine the order: every operation has them, and each client's times increase. Otherwise
 * returns the first row that breaks this.
 */
export function firstRowOutOfOrder(columns: HistoryColumns): number | null {
  const { count, process, completed, invokedAt, completedAt } = columns;
  const latest = new Map<number, number>();
  for (let row = 0; row < count; row++) {
    const client = process[row] as number;
    const begin = invokedAt[row] as number;
    const end = completed[row] === NEVER ? begin : (completedAt[row] as number);
    // A missing time is NaN, which compares as false.
    if (!(begin >= (latest.get(client) ?? -Infinity) && end >= begin)) return row;
    latest.set(client, end);
  }
  return null;
}

export interface Ordered {
  readonly columns: HistoryColumns;
  /** Maps each new position to the old one. */
  readonly before: Int32Array;
  /** Whether a client had overlapping operations, so that some were assigned to new clients. */
  readonly hasOverlaps: boolean;
}

/**
 * Sorts the operations by time. One that ends at `Infinity` never completes. Equal times count as concurrent:
 * invocations come before completions, except within one client. Where that orders different clients, the result has
 * `concurrentTies`. A missing time is 0, and no operation ends before it begins. `anonymous` is the process, if any, of
 * the calls that name no client.
 */
export function inOrderOfTime(given: HistoryColumns, anonymous?: number): Ordered {
  const invokedAt = given.invokedAt.map((time) => (Number.isNaN(time) ? 0 : time));
  const completedAt = given.completedAt.map((time, row) => {
    const begin = invokedAt[row] as number;
    return time >= begin ? time : begin;
  });
  const columns = { ...given, invokedAt, completedAt };
  const { count, positions, invoked, completed, run } = columns;
  const hasEnd = (row: number): boolean => completed[row] !== NEVER && completedAt[row] !== Infinity;
  // Of a client's calls that begin in one tick, one that ends in a later tick is the last.
  const lasts = (row: number): number => Number(hasEnd(row) && completedAt[row] !== invokedAt[row]);
  const rows = Int32Array.from({ length: count }, (_, row) => row).sort(
    (a, b) => (invokedAt[a] as number) - (invokedAt[b] as number) || lasts(a) - lasts(b) || a - b,
  );
  const { process, clients, hasOverlaps } = separated(columns, rows, anonymous);
  /** The nemesis operations that have a time. */
  const nemesis = (run?.nemesis ?? []).filter(({ time }) => !Number.isNaN(time));
  /**
   * The tie-breaking rank of each event among those with the same time. An event's number is twice its row, plus one
   * for a completion. Nemesis events are numbered after these.
   */
  const rank = new Int32Array(2 * count + nemesis.length);
  const last = new Map<number, number>();
  const timeOf = (event: number): number =>
    nemesis[event - 2 * count]?.time ?? ((event % 2 === 0 ? invokedAt : completedAt)[event >> 1] as number);
  const events: number[] = [];
  for (const row of rows) {
    const client = process[row] as number;
    for (const event of hasEnd(row) ? [2 * row, 2 * row + 1] : [2 * row]) {
      const previous = last.get(client);
      const isNext = previous !== undefined && timeOf(previous) === timeOf(event);
      rank[event] = isNext ? (rank[previous] as number) + 1 : event % 2;
      last.set(client, event);
      events.push(event);
    }
  }
  for (const i of nemesis.keys()) events.push(2 * count + i);
  const placeOf = (event: number): number =>
    nemesis[event - 2 * count]?.index ?? ((event % 2 === 0 ? invoked : completed)[event >> 1] as number);
  events.sort((a, b) => timeOf(a) - timeOf(b) || (rank[a] as number) - (rank[b] as number) || placeOf(a) - placeOf(b));

  const before = Int32Array.from({ length: positions }, (_, position) => position);
  const order = new Int32Array(count);
  const newInvoked = new Int32Array(count);
  const newCompleted = new Int32Array(count).fill(NEVER);
  const rowOf = new Int32Array(count);
  let next = 0;
  const acts: Operation[] = [];
  for (const [position, event] of events.entries()) {
    const row = event >> 1;
    before[position] = placeOf(event);
    const act = nemesis[event - 2 * count];
    if (act !== undefined) acts.push({ ...act, index: position });
    else if (event % 2 === 1) newCompleted[rowOf[row] as number] = position;
    else {
      rowOf[row] = next;
      order[next] = row;
      newInvoked[next++] = position;
    }
  }
  const ends = completedAt.map((time, row) => (hasEnd(row) ? time : NaN));
  const moved = arranged(
    { ...columns, process, completedAt: ends, ...(clients.size > 0 && { clients }) },
    order,
    newInvoked,
    newCompleted,
  );
  const isGuessed = beginTogether(moved) || (rank.some((one) => one > 1) && ordersTies(moved));
  const sorted = isGuessed ? { ...moved, concurrentTies: true } : moved;
  if (run === undefined) return { columns: sorted, before, hasOverlaps };
  const node = before.map((position) => run.node[position] as number);
  return { columns: { ...sorted, run: { ...run, node, nemesis: acts } }, before, hasOverlaps };
}

/** Whether two clients begin a call in the same tick. That matters to a checker that looks for the last read. */
const beginTogether = ({ process, invokedAt }: HistoryColumns): boolean =>
  invokedAt.some((time, row) => time === invokedAt[row + 1] && process[row] !== process[row + 1]);

const endOf = ({ completed, completedAt }: HistoryColumns, row: number): number =>
  completed[row] === NEVER ? Infinity : (completedAt[row] as number);

/** The clients with a call that begins before their previous one in `rows` has ended. */
function clientsOutOfOrder(columns: HistoryColumns, rows: Iterable<number>): Set<number> {
  const found = new Set<number>();
  const ends = new Map<number, number>();
  for (const row of rows) {
    const client = columns.process[row] as number;
    const end = endOf(columns, row);
    if (end === Infinity) continue;
    if ((columns.invokedAt[row] as number) < (ends.get(client) ?? -Infinity)) found.add(client);
    ends.set(client, end);
  }
  return found;
}

/** The clients that stand in for one client of the history. */
interface Actors {
  /** Each with its latest row. One whose operation never completes is not reused. */
  readonly all: { readonly client: number; row: number }[];
  /** The first `busy` of them can take no further call that begins at `time`. */
  busy: number;
  time: number;
}

/**
 * Assigns a client to each row, so that the operations of each client are known to follow one another. `rows` are in
 * invocation order.
 */
function separated(
  columns: HistoryColumns,
  rows: Int32Array,
  anonymous: number | undefined,
): { process: Int32Array; clients: ReadonlyMap<number, number>; hasOverlaps: boolean } {
  const { invokedAt } = columns;
  const process = Int32Array.from(columns.process);
  const shuffled = clientsOutOfOrder(columns, rows.keys());
  const parallel = clientsOutOfOrder(columns, shuffled.size === 0 ? [] : rows);
  if (anonymous !== undefined) parallel.add(anonymous);
  const follows = (row: number, earlier: number, client: number): boolean => {
    const gap = (invokedAt[row] as number) - endOf(columns, earlier);
    if (gap !== 0 || parallel.has(client)) return gap > 0;
    // Only their lines can order two calls that lie within the same tick.
    return !shuffled.has(client) || invokedAt[earlier] !== endOf(columns, row);
  };
  let fresh = process.reduce((most, client) => Math.max(most, client), 0) + 1;
  let hasOverlaps = false;
  const clients = new Map<number, number>();
  const acting = new Map<number, Actors>();
  for (const row of rows) {
    const named = process[row] as number;
    const time = invokedAt[row] as number;
    const known = acting.get(named);
    const actors = known ?? { all: [], busy: 0, time };
    if (known === undefined) acting.set(named, actors);
    const { all } = actors;
    let free = actors.time === time && (parallel.has(named) || endOf(columns, row) === time) ? actors.busy : 0;
    while (free < all.length && !follows(row, all[free]?.row as number, named)) free++;
    hasOverlaps ||= free > 0 && free === all.length;
    const actor = (all[free] ??= { client: known === undefined ? named : fresh++, row });
    actor.row = row;
    actors.busy = free;
    actors.time = time;
    process[row] = actor.client;
    if (actor.client !== named && named !== anonymous) clients.set(actor.client, named);
    if (endOf(columns, row) === Infinity) all.splice(free, 1);
  }
  return { process, clients, hasOverlaps };
}

/** The rows of `columns` in this order, at these positions. */
function arranged(
  columns: HistoryColumns,
  order: Int32Array,
  invoked: Int32Array,
  completed: Int32Array,
): HistoryColumns {
  const inOrder = <Column extends Int32Array | Uint16Array | Uint8Array | Float64Array>(column: Column): Column =>
    column.map((_, row) => column[order[row] as number] as number) as Column;
  const { errors, lasting, written } = columns;
  const hasFacts = errors.size > 0 || lasting !== undefined || written !== undefined;
  const rows = new Map(hasFacts ? Array.from(order, (old, row) => [old, row] as const) : []);
  return {
    ...columns,
    process: inOrder(columns.process),
    f: inOrder(columns.f),
    key: inOrder(columns.key),
    input: inOrder(columns.input),
    output: inOrder(columns.output),
    outcome: inOrder(columns.outcome),
    invoked,
    completed,
    invokedAt: inOrder(columns.invokedAt),
    completedAt: inOrder(columns.completedAt),
    errors: movedRows(errors, rows),
    ...(lasting === undefined ? {} : { lasting: movedRows(lasting, rows) }),
    ...(written === undefined ? {} : { written: movedRows(written, rows) }),
    ...(columns.lists === undefined ? {} : { lists: listsInOrder(columns.lists, order) }),
  };
}

/** Raises each time to at least the previous one, because the order of the lines is authoritative. */
export function timesInOrder({ count, positions, ...columns }: HistoryColumns): void {
  const { invoked, completed, invokedAt, completedAt } = columns;
  /** By position: twice the row, and one more for a completion. */
  const eventAt = new Int32Array(positions).fill(-1);
  for (let row = 0; row < count; row++) {
    eventAt[invoked[row] as number] = 2 * row;
    if (completed[row] !== NEVER) eventAt[completed[row] as number] = 2 * row + 1;
  }
  let latest = 0;
  for (const event of eventAt) {
    if (event < 0) continue;
    const times = event % 2 === 0 ? invokedAt : completedAt;
    const time = times[event >> 1] as number;
    if (time < latest) times[event >> 1] = latest;
    else if (time > latest) latest = time;
  }
}

/** Converts epoch times in units of `unitNs` to nanoseconds since the first invocation. */
export function timesSinceStart(columns: HistoryColumns, unitNs: number): HistoryColumns {
  const first = columns.invokedAt.reduce(
    (least, time) => Math.min(least, Number.isNaN(time) ? Infinity : time),
    Infinity,
  );
  return withTimes(columns, (time) => Math.max(0, Math.round((time - first) * unitNs)));
}

/** Converts times in units of `unitNs` to nanoseconds. */
export const timesInUnits = (columns: HistoryColumns, unitNs: number): HistoryColumns =>
  withTimes(columns, (time) => Math.round(time * unitNs));

function withTimes(columns: HistoryColumns, timeOf: (time: number) => number): HistoryColumns {
  const { invokedAt, completedAt, run } = columns;
  return {
    ...columns,
    invokedAt: invokedAt.map(timeOf),
    completedAt: completedAt.map(timeOf),
    ...(run === undefined
      ? {}
      : { run: { ...run, nemesis: run.nemesis.map((act) => ({ ...act, time: timeOf(act.time) })) } }),
  };
}
