/**
 * Merges overlapping faults on one resource: whenever one starts or ends, the cluster is given the full set of active
 * ones.
 */

import type { FaultControl } from '../../src/cluster/faults.ts';
import { UsageError } from '../../src/core/errors.ts';
import type { Serial } from '../../src/core/serial.ts';
import type { Release } from '../fault.ts';

export interface Layer<T> {
  readonly items: ReadonlySet<T>;
  /** Adds `item` and updates the cluster; removes it again when that fails. A release that failed can be tried again. */
  add(item: T): Promise<Release>;
  /** Removes all items, and updates the cluster even if there were none: it may be in another state than expected. */
  clear(): Promise<void>;
}

export interface LayerOptions<T> {
  /** The queue that serialises changes. */
  readonly inTurn: Serial;
  /** Applies exactly these items to the cluster. */
  readonly update: (items: readonly T[]) => Promise<void>;
  /** Runs before and after each change. */
  readonly around?: (moment: 'before' | 'after') => Promise<void>;
}

export function layer<T>({ inTurn, update, around = () => Promise.resolve() }: LayerOptions<T>): Layer<T> {
  const items = new Set<T>();
  /** An update failed: the cluster may not have the last change. */
  let stale = false;

  const change = (edit: () => boolean): Promise<void> =>
    inTurn(async () => {
      await around('before');
      if (!edit() && !stale) return;
      stale = true;
      await update([...items]);
      stale = false;
      await around('after');
    });

  return {
    items,
    async add(item) {
      const release = () => change(() => items.delete(item));
      try {
        await change(() => items.add(item).has(item));
      } catch (error) {
        await release().catch(() => undefined);
        throw error;
      }
      return release;
    },
    async clear() {
      items.clear();
      await update([]);
      stale = false;
    },
  };
}

/** Throws a UsageError that explains why the cluster lacks this capability. */
export function unsupported({ capabilities }: FaultControl, what: string): never {
  const why = (capabilities as Readonly<Record<string, true | string | undefined>>)[what];
  throw new UsageError(`this cluster can't do ${what}: ${typeof why === 'string' ? why : 'it is not supported'}`);
}
