/**
 * The checker for multi-master stores, where a write replaces exactly the values that its client had read. A read at a
 * node must return every write that the node has acknowledged or a write that replaced it, directly or through others.
 * It must not return a value replaced by another that it returns, or by a write that the node has acknowledged.
 *
 * If reads return a single value instead of a list, the store keeps only one of several concurrent writes. The others
 * are counted as lost.
 */

import { inOrder, verdictOn, type DataVerdict, type Finding } from '../../../checkers/data/data-checker.ts';
import { passIfAny, type DescribedChecker } from '../../../checkers/verdict.ts';
import { canonical, isList, formatValue } from '../../core/json.ts';
import type { History, Json } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { count, number } from '../../history/format.ts';

export interface SiblingsVerdict extends Omit<DataVerdict, 'counts'> {
  readonly writes: number;
  /** Acknowledged writes that disappeared without being replaced. */
  readonly lost: number;
}

export interface Write {
  readonly operation: Pair;
  /** As `canonical` writes it. */
  readonly value: string;
  /** What its client had read last. */
  readonly over: ReadonlySet<string>;
}

export function siblings(): DescribedChecker<SiblingsVerdict> {
  return {
    name: 'siblings',
    description: 'values that vanish without being replaced, or reappear after being replaced',
    check,
    summary: ({ writes, lost }) =>
      lost === 0
        ? `${count(writes, 'write')} replaced what their clients had read, and nothing else.`
        : `${count(writes, 'write')} were acknowledged, and ${number(lost)} of them are lost: concurrent writes won over them.`,
  };
}

function check(history: History): SiblingsVerdict {
  const byKey = Map.groupBy(pairs(history), ({ invocation }) => invocation.key ?? '');
  const all = [...byKey].map(([key, operations]) => examined(key, operations));
  const findings = inOrder(
    all.flatMap((one) => one.findings),
    history,
  );
  const writes = all.reduce((sum, one) => sum + one.writes, 0);
  const lost = all.reduce((sum, one) => sum + one.lost, 0);
  const reads = history.filter(({ f, type }) => f === 'read' && type === 'ok').length;
  return verdictOn(findings, passIfAny(reads, 'read', 'no read succeeded'), { writes, lost });
}

/** The values that a read returned, in canonical form. */
export const textsOf = (value: Json): readonly string[] =>
  isList(value) ? value.map(canonical) : value === null ? [] : [canonical(value)];

export interface Versions {
  /** Successful reads. */
  readonly reads: readonly Pair[];
  /** Writes that were acknowledged, or whose value was read. */
  readonly writes: readonly Write[];
  /** By value: the writes whose clients had read it. */
  readonly replacing: ReadonlyMap<string, readonly Write[]>;
}

/** Collects the versions from the operations on one key. */
export function versionsOf(operations: readonly Pair[]): Versions {
  const reads = operations.filter(({ invocation, completion }) => invocation.f === 'read' && completion?.type === 'ok');
  const seen = new Set(reads.flatMap(({ completion }) => textsOf(completion?.value ?? null)));
  const writes = writesOf(operations).filter(
    ({ operation, value }) => operation.completion?.type === 'ok' || seen.has(value),
  );
  const replacing = new Map<string, Write[]>();
  for (const write of writes) {
    for (const value of write.over) replacing.set(value, [...(replacing.get(value) ?? []), write]);
  }
  return { reads, writes, replacing };
}

function examined(key: string, operations: readonly Pair[]): Pick<SiblingsVerdict, 'writes' | 'lost' | 'findings'> {
  const { reads, writes, replacing } = versionsOf(operations);
  const findings = reads.flatMap((read) => wrongIn(read, key, writes, replacing));
  const acknowledged = writes.filter(({ operation }) => operation.completion?.type === 'ok');
  const lost = acknowledged.filter(isGone({ reads, replacing }));
  return { writes: acknowledged.length, lost: lost.length, findings };
}

