/**
 * Checks strong eventual consistency, the guarantee of CRDTs: nodes that have seen the same updates, in any order, are
 * in the same state, and every acknowledged update eventually reaches every node (Shapiro, Preguica, Baquero, Zawirski,
 * SSS 2011, definitions 2 and 3).
 *
 * A read must report which updates the node had seen:
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `read` | null | `ok`: `{"seen": [id, …], "state": …}`, ids in any order |
 * | any other | an update: `{"id": id, …}` | `ok`, `fail`, `info` |
 *
 * An id is any JSON value and identifies one update. Different keys are different objects. Updates without an id are
 * not expected in `seen`.
 */

import { addTo } from '../../src/core/arrays.ts';
import { canonical, isList, formatValue } from '../../src/core/json.ts';
import type { History, Json } from '../../src/history/operation.ts';
import { andMore, count as counted } from '../../src/history/format.ts';
import { listedFindings, type Finding } from '../finding.ts';
import { passOn, type Checker, type Verdict } from '../verdict.ts';
import { observations, type NodeRead, type Observations, type Update } from './quiescence.ts';
import { comparable, valueTypes } from './values.ts';

type Fact =
  /** Two reads saw the same updates and different states. Reads are named by the index of their invocation. */
  | {
      readonly kind: 'diverged';
      readonly key: string | null;
      readonly reads: readonly [ReadOfState, ReadOfState];
      readonly seen: readonly Json[];
    }
  /** `read` claims to have seen an update that was not yet invoked, or that failed. */
  | {
      readonly kind: 'unexpected';
      readonly key: string | null;
      readonly read: number;
      readonly node: string;
      readonly id: Json;
    }
  /** The last read of `node`, after quiescence, has not seen `update`, which was acknowledged. */
  | {
      readonly kind: 'missing';
      readonly key: string | null;
      readonly read: number;
      readonly node: string;
      readonly id: Json;
      readonly update: number;
    }
  /** The result of the read is not `{seen, state}`. */
  | { readonly kind: 'malformed'; readonly key: string | null; readonly read: number; readonly value: Json };

export type StrongEventualFinding = Fact & Finding;

export interface ReadOfState {
  readonly read: number;
  readonly node: string;
  readonly state: Json;
}

export interface StrongEventualVerdict extends Verdict {
  /** How many reads were compared with another that had seen the same. */
  readonly compared: number;
  readonly counts: Readonly<Record<StrongEventualFinding['kind'], number>>;
  /** The first 50 findings, in the order of the reads that show them. */
  readonly findings: readonly StrongEventualFinding[];
}

const findingsMax = 50;

export interface StrongEventualOptions {
  /**
   * A node must have seen every update after this many seconds of quiescence. Before that, missing updates may be in
   * flight. Default: 0.
   */
  readonly settlesWithinS?: number;
}

export function strongEventual({ settlesWithinS = 0 }: StrongEventualOptions = {}): Checker<StrongEventualVerdict> {
  return {
    name: 'strong-eventual',
    description: 'nodes that have seen the same updates and are in different states',
    check: (history) => check(history, settlesWithinS),
    summary: ({ compared }) =>
      `${counted(compared, 'read')} had seen the same updates as an earlier one, and returned the same state.`,
  };
}

function check(history: History, settlesWithinS: number): StrongEventualVerdict {
  const observed = observations(history);
  const reads: StateRead[] = [];
  const facts: Fact[] = [];
  for (const read of observed.reads) {
    const answer = reportedState(read.value);
    if (answer === null) facts.push({ kind: 'malformed', key: read.key, read: read.invoked, value: read.value });
    else reads.push({ ...read, ...answer });
  }
  const { diverged, compared } = divergences(observed, reads);
  const hasIds = history.some(
    ({ process, type, value }) => process !== 'nemesis' && type === 'invoke' && idOf(value) !== null,
  );
  facts.push(
    ...diverged,
    ...(hasIds ? unexpected(observed, reads) : []),
    ...undelivered(observed, reads, settlesWithinS),
  );
  const updates = new Map(
    observed.updates.map(({ key, value, invoked }) => [canonical([key, idOf(value)]), invoked] as const),
  );
  const findings = facts
    .map((fact) => ({
      ...withProof(fact, updates),
      ...(fact.kind === 'missing' && { needsFinalState: true as const }),
    }))
    .sort((a, b) => a.operation - b.operation);
  const counts = { diverged: 0, unexpected: 0, missing: 0, malformed: 0 };
  for (const { kind } of findings) counts[kind]++;
  const evidence = { compared, counts, findings: listedFindings(findings, findingsMax) };
  const violation = findings.find(({ kind }) => kind !== 'malformed');
  const [first] = findings;
  if (violation !== undefined)
    return { valid: false, reason: `${violation.reason}${andMore(findings.length, ' findings')}`, ...evidence };
  if (first !== undefined)
    return { valid: 'unknown', reason: `${first.reason}${andMore(findings.length, ' findings')}`, ...evidence };
  if (compared === 0) {
    const reason =
      reads.length === 0 && observed.homeless > 0
        ? 'it is not known which nodes served the reads, so their states can’t be compared'
        : 'no two reads had seen the same updates: there is nothing to compare';
    return { valid: 'unknown', reason, ...evidence };
  }
  return { ...passOn(compared, 'compared read'), ...evidence };
}

