/** Histories of clients that call one data type at the same time. */

import { addTo } from '../../src/core/arrays.ts';
import { random } from '../../src/core/random.ts';
import type { Json, Operation } from '../../src/history/operation.ts';

/** What the clients call. */
export interface Server<State, Input extends Json, Output extends Json> {
  readonly init: State;
  /** How many independent objects there are. Default: one. */
  readonly keys?: number;
  /** Replaces `keys`: the object that the call with this id goes to. */
  keyOf?(id: number): number;
  apply(state: State, f: string, input: Input): readonly [next: State, output: Output];
  /** What the state may turn into by itself before any call; null for nothing. */
  expire?(state: State): State | null;
  /** A call that suits the state. `below(n)` draws an integer, and `id` is unique. */
  draw(
    state: State,
    below: (n: number) => number,
    id: number,
    caller: { readonly client: number; readonly key: number },
  ): readonly [f: string, input: Input];
}

export interface Shape {
  readonly operations: number;
  readonly clients: number;
  /** The probability that a call times out. Half of those calls take effect. */
  readonly timeouts: number;
  /** Whether five responses after 70 % of the history come from an old state. */
  readonly isStale: boolean;
  /** A timed-out call that takes effect does so after up to this many later invocations. Default: before its timeout. */
  readonly lateBy?: number;
  /** Gets the index of the invocation of each stale response. */
  readonly onStale?: (invocation: number) => void;
}

interface OpenCall {
  readonly f: string;
  readonly key: number;
  readonly input: Json;
  readonly timesOut: boolean;
  readonly invocation: number;
  output: Json;
}

/** In each step, a random client invokes a call, has it executed, or gets its response. */
export function historyOf(type: Server<unknown, Json, Json>, shape: Shape, seed: number): readonly Operation[] {
  const rng = random(seed, 'own models');
  const below = rng.int;
  /** By key: all states so far. */
  const states: unknown[][] = [];
  const hasKeys = (type.keys ?? type.keyOf) !== undefined;
  const clients = Array.from({ length: shape.clients }, (_, process) => ({ process, call: null as OpenCall | null }));
  const history: Operation[] = [];
  let invoked = 0;
  let staleLeft = shape.isStale ? 5 : 0;
  /** The calls that have timed out and are still on their way, by the number of invocations after which they arrive. */
  const late = new Map<number, OpenCall[]>();

  const record = (process: number, kind: Operation['type'], { f, key }: OpenCall, value: Json): void => {
    const index = history.length;
    history.push({
      index,
      process,
      type: kind,
      f,
      ...(hasKeys && { key: `k${key}` }),
      value,
      time: index * 1e6,
    });
  };
  const execute = ({ f, key, input, timesOut, invocation }: OpenCall): Json => {
    const past = states[key] as unknown[];
    const expired = below(10) === 0 ? type.expire?.(past.at(-1)) : null;
    const [next, output] = type.apply(expired ?? past.at(-1), f, input);
    if (!timesOut || below(2) === 0) past.push(next);
    if (staleLeft === 0 || invoked <= 0.7 * shape.operations) return output;
    const [, stale] = type.apply(past[past.length >> 1], f, input);
    if (JSON.stringify(stale) === JSON.stringify(output)) return stale;
    staleLeft--;
    shape.onStale?.(invocation);
    return stale;
  };
  while (history.length < 2 * shape.operations) {
    const client = rng.pick(clients);
    const { process, call } = client;
    if (call === null) {
      if (invoked === shape.operations) continue;
      const key = type.keyOf?.(invoked + 1) ?? below(type.keys ?? 1);
      const state = (states[key] ??= [type.init]).at(-1);
      const [f, input] = type.draw(state, below, ++invoked, { client: process % shape.clients, key });
      client.call = { f, key, input, timesOut: rng.next() < shape.timeouts, output: null, invocation: history.length };
      record(process, 'invoke', client.call, input);
      for (const arriving of late.get(invoked) ?? []) execute(arriving);
    } else if (call.output === null && call.timesOut && shape.lateBy !== undefined) {
      addTo(late, invoked + 1 + below(shape.lateBy), call);
      call.output = 'not yet known';
    } else if (call.output === null) call.output = execute(call);
    else {
      record(process, call.timesOut ? 'info' : 'ok', call, call.timesOut ? call.input : call.output);
      if (call.timesOut) client.process += shape.clients;
      client.call = null;
    }
  }
  return history;
}

/** A record for each call, as `checkOperations` takes them. Positions serve as times. */
export function recordsOf(history: readonly Operation[]): readonly object[] {
  const records: object[] = [];
  const open = new Map<Operation['process'], object>();
  for (const { index, process: client, type, f, key, value } of history) {
    if (type === 'invoke') {
      const record = { client, f, key, input: value, start: index };
      records.push(record);
      open.set(client, record);
    } else Object.assign(open.get(client) ?? {}, type === 'ok' ? { output: value, end: index } : { outcome: 'info' });
  }
  return records;
}
