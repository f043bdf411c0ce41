/** Checks the terms, roles and commit indexes that nodes report. */

import { passOn, notApplicable, notChecked, type Verdict } from '../../../../checkers/verdict.ts';
import type { Claim, NodeId, SystemFace } from '../../../definitions/protocol.ts';
import type { ServerSystem } from '../../../definitions/server.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { isLeading } from '../../../core/roles.ts';
import { count, duration } from '../../../history/format.ts';
import { failedClaim, isChecked, isClaimed } from '../../resolve/claims.ts';
import type { ViolationSubject } from '../../../history/violation-subject.ts';

interface Counters {
  term?: number;
  commit?: number;
}

/** What one process of a node has reported. A response may arrive after a later line of its log, so the two are not compared. */
type Process = Readonly<Record<'status' | 'log', Counters>>;

const counters = {
  term: { claim: 'monotonic-terms', label: 'term', field: 'terms' },
  commit: { claim: 'monotonic-commits', label: 'commit index', field: 'slots' },
} as const;

/**
 * A node reports a term before it has stored it, and many systems never store their commit index. So both may be lower
 * after a restart; but no node can win a term below one that it has led. Each group has its own terms.
 */
export function termsWatch(
  system: SystemFace & Pick<ServerSystem, 'logStatus'>,
  ...groups: readonly (readonly NodeId[])[]
) {
  const nodes = groups.flat();
  // `exec` keeps a position in a global pattern.
  const patterns = (system.logStatus ?? []).map((one) => new RegExp(one, one.flags.replaceAll(/[gy]/g, '')));
  const processes = new Map<NodeId, Process>();
  const leaders = new Map<string, NodeId>();
  const problems = new Map<
    Claim,
    { readonly text: string; readonly atMs: number; readonly subject: ViolationSubject }
  >();
  const reports = new Map<Claim, number>();
  const noteReport = (claim: Claim) => reports.set(claim, (reports.get(claim) ?? 0) + 1);
  const lastLed = new Map<NodeId, number>();
  /** Each shard has its own terms. */
  let isSharded = false;
  let logged = 0;

  const fail = (claim: Claim, problem: string, atMs: number, subject: ViolationSubject): void => {
    if (!problems.has(claim))
      problems.set(claim, { text: `${problem}, at ${duration(Math.max(0, atMs) * 1e6)}`, atMs, subject });
  };
  const onLeader = (node: NodeId, { term }: Counters, atMs: number): void => {
    if (term === undefined) return;
    noteReport('one-leader-per-term');
    const key = `${groups.findIndex((group) => group.includes(node))} ${term}`;
    const other = leaders.get(key) ?? node;
    if (other !== node)
      fail('one-leader-per-term', `${node} became leader of term ${term}, which ${other} had led`, atMs, {
        nodes: [node, other],
        terms: [term],
      });
    const ledBefore = lastLed.get(node) ?? term;
    if (term < ledBefore)
      fail('monotonic-terms', `${node} led term ${ledBefore}, and later term ${term}`, atMs, {
        nodes: [node],
        terms: [term, ledBefore],
      });
    leaders.set(key, node);
    lastLed.set(node, term);
  };
  const onCounter = (node: NodeId, known: Counters, name: keyof Counters, value: number, atMs: number): void => {
    const { claim, label, field } = counters[name];
    const before = known[name] ?? value;
    if (value < before)
      fail(claim, `the ${label} of ${node} fell from ${before} to ${value}`, atMs, {
        nodes: [node],
        [field]: [value, before],
      });
    noteReport(claim);
    known[name] = value;
  };
  const verdictOf = (claim: Claim, summary: string, needs: string): Verdict => {
    const problem = problems.get(claim);
    const warns = isChecked(system, claim) && !isSharded && problem !== undefined;
    if (!isClaimed(system, claim) && !warns) return notApplicable('it is not claimed');
    if (problem !== undefined)
      return failedClaim(system, claim, problem.text, { atMs: problem.atMs, subject: problem.subject });
    const times = reports.get(claim) ?? 0;
    return times > 0 ? { ...passOn(times, 'report'), summary } : notChecked(`no node reported ${needs}`);
  };

  return {
    onNodeEvent({ node, kind, name, detail }: NodeEvent, atMs: number): void {
      if (kind === 'start') processes.set(node, { status: {}, log: {} });
      else if (kind === 'exit') processes.delete(node);
      const process = (kind === 'probe' || kind === 'log') && nodes.includes(node) ? processes.get(node) : undefined;
      if (process === undefined) return;
      if (kind === 'log')
        for (const [counter, value] of countersIn(name, patterns)) {
          logged++;
          onCounter(node, process.log, counter, value, atMs);
        }
      else if (name === 'leads') isSharded = true;
      else if (name === 'role' && isLeading(detail)) onLeader(node, process.status, atMs);
      else if ((name === 'term' || name === 'commit') && typeof detail === 'number')
        onCounter(node, process.status, name, detail, atMs);
    },
    logged: (): number => logged,
    brokenClaims: (): readonly Claim[] =>
      problems.size === 0 ? [] : [...problems.keys()].filter((claim) => isClaimed(system, claim)),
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

function* countersIn(line: string, patterns: readonly RegExp[]): Iterable<readonly [keyof Counters, number]> {
  for (const pattern of patterns) {
    const groups = pattern.exec(line)?.groups ?? {};
    for (const name of ['term', 'commit'] as const)
      if (/^(?:\d+|0x[\da-f]+)$/i.test(groups[name] ?? '')) yield [name, Number(groups[name])];
  }
}
