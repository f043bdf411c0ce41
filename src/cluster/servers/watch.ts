/** Polls servers throughout a run for their status, such as their role, and for whether their invariant holds. */

import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { Site } from '../machines/software.ts';
import type { Driver } from './calls.ts';
import { isLeading } from '../../core/roles.ts';
import { RolePolls } from './role-polls.ts';
import { serverInvariantName } from '../../history/server-invariant.ts';

const everyMs = 200;
/** The timeout of a `status` call. */
const statusMs = 1_000;
/** The timeout of an `invariant` call, which may read all of a node's data. */
const invariantMs = 5_000;

type Status = Readonly<Record<string, Json>>;
type StatusListener = (node: NodeId, status: Status, sentMs: number) => void;

export type Watch = ReturnType<typeof watch>;

export function watch(
  site: Site,
  nodes: readonly NodeId[],
  driver: Driver,
  hasInvariant: boolean,
  statusEveryMs = everyMs,
) {
  const { clock } = site;
  const probes = new Map<NodeId, Status>();
  const listeners: StatusListener[] = [];
  const roles = new RolePolls();
  let isStopped = false;
  /** The last result of each node's invariant; null if the last call got no response. */
  const invariants = new Map<NodeId, 'holds' | 'broken' | null>(nodes.map((node) => [node, null]));

  /** False if the node is not up, or does not respond. */
  const ask = async (node: NodeId, what: 'status' | 'invariant', withinMs: number): Promise<Json> =>
    site.look(node).status === 'up' && driver.call({ what, node }, withinMs).catch(() => false);
  /** For the report, and for faults that aim at the leader. */
  const watchStatus = async (node: NodeId): Promise<void> => {
    /** The process that gave the last status. */
    let reporter = 0;
    while (!site.isOver()) {
      const { starts } = site.look(node);
      const sentMs = clock.now();
      const answer = await ask(node, 'status', statusMs);
      // A response may outlive its process, and says nothing about the next one.
      const isCurrent = answer !== false && site.look(node).starts === starts;
      const found = isCurrent ? withRole(answer as Status) : {};
      for (const [name, value] of changesOf(probes.get(node) ?? {}, found, starts !== reporter))
        site.emit(node, 'probe', name, value);
      reporter = starts;
      probes.set(node, found);
      roles.add(node, found, { starts, sentMs, returnedMs: clock.now() });
      if (Object.keys(found).length > 0 && !site.isOver())
        for (const listener of listeners) listener(node, found, sentMs);
      await clock.sleep(statusEveryMs);
    }
  };
  /** The result is emitted as a probe, and a broken invariant also as a violation. No response means unknown. */
  const watchInvariant = async (node: NodeId): Promise<void> => {
    while (!site.isOver()) {
      const wrong = await ask(node, 'invariant', invariantMs);
      if (isStopped) return;
      const found = wrong === false ? null : wrong === null ? 'holds' : 'broken';
      if (found !== invariants.get(node)) {
        site.emit(node, 'probe', 'invariant', found);
        if (found === 'broken') site.emit(node, 'violation', serverInvariantName(node), wrong);
      }
      invariants.set(node, found);
      await clock.sleep(everyMs);
    }
  };

  for (const node of nodes) void watchStatus(node);
  if (hasInvariant) for (const node of nodes) void watchInvariant(node);
  return {
    roles: roles.periods,
    onStatus: (listener: StatusListener): void => void listeners.push(listener),
    /** The node's last reported status. */
    probes: (node: NodeId): Status => probes.get(node) ?? {},
    /** Later results of the invariant don't count. */
    stop: (): void => void (isStopped = true),
    /** Waits a few seconds for nodes whose invariant is currently unknown. */
    async settle(): Promise<void> {
      const deadline = clock.now() + 2 * invariantMs;
      const isOpen = (): boolean => hasInvariant && [...invariants.values()].includes(null);
      while (isOpen() && clock.now() < deadline) await clock.sleep(everyMs);
    },
  };
}

/** The fields to emit. Observers forget a node's status when it exits, and pair a role with the last term that they saw. */
function changesOf(before: Status, now: Status, isNewProcess: boolean): readonly (readonly [string, Json])[] {
  const leadsNewTerm = isLeading(now['role']) && now['term'] !== undefined && now['term'] !== before['term'];
  return Object.entries({ ...blank(before), ...now })
    .filter(
      ([name, value]) =>
        isNewProcess || (name === 'role' && leadsNewTerm) || JSON.stringify(before[name]) !== JSON.stringify(value),
    )
    .sort(([a], [b]) => Number(b === 'term') - Number(a === 'term'));
}

/** Reports show a node that leads any shard as a leader. */
function withRole(status: Status): Status {
  const { leads } = status;
  return Array.isArray(leads) ? { role: leads.length > 0 ? 'leader' : 'follower', ...status } : status;
}

const blank = (probes: Status): Readonly<Record<string, null>> =>
  Object.fromEntries(Object.keys(probes).map((name) => [name, null]));
