/**
 * Checks a replicated data type whose reads return only its value. The history bounds what a call had seen:
 *
 * - It has seen the updates that its node had acknowledged or shown before, unless the node may have restarted since.
 * - It has not seen an update that began later, nor one at another node if either node has been offline since then.
 * - Final reads on which the nodes agree have seen every acknowledged update.
 *
 * Each read is compared with all updates of its key, which the workload keeps to a few dozen.
 */

import { addTo } from '../../src/core/arrays.ts';
import type { ReplicatedType } from '../../src/history/data-types.ts';
import { canonical, fieldsOf, formatValue, listOf, type Json } from '../../src/core/json.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import { callsOf, type AnyHistory } from '../../src/history/compact-history.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { findingOf, hasFailed, isOk, readerOf, type Finding } from '../data/data-checker.ts';
import { mismatchOf, type Change, type View } from './conflict-rules.ts';
import { disordered } from './data-types.ts';
import { ReplicaPeriods, type Period } from './offline.ts';
import { comparable, valueTypeOf } from './values.ts';

interface Call extends Change, Period {
  readonly pair: Pair;
  readonly node: string;
  readonly result: Json;
}

/** What all keys of a history share. */
export interface RunFacts {
  readonly periods: ReplicaPeriods;
  /** Reads from this time on may be final. */
  readonly finalFromNs: number;
}

/** The workload's last reads come two seconds after its last update. */
export const settlesWithinS = 1.9;
const citedMax = 8;

export function runFactsOf(history: AnyHistory): RunFacts {
  const quietNs = history.findLast(({ f }) => f !== 'read')?.time ?? 0;
  const periods = new ReplicaPeriods(callsOf(history), nemesisRecord(history).faults);
  return { periods, finalFromNs: quietNs + settlesWithinS * 1e9 };
}

function callOf(pair: Pair): Call {
  const { f, value, time } = pair.invocation;
  const { value: result = null, time: toNs = Infinity } = (isOk(pair) ? pair.completion : null) ?? {};
  const removed = f === 'delete' && typeof result === 'string' && { removed: result };
  return { pair, f, fields: fieldsOf(value), node: readerOf(pair), fromNs: time, toNs, result, ...removed };
}

/** What an update puts into a state, in the form of `partsOf`. */
function partOf({ f, fields: { field = null, value = null, element = null, text = null } }: Call): string | null {
  const parts: Readonly<Record<string, Json>> = { put: [field, value], write: value, add: element, insert: text };
  const part = parts[f];
  return part === undefined ? null : canonical(part);
}

function partsOf(type: ReplicatedType, state: Json): readonly Json[] {
  if (type.type === 'map') return Object.entries(fieldsOf(state)) as readonly Json[];
  return valueTypeOf(type) === 'register' && state !== null ? [state] : listOf(state);
}

/** `hasSeen` and `mayHaveSeen` for the calls on one key. */
function visibilityOf(type: ReplicatedType, updates: readonly Call[], reads: readonly Call[], periods: ReplicaPeriods) {
  /** For each update, the calls that prove that their node had it. */
  const proofs = new Map<Call, Call[]>(updates.map((update) => [update, [update]]));
  const byPart = Map.groupBy(updates, partOf);
  for (const read of reads) {
    for (const part of partsOf(type, read.result)) {
      const [source, other] = byPart.get(canonical(part)) ?? [];
      if (source !== undefined && (other?.fromNs ?? Infinity) > read.toNs) addTo(proofs, source, read);
    }
  }
  const hasSeen = (call: Call, update: Call): boolean =>
    (proofs.get(update) ?? []).some(
      (proof) =>
        proof === call ||
        (proof.node === call.node &&
          proof.toNs < call.fromNs &&
          !periods.mayHaveRestarted(call.node, { fromNs: proof.fromNs, toNs: call.toNs })),
    );
  const mayHaveSeen = (call: Call, update: Call): boolean => {
    const between = { fromNs: update.fromNs, toNs: call.toNs };
    if (between.fromNs > between.toNs) return false;
    return (
      call.node === update.node || !(periods.wasOffline(call.node, between) || periods.wasOffline(update.node, between))
    );
  };
  return { hasSeen, mayHaveSeen };
}

/** A read of the final state. There is none if the nodes differ, which the check of convergence reports. */
function finalRead(
  type: ReplicatedType,
  updates: readonly Call[],
  reads: readonly Call[],
  fromNs: number,
): Call | undefined {
  const last = new Map(reads.filter((read) => read.fromNs >= fromNs).map((read) => [read.node, read]));
  const values = new Set([...last.values()].map(({ result }) => comparable(result, valueTypeOf(type))));
  return values.size === 1 && updates.every(({ node }) => last.has(node)) ? reads.at(-1) : undefined;
}

/** `operations` are those of one key. With `mayLose`, a replica need not keep what it has seen. */
export function checkPlainReads(type: ReplicatedType, operations: readonly Pair[], facts: RunFacts, mayLose: boolean) {
  const calls = operations.filter((pair) => !hasFailed(pair)).map(callOf);
  const updates = calls.filter(({ f }) => f !== 'read');
  const reads = calls.filter(({ f, pair }) => f === 'read' && isOk(pair));
  const visibility = visibilityOf(type, updates, reads, facts.periods);
  const final = finalRead(type, updates, reads, facts.finalFromNs);
  const findingAt = (kind: string, { pair, node, result }: Call, why: string, cited: readonly Call[]): Finding =>
    findingOf(
      kind,
      `${node} has the state ${formatValue(result)}, ${why}`,
      pair,
      ...cited.slice(-citedMax).map((one) => one.pair),
    );
  const check = (read: Call, isFinal: boolean): readonly Finding[] => {
    const possible = updates.filter((update) => visibility.mayHaveSeen(read, update));
    const isCertain = (update: Call): boolean => (isFinal && isOk(update.pair)) || visibility.hasSeen(read, update);
    const view: View<Call> = { ...visibility, possible, certain: mayLose ? [] : possible.filter(isCertain) };
    const mismatch = mismatchOf(type, view, read.result);
    if (mismatch === null) return [];
    const why = `but under the rule ${type.rule} the updates give ${mismatch.expected}`;
    return isFinal
      ? [
          {
            ...findingAt('final-state', read, `as all nodes have in the end, ${why}`, mismatch.updates),
            needsFinalState: true,
          },
        ]
      : [findingAt('state', read, why, mismatch.updates)];
  };
  const findings = reads.flatMap((read) => check(read, false));
  if (final !== undefined && findings.length === 0) findings.push(...check(final, true));
  const torn = type.type === 'list' ? disordered(reads.map(({ result }) => result)) : -1;
  if (torn >= 0)
    findings.push(
      findingAt(
        'order',
        reads[torn] as Call,
        'and earlier reads had its elements in a different order',
        reads.slice(0, torn),
      ),
    );
  const unchecked = final === undefined ? 'the nodes returned no common final state' : null;
  return { findings, reads: reads.length, unchecked };
}
