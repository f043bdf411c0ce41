/**
 * Cluster membership over time, from the probe `members`. `n1 n2 n3 (n4)` is three voters and a learner; `n1 n2 → n2
 * n3` is a joint configuration, in which both sides vote. While nodes disagree, the leader's view counts.
 */

import { isLeading, termProbes } from '../../../src/core/roles.ts';
import type { TraceRecord } from '../../../src/store/run.ts';

export type Standing = 'voter' | 'learner' | 'outside';

export interface StandingPeriod {
  readonly standing: Standing;
  readonly fromNs: number;
  readonly toNs: number;
}

/** A node's latest probe values; `members` is null if it has reported none since it started. */
interface NodeReport {
  members: string | null;
  term: number;
  leads: boolean;
}

/**
 * The successive values of `members`, according to the leader of the latest term, or to the last reporting node in a
 * leaderless system.
 */
function membersOverTime(
  trace: readonly TraceRecord[],
): readonly { readonly atNs: number; readonly members: string | null }[] {
  const hasLeaders = trace.some(({ kind, name, detail }) => kind === 'probe' && name === 'role' && isLeading(detail));
  const nodes = new Map<string, NodeReport>();
  const found: { readonly atNs: number; readonly members: string | null }[] = [];
  for (const { node, time, kind, name, detail = null } of trace.toSorted((a, b) => a.time - b.time)) {
    const report = nodes.getOrInsertComputed(node, () => ({ members: null, term: -1, leads: false }));
    if (kind === 'exit' || kind === 'crash') Object.assign(report, { members: null, leads: false });
    if (kind !== 'probe') continue;
    if (name === 'role') report.leads = isLeading(detail);
    else if (termProbes.has(name) && typeof detail === 'number') report.term = detail;
    else if (name === 'members' && typeof detail === 'string') report.members = detail;
    else continue;
    const [first] = [...nodes.values()].filter(({ leads }) => leads).sort((a, b) => b.term - a.term);
    const speaker = hasLeaders ? first : report;
    if (speaker !== undefined && speaker.members !== (found.at(-1)?.members ?? null))
      found.push({ atNs: time, members: speaker.members });
  }
  return found;
}

/** All nodes are voters until a probe says otherwise. */
function standingOf(node: string, members: string | null): Standing {
  if (members === null) return 'voter';
  const [, learners = ''] = /\(([^)]*)\)/.exec(members) ?? [];
  if (learners.split(' ').includes(node)) return 'learner';
  return members.replace(`(${learners})`, '').split(' ').includes(node) ? 'voter' : 'outside';
}

/** The periods of each node, in the order of `nodes`; null if no membership change was reported. */
export function standings(
  nodes: readonly string[],
  trace: readonly TraceRecord[],
  endNs: number,
): readonly (readonly StandingPeriod[])[] | null {
  const changes = membersOverTime(trace);
  if (changes.length === 0) return null;
  return nodes.map((node) => {
    const periods: StandingPeriod[] = [];
    for (const { atNs, members } of [{ atNs: 0, members: null }, ...changes]) {
      const standing = standingOf(node, members);
      const last = periods.at(-1);
      const fromNs = Math.min(Math.max(atNs, 0), endNs);
      if (last?.standing === standing) continue;
      if (last !== undefined) periods[periods.length - 1] = { ...last, toNs: fromNs };
      periods.push({ standing, fromNs, toNs: endNs });
    }
    return periods.filter(({ fromNs, toNs }) => toNs > fromNs);
  });
}
