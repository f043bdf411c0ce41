/** Valid histories of any length for the data checkers. */

import type { Json, Operation } from '../../src/history/operation.ts';

/** An operation that succeeds. */
export interface Call {
  readonly f: string;
  readonly key?: string;
  /** Default: null. */
  readonly input?: Json;
  /** Default: the input. */
  readonly output?: Json;
}

/** Yields rounds of about `operations` calls in all. The calls of a round overlap, and the n-th is made by process n. */
export type Rounds = (operations: number) => Iterable<readonly Call[]>;

const clients = 10;
const round = (call: (process: number) => Call): readonly Call[] => Array.from({ length: clients }, (_, i) => call(i));

/** `call` gets the number of the operation, from 0. */
export const numbered = (call: (n: number) => Call): Rounds =>
  function* (operations) {
    for (let first = 0; first < operations; first += clients) yield round((process) => call(first + process));
  };

/** The history as a run on five nodes records it. */
export function* operationsOf(rounds: Iterable<readonly Call[]>): Generator<Operation> {
  let index = 0;
  for (const calls of rounds) {
    for (const type of ['invoke', 'ok'] as const) {
      for (const [process, { f, key, input = null, output = input }] of calls.entries()) {
        const [value, node] = [type === 'ok' ? output : input, `n${(process % 5) + 1}`];
        const operation = { index, process, type, f, value, time: index++ * 1e5, node };
        yield key === undefined ? operation : Object.assign(operation, { key });
      }
    }
  }
}
