/** How a workload reads its data. With this declaration, fault scenarios can direct its calls. */

import { isList } from '../core/json.ts';
import type { Invocation } from './generator/generator.ts';

type Call = Pick<Invocation, 'f' | 'key' | 'value'>;

export interface WorkloadReads {
  /** Whether the call changes nothing. */
  isRead(call: Call): boolean;
  /** A call that shows the state of a key, and changes nothing. Null if there is none. `seed` is for its random choices. */
  of(key: string, seed: number): Call | null;
  /** A read shows every earlier update of its key, so later updates can't hide that one was lost. */
  readonly showsAllUpdates?: boolean;
  /** The checkers can judge only a whole run, as they would take what is still in a queue for lost. */
  readonly needsFinalReads?: boolean;
}

export const plainReads: WorkloadReads = {
  isRead: ({ f }) => f === 'read',
  of: (key) => ({ f: 'read', key, value: null }),
};

export const noReads: WorkloadReads = { isRead: () => false, of: () => null };

const stepsOf = ({ f, value }: Call) => (f === 'txn' && isList(value) ? value.filter(isList) : []);

export const transactionReads: WorkloadReads = {
  isRead: (call) => call.f === 'txn' && stepsOf(call).every(([step]) => step === 'r'),
  of: (key) => ({ f: 'txn', value: [['r', key, null]] }),
};

/** Whether the call is one of these updates. Transactions count only if they write. */
export const isAmong = (updates: readonly string[], call: Call): boolean =>
  updates.includes(call.f) && !transactionReads.isRead(call);

/** The keys of an operation. A transaction has them in its micro-operations. */
export const keysOf = (call: Call): readonly string[] =>
  call.key === undefined ? stepsOf(call).flatMap(([, key]) => (typeof key === 'string' ? key : [])) : [call.key];