/** Returns a test for writes that are missing at the end, although no client that had read them replaced them. */
export function isGone({ reads, replacing }: Pick<Versions, 'reads' | 'replacing'>): (write: Write) => boolean {
  const last = new Set(textsOf(reads.at(-1)?.completion?.value ?? null));
  return ({ value }) => !last.has(value) && !replacing.has(value);
}

function writesOf(operations: readonly Pair[]): readonly Write[] {
  const known = new Map<Json, ReadonlySet<string>>();
  const events = operations.flatMap((operation) =>
    operation.invocation.f === 'write'
      ? { at: operation.invocation.index, operation }
      : operation.completion?.type === 'ok'
        ? { at: operation.completion.index, operation }
        : [],
  );
  return events
    .sort((a, b) => a.at - b.at)
    .flatMap(({ operation }): readonly Write[] => {
      const { invocation, completion } = operation;
      if (invocation.f === 'read') {
        known.set(invocation.process, new Set(textsOf(completion?.value ?? null)));
        return [];
      }
      return [{ operation, value: canonical(invocation.value), over: known.get(invocation.process) ?? new Set() }];
    });
}

/** The values that the `latest` writes have replaced, directly or through others, each with the write that did so directly. */
function replacedBy(latest: readonly Write[], writes: readonly Write[]): ReadonlyMap<string, Write> {
  const replaced = new Map<string, Write>();
  const roots = new Set(latest);
  // A write replaces only earlier ones.
  for (const write of writes.toReversed())
    if (roots.has(write) || replaced.has(write.value)) for (const value of write.over) replaced.set(value, write);
  return replaced;
}

/** Finds the violations in one read. */
function wrongIn(
  { invocation, completion }: Pair,
  key: string,
  writes: readonly Write[],
  replacing: ReadonlyMap<string, readonly Write[]>,
): readonly Finding[] {
  if (completion === null) return [];
  const values = textsOf(completion.value);
  const answer = `process ${invocation.process} read ${formatValue(completion.value)} under ${key}`;
  const node = completion.node ?? invocation.node;
  const finding = (kind: string, reason: string, others: readonly Write[]): Finding => ({
    kind,
    reason: `${answer}, ${reason}`,
    operation: invocation.index,
    others: others.map(({ operation }) => operation.invocation.index),
  });
  /** Whether this node acknowledged the write before the read was invoked. */
  const isThere = ({ operation }: Write): boolean =>
    operation.completion?.type === 'ok' &&
    operation.completion.node === node &&
    operation.completion.index < invocation.index;

  const replaced = replacedBy(
    writes.filter(({ value }) => values.includes(value)),
    writes,
  );
  // A store with a single value may let an older write win.
  const outdated = isList(completion.value)
    ? new Map([...replaced, ...replacedBy(writes.filter(isThere), writes)])
    : null;

  const found: Finding[] = [];
  const twice = values.find((value, i) => values.indexOf(value) < i);
  if (twice !== undefined) found.push(finding('twice', `where ${twice} was written once`, []));
  for (const value of values) {
    const write = writes.find((one) => one.value === value);
    if (write === undefined || write.operation.invocation.index > completion.index) {
      found.push(finding('from-nowhere', `and no client had written ${value}`, []));
      continue;
    }
    if (write.operation.completion?.type === 'fail')
      found.push(finding('from-nowhere', `though the write of ${value} had failed`, [write]));
    const later = replacing.get(value)?.find(isThere) ?? outdated?.get(value);
    if (later !== undefined) {
      const who = `process ${later.operation.invocation.process}`;
      found.push(
        finding('came-back', `though ${who} had read ${value} and replaced it by ${later.value}`, [write, later]),
      );
    }
  }
  if (!isList(completion.value)) return found;
  const gone = writes.find((write) => isThere(write) && !values.includes(write.value) && !replaced.has(write.value));
  if (gone !== undefined) {
    const others = replacing.has(gone.value) ? 'none of these values' : 'no write';
    found.push(finding('lost', `without ${gone.value}, which ${node} had acknowledged and ${others} replaced`, [gone]));
  }
  return found;
}
