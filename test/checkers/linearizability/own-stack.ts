/** A user's model with only `init` and `step`, and random histories of it. */

import { byKey, impossible, type Model } from '../../../checkers/models/model.ts';
import { random } from '../../../src/core/random.ts';
import type { History, Json, Operation } from '../../../src/history/operation.ts';

/** A stack of at most three digits. Returns the next state and the result. */
export function apply(state: string, f: string, input: Json): readonly [string, Json] {
  if (f === 'push') return state.length < 3 ? [state + JSON.stringify(input), true] : [state, false];
  return f === 'pop' ? [state.slice(0, -1), state.slice(-1)] : [state, state];
}

export const ownStack: Model<string> = {
  name: 'own-stack',
  init: '',
  partition: byKey,
  step(state, { f, input, output, outcome }) {
    const [next, result] = apply(state, f, input);
    return outcome !== 'ok' || result === output ? next : impossible;
  },
};

export interface StackOptions {
  readonly count: number;
  readonly clients?: number;
  readonly keys?: number;
  /** The probability that a call times out. Its client continues as a new process. */
  readonly timeouts?: number;
  /** After this many calls, reads return an old state. */
  readonly staleAfter?: number;
  /** No client reads before `staleAfter`, which leaves more states possible. */
  readonly readsLate?: boolean;
  /** How many consecutive events have the same time. */
  readonly tick?: number;
}

export function stackHistory(seed: number, options: StackOptions): History {
  const { count, clients = 3, keys = 1, timeouts = 0, staleAfter = Infinity, tick = 1 } = options;
  const source = random(seed, 'own stack');
  const int = (below: number): number => source.int(below);
  const pasts = Array.from({ length: keys }, () => ['']);
  const processes = Array.from({ length: clients }, (_, client) => client);
  const open = new Map<number, { f: string; key: number; input: Json; output?: Json }>();
  const history: Operation[] = [];
  for (let begun = 0; begun < count || open.size > 0;) {
    const client = int(clients);
    const process = processes[client] as number;
    const log = (type: Operation['type'], f: string, key: number, value: Json): void => {
      const index = history.length;
      const time = 1e6 * Math.floor(index / tick);
      history.push({ index, process, type, f, key: `k${key}`, value, time, ...(tick > 1 && { concurrentTies: true }) });
    };
    const call = open.get(client);
    if (call === undefined) {
      if (begun++ >= count) continue;
      const f = source.pick(['push', 'pop', options.readsLate === true && begun <= staleAfter ? 'push' : 'read']);
      const next = { f, key: int(keys), input: f === 'push' ? int(4) : null };
      open.set(client, next);
      log('invoke', f, next.key, next.input);
    } else if (call.output === undefined) {
      const past = pasts[call.key] as string[];
      const [next, result] = apply(past.at(-1) as string, call.f, call.input);
      call.output = call.f === 'read' && begun > staleAfter ? (past[int(past.length)] as string) : result;
      past.push(next);
    } else {
      const isLost = source.next() < timeouts;
      log(isLost ? 'info' : 'ok', call.f, call.key, isLost ? call.input : call.output);
      if (isLost) processes[client] = process + clients;
      open.delete(client);
    }
  }
  return history;
}
