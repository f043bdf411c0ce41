/** What runs exercised: for each operation, how often it succeeded, overlapped another call, and met a fault. */

import { fieldsOf } from '../core/json.ts';
import { groupCalls, isTestCommand } from '../core/tests-workload.ts';
import { nemesisRecord } from '../history/nemesis-record.ts';
import type { History } from '../history/operation.ts';
import { pairs, type Pair } from '../history/pairs.ts';

/** Counts of calls. A tuple, since `results.jsonl` has one for each operation of each run. */
export type CallCounts = readonly [calls: number, succeeded: number, overlapped: number, metFault: number];

/** The calls of one operation in a campaign. */
export interface Exercised {
  readonly operation: string;
  readonly calls: number;
  /** Those that returned a result. A service's refusal, such as a 409, is none. */
  readonly succeeded: number;
  /** Those that were in progress together with another call on the same key. */
  readonly overlapped: number;
  /** Those during which a fault was active. */
  readonly metFault: number;
  /** The service refused it in the recording too, so it need not succeed. */
  readonly isExpectedRefusal?: true;
  /** It is a test command, which succeeds by exiting with 0. */
  readonly isCommand?: true;
}

export type DeclaredOperation = Pick<Exercised, 'operation' | 'isExpectedRefusal' | 'isCommand'>;

const endOf = ({ completion }: Pair): number => completion?.index ?? Infinity;

/** The counts of one run, by operation. */
export function callCountsOf(history: History): Readonly<Record<string, CallCounts>> {
  // A call whose arguments name a result that does not exist yet is never sent.
  const calls = pairs(history).filter(
    ({ invocation }) => invocation.process !== 'nemesis' && fieldsOf(invocation.value)['isOpen'] !== true,
  );
  const faults = nemesisRecord(history).faults;
  const overlapping = overlappingIn(calls);
  const isSuccess = ({ completion }: Pair): boolean =>
    completion?.type === 'ok' && fieldsOf(completion.value)['refused'] === undefined;
  const meetsFault = (call: Pair): boolean =>
    faults.some(({ start, stop }) => start < endOf(call) && call.invocation.index < (stop ?? Infinity));
  return Object.fromEntries(
    Array.from(groupCalls(calls), ([name, own]) => {
      const countOf = (test: (call: Pair) => boolean): number => own.filter(test).length;
      return [name, [own.length, countOf(isSuccess), countOf((call) => overlapping.has(call)), countOf(meetsFault)]];
    }),
  );
}

/** `calls` are in invocation order. */
function overlappingIn(calls: readonly Pair[]): ReadonlySet<Pair> {
  const found = new Set<Pair>();
  /** For each key, the call so far that ends last. */
  const latest = new Map<string | undefined, Pair>();
  for (const call of calls) {
    const { index } = call.invocation;
    // Any two test commands may use the same data.
    const key = isTestCommand(call.invocation) ? undefined : call.invocation.key;
    const other = latest.get(key);
    if (other !== undefined && endOf(other) > index) found.add(other).add(call);
    if (other === undefined || endOf(call) > endOf(other)) latest.set(key, call);
  }
  return found;
}

/** Adds up the counts of runs. The result has the `declared` operations even if no run called them. */
export function sumOfCalls(declared: readonly DeclaredOperation[]) {
  const none = { calls: 0, succeeded: 0, overlapped: 0, metFault: 0 };
  const sums = new Map(declared.map((one): [string, Exercised] => [one.operation, { ...one, ...none }]));
  let hasCounts = false;
  return {
    /** A result may have no counts. */
    add(counts: Readonly<Record<string, CallCounts>> | undefined): void {
      hasCounts ||= counts !== undefined;
      for (const [operation, [calls, succeeded, overlapped, metFault]] of Object.entries(counts ?? {})) {
        const sum = sums.get(operation) ?? { operation, ...none };
        sums.set(operation, {
          ...sum,
          calls: sum.calls + calls,
          succeeded: sum.succeeded + succeeded,
          overlapped: sum.overlapped + overlapped,
          metFault: sum.metFault + metFault,
        });
      }
    },
    /** Sorted by name. */
    all: (): readonly Exercised[] =>
      hasCounts ? [...sums.values()].sort((a, b) => (a.operation < b.operation ? -1 : 1)) : [],
  };
}
