/**
 * Replays the solver's order for the levels at which a read may be stale. The order gives each key its version order,
 * and a read must not miss a later version of a transaction that is visible to it (`Sees`). Each missed version becomes
 * a clause: the version precedes the source, or one of the reasons why it is visible does not hold.
 *
 * A read that no clause mentions yet gets its source here: at first the one that real time suggests, and then a later
 * one if that is needed.
 */

import { firstWhere } from '../../../src/core/arrays.ts';
import type { OrderSolver } from './order-solver.ts';
import type { Events } from './precedence.ts';
import type { Problem } from './problem.ts';
import type { Rules } from './rules.ts';
import type { SourceChoices } from './source-choices.ts';
import { visibility, type Replayed } from './visibility.ts';

/** Returns a function that replays the current order, and says whether it is valid. It is not if `stop` ends it. */
export function visibilityReplay(
  problem: Problem,
  rules: Rules,
  events: Events,
  solver: OrderSolver,
  choices: SourceChoices,
  accepts: (read: number, version: number) => boolean,
  stop: (work: number) => boolean,
): () => boolean {
  const { read, version, readStart, versionStart } = problem;
  const { isOn, isChosen, sourceOf, unlessOn, unlessSource } = choices;
  const replayed: Replayed = {
    installed: problem.keys.map((_, key) => [key]),
    index: new Int32Array(version.key.length),
    source: new Int32Array(read.key.length).fill(-1),
  };
  const { installed, index, source } = replayed;
  const visible = visibility(problem, rules, events, replayed);
  const isInstalled = (v: number): boolean => (index[v] ?? -1) >= 0;
  const versionsFor = (r: number): readonly number[] => installed[read.key[r] as number] as readonly number[];
  const { acceptedFrom, guess } = sourceGuesses(problem, versionsFor, accepts);
  /** Sets the source of a read. Returns false if it has none that precedes it. */
  const resolve = (r: number): boolean => {
    let v = -1;
    if (isOn(read.guard[r] as number)) {
      if (!isChosen(r)) v = isInstalled(source[r] as number) ? (source[r] as number) : guess(r);
      if (v < 0) v = sourceOf(r);
      if (!isInstalled(v)) {
        source[r] = -1;
        return false;
      }
    }
    source[r] = v;
    return true;
  };
  let work = 0;
  /** The last version that is visible to the read and later than its source, or -1. */
  const missedBy = (r: number): number => {
    if (rules.sees === 'committed') return -1;
    const versions = versionsFor(r);
    const end = index[source[r] as number] ?? versions.length;
    for (let i = versions.length - 1; i > end; i--, work++)
      if (visible.sees(r, versions[i] as number)) return versions[i] as number;
    return -1;
  };
  const forbid = (r: number, missed: number): void => {
    const { reads, overwrites } = visible.why(r, missed);
    const [from, other] = [version.writer[source[r] as number] as number, version.writer[missed] as number];
    const literals = [...unlessOn(version.guard[missed] as number), ...(from < 0 ? [] : [solver.before(other, from)])];
    for (const each of [r, ...reads]) literals.push(...unlessSource(each, sourceOf(each, source[each])));
    for (const [a, b] of overwrites) {
      literals.push(solver.before(version.writer[b] as number, version.writer[a] as number));
      literals.push(...unlessOn(version.guard[a] as number), ...unlessOn(version.guard[b] as number));
    }
    solver.require(literals, [r, ...reads, ~missed, ...overwrites.flat().map((v) => ~v)]);
  };
  const checkReads = (t: number): boolean => {
    const [first, end] = [readStart[t] as number, readStart[t + 1] as number];
    let isValid = true;
    for (let r = first; r < end; r++) if (!resolve(r)) isValid = false;
    for (;;) {
      visible.enter(t);
      const wrong: (readonly [read: number, missed: number, later: number])[] = [];
      for (let r = first; r < end; r++) {
        const missed = missedBy(r);
        if (missed >= 0) wrong.push([r, missed, isChosen(r) ? -1 : acceptedFrom(r, index[missed] as number)]);
      }
      if (wrong.every(([, , later]) => later < 0)) {
        for (const [r, missed] of wrong) forbid(r, missed);
        return isValid && wrong.length === 0;
      }
      for (const [r, , later] of wrong) if (later >= 0) source[r] = later;
    }
  };

  return () => {
    let isValid = true;
    for (const versions of installed) versions.length = 1;
    index.fill(-1).fill(0, 0, installed.length);
    for (const event of solver.order()) {
      const t = events.transactionOf(event);
      if (t < 0) continue;
      visible.setWrites(t, (v) => isOn(version.guard[v] as number));
      if (!checkReads(t)) isValid = false;
      for (let v = versionStart[t] as number; v < (versionStart[t + 1] as number); v++) {
        if (isOn(version.guard[v] as number)) index[v] = (installed[version.key[v] as number] as number[]).push(v) - 1;
      }
      if (stop(work)) return false;
      work = 0;
    }
    return isValid;
  };
}

/** `versionsFor` returns the versions of a read's key that are installed so far. */
function sourceGuesses(
  { read, version, transactions }: Problem,
  versionsFor: (read: number) => readonly number[],
  accepts: (read: number, version: number) => boolean,
) {
  /** The first version from index `from` on that the read accepts, or -1. */
  const acceptedFrom = (r: number, from: number): number => {
    const versions = versionsFor(r);
    for (let i = from; i < versions.length; i++) if (accepts(r, versions[i] as number)) return versions[i] as number;
    return -1;
  };
  /** The accepted version that is nearest to the last one which was complete before the read began, or -1. */
  const guess = (r: number): number => {
    const versions = versionsFor(r);
    const { invoked = 0 } = transactions[read.reader[r] as number] ?? {};
    const isLate = (i: number): boolean =>
      (transactions[version.writer[versions[i] as number] as number]?.completed ?? 0) > invoked;
    const from = Math.max(0, firstWhere(0, versions.length, isLate) - 1);
    const later = acceptedFrom(r, from);
    return later >= 0 ? later : (versions.findLast((v) => accepts(r, v)) ?? -1);
  };
  return { acceptedFrom, guess };
}
