/** Detects the activities of coordinators, of leaderless systems and of chains. */

import { isObject } from '../../src/core/json.ts';
import type { Operation } from '../../src/history/operation.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { certain, type Detector } from './detector.ts';
import type { GroupState, NodeProcess } from './group-state.ts';

export function transaction(group: GroupState): Detector {
  let hasPhases = false;
  return {
    // Two polls with the same phases may have seen different transactions.
    isObservable: () => hasPhases && !group.isPolled,
    onProbe: (_node, name) => void (hasPhases ||= name === 'phases'),
    at(node) {
      const { phases } = group.processOf(node).status;
      return Array.isArray(phases) && phases.length > 0 ? certain : null;
    },
  };
}

export function update(group: GroupState): Detector {
  const pending = new Map<Operation['process'], NodeProcess | null>();
  return {
    onOperation(operation, isUpdate) {
      const { process, type, node } = operation;
      const isOpen = type === 'invoke' && node !== undefined && group.nodes.includes(node) && isUpdate(operation);
      pending.set(process, isOpen ? group.processOf(node) : null);
    },
    at: (node) => ([...pending.values()].includes(group.processOf(node)) ? certain : null),
  };
}

export function splitWrites(group: GroupState): Detector {
  /** For each call, and for each node's acknowledged updates, the peers that have been cut off since the invocation. */
  const pending = new Map<Operation['process'], { readonly node: NodeId; peers: readonly NodeId[] }>();
  const unaware = new Map<NodeId, readonly NodeId[]>();
  const cutOff = (node: NodeId, peers: readonly NodeId[] = []) => peers.filter((peer) => group.isBlocked([node, peer]));
  return {
    beforeChange() {
      for (const [node, peers] of unaware) unaware.set(node, cutOff(node, peers));
      for (const call of pending.values()) call.peers = cutOff(call.node, call.peers);
    },
    onOperation(operation, isUpdate) {
      const { process, type, node } = operation;
      if (node === undefined) return;
      if (type === 'invoke') {
        const peers = cutOff(node, group.nodes);
        if (peers.length > 0 && isUpdate(operation)) pending.set(process, { node, peers });
        return;
      }
      const call = pending.get(process);
      pending.delete(process);
      if (type === 'ok' && call?.node === node && call.peers.length > 0) unaware.set(node, call.peers);
    },
    at: (node) => (cutOff(node, unaware.get(node)).length > 0 ? certain : null),
  };
}

interface Block {
  readonly parent: Block | undefined;
  readonly height: number;
}

function areOnOneBranch(a: Block, b: Block): boolean {
  if (a.height < b.height) return areOnOneBranch(b, a);
  let block = a;
  while (block.height > b.height && block.parent !== undefined) block = block.parent;
  return block === b;
}

export function fork(group: GroupState): Detector {
  const blocks = new Map<unknown, Block>();
  const tips = new Map<NodeId, Block>();
  return {
    isObservable: () => blocks.size > 0,
    onStart: (node) => void tips.delete(node),
    onProbe(node, probe, detail) {
      if (probe !== 'block' || !isObject(detail)) return;
      const { name, parent: parentName, state } = detail;
      if (state !== 'in the chain') return;
      const parent = blocks.get(parentName);
      const block = blocks.getOrInsertComputed(name, () => ({ parent, height: (parent?.height ?? 0) + 1 }));
      tips.set(node, block);
    },
    at(node) {
      const own = tips.get(node);
      if (own === undefined) return null;
      return [...tips].some(([peer, tip]) => group.isRunning(peer) && !areOnOneBranch(own, tip)) ? certain : null;
    },
  };
}
