/** An invocation and its completion as one record, in the terms that models use. */

import type { Json } from './operation.ts';
import type { Pair } from './pairs.ts';

/** What any call has, whatever its outcome. */
export interface CallFields {
  /** Null for a call without a key. */
  readonly key: string | null;
  /** The calling process. A client that has had an unknown outcome goes on as a new process. */
  readonly process: number;
  /** The node that responded, or else the one that was asked. Null if the history has no nodes. */
  readonly node: string | null;
  /** The index of its invocation in the history. */
  readonly index: number;
  /** When it was invoked, in ns since the test started. */
  readonly start: number;
  /** When it completed. Infinite for an unknown outcome, which may still take effect. */
  readonly end: number;
}

/** How a call ended: it happened (`ok`), it did not (`fail`), or it may have (`info`). */
export type CallOutcome<Output> =
  | { readonly outcome: 'ok'; readonly output: Output; readonly error: null }
  | { readonly outcome: 'fail' | 'info'; readonly output: null; readonly error: string };

/** A call of any operation. */
export type AnyCall = CallFields & { readonly f: string; readonly input: Json } & CallOutcome<Json>;

export function callOf({ invocation, completion }: Pair): AnyCall {
  const { f, key = null, value: input, index, time: start } = invocation;
  const node = completion?.node ?? invocation.node ?? null;
  const common = { f, key, input, process: Number(invocation.process), node, index, start };
  if (completion?.type === 'ok')
    return { ...common, end: completion.time, outcome: 'ok', output: completion.value, error: null };
  const error = completion?.error ?? 'no response';
  return completion?.type === 'fail'
    ? { ...common, end: completion.time, outcome: 'fail', output: null, error }
    : { ...common, end: Infinity, outcome: 'info', output: null, error };
}
