/** Generates long histories of transactions, as JSON lines. */

import { listOf, type Json } from '../../src/core/json.ts';
import { random } from '../../src/core/random.ts';

interface Shape {
  readonly transactions: number;
  /** Transactions read a snapshot from when they began; of two that write a key at a time one aborts. */
  readonly isSnapshot: boolean;
  /** The same transactions with a write for each append. A read returns the last element. */
  readonly onRegisters?: boolean;
  readonly seed?: number;
}

interface Running {
  readonly micros: readonly (readonly [f: string, key: number, element: number | null])[];
  /** By key: its list when the transaction began. */
  readonly snapshot: ReadonlyMap<number, readonly number[]>;
}

/** Ten clients, ten keys in use at a time, one to four reads and appends a transaction, 40 appends a key. */
export function history({ transactions, isSnapshot, onRegisters = false, seed = 1 }: Shape): Buffer {
  const draw = random(seed, 'transactions on lists');
  const clients = 10;
  const appendsMax = 40;
  const lists = new Map<number, readonly number[]>();
  const keys = Array.from({ length: 10 }, (_, key) => ({ key, appends: 0 }));
  let nextKey = keys.length;
  const open: (Running | undefined)[] = [];
  const lines: string[] = [];
  const tell = (process: number, type: string, micros: readonly (readonly [string, number, Json])[]): void => {
    const value = JSON.stringify(onRegisters ? micros.map(onRegister) : micros);
    const index = lines.length;
    lines.push(
      `{"index":${index},"process":${process},"type":"${type}","f":"txn","value":${value},"time":${index * 1000}}\n`,
    );
  };
  for (let left = 2 * transactions; left > 0; left--) {
    const client = draw.int(clients);
    const running = open[client];
    if (running === undefined) {
      const micros = Array.from({ length: 1 + draw.int(4) }, () => {
        const at = draw.int(keys.length);
        const slot = keys[at] ?? { key: 0, appends: 0 };
        if (draw.next() < 0.5) return ['r', slot.key, null] as const;
        if (slot.appends === appendsMax) keys[at] = { key: nextKey++, appends: 1 };
        else slot.appends++;
        const { key, appends } = keys[at] ?? slot;
        return ['append', key, appends] as const;
      });
      open[client] = { micros, snapshot: new Map(micros.map(([, key]) => [key, lists.get(key) ?? []])) };
      tell(client, 'invoke', micros);
      continue;
    }
    open[client] = undefined;
    const { micros, snapshot } = running;
    const isStale = micros.some(
      ([f, key]) => f === 'append' && (lists.get(key) ?? []).length !== snapshot.get(key)?.length,
    );
    if (isSnapshot && isStale) {
      tell(client, 'fail', micros);
      continue;
    }
    const seen = new Map(micros.map(([, key]) => [key, (isSnapshot ? snapshot.get(key) : lists.get(key)) ?? []]));
    const done = micros.map(([f, key, element]): readonly [string, number, Json] => {
      if (element === null) return [f, key, seen.get(key) ?? []];
      seen.set(key, [...(seen.get(key) ?? []), element]);
      lists.set(key, seen.get(key) ?? []);
      return [f, key, element];
    });
    tell(client, 'ok', done);
  }
  return Buffer.from(lines.join(''));
}

const onRegister = ([f, key, held]: readonly [string, number, Json]): Json =>
  f === 'append' ? ['w', key, held] : [f, key, listOf(held).at(-1) ?? null];
