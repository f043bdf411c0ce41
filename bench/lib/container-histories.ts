/**
 * Histories of a simulated queue, stack or priority queue with distinct values. Half of the clients insert and the others
 * remove. Each call takes effect at one instant between its invocation and its response.
 */

import { random } from '../../src/core/random.ts';

export type Container = 'fifo-queue' | 'stack' | 'priority-queue';

export interface ContainerShape {
  readonly container: Container;
  readonly operations: number;
  readonly clients: number;
  readonly seed: number;
  /** Whether one removal in the middle takes its value from the wrong end. */
  readonly isReordered: boolean;
}

export interface ContainerCall {
  readonly client: number;
  readonly inserts: boolean;
  /** Null if a removal found the container empty. */
  readonly value: number | null;
  readonly start: number;
  readonly end: number;
}

interface OpenCall {
  readonly start: number;
  /** Undefined until the call has taken effect. */
  value?: number | null;
}

/** Every value of a history is below this prime. */
export const valueLimit = 100_000_007;
/** Removals begin at this size, which is far more than concurrent calls can reorder. */
const backlog = 1000;

/** The calls in the order of their responses. The times are distinct integers. */
export function containerHistory(shape: ContainerShape): readonly ContainerCall[] {
  const { container, operations, clients } = shape;
  const draw = random(shape.seed, 'container-history');
  const open = Array.from({ length: clients }, (): OpenCall | null => null);
  const calls: ContainerCall[] = [];
  /** The value that leaves next is the last one. */
  const contents: number[] = [];
  let inserted = 0;
  let invoked = 0;
  let mustReorder = shape.isReordered;

  const insert = (): number => {
    // Distinct, and in no order.
    const value = (++inserted * 61_803_399) % valueLimit;
    if (container === 'stack') contents.push(value);
    else if (container === 'fifo-queue') contents.unshift(value);
    else contents.splice(contents.findLastIndex((other) => other > value) + 1, 0, value);
    return value;
  };
  const remove = (): number | null => {
    if (!mustReorder || invoked < operations / 2 || contents.length < backlog / 2) return contents.pop() ?? null;
    mustReorder = false;
    return contents.shift() ?? null;
  };

  for (let time = 1; calls.length < operations; time++) {
    const client = draw.int(clients);
    const inserts = client % 2 === 0;
    const call = open[client] ?? null;
    if (call === null) {
      // The side that is ahead waits, so that the size stays between the backlog and a few times as much.
      const waits = inserts ? contents.length > 4 * backlog : contents.length < backlog && invoked < 0.9 * operations;
      if (waits || invoked === operations) continue;
      invoked++;
      open[client] = { start: time };
    } else if (call.value === undefined) call.value = inserts ? insert() : remove();
    else {
      calls.push({ client, inserts, value: call.value, start: call.start, end: time });
      open[client] = null;
    }
  }
  if (mustReorder) throw new RangeError(`${operations} operations are too few for a violation`);
  return calls;
}

/** Clew and fastlin both know these names of an insertion and a removal. */
const names = { 'fifo-queue': ['enq', 'deq'], stack: ['push', 'pop'], 'priority-queue': ['insert', 'poll'] } as const;

export const nameOf = (container: Container, { inserts }: ContainerCall): string => names[container][inserts ? 0 : 1];

/** The history as JSON lines, without line ends. */
export const asEvents = (container: Container, calls: readonly ContainerCall[]): readonly string[] =>
  calls
    .flatMap((call) => {
      const { client: process, inserts, value, start, end } = call;
      const f = nameOf(container, call);
      return [
        { process, type: 'invoke', f, value: inserts ? value : null, time: start },
        { process, type: 'ok', f, value, time: end },
      ];
    })
    .sort((a, b) => a.time - b.time)
    .map((event, index) => JSON.stringify({ index, ...event }));
