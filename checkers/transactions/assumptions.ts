/**
 * Assumptions about the version order of a key, which no read of a register reveals. They are Elle's options of the
 * same names (Kingsbury and Alvaro, VLDB 2020), and a commit order that the database itself reported.
 *
 * This file turns them into edges of the version order (`assumedOrders`). Assumptions only add constraints. So a wrong
 * one can make a level fail, which the verdict then says, but can never make a level pass.
 */

import { firstWhere } from '../../src/core/arrays.ts';
import { canonical } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import { cyclicComponents } from '../../src/core/components.ts';
import { describeOperation } from '../dependencies/describe.ts';
import { poBefore, type Relations } from '../dependencies/relations.ts';
import { keyText } from '../models/micro-operations.ts';
import { endOf, type Versions } from './versions.ts';
import { earliestStarts } from '../../src/history/ties.ts';

/**
 * `wfr-keys` needs no extra edges: the wr edge already puts a transaction after the writer of the version that it read,
 * so its own version is the later one at every level that is decided.
 */
export const keyAssumptions = {
  'wfr-keys': 'a transaction that reads a version of a key and then writes the key installs a later version',
  'sequential-keys': 'each client sees and writes the versions of a key in their order',
  'linearizable-keys': 'the versions of a key come in the order in which they were seen and written, by real time',
} as const;

/**
 * The name of a guarantee for each single key, from which the checker infers the order of its versions.
 * @useDeclaredType
 */
export type KeyAssumption = keyof typeof keyAssumptions;

/** What is known about the order of a key's versions, beyond what the transactions have read. */
export interface Assumptions {
  readonly keys?: readonly KeyAssumption[];
  /** Written versions, in the order in which the database committed them. The list may be incomplete. */
  readonly order?: readonly CommittedVersion[];
}

/** A value that a committed transaction has written to a key. */
export interface CommittedVersion {
  readonly key: Json;
  readonly value: Json;
}

/** An assumed edge of the version order: version `before` precedes version `after` of the same key. */
export interface AssumedOrder {
  readonly before: number;
  readonly after: number;
  readonly because: Exclude<KeyAssumption, 'wfr-keys'> | 'order';
  /**
   * The nodes of the two transactions that justify it: one accessed `before`, and the other `after`. Null for a given
   * commit order.
   */
  readonly shownBy: readonly [before: number, after: number] | null;
}

/** The assumed edges. Edges that follow by transitivity may be omitted. */
export function assumedOrders(
  relations: Relations,
  versions: Versions,
  { keys = [], order = [] }: Assumptions,
): readonly AssumedOrder[] {
  const found: AssumedOrder[] = [];
  const add = (
    before: number,
    after: number,
    because: AssumedOrder['because'],
    shownBy: AssumedOrder['shownBy'],
  ): void => {
    // The initial version precedes all others anyway.
    if (before !== after && (versions.writer[before] as number) >= 0) found.push({ before, after, because, shownBy });
  };
  if (keys.includes('sequential-keys')) bySession(relations, versions, add);
  if (keys.includes('linearizable-keys')) byTime(relations, versions, add);
  // Equal times hide the order of a session, which is part of real time.
  if (keys.includes('linearizable-keys') && relations.columns.concurrentTies === true)
    bySession(relations, versions, (before, after, _because, by) => add(before, after, 'linearizable-keys', by));
  if (order.length > 0) byCommits(relations, versions, order, add);
  return found;
}

type Add = (before: number, after: number, because: AssumedOrder['because'], shownBy: AssumedOrder['shownBy']) => void;

function bySession(relations: Relations, { versionAt }: Versions, add: Add): void {
  const { nodes, start, key, session } = relations;
  /** By key: the last version that the current session read or wrote, and the node that did. */
  let last = new Map<number, { readonly version: number; readonly by: number }>();
  const before = (n: number, k: number): { readonly version: number; readonly by: number } | undefined => {
    for (let by = poBefore(relations, n); by >= 0; by = poBefore(relations, by)) {
      for (let access = (start[by + 1] as number) - 1; access >= (start[by] as number); access--) {
        if (key[access] === k && (versionAt[access] as number) >= 0)
          return { version: versionAt[access] as number, by };
      }
    }
    return undefined;
  };
  for (let n = 0; n < nodes; n++) {
    const isFirst = n === 0 || session[n] !== session[n - 1];
    if (isFirst) last = new Map();
    for (let access = start[n] as number; access < (start[n + 1] as number); access++) {
      const [k, version] = [key[access] as number, versionAt[access] as number];
      if (version < 0) continue;
      // An operation of unknown outcome is in a side session, so look back into the session of its client.
      const known = last.get(k) ?? (isFirst ? before(n, k) : undefined);
      if (known !== undefined) add(known.version, version, 'sequential-keys', [known.by, n]);
      last.set(k, { version, by: n });
    }
  }
}

/**
 * `linearizable-keys`: version A precedes version B if an operation on A completed before an operation on B was invoked
 * (Gibbons and Korach, "Testing shared memories", SIAM J. Comput. 1997, section 4). That is `seen[A] < wanted[B]`,
 * where `seen` is a version's first completion and `wanted` its last invocation.
 *
 * Not all such pairs are needed. Let L be the predecessor of B with the largest `wanted`. Edges to B from L, and from
 * the predecessors with `seen >= wanted[L]`, are enough: all others precede L.
 */
