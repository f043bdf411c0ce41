/** Follows the roles that nodes report, to describe a cluster that is stuck or never stops electing. */

import { count, moment } from '../../../../reports/format/values.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { isLeading } from '../../../core/roles.ts';

/** The role, term and leader that a node last reported. */
interface NodeStatus {
  role?: string;
  term?: number;
  leader?: string | null;
  /** A server has reported a role before, and now gives no status. */
  isSilent?: boolean;
}

/** `n1 follows n3 in term 4`. */
function describeStatus(node: NodeId, { role, term, leader, isSilent }: NodeStatus, isServer: boolean): string {
  if (isSilent === true) return `${node} does not answer`;
  const inTerm = term === undefined ? '' : ` in term ${term}`;
  if (isLeading(role)) return `${node} leads${inTerm}`;
  if (leader !== undefined && leader !== null) return `${node} waits for ${leader}${inTerm}`;
  if (role !== undefined) return `${node} is ${role}${leader === null ? ' without a leader' : ''}${inTerm}`;
  // Most servers report no roles.
  return `${node} ${isServer ? 'is up' : 'says nothing'}${inTerm}`;
}

/** The subclass of an outage in which all nodes that should serve are up, by how many of them lead. */
export const stateByLeaders = (leaders: number): string =>
  ['no leader', 'a leader that does not serve'][leaders] ?? 'several leaders';

/** Roles that are unchanged for this long are stable: several times the longest election timeout. */
const steadyMs = 3000;

export function trackStatuses(quorum: readonly NodeId[], isServers: boolean) {
  /** For every running node, because the quorum may be waiting for a node outside it. */
  const statuses = new Map<NodeId, NodeStatus>();
  const roles = new Map<NodeId, string | undefined>();
  /** Roles that nodes of the quorum took on. */
  const changes: { readonly atMs: number; readonly node: NodeId; readonly role: string }[] = [];
  const leading = new Set<NodeId>();
  let lastLeader: string | undefined;
  return {
    onNodeEvent({ kind, name, node, detail }: NodeEvent, atMs: number): void {
      const isRole = kind === 'probe' && name === 'role';
      const role = isRole && typeof detail === 'string' ? detail : roles.get(node);
      if (role !== undefined && role !== roles.get(node) && quorum.includes(node)) changes.push({ atMs, node, role });
      if (isRole) roles.set(node, role);
      if (isRole && isLeading(detail)) leading.add(node);
      else if ((isRole || kind === 'exit') && leading.delete(node))
        lastLeader = `${node} was the last to lead, and ${isRole ? 'stepped down' : 'went down'} at ${moment(atMs * 1e6)}`;
      if (kind === 'start') statuses.set(node, { isSilent: isServers && roles.has(node) });
      else if (kind === 'exit') statuses.delete(node);
      const status = kind === 'probe' ? statuses.get(node) : undefined;
      if (status === undefined) return;
      if (isRole) status.isSilent = isServers && typeof detail !== 'string';
      if (isRole && typeof detail === 'string') status.role = detail;
      else if (name === 'term' && typeof detail === 'number') status.term = detail;
      else if (name === 'leader' && (typeof detail === 'string' || detail === null)) status.leader = detail;
    },
    /** The same in every run that is stuck in this way. Undefined if no node has ever led. */
    state(): string | undefined {
      if (leading.size === 0 && lastLeader === undefined) return undefined;
      const all = quorum.map((node) => statuses.get(node));
      if (all.includes(undefined)) return 'a node is down';
      if (all.some((status) => status?.isSilent === true)) return 'a node does not answer';
      return stateByLeaders(all.filter((status) => isLeading(status?.role)).length);
    },
    /** One sentence per node about its current status. */
    describe(): readonly string[] {
      const all = new Set([...quorum, ...[...statuses.values()].flatMap(({ leader }) => leader ?? [])]);
      return [...all].sort().map((node) => {
        const status = statuses.get(node);
        return status === undefined ? `${node} is down` : describeStatus(node, status, isServers);
      });
    },
    /** Empty if there is a leader, or never was one. */
    describeLastLeader: (): readonly string[] => (leading.size > 0 || lastLeader === undefined ? [] : [lastLeader]),
    areStable: (fromMs: number, nowMs: number, forMs = steadyMs): boolean =>
      changes.length === 0 || nowMs - Math.max(fromMs, changes.at(-1)?.atMs ?? 0) >= forMs,
    /** Null if the roles were stable for a while in this time, which `span` describes. */
    describeElections(fromMs: number, toMs: number, span: string): string | null {
      const late = changes.filter(({ atMs }) => atMs >= fromMs);
      const times = [...late.map(({ atMs }) => atMs), toMs];
      if (late.length === 0 || times.some((atMs, i) => atMs - (times[i - 1] ?? fromMs) >= steadyMs)) return null;
      const led = late.filter(({ role }) => isLeading(role)).map(({ node }) => node);
      const names = [...new Set(led)];
      const by = `${names.join(', ')} led ${names.length === 1 ? '' : 'in turn, '}${count(led.length, 'time')}`;
      return `roles changed ${late.length} times ${span}, and ${names.length === 0 ? 'no node became leader' : by}`;
    },
  };
}
