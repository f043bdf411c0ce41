/** Checks the terms, roles and commit indexes that nodes report. */

import { notApplicable, notChecked, type Verdict } from '../../../../checkers/verdict.ts';
import type { Claim, NodeId, SystemFace } from '../../../../systems/protocol.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { isLeading } from '../../../core/roles.ts';
import { count, duration } from '../../../history/format.ts';
import { failedClaim, isChecked, isClaimed } from '../../resolve/claims.ts';

/** What one process of a node has reported. */
interface Process {
  term?: number;
  commit?: number;
}

const counters = {
  term: { claim: 'monotonic-terms', label: 'term' },
  commit: { claim: 'monotonic-commits', label: 'commit index' },
} as const;

/**
 * A node reports a term before it has stored it, and many systems never store their commit index. So both may be lower
 * after a restart; but no node can win a term below one that it has led. Each group has its own terms.
 */
export function termsWatch(system: SystemFace, ...groups: readonly (readonly NodeId[])[]) {
  const nodes = groups.flat();
  const processes = new Map<NodeId, Process>();
  const leaders = new Map<string, NodeId>();
  const problems = new Map<Claim, { readonly text: string; readonly atMs: number }>();
  const reported = new Set<Claim>();
  const lastLed = new Map<NodeId, number>();
  /** Each shard has its own terms. */
  let isSharded = false;

  const fail = (claim: Claim, problem: string, atMs: number): void => {
    if (!problems.has(claim))
      problems.set(claim, { text: `${problem}, at ${duration(Math.max(0, atMs) * 1e6)}`, atMs });
  };
  const onLeader = (node: NodeId, { term }: Process, atMs: number): void => {
    if (term === undefined) return;
    reported.add('one-leader-per-term');
    const key = `${groups.findIndex((group) => group.includes(node))} ${term}`;
    const other = leaders.get(key) ?? node;
    if (other !== node)
      fail('one-leader-per-term', `${node} became leader of term ${term}, which ${other} had led`, atMs);
    const ledBefore = lastLed.get(node) ?? term;
    if (term < ledBefore) fail('monotonic-terms', `${node} led term ${ledBefore}, and later term ${term}`, atMs);
    leaders.set(key, node);
    lastLed.set(node, term);
  };
  const verdictOf = (claim: Claim, summary: string, needs: string): Verdict => {
    const problem = problems.get(claim);
    const warns = isChecked(system, claim) && !isSharded && problem !== undefined;
    if (!isClaimed(system, claim) && !warns) return notApplicable('it is not claimed');
    if (problem !== undefined) return failedClaim(system, claim, problem.text, { atMs: problem.atMs });
    return reported.has(claim) ? { valid: true, summary } : notChecked(`no node reported ${needs}`);
  };

  return {
    onNodeEvent({ node, kind, name, detail }: NodeEvent, atMs: number): void {
      if (kind === 'start') processes.set(node, {});
      else if (kind === 'exit') processes.delete(node);
      const process = kind === 'probe' && nodes.includes(node) ? processes.get(node) : undefined;
      if (process === undefined) return;
      if (name === 'leads') isSharded = true;
      else if (name === 'role' && isLeading(detail)) onLeader(node, process, atMs);
      else if ((name === 'term' || name === 'commit') && typeof detail === 'number') {
        const { claim, label } = counters[name];
        const before = process[name] ?? detail;
        if (detail < before) fail(claim, `the ${label} of ${node} fell from ${before} to ${detail}`, atMs);
        reported.add(claim);
        process[name] = detail;
      }
    },
    verdicts: () => ({
      'one-leader-per-term': verdictOf(
        'one-leader-per-term',
        `${count(leaders.size, 'term')} had a leader, and none had two.`,
        'that it leads a numbered "term"',
      ),
      'monotonic-terms': verdictOf('monotonic-terms', 'No term fell.', 'a number as "term"'),
      'monotonic-commits': verdictOf(
        'monotonic-commits',
        'No commit index fell.',
        'a number as "commit" in its status',
      ),
    }),
  };
}
