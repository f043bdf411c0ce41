/** Names the guarantee that a checker stands for. Stored runs have only the names of their checkers. */

import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { requiredTitle } from './spectrum.ts';
import { findingsIn } from './evidence.ts';

const guarantees: ReadonlyMap<string, string> = new Map(
  Object.entries({
    linearizable: 'linearizability',
    append: 'the integrity of lists',
    causal: 'causal consistency',
    convergence: 'convergence',
    decision: 'consensus',
    isolation: 'transaction isolation',
    levels: 'linearizability at a quorum',
    'synced-reads': 'linearizability of writes and synced reads',
    'read-levels': 'linearizability of the latest reads',
    siblings: 'the preservation of concurrent writes',
    suspicions: 'eventually perfect failure detection',
    'set-full': 'the integrity of sets',
    'total-queue': 'the delivery of queued elements',
    counter: 'the accuracy of counters',
    'pn-counter': 'the accuracy of counters',
    echo: 'the integrity of responses',
    kafka: 'the integrity of the log',
    'unique-ids': 'the uniqueness of ids',
    bank: 'the integrity of balances',
    transfers: 'the integrity of the ledger',
    finality: 'finality',
    'long-fork': 'a common order of writes',
    updates: 'the integrity of updates',
    holders: 'the contract of locks and permits',
    crdt: 'the specification of the data type',
    'strong-eventual': 'strong eventual consistency',
    deliveries: 'reliable, ordered broadcast',
    barrier: 'barrier synchronization',
    tasks: 'exactly-once processing of tasks',
    snapshots: 'the consistency of snapshots',
    training: 'equivalence to a single worker',
    watch: 'the consistency of revisions and watches',
    feed: 'the integrity of the change feed',
    promise: 'the service’s model',
    statements: 'a statement of the definition',
    races: 'equivalence to sequential calls',
    atomicity: 'the atomicity of calls',
    'all-or-compensated': 'the atomicity of sagas',
  }),
);

/** Checkers that most runs have. They are named only if they fail. */
const generalHeadlines: ReadonlyMap<string, string> = new Map([
  ['crashes', 'A node crashed'],
  ['availability', 'Availability was violated'],
  ['progress', 'Liveness was violated'],
  ['duplicate-rows', 'A primary key has two rows'],
  ['unexpected-errors', 'Calls failed without any fault'],
  ['slowdown', 'Responses kept slowing down'],
  ['returns', 'A call never returned'],
  ['test-commands', 'A test failed'],
]);

interface NamedVerdict {
  readonly name: string;
  readonly verdict: Verdict;
}

/** Undefined for a checker that is unknown here, such as a user's. */
export function guaranteeOf({ name, verdict }: NamedVerdict): string | undefined {
  if (name === 'holders' && findingsIn(verdict)[0]?.kind === 'together') return 'mutual exclusion';
  const { guarantee = requiredTitle(verdict) } = fieldsOf(verdict as unknown as Json);
  return typeof guarantee === 'string' ? `the guarantee “${guarantee}”` : guarantees.get(name);
}

/** `Causal consistency was violated`. */
export function describeViolated(checker: NamedVerdict): string {
  const { name: invariant } = fieldsOf(listOf(fieldsOf(checker.verdict as unknown as Json)['broken'])[0]);
  if (typeof invariant === 'string') return `The invariant “${invariant}” was violated`;
  const guarantee = guaranteeOf(checker);
  if (guarantee === undefined) return generalHeadlines.get(checker.name) ?? `The check “${checker.name}” failed`;
  if (findingsIn(checker.verdict)[0]?.isTimeout === true) return 'Liveness was violated';
  return `${guarantee.charAt(0).toUpperCase()}${guarantee.slice(1)} was violated`;
}

/** `No violation of causal consistency or convergence found`. */
export function describeUpheld(checkers: readonly NamedVerdict[]): string {
  const names = new Set(checkers.flatMap((checker) => guaranteeOf(checker) ?? []));
  return names.size === 0 ? 'No violation found' : `No violation of ${[...names].slice(0, 2).join(' or ')} found`;
}
