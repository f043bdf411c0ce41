/**
 * The finality checker: a transfer with enough confirmations is never reverted, and is the same on all nodes
 * (persistence: Garay, Kiayias and Leonardos, "The Bitcoin backbone protocol", 2015). So of any two such reads of a
 * key, one must be a prefix of the other.
 *
 * The guarantee is probabilistic, and depends on the share of the power that was cut off (`bound.ts`, `apart.ts`). A
 * contradiction that was likely under those faults violates nothing, and finality then counts as not checked.
 *
 * Confirmations also take time. If a read shows more of them than could have been mined since the transfer was
 * submitted, either the node did not wait or blocks come too fast to mean anything.
 */

import { findingOf, inOrder, verdictOn, type DataVerdict } from '../../../checkers/data/data-checker.ts';
import type { Finding } from '../../../checkers/finding.ts';
import { passOn, notChecked, type DescribedChecker } from '../../../checkers/verdict.ts';
import { canonical, formatValue } from '../../core/json.ts';
import type { History, Json } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { count, duration, number } from '../../history/format.ts';
import { chainShapes, readIn, type Read, type Transfer } from './answers.ts';
import { apartIn, type Apart } from './apart.ts';
import { areEnough, areTooMany, probabilityAgainst, lossMost } from './bound.ts';
import { CallReader } from '../../../checkers/data/call-reader.ts';

export interface FinalityVerdict extends Omit<DataVerdict, 'counts'> {
  /** Non-empty reads with enough confirmations. */
  readonly reads: number;
  /** Reads with fewer confirmations, by their number: how many there were, and how many were reverted. */
  readonly early: Readonly<Record<string, { readonly reads: number; readonly takenBack: number }>>;
  /** The bound for the first contradiction that the faults made likely. */
  readonly bound?: Apart & { readonly chance: number };
}

export function finality(): DescribedChecker<FinalityVerdict> {
  return {
    name: 'finality',
    description: 'transfers that had enough confirmations and were reverted',
    check,
    summary({ reads, early }) {
      const some = Object.entries(early).map(
        ([confirmations, { reads: all, takenBack }]) =>
          `${number(takenBack)} of ${number(all)} with ${confirmations === '0' ? 'none' : confirmations}`,
      );
      const others = some.length === 0 ? '' : `; reverted were ${some.join(', ')}`;
      return `${count(reads, 'read')} with enough confirmations ${reads === 1 ? 'was' : 'were'} never reverted${others}.`;
    },
  };
}

/** Of the reads with the same result, the one with the strongest guarantee. */
interface Shown {
  readonly read: Read;
  readonly apart: Apart;
  readonly chance: number;
}

/** Reports a read whose last transfer can't have that many confirmations yet. */
function tooSoon(
  { pair, node, transfers, confirmations, blockMs }: Read,
  submitted: ReadonlyMap<Json, Pair>,
): readonly Finding[] {
  const id = transfers.at(-1) ?? null;
  const asking = submitted.get(id);
  if (asking === undefined) return [];
  const ns = (pair.completion ?? pair.invocation).time - asking.invocation.time;
  if (!areTooMany(confirmations + 1, ns / 1e6, blockMs)) return [];
  const blocks = `${count(confirmations + 1, 'block')} take ${duration((confirmations + 1) * blockMs * 1e6)}`;
  const reason = `${node} showed transfer ${formatValue(id)} with ${count(confirmations, 'confirmation')} ${duration(ns)} after it was submitted, and ${blocks}`;
  return [findingOf('too-soon', reason, pair, asking)];
}

const isBeginning = (one: readonly Json[], other: readonly Json[]): boolean =>
  one.every((transfer, i) => transfer === other[i]);
const disagree = (one: Read, other: Read): boolean =>
  !isBeginning(one.transfers, other.transfers) && !isBeginning(other.transfers, one.transfers);

const timeOf = ({ pair }: Read): number => (pair.completion ?? pair.invocation).time;

/**
 * Since when the read's node had been on this branch, if it later abandoned it. For a branch that it never abandoned,
 * the time of the read.
 */
function shownSince(read: Read, ofKey: readonly Read[]): number {
  const own = ofKey.filter(({ node }) => node === read.node);
  const at = own.indexOf(read);
  if (!own.slice(at).some((later) => disagree(later, read))) return timeOf(read);
  const other = own.slice(0, at).findLastIndex((before) => disagree(before, read));
  return timeOf(own[other + 1] ?? read);
}