function byTime(relations: Relations, versions: Versions, add: Add): void {
  const { keys, keyStart, writer, readerStart, reader, seen, wanted } = versions;
  const { columns, row } = relations;
  const involved = (version: number): readonly number[] =>
    [writer[version] as number, ...reader.subarray(readerStart[version], readerStart[version + 1])].filter(
      (n) => n >= 0,
    );
  const shownBy = (before: number, after: number): readonly [number, number] => [
    involved(before).find((n) => endOf(relations, n) === seen[before]) ?? -1,
    involved(after).find((n) => earliestStarts(columns)[row[n] as number] === wanted[after]) ?? -1,
  ];
  const follows = (before: number, after: number): void =>
    add(before, after, 'linearizable-keys', shownBy(before, after));
  for (let k = 0; k < keys; k++) {
    const bySeen = Array.from(
      { length: (keyStart[k + 1] as number) - (keyStart[k] as number) },
      (_, i) => (keyStart[k] as number) + i,
    ).sort((a, b) => (seen[a] as number) - (seen[b] as number));
    /** By index in `bySeen`: among the versions before it, the two with the largest `wanted`, the larger first. */
    const latest: (readonly [number, number])[] = [[-1, -1]];
    const wantedAt = (version: number): number => (version < 0 ? -1 : (wanted[version] as number));
    for (const version of bySeen) {
      const [first, second] = latest.at(-1) as readonly [number, number];
      if (wantedAt(version) > wantedAt(first)) latest.push([version, first]);
      else latest.push([first, wantedAt(version) > wantedAt(second) ? version : second]);
    }
    for (const version of bySeen) {
      const wanted = wantedAt(version);
      const end = firstWhere(0, bySeen.length, (index) => (seen[bySeen[index] as number] as number) >= wanted);
      const [first, second] = latest[end] as readonly [number, number];
      const last = first === version ? second : first;
      if (last < 0) continue;
      follows(last, version);
      // Each precedes the other, so there is no version order.
      if ((seen[version] as number) < wantedAt(last)) follows(version, last);
      for (let i = end - 1; i >= 0 && (seen[bySeen[i] as number] as number) >= wantedAt(last); i--) {
        const other = bySeen[i] as number;
        if (other !== last && other !== version) follows(other, version);
      }
    }
  }
}

function byCommits(relations: Relations, versions: Versions, order: readonly CommittedVersion[], add: Add): void {
  const named = namedVersions(relations, versions);
  const last = new Map<string, number>();
  for (const committed of order) {
    const version = named.get(nameOf(committed));
    if (version === undefined) continue;
    const key = keyText(committed.key);
    const before = last.get(key);
    if (before !== undefined) add(before, version, 'order', null);
    last.set(key, version);
  }
}

/** Identifies a version by key and value, so that versions in the history match those in a given order. */
export const nameOf = ({ key, value }: CommittedVersion): string => `${keyText(key)} ${canonical(value)}`;

/** Versions by `nameOf`. */
export function namedVersions(
  { accesses, columns, key, value }: Relations,
  { versionAt }: Versions,
): ReadonlyMap<string, number> {
  const named = new Map<string, number>();
  for (let access = 0; access < accesses; access++) {
    const [k, held] = [columns.keys[key[access] as number], columns.values[value[access] as number]];
    if ((versionAt[access] as number) >= 0)
      named.set(nameOf({ key: k ?? '', value: held ?? null }), versionAt[access] as number);
  }
  return named;
}

/** A cycle of assumed edges, or a single edge into an initial version; null if there is neither. */
export function assumedCycle({ writer }: Versions, assumed: readonly AssumedOrder[]): readonly AssumedOrder[] | null {
  const beforeInitial = assumed.find(({ after }) => (writer[after] as number) < 0);
  if (beforeInitial !== undefined) return [beforeInitial];
  const after = Map.groupBy(assumed, ({ before }) => before);
  const [cyclic] = cyclicComponents(writer.length, after.keys(), (version, i) => after.get(version)?.[i]?.after ?? -1);
  if (cyclic === undefined) return null;
  const start = cyclic[0] as number;
  const by = new Map<number, AssumedOrder>();
  const reached = [start];
  for (const version of reached) {
    for (const step of after.get(version) ?? []) {
      if (by.has(step.after)) continue;
      by.set(step.after, step);
      reached.push(step.after);
    }
  }
  const cycle: AssumedOrder[] = [];
  for (let step = by.get(start); step !== undefined; step = step.before === start ? undefined : by.get(step.before)) {
    cycle.push(step);
  }
  return cycle.reverse();
}

/** The transactions that wrote the two versions. */
export const writersOfBoth = ({ writer }: Versions, { before, after }: AssumedOrder): readonly number[] =>
  [before, after].map((version) => writer[version] as number).filter((node) => node >= 0);

// Formatting.

/** The phrase between the two operations that show the order of two versions. */
export const links: Readonly<Record<AssumedOrder['because'], string>> = {
  'sequential-keys': 'and after that',
  'linearizable-keys': 'and that was complete before',
  order: 'and after that, by the given version order,',
};

/** Why the assumption puts the two versions in this order. */
export function describeAssumed({ columns, row }: Relations, { because, shownBy }: AssumedOrder): string {
  if (shownBy === null) return 'the given version order says so';
  const [one, other] = shownBy.map((n) => describeOperation(columns, row[n] as number));
  return `${one ?? ''}, ${links[because]} ${other ?? ''}`;
}

/** One sentence for each assumption. `named` gives the versions of the history by `nameOf`. */
export function describeAssumptions(
  { keys = [], order = [] }: Assumptions,
  named: () => ReadonlyMap<string, unknown>,
): readonly string[] {
  const ofKeys = keys.map((name) => `${name}: ${keyAssumptions[name]}`);
  if (order.length === 0) return ofKeys;
  const versions = named();
  const known = order.filter((version) => versions.has(nameOf(version))).length;
  const given =
    known === 0
      ? 'nothing from the given version order, because it names no version of this history'
      : `the versions of each key follow the given version order, which lists ${known} of the ${versions.size} versions`;
  return [...ofKeys, given];
}
