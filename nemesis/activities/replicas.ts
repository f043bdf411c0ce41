/** Detects the activities with which a node gets its state back. */

import type { HeldSite, Site } from '../../src/cluster/sites.ts';
import type { Fields } from '../../src/core/checks.ts';
import { isLeading } from '../../src/core/roles.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { certain, whileStatus, type Detector, type Proof } from './detector.ts';
import { numberOrNull, positionIn, termIn, type GroupState, type NodeProcess } from './group-state.ts';

/** A protocol may report no position until it has applied something. A server that reports none may be anywhere. */
const isBelow = ({ isPolled }: GroupState, status: Fields, position: number): boolean =>
  (positionIn(status) ?? (isPolled ? Infinity : 0)) < position;

const whileBelow = (group: GroupState, node: NodeId, position = 0): Proof | null =>
  position > 0 ? whileStatus(group, node, (status) => isBelow(group, status, position)) : null;

export function catchUp(group: GroupState): Detector {
  const reached = new Map<NodeId, number>();
  /** How far the others were when each node came back. */
  const targets = new Map<NodeId, number>();
  const read = (node: NodeId): number | null => {
    const position = positionIn(group.statusOf(node));
    if (position !== null) reached.set(node, Math.max(position, reached.get(node) ?? 0));
    return position;
  };
  return {
    isObservable: () => reached.size > 0 || group.nodes.some((node) => read(node) !== null),
    onStop: read,
    onReturn(node) {
      const peers = [...group.available.keys()].filter((peer) => group.areConnected(node, peer));
      const target = Math.max(...peers.map((peer) => read(peer) ?? 0));
      // To get back to its own earlier position is a recovery.
      targets.set(node, target > (reached.get(node) ?? 0) ? target : 0);
    },
    at: (node) => (group.available.has(node) ? whileBelow(group, node, targets.get(node)) : null),
  };
}

export function recovery(group: GroupState): Detector {
  const positions = new Map<NodeId, number>();
  const restarts = new Map<NodeId, { readonly atMs: number; readonly position: number }>();
  /** A server that has only UDP never listens. */
  const listeners = new Set<NodeId>();
  /** The process of each node that has last sent to a peer, in runs with sites. Some servers listen before they read their disk. */
  const senders = new Map<NodeId, NodeProcess>();
  const isStarting = (node: NodeId, sinceMs: number): boolean => {
    if (group.isPolled) {
      const process = group.processOf(node);
      const isSilent = (senders.get(node) ?? process) !== process;
      return (
        process.polledMs < sinceMs && (isSilent || (listeners.has(node) && group.cluster.listens?.(node) === false))
      );
    }
    const silences = Object.values(group.cluster.peek?.(node)?.heardMs ?? {});
    return silences.length > 0 && silences.every((ms) => ms > group.nowMs() - sinceMs);
  };
  return {
    onSite(node, { kind }) {
      if (kind === 'message') senders.set(node, group.processOf(node));
    },
    onStop(node) {
      positions.set(node, positionIn(group.statusOf(node)) ?? positions.get(node) ?? 0);
      if (group.cluster.listens?.(node) === true) listeners.add(node);
    },
    onStart(node) {
      const position = positions.get(node);
      // A node that joins has an empty disk.
      if (position === undefined || group.cluster.membershipOf?.(node) === 'starting') restarts.delete(node);
      else restarts.set(node, { atMs: group.nowMs(), position });
    },
    at(node) {
      const restart = restarts.get(node);
      if (restart === undefined) return null;
      if (isStarting(node, restart.atMs)) return certain;
      const isUnfinished = (status: Fields): boolean =>
        status['role'] === 'recovering' || isBelow(group, status, restart.position);
      if (!group.isPolled || group.processOf(node).polledMs >= restart.atMs)
        return whileStatus(group, node, isUnfinished);
      const poll = group.processOf(node).nextPoll(group.nowMs());
      // Without any status, a server would seem to recover for ever.
      return restart.position > 0 ? () => poll.status !== null && isUnfinished(poll.status) : null;
    },
  };
}

interface Transfer {
  readonly sender: NodeId;
  readonly process: NodeProcess;
  readonly term: number | null;
  readonly position: number;
}

function sentSnapshot(group: GroupState): Detector {
  const transfers = new Map<NodeId, Transfer>();
  let hasSent = false;
  return {
    isObservable: () => hasSent,
    onProbe(sender, name, detail) {
      if (name === 'snapshot-installed') transfers.delete(sender);
      if (name !== 'snapshot-sent' || typeof detail !== 'string' || !group.nodes.includes(detail)) return;
      hasSent = true;
      const status = group.statusOf(sender);
      const position = numberOrNull(status['snapshot']) ?? positionIn(status) ?? Infinity;
      transfers.set(detail, { sender, process: group.processOf(sender), term: termIn(status), position });
    },
    at(node) {
      const transfer = transfers.get(node);
      if (transfer === undefined) return null;
      const { isUp, isPaused, status } = transfer.process;
      const isSending = isUp && !isPaused && isLeading(status['role']) && termIn(status) === transfer.term;
      return isSending && group.areConnected(node, transfer.sender) ? whileBelow(group, node, transfer.position) : null;
    },
  };
}

/** Not by its folder, where a server may keep its database too. Snappy is a compressor. */
const snapshotNames = /snap(?!py)|checkpoint/i;

export const isSnapshotSite = ({ onDisk, name }: Site): boolean =>
  onDisk !== undefined && /open|write|sync|rename/.test(onDisk.call) && snapshotNames.test(name);

function writtenSnapshot(group: GroupState): Detector {
  const holds = new Map<HeldSite, NodeProcess>();
  let hasWritten = false;
  const isSnapshot = (node: NodeId, site: Site): boolean =>
    isSnapshotSite(site) &&
    // A server that starts only prepares the place for its snapshots.
    group.cluster.listens?.(node) !== false &&
    (site.onDisk?.call !== 'open' || group.processOf(node).polledMs > -Infinity);
  return {
    isObservable: () => hasWritten,
    onSite: (node, site) => void (hasWritten ||= isSnapshot(node, site)),
    onHeld(held, site) {
      if (!isSnapshot(held.node, site)) return;
      hasWritten = true;
      holds.set(held, group.processOf(held.node));
    },
    onReleased: (held) => void holds.delete(held),
    at: (node) => ([...holds.values()].includes(group.processOf(node)) ? certain : null),
  };
}

export const snapshot = (group: GroupState): Detector =>
  group.isPolled ? writtenSnapshot(group) : sentSnapshot(group);
