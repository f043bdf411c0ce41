/** What the runs of a campaign have noticed besides failures: their checks, the situations that they covered, and warnings. */

import { situations, type Coverage, type Situation } from './coverage.ts';
import type { SkippedCheck } from '../../checkers/checks.ts';
import { sumOfChecks, type CheckTotal, type RunChecks } from './check-totals.ts';

/** The ids of the sites that a run has seen, and of those at which it has made a trial. */
export type SiteCoverage = Readonly<Record<'calls' | 'functions' | 'tried', readonly number[]>>;

/** Results may come from a file or a queue. Ids only guide the search, so malformed ones are ignored. */
export const siteIdsIn = (found: unknown): readonly number[] =>
  Array.isArray(found) ? found.filter((id): id is number => Number.isInteger(id)) : [];

export interface RunObservations {
  /** Absent if not recorded, as when the run broke. */
  readonly checks?: RunChecks;
  /** Present if the run had trials at sites. */
  readonly sites?: SiteCoverage;
  /** Present if the run had reactive faults. */
  readonly situations?: Coverage;
  /** How often each scenario, extra step and condition was played, with 0 for the other possible ones. */
  readonly plays?: Readonly<Record<string, number>>;
  /** The longest time for which a fault took a node out. Present for servers without a status. */
  readonly longestOutageMs?: number;
  /** The reads of single keys with which replicas were compared. Present for servers without a `replicaDigest`. */
  readonly replicaReads?: number;
  /** What the run's plan left out, to get past a known failure. */
  readonly avoided?: readonly string[];
  /** By checker. Absent if there are none. */
  readonly warnings?: Readonly<Record<string, string>>;
}

/** A checker's warning in the run with the lowest seed, and how many runs had one. */
export interface CampaignWarning {
  readonly warning: string;
  readonly seed: number;
  readonly count: number;
}

export interface CampaignObservations extends Pick<RunObservations, 'longestOutageMs' | 'replicaReads' | 'plays'> {
  /** Sorted by kind and name. Absent if no run has listed its checks. */
  readonly checks?: readonly CheckTotal[];
  /** The numbers of different sites; absent if no run had trials at sites. */
  readonly sites?: Readonly<Record<'calls' | 'functions', { readonly seen: number; readonly tried: number }>>;
  /** The sums over the runs that had reactive faults; absent if none had. */
  readonly situations?: Coverage;
  /** In how many runs each scenario, step or kind of fault was left out, to get past known failures. */
  readonly avoided?: Readonly<Record<string, number>>;
  readonly warnings?: readonly CampaignWarning[];
}

const sortedByName = (counts: ReadonlyMap<string, number>) =>
  Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));

/** The sum does not depend on the order of the runs. */
export function sumOfObservations(expectedChecks: readonly SkippedCheck[] = []) {
  const checks = sumOfChecks(expectedChecks);
  let longestOutageMs = 0;
  let replicaReads = 0;
  const names = Object.keys(situations) as Situation[];
  const times = new Map<Situation, number>();
  const avoided = new Map<string, number>();
  const plays = new Map<string, number>();
  const byChecker = new Map<string, CampaignWarning>();
  const sites = { calls: new Set<number>(), functions: new Set<number>(), tried: new Set<number>() };
  const countsOf = (seen: ReadonlySet<number>) => ({
    seen: seen.size,
    tried: [...seen].filter((id) => sites.tried.has(id)).length,
  });
  return {
    add(run: RunObservations & { readonly seed: number }): void {
      longestOutageMs = Math.max(longestOutageMs, run.longestOutageMs ?? 0);
      replicaReads += run.replicaReads ?? 0;
      checks.add(run.seed, run.checks);
      for (const name of run.avoided ?? []) avoided.set(name, (avoided.get(name) ?? 0) + 1);
      for (const [name, count] of Object.entries(run.plays ?? {}))
        if (Number.isInteger(count)) plays.set(name, (plays.get(name) ?? 0) + count);
      for (const part of ['calls', 'functions', 'tried'] as const)
        for (const id of siteIdsIn(run.sites?.[part])) sites[part].add(id);
      for (const name of names) {
        const more = run.situations?.[name];
        if (more !== undefined) times.set(name, (times.get(name) ?? 0) + more);
      }
      for (const [checker, warning] of Object.entries(run.warnings ?? {})) {
        const known = byChecker.get(checker);
        const first = known !== undefined && known.seed < run.seed ? known : { warning, seed: run.seed };
        byChecker.set(checker, { ...first, count: (known?.count ?? 0) + 1 });
      }
    },
    all(): CampaignObservations {
      const sums = names.filter((name) => times.has(name)).map((name) => [name, times.get(name)]);
      const warnings = [...byChecker.keys()].sort().flatMap((checker) => byChecker.get(checker) ?? []);
      return {
        ...checks.all(),
        ...(avoided.size > 0 && { avoided: sortedByName(avoided) }),
        ...(plays.size > 0 && { plays: sortedByName(plays) }),
        ...(longestOutageMs > 0 && { longestOutageMs }),
        ...(replicaReads > 0 && { replicaReads }),
        ...(sums.length === 0 ? {} : { situations: Object.fromEntries(sums) as Coverage }),
        ...(sites.calls.size + sites.functions.size === 0
          ? {}
          : { sites: { calls: countsOf(sites.calls), functions: countsOf(sites.functions) } }),
        ...(warnings.length === 0 ? {} : { warnings }),
      };
    },
  };
}
