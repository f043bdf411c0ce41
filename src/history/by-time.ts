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
  const { columns, rows } = withAllTimes(given);
  const { invokedAt, completedAt, run } = columns;
  // Of a client's calls that begin in one tick, one that ends in a later tick is the last.
  const lasts = (row: number): number =>
    Number(endOf(columns, row) !== Infinity && completedAt[row] !== invokedAt[row]);
  sortByTime(rows, invokedAt, (a, b) => lasts(a) - lasts(b) || a - b);
  const { process, clients, hasOverlaps } = separated(columns, rows, anonymous);
  /** The nemesis operations that have a time. */
  const nemesis = (run?.nemesis ?? []).filter(({ time }) => !Number.isNaN(time));
  const { events, times, ranks, places, mayOrderTies } = eventsOf(columns, rows, process, nemesis);
  sortByTime(
    events,
    times,
    (a, b) => (ranks[a] as number) - (ranks[b] as number) || (places[a] as number) - (places[b] as number),
  );
  const { before, order, invoked, completed, acts } = positionsOf(columns, events, places, nemesis);
  const moved = arranged({ ...columns, process, ...(clients.size > 0 && { clients }) }, order, invoked, completed);
  for (let row = completed.indexOf(NEVER); row >= 0; row = completed.indexOf(NEVER, row + 1))
    moved.completedAt[row] = NaN;
  const isGuessed = beginTogether(moved) || (mayOrderTies && ordersTies(moved));
  const sorted = isGuessed ? { ...moved, concurrentTies: true } : moved;
  if (run === undefined) return { columns: sorted, before, hasOverlaps };
  const node = before.map((position) => run.node[position] as number);
  return { columns: { ...sorted, run: { ...run, node, nemesis: acts } }, before, hasOverlaps };
}

/** A copy in which a missing time is 0, and no operation ends before it begins; and the list of its rows. */
function withAllTimes(columns: HistoryColumns): { columns: HistoryColumns; rows: Int32Array } {
  const rows = new Int32Array(columns.count);
  const [invokedAt, completedAt] = [columns.invokedAt.slice(), columns.completedAt.slice()];
  for (let row = 0; row < invokedAt.length; row++) {
    rows[row] = row;
    if (Number.isNaN(invokedAt[row])) invokedAt[row] = 0;
    if (!((completedAt[row] as number) >= (invokedAt[row] as number))) completedAt[row] = invokedAt[row] as number;
  }
  return { columns: { ...columns, invokedAt, completedAt }, rows };
}

/** Insertion is given up after this many moves for each item. */
const movesPerItem = 32;

/** Sorts in place, by `times[item]`. Most histories are nearly in order, where insertion is several times as fast. */
function sortByTime(items: Int32Array, times: Float64Array, breakTie: (a: number, b: number) => number): void {
  let movesLeft = movesPerItem * items.length;
  for (let i = 1; i < items.length && movesLeft >= 0; i++) {
    const item = items[i] as number;
    const time = times[item] as number;
    let at = i;
    for (; at > 0; at--) {
      const other = items[at - 1] as number;
      if ((times[other] as number) < time || (times[other] === time && breakTie(other, item) <= 0)) break;
      items[at] = other;
    }
    items[at] = item;
    movesLeft -= i - at;
  }
  if (movesLeft < 0) items.sort((a, b) => (times[a] as number) - (times[b] as number) || breakTie(a, b));
}

/**
 * An event's number is twice its row, plus one for a completion. Nemesis events are numbered after these. By that
 * number, `ranks` breaks ties among events with the same time, and `places` has the old positions.
 */
function eventsOf(columns: HistoryColumns, rows: Int32Array, process: Int32Array, nemesis: readonly Operation[]) {
  const { count, invoked, completed, invokedAt } = columns;
  const size = 2 * count + nemesis.length;
  const events = new Int32Array(size);
  const times = new Float64Array(size);
  const ranks = new Int32Array(size);
  const places = new Int32Array(size);
  const last = new Map<number, number>();
  let length = 0;
  let mayOrderTies = false;
  for (let i = 0; i < count; i++) {
    const row = rows[i] as number;
    const client = process[row] as number;
    const previous = last.get(client) ?? -1;
    const begin = invokedAt[row] as number;
    const end = endOf(columns, row);
    let event = 2 * row;
    let rank = previous >= 0 && times[previous] === begin ? (ranks[previous] as number) + 1 : 0;
    events[length++] = event;
    times[event] = begin;
    ranks[event] = rank;
    places[event] = invoked[row] as number;
    if (rank > 1) mayOrderTies = true;
    if (end !== Infinity) {
      rank = end === begin ? rank + 1 : 1;
      events[length++] = ++event;
      times[event] = end;
      ranks[event] = rank;
      places[event] = completed[row] as number;
      if (rank > 1) mayOrderTies = true;
    }
    last.set(client, event);
  }
  for (const [i, { time, index }] of nemesis.entries()) {
    const event = (events[length++] = 2 * count + i);
    times[event] = time;
    places[event] = index;
  }
  return { events: events.subarray(0, length), times, ranks, places, mayOrderTies };
}