export interface ReportedState {
  readonly seen: readonly Json[];
  readonly state: Json;
}

type StateRead = NodeRead & ReportedState;

/** The state and the updates that a read returned; null where it returned something else. */
export function reportedState(value: Json): ReportedState | null {
  if (typeof value !== 'object' || value === null || isList(value)) return null;
  const { seen, state } = value;
  return seen !== undefined && isList(seen) && state !== undefined ? { seen, state } : null;
}

/** Compares each read with the first read that had seen the same updates. */
function divergences(
  { updates }: Observations,
  reads: readonly StateRead[],
): {
  readonly diverged: readonly Fact[];
  readonly compared: number;
} {
  const typeOf = valueTypes(updates);
  const firstBySeen = new Map<string, StateRead>();
  const diverged: Fact[] = [];
  let compared = 0;
  for (const read of reads) {
    const ids = [...new Set(read.seen.map(canonical))].sort();
    const text = canonical([read.key, ids]);
    const first = firstBySeen.get(text);
    if (first === undefined) {
      firstBySeen.set(text, read);
      continue;
    }
    compared++;
    const type = typeOf(read.key);
    if (comparable(first.state, type) === comparable(read.state, type)) continue;
    diverged.push({ kind: 'diverged', key: read.key, reads: [asEvidence(first), asEvidence(read)], seen: read.seen });
  }
  return { diverged, compared };
}

const asEvidence = ({ invoked, node, state }: StateRead): ReadOfState => ({ read: invoked, node, state });

/** Updates that a read had seen although they had failed or were not yet invoked. Each is reported once. */
function unexpected({ updates }: Observations, reads: readonly StateRead[]): readonly Fact[] {
  const made = new Map<string, Update>();
  for (const update of updates) {
    const id = idOf(update.value);
    if (id !== null) made.set(canonical([update.key, id]), update);
  }
  const findings: Fact[] = [];
  const known = new Set<string>();
  for (const { process, key, node, seen, invoked, completed } of reads) {
    for (const id of seen) {
      const text = canonical([key, id]);
      const update = made.get(text);
      const start = update?.process === process ? update.invoked : (update?.earliestStart ?? Infinity);
      if (start <= completed || known.has(text)) continue;
      known.add(text);
      findings.push({ kind: 'unexpected', key, read: invoked, node, id });
    }
  }
  return findings;
}

/** Acknowledged updates that are missing from a node's last read after quiescence. */
function undelivered(
  { updates, quietFrom }: Observations,
  reads: readonly StateRead[],
  settlesWithinS: number,
): readonly Fact[] {
  const finals = new Map<string, StateRead>();
  for (const read of reads) {
    const isSettled = read.invokedAt - quietFrom.time >= settlesWithinS * 1e9;
    if (read.earliestStart > quietFrom.index && isSettled) finals.set(canonical([read.key, read.node]), read);
  }
  const acknowledged = new Map<string | null, { readonly id: Json; readonly update: number }[]>();
  for (const { key, value, invoked, isAcknowledged } of updates) {
    const id = idOf(value);
    if (id === null || !isAcknowledged) continue;
    addTo(acknowledged, key, { id, update: invoked });
  }
  const findings: Fact[] = [];
  for (const { key, node, seen, invoked } of finals.values()) {
    const ids = new Set(seen.map(canonical));
    for (const { id, update } of acknowledged.get(key) ?? []) {
      if (!ids.has(canonical(id))) findings.push({ kind: 'missing', key, read: invoked, node, id, update });
    }
  }
  return findings;
}

function idOf(value: Json): Json {
  return typeof value === 'object' && value !== null && !isList(value) ? (value['id'] ?? null) : null;
}

/** With more updates than this, a person can't work out the expected state anyway. */
const updatesMax = 8;

/** `updates`: by key and id, the indices of their invocations. */
function withProof(fact: Fact, updates: ReadonlyMap<string, number>): StrongEventualFinding {
  const reason = `${fact.key === null ? '' : `${fact.key}: `}${clause(fact)}`;
  if (fact.kind !== 'diverged')
    return { ...fact, reason, operation: fact.read, others: fact.kind === 'missing' ? [fact.update] : [] };
  const [earlier, later] = fact.reads;
  const seen = fact.seen.flatMap((id) => updates.get(canonical([fact.key, id])) ?? []);
  const around = seen.length > updatesMax ? [] : [...seen, earlier.read].sort((a, b) => a - b);
  return { ...fact, reason, operation: later.read, others: [earlier.read], ...(around.length > 1 && { around }) };
}

function clause(fact: Fact): string {
  switch (fact.kind) {
    case 'diverged': {
      const [a, b] = fact.reads.map(
        ({ node, state, read }) => `node ${node} was in state ${formatValue(state)} (operation ${read})`,
      );
      return `having seen the same ${counted(fact.seen.length, 'update')}, ${a ?? ''} and ${b ?? ''}`;
    }
    case 'unexpected':
      return `node ${fact.node} had seen ${formatValue(fact.id)}, an update that no client had made (operation ${fact.read})`;
    case 'missing':
      return `node ${fact.node} never saw ${formatValue(fact.id)}, acknowledged by operation ${fact.update} (operation ${fact.read})`;
    case 'malformed':
      return `a read has to return {"seen": [...], "state": ...}, not ${formatValue(fact.value)} (operation ${fact.read})`;
  }
}
