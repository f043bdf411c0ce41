/**
 * Extracts the operations on FIFO queues from a history, in the form that the search for a sequentially consistent
 * order needs.
 */

import { outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { canonical, listOf, formatValue } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import { queueCalls } from '../models/vocabulary.ts';
import { initOfKey, isEmptyInit, type Init } from '../models/init.ts';

/** A totally ordered sequence of operations: those of one client. */
export interface Chain {
  readonly operations: number[];
  /** The operation that comes before the first, or -1. */
  readonly after: number;
}

/** Operations are numbered from 0. */
export interface QueueOperations {
  readonly count: number;
  /** The row of each; -1 for the insertion of an initial element. */
  readonly row: readonly number[];
  readonly chains: readonly Chain[];
  readonly chain: readonly number[];
  /** The index of each in its chain. */
  readonly place: readonly number[];
  /** The completion of each, as a history position. It is only a hint for the search order. */
  readonly end: readonly number[];
  /** The insertion and removal of each element, in all queues. `removal` is -1 if it was never removed. */
  readonly elements: readonly {
    readonly queue: number;
    readonly insertion: number;
    readonly removal: number;
    /** The operations that saw it at the head. Only for an element that was removed. */
    readonly peeks?: readonly number[];
  }[];
  /** Removals that found the queue empty. */
  readonly empties: readonly { readonly queue: number; readonly operation: number }[];
  readonly queues: number;
  /** The number of removals of unknown outcome. */
  readonly lost: number;
}

/** An operation that is impossible (`false`) or ambiguous (`'unknown'`), with its row. */
export interface Strange {
  readonly valid: false | 'unknown';
  readonly row: number;
  readonly why: string;
}

interface Element {
  queue: number;
  insertion: number;
  removal: number;
}

/** The operations of a history, or of those of its rows that are `kept`. `initial` is as in `checkQueues`. */
export function queueOperations(
  columns: HistoryColumns,
  initial: Init,
  kept: (row: number) => boolean = () => true,
): QueueOperations | Strange {
  const { count, process, f, names, key, input, output, outcome, values, completed } = columns;
  const row: number[] = [];
  const chains: Chain[] = [];
  const [chain, place]: [number[], number[]] = [[], []];
  const chainOf = new Map<number, number>();
  const queues = new Map<number, number>();
  const elements = new Map<string, Element>();
  const empties: { queue: number; operation: number }[] = [];
  let lost = 0;

  const add = (its: number, from: number): number => {
    const operation = row.push(from) - 1;
    chain.push(its);
    place.push((chains[its] as Chain).operations.push(operation) - 1);
    return operation;
  };
  const begin = (after: number): number => chains.push({ operations: [], after }) - 1;
  const elementOf = (queue: number, value: Json): Element => {
    const name = `${queue} ${canonical(value)}`;
    let element = elements.get(name);
    if (element === undefined) elements.set(name, (element = { queue, insertion: -1, removal: -1 }));
    return element;
  };
  const queueOf = (at: number): number => {
    const known = queues.get(key[at] as number);
    if (known !== undefined) return known;
    const queue = queues.size;
    queues.set(key[at] as number, queue);
    if (chains.length === 0 && !isEmptyInit(initial)) begin(-1);
    for (const value of listOf(initOfKey(initial, columns.keys[key[at] as number] ?? null)))
      elementOf(queue, value).insertion = add(0, -1);
    return queue;
  };
  // The initial elements precede all operations.
  for (let at = 0; at < count; at++) if (outcome[at] !== outcomes.fail) queueOf(at);
  const first = row.length - 1;

  const isInsert = (at: number): boolean => queueCalls.known(names[f[at] as number] as string) === 'enqueue';
  const valueOf = (at: number): Json => values[(isInsert(at) ? input : output)[at] as number] as Json;
  const taken = new Set<string>();
  for (let at = 0; at < count; at++) {
    if (outcome[at] === outcomes.ok && !isInsert(at)) taken.add(`${queueOf(at)} ${canonical(valueOf(at))}`);
  }
  for (let at = 0; at < count; at++) {
    const isSure = outcome[at] === outcomes.ok;
    if (!kept(at) || (!isSure && outcome[at] !== outcomes.info)) continue;
    const queue = queueOf(at);
    const value = valueOf(at);
    if (!isSure && !isInsert(at)) lost++;
    // An enqueue of unknown outcome whose element was never dequeued can be ignored.
    if (!isSure && (!isInsert(at) || !taken.has(`${queue} ${canonical(value)}`))) continue;
    const client = process[at] as number;
    let its = chainOf.get(client);
    if (its === undefined) chainOf.set(client, (its = begin(first)));
    // An operation of unknown outcome may take effect after all later operations of its client.
    const last = (chains[its] as Chain).operations.at(-1) ?? first;
    const operation = add(isSure ? its : begin(last), at);
    if (value === null && !isInsert(at)) {
      empties.push({ queue, operation });
      continue;
    }
    const element = elementOf(queue, value);
    if (isInsert(at)) {
      if (element.insertion >= 0) return { valid: 'unknown', row: at, why: `${formatValue(value)} was enqueued twice` };
      element.insertion = operation;
    } else {
      if (element.removal >= 0) return { valid: false, row: at, why: `${formatValue(value)} was dequeued twice` };
      element.removal = operation;
    }
  }
  for (const { insertion, removal } of elements.values()) {
    if (insertion < 0) return { valid: false, row: row[removal] as number, why: 'nobody had enqueued it' };
  }
  const end = row.map((from) => (from < 0 ? -1 : (completed[from] as number)));
  return {
    count: row.length,
    row,
    end,
    chains,
    chain,
    place,
    elements: [...elements.values()],
    empties,
    queues: queues.size,
    lost,
  };
}