function check(history: History): FinalityVerdict {
  const apart = apartIn(history);
  const promiseOf = (read: Read, ofKey: readonly Read[]): Shown => {
    const { node, confirmations } = read;
    const found = apart(node, { atNs: timeOf(read), sinceNs: shownSince(read, ofKey) }, read);
    return { read, apart: found, chance: probabilityAgainst(confirmations, found.hostile, found.share, found.found) };
  };
  const reader = new CallReader({ shapes: chainShapes }, {}, true);
  const all = reader.readAll(pairs(history));
  if (reader.objection !== undefined)
    return verdictOn([], { valid: 'unknown', ...reader.objection }, { reads: 0, early: {} });
  const submitted = new Map<Json, Pair>(
    all.flatMap((pair) => {
      const { f, value } = pair.invocation;
      return f === 'transfer' ? [[(value as Transfer).id, pair]] : [];
    }),
  );
  const byKey = Map.groupBy(
    all.flatMap((pair) => readIn(pair) ?? []),
    ({ pair }) => pair.invocation.key ?? '',
  );
  const findings: Finding[] = [];
  const expected: { readonly reason: string; readonly bound: Shown }[] = [];
  const early = new Map<number, { reads: number; takenBack: number }>();
  let reads = 0;
  for (const [key, ofKey] of byKey) {
    const sure = ofKey.filter(({ confirmations, transfers }) => areEnough(confirmations) && transfers.length > 0);
    reads += sure.length;
    findings.push(...sure.flatMap((read) => tooSoon(read, submitted)));
    const different = [...Map.groupBy(sure, ({ transfers }) => canonical(transfers)).values()];
    const best = (alike: readonly Read[]): Shown =>
      alike.map((read) => promiseOf(read, ofKey)).reduce((one, other) => (other.chance < one.chance ? other : one));
    for (const [i, alike] of different.entries()) {
      const [read] = alike;
      const before = different.slice(0, i).find(([other]) => read && other && disagree(other, read));
      if (before === undefined) continue;
      const [one, other] = [best(alike), best(before)];
      const reason = `${key}: ${toText(one.read, other.read)}`;
      const worse = one.chance < other.chance ? other : one;
      if (worse.chance >= lossMost) expected.push({ reason, bound: worse });
      else findings.push(findingOf('taken-back', reason, one.read.pair, other.read.pair));
    }
    const last = ofKey.at(-1);
    for (const read of ofKey) {
      if (last === undefined || areEnough(read.confirmations) || read.transfers.length === 0) continue;
      const counted = early.getOrInsertComputed(read.confirmations, () => ({ reads: 0, takenBack: 0 }));
      counted.reads++;
      if (disagree(read, last)) counted.takenBack++;
    }
  }
  const evidence = { reads, early: Object.fromEntries(early) };
  const [beyond] = expected;
  if (reads === 0) return verdictOn([], notChecked('no read showed a transfer with enough confirmations'), evidence);
  if (beyond === undefined || findings.length > 0)
    return verdictOn(inOrder(findings, history), passOn(reads, 'read'), evidence);
  const { apart: bound, chance } = beyond.bound;
  const reason = `${beyond.reason}; ${describeBound(beyond.bound)}`;
  const advice =
    'Ask for more confirmations, or use shorter network faults: then such a read is guaranteed to be final.';
  return verdictOn([], { ...notChecked(reason), advice }, { ...evidence, bound: { ...bound, chance } });
}

/** Describes the first difference between two reads. */
function toText(one: Read, other: Read): string {
  const at = one.transfers.findIndex((transfer, i) => transfer !== other.transfers[i]);
  const [here, there] = [one, other].map(({ node, confirmations, transfers }) => {
    return `${node} showed transfer ${formatValue(transfers[at] ?? null)} with ${count(confirmations, 'confirmation')}`;
  });
  return `${here ?? ''} at position ${at + 1}, where ${there ?? ''}`;
}

function describeBound({ read, apart: { hostile, share, found }, chance }: Shown): string {
  const percent = (part: number): string => `${Math.round(part * 100)} % of the mining power`;
  const causes = [
    ...(hostile > 0 ? [`${percent(hostile)} was hostile`] : []),
    ...(share > 0 || hostile === 0
      ? [`${percent(share)} was cut off from ${read.node}, for about ${found.toFixed(1)} blocks`]
      : []),
  ];
  return `that is beyond the bound: ${causes.join(', ')}, and then ${count(read.confirmations, 'confirmation')} are reverted with probability ${chance.toPrecision(2)}, not below ${lossMost}`;
}
