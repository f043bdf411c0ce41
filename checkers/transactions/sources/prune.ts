/**
 * Derives, before any search, what follows for serializability and snapshot isolation from the known edges (Cobra, OSDI
 * 2020; Cai et al., "Fast verification of strong database isolation", 2025). A version can't be a read's source if it
 * follows the read, or if another version lies between them. Once a read has one candidate left, the versions before
 * the read precede the source, and those after the source follow the read. That is repeated until little is new.
 */

import { firstWhere } from '../../../src/core/arrays.ts';
import { clocksOf, type Clocks } from './clocks.ts';
import { cycleAfter, sorted, type Edges, type Events } from './precedence.ts';
import { ALWAYS, type Problem } from './problem.ts';
import type { Rules } from './rules.ts';

export type Pruned =
  | { readonly kind: 'edges'; readonly edges: Edges; candidates(read: number): readonly number[] }
  /** There is no valid order. The contradiction showed at these transactions, but may need others. */
  | { readonly kind: 'none'; readonly near: readonly number[] }
  | { readonly kind: 'stopped' };

/** Pruning ends when a round adds fewer edges than this for each event. */
const newsMin = 0.0005;

/** `accepts` may be stricter than that of the problem. */
export function prune(
  problem: Problem,
  rules: Rules,
  events: Events,
  given: Edges,
  accepts: (read: number, version: number) => boolean,
  stop: () => boolean,
): Pruned {
  const { read, version } = problem;
  const { starts, commits } = events;
  const clocks = clocksOf(problem, rules, events);
  const { reaches } = clocks;
  const { commitOf, keys, isBefore, latest, candidates } = candidateFinder(problem, events, clocks, accepts);

  let edges = given;
  const add = (from: number, to: number): void => {
    if (reaches(from, to)) return;
    edges.from.push(from);
    edges.to.push(to);
  };
  /** Returns whether all versions of the key are ordered against the source, so that nothing more can follow. */
  const addForSource = (r: number, source: number): boolean => {
    const [t, writer] = [read.reader[r] as number, version.writer[source] as number];
    if (writer >= 0 && clocks.chainOf(commits(writer)) < 0) return false;
    if (writer >= 0) {
      add(commits(writer), starts(t));
      for (const other of latest) if (other !== source) add(commitOf[other] as number, starts(writer));
    }
    let isSettled = true;
    for (const chain of keys[read.key[r] as number]?.chains ?? []) {
      const isLater = (i: number): boolean =>
        chain[i] !== source && isBefore(source, commitOf[chain[i] as number] as number);
      const at = writer < 0 ? 0 : firstWhere(0, chain.length, isLater);
      if (at < chain.length && version.writer[chain[at] as number] !== t)
        add(starts(t), commitOf[chain[at] as number] as number);
      if (at > 0 && !isBefore(chain[at - 1] as number, commits(writer))) isSettled = false;
    }
    return isSettled;
  };
  /** Of two writers of a key, the one that starts before the other commits has to commit before the other starts. */
  const addForWriters = (chains: readonly (readonly number[])[]): void => {
    const startOf = (v: number): number => starts(version.writer[v] as number);
    for (const own of chains) {
      for (const v of own) {
        for (const chain of chains) {
          if (chain === own) continue;
          const end = firstWhere(0, chain.length, (i) => !reaches(startOf(chain[i] as number), commitOf[v] as number));
          if (end > 0) add(commitOf[chain[end - 1] as number] as number, startOf(v));
        }
      }
    }
  };
  const isSettled = new Uint8Array(read.key.length);
  for (let news = Infinity; ;) {
    const order = sorted(events, edges);
    if (order.length < events.count)
      return { kind: 'none', near: cycleAfter(events, edges, order).map(events.transactionOf) };
    edges = clocks.update(order, edges);
    if (news <= newsMin * events.count) return { kind: 'edges', edges, candidates };
    const before = edges.from.length;
    for (let r = 0; r < read.key.length; r++) {
      if (r % 4096 === 0 && stop()) return { kind: 'stopped' };
      if (read.guard[r] !== ALWAYS || isSettled[r] === 1) continue;
      const [source, other] = candidates(r, 2);
      if (source === undefined)
        return { kind: 'none', near: [read.reader[r] as number, ...latest.map((v) => version.writer[v] as number)] };
      if (other === undefined && addForSource(r, source)) isSettled[r] = 1;
    }
    if (rules.sees === 'snapshot') for (const { chains } of keys) addForWriters(chains);
    news = edges.from.length - before;
  }
}

/** Groups the versions of each key by chain, to find the candidates that the current clocks leave for a read. */
function candidateFinder(
  problem: Problem,
  { starts, commits }: Events,
  clocks: Clocks,
  accepts: (read: number, version: number) => boolean,
) {
  const { read, version } = problem;
  const { reaches } = clocks;
  const commitOf = Int32Array.from(version.writer, (t) => (t < 0 ? -1 : commits(t)));
  const keys = problem.versionsOf.map((versions) => {
    const isSure = (v: number): boolean => version.guard[v] === ALWAYS && clocks.chainOf(commitOf[v] as number) >= 0;
    const chains = Map.groupBy(versions.slice(1).filter(isSure), (v) => clocks.chainOf(commitOf[v] as number));
    return { chains: [...chains.values()], unchained: versions.slice(1).filter((v) => !isSure(v)) };
  });
  const isBefore = (v: number, event: number): boolean => reaches(commitOf[v] as number, event);
  /** The versions of the key that are last on their chain before the read of the last call of `candidates`. */
  const latest: number[] = [];
  const isReplaced = (v: number): boolean =>
    latest.some((other) => other !== v && isBefore(v, commitOf[other] as number));
  const candidates = (r: number, most = Infinity): readonly number[] => {
    const [t, key] = [read.reader[r] as number, read.key[r] as number];
    const { chains, unchained } = keys[key] as (typeof keys)[number];
    const start = starts(t);
    const found: number[] = [];
    const consider = (v: number): void => {
      if (version.writer[v] !== t && accepts(r, v) && !isReplaced(v)) found.push(v);
    };
    latest.length = 0;
    const firsts = chains.map((chain) => {
      const end = firstWhere(
        0,
        chain.length,
        (i) => commitOf[chain[i] as number] === start || !isBefore(chain[i] as number, start),
      );
      if (end > 0) latest.push(chain[end - 1] as number);
      return Math.max(0, end - 1);
    });
    if (latest.length === 0 && accepts(r, key)) found.push(key);
    const accepted = problem.accepted(r);
    if (accepted.length <= chains.length + unchained.length) {
      for (const v of accepted)
        if (found.length < most && v !== key && !reaches(start, commitOf[v] as number)) consider(v);
      return found;
    }
    chains.forEach((chain, c) => {
      for (let i = firsts[c] as number; i < chain.length && found.length < most; i++) {
        if (reaches(start, commitOf[chain[i] as number] as number)) break;
        consider(chain[i] as number);
      }
    });
    for (const v of unchained) if (found.length < most && !reaches(start, commitOf[v] as number)) consider(v);
    return found;
  };

  return { commitOf, keys, isBefore, latest, candidates };
}
