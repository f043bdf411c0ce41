/** All clients share one map, so nearly all time and memory are Clew's own. */

import { setImmediate } from 'node:timers/promises';
import type { ServerClient, ServerSystem } from '../../src/definitions/server.ts';
import { listOf, type Json } from '../../src/core/json.ts';
import { defineSystem } from '../../src/definitions/define.ts';

const values = new Map<string, Json>();
let staleAfterMs = Number(process.env['STALE_AFTER_MS'] ?? Infinity);
let beganMs: number | undefined;

function client(): ServerClient {
  /** A read that finds this key absent violates every model, even read-your-writes. */
  let lastWritten: string | undefined;
  const write = (key: string, value: Json): null => {
    lastWritten = key;
    values.set(key, value);
    return null;
  };
  const append = (key: string, element: Json) => write(key, [...listOf(values.get(key)), element]);
  const read = (key: string, mayBeStale = true): Json => {
    beganMs ??= performance.now();
    if (!mayBeStale || lastWritten !== key || performance.now() - beganMs < staleAfterMs)
      return values.get(key) ?? null;
    staleAfterMs = Infinity;
    return null;
  };
  return {
    read: (key) => setImmediate(read(key)),
    write: (key, value) => setImmediate(write(key, value)),
    add: (key, element) => setImmediate(append(key, element)),
    cas(key, from, to) {
      const matches = values.get(key) === from;
      if (matches) write(key, to);
      return setImmediate(matches);
    },
    txn: (steps) =>
      setImmediate(
        steps.map(([f, key, value]) => {
          if (f === 'r') return [f, key, read(key, steps.length === 1)];
          append(key, value);
          return [f, key, value];
        }),
      ),
  } as ServerClient;
}

export const system: ServerSystem = defineSystem({
  name: 'long-runs',
  sizes: [1, 3],
  workloads: ['register', 'set', 'txn-list-append', 'kv-sessions'],
  run: () => ({ command: ['sleep', 'infinity'] }),
  ready: () => Promise.resolve(),
  client,
});
