/**
 * The known order of a history with `concurrentTies`. A call precedes another if it ended at an earlier time than the
 * other began, or if the same client made it earlier. No sequence of events expresses that: if two clients each make two
 * calls within one tick of the clock, every sequence puts a call of one before a call of the other. So the positions
 * within a tick are a guess, and checkers use this file to undo it.
 */

import { NEVER, type HistoryColumns } from './columns.ts';
import type { Operation } from './operation.ts';

export type Positions = Pick<HistoryColumns, 'invoked' | 'completed'>;

/** Some calls of a history, in invocation order. */
export type TimedCalls = Positions & Pick<HistoryColumns, 'process' | 'invokedAt' | 'completedAt'>;

/** The events with one time, by position. An event is twice the index of its call, plus one for a completion. */
export type Tick = readonly number[];

export function hasConcurrentTies(history: Iterable<Operation>): boolean {
  for (const { process, concurrentTies } of history) if (process !== 'nemesis') return concurrentTies === true;
  return false;
}

const isCompletion = (event: number): boolean => event % 2 === 1;

export const positionOf = ({ invoked, completed }: Positions, event: number): number =>
  (isCompletion(event) ? completed : invoked)[event >> 1] as number;

/** The ticks in which a completion comes before another client's invocation. */
export function* guessedTicks(calls: TimedCalls): Generator<Tick, void> {
  const { process, invoked, completed, invokedAt, completedAt } = calls;
  const ended = completed
    .map((_, call) => call)
    .filter((call) => completed[call] !== NEVER)
    .sort((a, b) => (completed[a] as number) - (completed[b] as number));
  let tick: number[] = [];
  let now = NaN;
  for (let call = 0, next = 0; call < invoked.length || next < ended.length;) {
    const end = ended[next];
    const isEnd = end !== undefined && (completed[end] as number) < (invoked[call] ?? NEVER);
    const event = isEnd ? 2 * (ended[next++] as number) + 1 : 2 * call++;
    const time = (isEnd ? completedAt : invokedAt)[event >> 1] as number;
    if (Number.isNaN(time)) continue;
    if (time === now) tick.push(event);
    else {
      if (ordersClients(tick, process)) yield tick;
      tick = [event];
      now = time;
    }
  }
  if (ordersClients(tick, process)) yield tick;
}

function ordersClients(tick: Tick, process: Int32Array): boolean {
  let first: number | undefined;
  let areSeveral = false;
  for (const event of tick) {
    const client = process[event >> 1];
    if (isCompletion(event)) areSeveral ||= client !== (first ??= client);
    else if (areSeveral || (first !== undefined && first !== client)) return true;
  }
  return false;
}

export const ordersTies = (calls: TimedCalls): boolean => guessedTicks(calls).next().done !== true;

/**
 * Permutes the positions within each tick so that they claim only what is known: invocations first, completions last.
 * That makes a client's own calls overlap. The events of one client fit in between in their true order, so `ordered`
 * may name clients that share no tick. Without any, the invocations keep their order.
 */
export function knownPositions(calls: TimedCalls, ticks: readonly Tick[], ordered?: ReadonlySet<number>): Positions {
  const [invoked, completed] = [calls.invoked.slice(), calls.completed.slice()];
  const rank = (event: number): number =>
    ordered?.has(calls.process[event >> 1] as number) === true ? 1 : isCompletion(event) ? 2 : 0;
  for (const tick of ticks) {
    let next = 0;
    for (let wanted = 0; wanted <= 2; wanted++) {
      for (const event of tick) {
        if (rank(event) !== wanted) continue;
        (isCompletion(event) ? completed : invoked)[event >> 1] = positionOf(calls, tick[next++] as number);
      }
    }
  }
  return { invoked, completed };
}

/**
 * Values for `ordered` of `knownPositions`, at least one, that together cover each client whose order a tick would hide.
 * There are at most as many as there were clients at one time.
 */
export function clientGroups({ process }: TimedCalls, ticks: readonly Tick[]): readonly ReadonlySet<number>[] {
  const spans = new Map<number, { readonly first: number; last: number; isHidden: boolean }>();
  for (const [at, tick] of ticks.entries()) {
    for (const event of tick) {
      const client = process[event >> 1] as number;
      const span = spans.get(client);
      if (span === undefined) spans.set(client, { first: at, last: at, isHidden: false });
      else {
        span.isHidden ||= span.last === at && !isCompletion(event);
        span.last = at;
      }
    }
  }
  const groups = [{ clients: new Set<number>(), last: -1 }];
  for (const [client, { first, last, isHidden }] of spans) {
    if (!isHidden) continue;
    const free = groups.find((group) => group.last < first);
    if (free === undefined) groups.push({ clients: new Set([client]), last });
    else {
      free.clients.add(client);
      free.last = last;
    }
  }
  return groups.map(({ clients }) => clients);
}

const starts = new WeakMap<Int32Array, Int32Array>();

/**
 * By row: the earliest position that its invocation may have. Completions at smaller positions are known to precede it.
 * So do the earlier calls of its client, which a checker has to add if the history has `concurrentTies`.
 */
export function earliestStarts(columns: HistoryColumns): Int32Array {
  if (columns.concurrentTies !== true) return columns.invoked;
  let earliest = starts.get(columns.invoked);
  if (earliest === undefined) {
    starts.set(columns.invoked, (earliest = columns.invoked.slice()));
    for (const tick of guessedTicks(columns)) {
      const first = positionOf(columns, tick[0] as number);
      for (const event of tick) if (!isCompletion(event)) earliest[event >> 1] = first;
    }
  }
  return earliest;
}

/** Whether row `a` is known to have completed before row `b` was invoked. */
export function precedes(columns: HistoryColumns, a: number, b: number): boolean {
  const { process, invoked, completed, invokedAt, completedAt, concurrentTies = false } = columns;
  if ((completed[a] as number) > (invoked[b] as number)) return false;
  return !concurrentTies || process[a] === process[b] || completedAt[a] !== invokedAt[b];
}

/** A shorter history was probably typed, and has no clock to improve. */
const recordedMin = 10;

/** A warning if most calls begin and end within a tick in which another client begins a call; otherwise null. */
export function coarseClockWarning({ count, process, invokedAt, completedAt }: HistoryColumns): string | null {
  let hidden = 0;
  for (let first = 0, row = 0; first < count; first = row) {
    let instant = 0;
    let isShared = false;
    do {
      if (completedAt[row] === invokedAt[row]) instant++;
      isShared ||= process[row] !== process[first];
    } while (invokedAt[++row] === invokedAt[first]);
    if (isShared) hidden += instant;
  }
  if (count < recordedMin || 2 * hidden <= count) return null;
  return (
    `the clock is too coarse to show much: ${Math.floor((100 * hidden) / count)} % of the calls begin and end within a ` +
    'tick that they share with other clients. Such calls count as concurrent, which can hide a violation. ' +
    'Record finer times, as with process.hrtime.bigint().'
  );
}

/** With `concurrentTies`, a later line of the same tick may explain a result. So this holds a tick back until it ends. */
export function wholeTicks(take: (operation: Operation) => void) {
  const held: Operation[] = [];
  let areConcurrent = false;
  const record = (operation: Operation): void => {
    areConcurrent ||= operation.concurrentTies === true;
    if (held.length > 0 && held[0]?.time !== operation.time) for (const one of held.splice(0)) take(one);
    if (areConcurrent) held.push(operation);
    else take(operation);
  };
  return { record, areConcurrent: () => areConcurrent };
}
