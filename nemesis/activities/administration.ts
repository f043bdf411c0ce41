/** Detects changes of members and of versions. */

import { versionProbe } from '../../src/core/roles.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { certain, type Detector } from './detector.ts';
import type { GroupState } from './group-state.ts';

/** The probe `members` is `n1 n2 (n3)` with a learner, and `n1 n2 → n1 n3` for a joint configuration. */
export const namesIn = (members: string): readonly string[] => members.split(/[\s()]+/);

/** From the new configuration at the node that was asked until its response. */
function protocolMembership(group: GroupState): Detector {
  const configurations = new Map<NodeId, string[]>();
  let hasReported = false;
  const isChanging = (node: NodeId, all: readonly string[]): boolean =>
    all.length > 1 &&
    all.some((one) => namesIn(one).includes(node)) &&
    !all.every((one) => namesIn(one.replace(/\(.*/, '')).includes(node));
  return {
    isObservable: () => hasReported,
    onRequest(node, isOpen) {
      const { members } = group.processOf(node).status;
      if (isOpen) configurations.set(node, typeof members === 'string' ? members.split('→') : [group.nodes.join(' ')]);
      else configurations.delete(node);
    },
    onStop: (node) => void configurations.delete(node),
    onProbe(node, name, detail) {
      if (name !== 'members' || typeof detail !== 'string') return;
      hasReported = true;
      configurations.get(node)?.push(...detail.split('→'));
    },
    at: (node) => ([...configurations.values()].some((all) => isChanging(node, all)) ? certain : null),
  };
}

function serverMembership({ cluster }: GroupState): Detector {
  /** The cluster may yet refuse these, or never get the request. */
  const removals = new Map<NodeId, { isDone: boolean }>();
  let requests = 0;
  return {
    onRequest(_node, isOpen) {
      requests += isOpen ? 1 : -1;
      if (requests > 0) return;
      for (const [node, removal] of removals) removal.isDone = cluster.membershipOf?.(node) === 'out';
      removals.clear();
    },
    at(node) {
      const state = cluster.membershipOf?.(node);
      if (state !== 'starting' && state !== 'leaving') return null;
      // Between requests, nothing shows whether the change has ended.
      if (requests === 0) return () => false;
      if (state === 'starting') return certain;
      const removal = removals.getOrInsertComputed(node, () => ({ isDone: false }));
      return () => removal.isDone;
    },
  };
}

export const membership = (group: GroupState): Detector =>
  group.isPolled ? serverMembership(group) : protocolMembership(group);

export function upgrade({ nodes, cluster }: GroupState): Detector {
  const upgraded = new Set<NodeId>();
  return {
    onProbe(node, name, detail) {
      if (name !== versionProbe) return;
      if (detail === 'new') upgraded.add(node);
      else upgraded.delete(node);
    },
    at(node) {
      // The restart that changes a node's version is a part of the upgrade, and does not interrupt it.
      const isRestarting = nodes.some((one) => (cluster.versions?.of(one) === 'new') !== upgraded.has(one));
      return upgraded.has(node) && upgraded.size < nodes.length && !isRestarting ? certain : null;
    },
  };
}
