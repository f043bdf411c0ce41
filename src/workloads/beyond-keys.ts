/** Moves a workload on to new keys, so that it does not overwrite the earlier ones. Only for workloads with `reads`. */

import type { Context, Generator } from './generator/index.ts';
import { keysOf } from './reads.ts';

/** A generator has moved on once `lookAhead` operations in a row use other keys. */
const skipped = { most: 20_000, lookAhead: 200 } as const;

/** Skips operations until the generator has moved on from these keys. One with fixed keys is returned as it is. */
export function beyondKeys(load: Generator, context: Context, keys: ReadonlySet<string>): Generator {
  const idle = { ...context, free: context.threads };
  let rest = load;
  let afterLastUse = load;
  for (let draws = 0, unused = 0; draws < skipped.most; draws++) {
    const step = rest.next(idle);
    if (step.kind !== 'operation' || step.rest === null) break;
    rest = step.rest;
    if (keysOf(step.operation).some((key) => keys.has(key))) [afterLastUse, unused] = [rest, 0];
    else if (++unused === skipped.lookAhead) return afterLastUse;
  }
  return load;
}
