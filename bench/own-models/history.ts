/** Histories of clients that call one data type at the same time. */

import { random } from '../../src/core/random.ts';
import type { Operation } from '../../src/history/operation.ts';
import type { DataType, Numbers } from './data-types.ts';

export interface Shape {
  readonly operations: number;
  readonly clients: number;
  /** The probability that a call times out. Half of those calls take effect. */
  readonly timeouts: number;
  /** Whether five responses after 70 % of the history come from an old state. */
  readonly isStale: boolean;
}

interface OpenCall {
  readonly f: string;
  readonly key: number;
  readonly input: Numbers;
  readonly timesOut: boolean;
  output: Numbers | null;
}

/** In each step, a random client invokes a call, has it executed, or gets its response. */
export function historyOf(type: DataType<unknown>, shape: Shape, seed: number): readonly Operation[] {
  const rng = random(seed, 'own models');
  const below = rng.int;
  /** By key: all states so far. */
  const states = Array.from({ length: type.keys ?? 1 }, () => [type.init]);
  const clients = Array.from({ length: shape.clients }, (_, process) => ({ process, call: null as OpenCall | null }));
  const history: Operation[] = [];
  let invoked = 0;
  let staleLeft = shape.isStale ? 5 : 0;

  const record = (process: number, kind: Operation['type'], { f, key }: OpenCall, value: Numbers): void => {
    const index = history.length;
    history.push({
      index,
      process,
      type: kind,
      f,
      ...(states.length > 1 && { key: `k${key}` }),
      value,
      time: index * 1e6,
    });
  };
  const execute = ({ f, key, input, timesOut }: OpenCall): Numbers => {
    const past = states[key] as unknown[];
    const expired = below(10) === 0 ? type.expire?.(past.at(-1)) : null;
    const [next, output] = type.apply(expired ?? past.at(-1), f, input);
    if (!timesOut || below(2) === 0) past.push(next);
    if (staleLeft === 0 || invoked <= 0.7 * shape.operations) return output;
    const [, stale] = type.apply(past[past.length >> 1], f, input);
    if (stale.join() !== output.join()) staleLeft--;
    return stale;
  };
  while (history.length < 2 * shape.operations) {
    const client = rng.pick(clients);
    const { process, call } = client;
    if (call === null) {
      if (invoked === shape.operations) continue;
      const key = below(states.length);
      const [f, input] = type.draw(states[key]?.at(-1), below, ++invoked);
      client.call = { f, key, input, timesOut: rng.next() < shape.timeouts, output: null };
      record(process, 'invoke', client.call, input);
    } else if (call.output === null) call.output = execute(call);
    else {
      record(process, call.timesOut ? 'info' : 'ok', call, call.timesOut ? call.input : call.output);
      if (call.timesOut) client.process += shape.clients;
      client.call = null;
    }
  }
  return history;
}
