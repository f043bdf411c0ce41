/** Collects the keys that the final reads have to cover. */

import { keysOf } from '../../workloads/reads.ts';
import type { Watcher } from './watcher.ts';

export interface KeyWatch extends Watcher {
  /** In the order of their first use. */
  readonly used: Set<string>;
}

export function keyWatch(): KeyWatch {
  const used = new Set<string>();
  return {
    used,
    onOperation(operation) {
      if (operation.process === 'nemesis' || operation.type !== 'invoke') return;
      for (const key of keysOf(operation)) used.add(key);
    },
  };
}
