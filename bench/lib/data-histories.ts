/** Turns rounds of calls into the lines of a history. */

import type { Json } from '../../src/history/operation.ts';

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

/** The lines of the history, as a run on five nodes writes them. */
export function* linesOf(rounds: Iterable<readonly Call[]>): Generator<string> {
  let index = 0;
  for (const calls of rounds) {
    for (const type of ['invoke', 'ok']) {
      for (const [process, { f, key, input = null, output = input }] of calls.entries()) {
        const head = `"index":${index},"process":${process},"type":"${type}","f":"${f}"`;
        const tail = `"time":${++index}00000,"node":"n${(process % 5) + 1}"`;
        const value = JSON.stringify(type === 'ok' ? output : input);
        yield `{${head}${key === undefined ? '' : `,"key":"${key}"`},"value":${value},${tail}}\n`;
      }
    }
  }
}
