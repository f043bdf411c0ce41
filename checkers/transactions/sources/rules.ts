/** What each isolation level requires of the order of transactions and of the sources of their reads. */

import { levelRules, type IsolationLevel, type Order } from '../levels.ts';

/**
 * Which versions a read must not miss. The first four need only the order:
 * - `serial`: all before its transaction. `snapshot`: all before its transaction's start, which precedes its commit.
 * - `items`: as `serial`, but a predicate read may miss rows.
 * - `nothing`: none.
 *
 * The others name the transactions that are visible to the read:
 * - `committed`: no transaction, so any committed version will do.
 * - `earlier reads`: the sources of the earlier statements of its transaction.
 * - `reads`: the sources of all reads of its transaction, and its session predecessors. `causal`: transitively.
 * - `reads and writes`: also the earlier writers of the keys that its transaction writes. `known`: transitively.
 * - `overwritten`: all earlier writers of the key, if its transaction writes that key.
 */
export type Sees =
  | 'serial'
  | 'snapshot'
  | 'items'
  | 'nothing'
  | 'committed'
  | 'earlier reads'
  | 'reads'
  | 'causal'
  | 'reads and writes'
  | 'known'
  | 'overwritten';

export interface Rules {
  readonly sees: Sees;
  readonly order: Order;
}

const seen = {
  ww: 'nothing',
  dependencies: 'committed',
  monotonic: 'earlier reads',
  atomic: 'reads',
  causal: 'causal',
  'update-atomic': 'reads and writes',
  'lost-update': 'overwritten',
  'one rw': 'known',
  'separate rw': 'snapshot',
  'any rw': 'serial',
} as const;

export function rulesFor(level: IsolationLevel): Rules {
  const { forbidden, order } = levelRules[level];
  if (level === 'repeatable-read') return { sees: 'items', order };
  return { sees: seen[forbidden], order };
}

export const needsOnlyOrder = ({ sees }: Rules): boolean => ['serial', 'snapshot', 'items', 'nothing'].includes(sees);