/** Numbers the sorted events. `order` has the old row of each new one. */
function positionsOf(
  { count, positions }: HistoryColumns,
  events: Int32Array,
  places: Int32Array,
  nemesis: readonly Operation[],
) {
  // Positions without an event, as those of a nemesis operation without a time, stay.
  const before = new Int32Array(positions);
  for (let position = events.length; position < positions; position++) before[position] = position;
  const order = new Int32Array(count);
  const invoked = new Int32Array(count);
  const completed = new Int32Array(count).fill(NEVER);
  const rowOf = new Int32Array(count);
  const acts: Operation[] = [];
  for (let position = 0, next = 0; position < events.length; position++) {
    const event = events[position] as number;
    const row = event >> 1;
    before[position] = places[event] as number;
    if (row >= count) acts.push({ ...(nemesis[event - 2 * count] as Operation), index: position });
    else if (event % 2 === 1) completed[rowOf[row] as number] = position;
    else {
      rowOf[row] = next;
      order[next] = row;
      invoked[next++] = position;
    }
  }
  return { before, order, invoked, completed, acts };
}

/** Whether two clients begin a call in the same tick. That matters to a checker that looks for the last read. */
function beginTogether({ count, process, invokedAt }: HistoryColumns): boolean {
  for (let row = 1; row < count; row++)
    if (invokedAt[row] === invokedAt[row - 1] && process[row] !== process[row - 1]) return true;
  return false;
}

const endOf = ({ completed, completedAt }: HistoryColumns, row: number): number =>
  completed[row] === NEVER ? Infinity : (completedAt[row] as number);

/** The clients with a call that begins before their previous one has ended, in the order of `rows` or of the lines. */
function clientsOutOfOrder(columns: HistoryColumns, rows?: Int32Array): Set<number> {
  const found = new Set<number>();
  const ends = new Map<number, number>();
  for (let i = 0; i < columns.count; i++) {
    const row = rows?.[i] ?? i;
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
  const process = columns.process.slice();
  const shuffled = clientsOutOfOrder(columns);
  const allEnd = !columns.completed.includes(NEVER) && !columns.completedAt.includes(Infinity);
  // The usual case: each client has made one call after the other.
  if (shuffled.size === 0 && allEnd && !process.includes(anonymous ?? NaN))
    return { process, clients: new Map(), hasOverlaps: false };
  const parallel = shuffled.size === 0 ? new Set<number>() : clientsOutOfOrder(columns, rows);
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
  const isMoved = order.some((old, row) => old !== row);
  const inOrder = <Column extends Int32Array | Uint16Array | Uint8Array | Float64Array>(column: Column): Column => {
    const moved = column.slice() as Column;
    if (isMoved) for (let row = 0; row < order.length; row++) moved[row] = column[order[row] as number] as number;
    return moved;
  };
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

/** Moves the invocations at these positions before all other events. Everything else keeps its order. */
export function withEarlyInvocations(
  columns: HistoryColumns,
  early: ReadonlySet<number>,
): Omit<Ordered, 'hasOverlaps'> {
  const { invoked, completed, invokedAt, run } = columns;
  const before = Int32Array.from({ length: columns.positions }, (_, position) => position);
  before.sort((a, b) => Number(early.has(b)) - Number(early.has(a)) || a - b);
  const now = new Int32Array(before.length);
  for (const [position, old] of before.entries()) now[old] = position;
  const moved = (position: number): number => (position === NEVER ? NEVER : (now[position] as number));
  const rows = invoked.map((_, row) => row).sort((a, b) => moved(invoked[a] as number) - moved(invoked[b] as number));
  const [earliest = NaN] = timeSpan(columns) ?? [];
  const times = invokedAt.map((time, row) => (early.has(invoked[row] as number) ? earliest : time));
  const inOrder = (positions: Int32Array): Int32Array => rows.map((row) => moved(positions[row] as number));
  const sorted = arranged({ ...columns, invokedAt: times }, rows, inOrder(invoked), inOrder(completed));
  if (run === undefined) return { columns: sorted, before };
  const node = before.map((position) => run.node[position] as number);
  const nemesis = run.nemesis.map((act) => ({ ...act, index: moved(act.index) }));
  return { columns: { ...sorted, run: { ...run, node, nemesis } }, before };
}

/** The first and the last time of any call; undefined if there is none. */
export function timeSpan({ count, invokedAt, completedAt }: HistoryColumns): readonly [number, number] | undefined {
  let from = Infinity;
  let to = -Infinity;
  for (let row = 0; row < count; row++) {
    const begin = invokedAt[row] as number;
    const end = Number.isFinite(completedAt[row]) ? (completedAt[row] as number) : begin;
    if (begin < from) from = begin;
    if (end > to) to = end;
  }
  return from <= to ? [from, to] : undefined;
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
