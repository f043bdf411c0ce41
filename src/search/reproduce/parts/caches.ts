/** The guarantee `cachesAgree`. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Adapters } from '../../../workloads/libraries/adapters.ts';
import { ignore } from './common.ts';
import { call, names, type NodeContext, type NodeMethods } from './supplied.ts';

declare function start(context: NodeContext): Promise<Adapters['caches']>;

export function startLibrary(context: NodeContext): Promise<Partial<NodeMethods>> {
  return start(context);
}

/** The keys that each node has set, with its own name as the value. */
const keys: string[] = [];

export async function setAtOnce(): Promise<void> {
  const key = crypto.randomUUID();
  await Promise.all(names.map((name) => call(name, 'set', key, name))).then(() => keys.push(key), ignore);
}

export async function setInTurns(): Promise<void> {
  const key = crypto.randomUUID();
  try {
    for (const name of names) await call(name, 'set', key, name);
    keys.push(key);
  } catch {
    // After a failed write, the caches may differ.
  }
}

export async function findViolation(): Promise<string | null> {
  await sleep(10_000);
  const valuesOf = (key: string): Promise<unknown[]> => Promise.all(names.map((name) => call(name, 'get', key)));
  const valuesByKey = await Promise.all(keys.map(valuesOf));
  // A cache may lack a key.
  const differing = valuesByKey.find((values) => new Set(values.filter(Boolean)).size > 1);
  if (differing === undefined) return null;
  return `after 10 s, ${names.join(' and ')} have the values of ${differing.join(' and ')}`;
}
