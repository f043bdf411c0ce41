/** Detects the activities around a leader. */

import type { Fields } from '../../src/core/checks.ts';
import { isLeading } from '../../src/core/roles.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { certain, whileStatus, type Detector, type Proof } from './detector.ts';
import { numberOrNull, termIn, type GroupState, type NodeProcess } from './group-state.ts';

/** One fault that takes out the leader and other nodes reaches them within this time. */
const sameFaultMs = 10;

export function election(group: GroupState): Detector {
  let last: { readonly ledMs: number; readonly status: Fields } | null = null;
  const isObservable = (): boolean =>
    last !== null && !('leads' in last.status) && (!group.isPolled || termIn(last.status) !== null);
  /** Nobody has won yet if too many nodes still have the old term afterwards, or if all are as they were. */
  const byPolls = (oldTerm: number): Proof => {
    const quorum = group.quorum();
    const polls = [...group.available.keys()].map((node) => ({
      before: termIn(group.statusOf(node)),
      next: group.processOf(node).nextPoll(group.nowMs()),
    }));
    return () => {
      const terms = polls.map(({ next: { status } }) =>
        status === null || isLeading(status['role']) ? null : termIn(status),
      );
      if (terms.filter((term) => term === null || term > oldTerm).length < quorum) return true;
      return terms.every((term, i) => term !== null && term === polls[i]?.before);
    };
  };
  return {
    isObservable,
    beforeChange() {
      const leader = group.leader();
      if (leader !== undefined) last = { ledMs: group.nowMs(), status: group.processOf(leader).status };
    },
    at(node) {
      if (last === null || group.nowMs() - last.ledMs < sameFaultMs) return null;
      if (!group.available.has(node) || group.leader() !== undefined) return null;
      return group.isPolled ? byPolls(termIn(last.status) ?? -Infinity) : certain;
    },
  };
}

export function newLeader(group: GroupState): Detector {
  /** The last commit index that is known from before each one's election. */
  const commits = new WeakMap<NodeProcess, number | null>();
  let hasCommits = false;
  let hasLeaders = false;
  const commitIn = (status: Fields): number | null => {
    const commit = 'leads' in status ? null : numberOrNull(status['commit']);
    hasCommits ||= commit !== null;
    return commit;
  };
  const onRole = (node: NodeId, role: unknown): void => {
    const process = group.processOf(node);
    if (!isLeading(role) || isLeading(process.status['role'])) return;
    hasLeaders = true;
    const commit = commitIn(group.statusOf(node));
    if (commit !== null || !group.isPolled) commits.set(process, commit);
  };
  return {
    isObservable: () =>
      hasLeaders && (hasCommits || group.nodes.some((node) => commitIn(group.statusOf(node)) !== null)),
    onProbe(node, name, detail) {
      if (name === 'role' && !group.isPolled) onRole(node, detail);
    },
    onStatus: (node, { role }) => onRole(node, role),
    at(node) {
      const process = group.processOf(node);
      const before = commits.get(process);
      if (before === undefined || !isLeading(process.status['role'])) return null;
      const term = termIn(process.status);
      return whileStatus(
        group,
        node,
        (now) => commitIn(now) === before && isLeading(now['role']) && termIn(now) === term,
      );
    },
  };
}

export function byzantineLeader(group: GroupState): Detector {
  let namesLeaders = false;
  return {
    isObservable: () => namesLeaders,
    onProbe: (_node, name) => void (namesLeaders ||= name === 'leader'),
    at: (node) => (group.byzantineLeaderOf(node) === undefined ? null : certain),
  };
}
