/**
 * Read-after-write consistency of registers, as quorum stores and object stores guarantee it. A read returns the value of
 * a write that began before the read ended, and that was not overwritten: no other write began after it was acknowledged,
 * and was itself acknowledged before the read began. Unlike with linearizability, reads need not agree with each other.
 * One pass in the order of the history decides this, also if values repeat.
 */

import { outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { andMoreViolations } from '../../src/history/format.ts';
import { accessesOf, initialOf, type Accesses } from '../dependencies/accesses.ts';
import { operationSentence } from '../dependencies/describe.ts';
import { distinctFindings, listedFindings, type Finding } from '../finding.ts';
import type { Init } from '../models/init.ts';
import type { Verdict } from '../verdict.ts';
import { clientGroups, guessedTicks, knownPositions, type Positions } from '../../src/history/ties.ts';

export interface ReadAfterWriteVerdict extends Verdict {
  readonly findings: readonly Finding[];
}

/** A read or write. `start` and `end` are positions in the history; a write of unknown outcome never ends. */
interface Access {
  readonly row: number;
  readonly isWrite: boolean;
  readonly key: number;
  readonly value: number;
  readonly start: number;
  readonly end: number;
}

const findingsMax = 20;

export function checkReadAfterWrite(columns: HistoryColumns, init: Init = null): ReadAfterWriteVerdict {
  const accesses = accessesOf(columns, init);
  if ('kind' in accesses) {
    const reason = `read-after-write is checked only for registers, and operation ${columns.invoked[accesses.row] ?? '?'} is no read, write, delete or cas of [from, to]`;
    return { valid: 'unknown', reason, findings: [] };
  }
  const findingsAt = (positions: Positions): readonly Finding[] =>
    [...Map.groupBy(possibleAccesses(accesses, positions), ({ key }) => key)].flatMap(([key, ofKey]) =>
      wrongReads(columns, ofKey, initialOf(accesses.initial, key)),
    );
  let found = findingsAt(columns);
  if (found.length > 0 && columns.concurrentTies === true) {
    const ticks = [...guessedTicks(columns)];
    found = distinctFindings(
      clientGroups(columns, ticks).map((group) => findingsAt(knownPositions(columns, ticks, group))),
    );
  }
  const findings = found.toSorted((a, b) => a.operation - b.operation);
  const [first] = findings;
  if (first === undefined) return { valid: true, findings };
  const reason = `${first.reason}${andMoreViolations(findings.length)}`;
  return { valid: false, reason, findings: listedFindings(findings, findingsMax) };
}

/** The successful reads, and the writes that may have happened. */
function* possibleAccesses({ columns, nodes, ...accesses }: Accesses, positions: Positions): Generator<Access> {
  for (let node = 0; node < nodes; node++) {
    const row = accesses.row[node] as number;
    if (columns.outcome[row] === outcomes.fail) continue;
    const isOk = columns.outcome[row] === outcomes.ok;
    const start = positions.invoked[row] as number;
    const end = isOk ? (positions.completed[row] as number) : Infinity;
    for (let i = accesses.start[node] as number; i < (accesses.start[node + 1] as number); i++) {
      const isWrite = accesses.isWrite[i] === 1;
      if (isWrite || isOk)
        yield { row, isWrite, key: accesses.key[i] as number, value: accesses.value[i] as number, start, end };
    }
  }
}

function wrongReads(columns: HistoryColumns, accesses: readonly Access[], initial: number): readonly Finding[] {
  const events = accesses
    .flatMap((access) => [access.start, access.end].filter(Number.isFinite).map((at) => ({ at, access })))
    .sort((a, b) => a.at - b.at);
  /** By value: of its writes that have begun, the one that ends last. */
  const sources = new Map<number, Access>();
  /** Of the acknowledged writes, the one that began last. */
  let newest: Access | undefined;
  const newestBefore = new Map<Access, Access | undefined>();
  const findings: Finding[] = [];
  const indexOf = ({ row }: Access): number => columns.invoked[row] as number;
  for (const { at, access } of events) {
    const { isWrite, value, start, end } = access;
    const source = sources.get(value);
    const sourceEnd = source?.end ?? -1;
    if (isWrite) {
      if (at === start && end > sourceEnd) sources.set(value, access);
      if (at === end && start > (newest?.start ?? -1)) newest = access;
    } else if (at === start) newestBefore.set(access, newest);
    else if (source === undefined && value !== initial) {
      const reason = `${operationSentence(columns, access.row)}, a value that nobody had written`;
      findings.push({ kind: 'unexpected', reason, operation: indexOf(access), others: [] });
    } else {
      const missed = newestBefore.get(access);
      if (missed === undefined || missed.start < sourceEnd) continue;
      const reason = `${operationSentence(columns, access.row)}, but a newer write was acknowledged before that read began: ${operationSentence(columns, missed.row)}`;
      const others = (source === undefined ? [missed] : [source, missed]).map(indexOf);
      findings.push({ kind: 'stale-read', reason, operation: indexOf(access), others });
    }
  }
  return findings;
}
