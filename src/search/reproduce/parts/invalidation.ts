/** The guarantee `forgetsForGood`. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { AdapterContext, Adapters } from '../../../workloads/libraries/adapters.ts';
import { ignore } from './common.ts';
import { call, type NodeContext, type NodeMethods } from './supplied.ts';

declare function start(context: NodeContext & Pick<AdapterContext, 'load'>): Promise<Adapters['invalidation']>;

export async function startLibrary(context: NodeContext): Promise<Partial<NodeMethods>> {
  const adapter = await start({ ...context, load });
  return { change: (key) => change(adapter, key) };
}

const changedKeys = new Set<string>();

/** The database: a key is old until it is changed, and a load takes 200 ms. */
function load(key: string): Promise<string> {
  return sleep(200, changedKeys.has(key) ? 'new' : 'old');
}

/** Changes a key while the cache loads it, and returns what the cache has afterwards. */
async function change(adapter: Adapters['invalidation'], key: string): Promise<unknown> {
  const loading = Promise.allSettled([adapter.get(key)]);
  await sleep(100);
  changedKeys.add(key);
  await adapter.forget(key);
  await loading;
  return adapter.get(key);
}

const valuesAfterChange: Promise<unknown>[] = [];

export function changeWhileLoading(name: string): void {
  valuesAfterChange.push(call(name, 'change', crypto.randomUUID()).catch(ignore));
}

export async function findViolation(): Promise<string | null> {
  const values = await Promise.all(valuesAfterChange);
  return values.includes('old') ? 'the old value stays after it was forgotten' : null;
}
