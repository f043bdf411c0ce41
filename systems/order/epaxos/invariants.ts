/** The global invariants of EPaxos, which must hold under all faults. */

import { isMajority } from '../../parts/quorum.ts';
import { sameAnswersInPart } from '../../parts/same-answers.ts';
import { sameOrder, type ReplicaState } from '../../parts/same-order.ts';
import { sameState } from '../../parts/same-state.ts';
import type { ClusterState, DiskLog, Invariant, NodeId } from '../../../src/definitions/protocol.ts';
import { decisionText } from './idiom.ts';
import type { Instance, InstanceId } from './instances.ts';

/** Returns the records that have reached a replica's disk since the last call. */
function newRecords(replicas: ClusterState): (node: NodeId) => readonly Instance[] {
  const looked = new Map<NodeId, number>();
  return (node) => {
    const { first, records }: DiskLog = replicas.disk(node).logs.get('instances') ?? { first: 0, records: [] };
    const from = Math.max(first, looked.get(node) ?? 0);
    looked.set(node, first + records.length);
    return from === first + records.length ? [] : (records.slice(from - first) as unknown as readonly Instance[]);
  };
}

const oneDecision: Invariant = {
  name: 'one-decision',
  promise: 'an instance is committed with the same command and dependencies everywhere (the paper’s theorem 2)',
  otherwise: 'an acknowledged command is replaced by another one, and its write is lost',
  watch(replicas) {
    const decided = new Map<InstanceId, { readonly instance: Instance; readonly json: string }>();
    const newOf = newRecords(replicas);
    return {
      onEvent(node) {
        for (const instance of newOf(node)) {
          const { id, status, command, deps } = instance;
          if (status !== 'committed') continue;
          const json = JSON.stringify([command, deps]);
          const other = decided.get(id);
          if (other === undefined) decided.set(id, { instance, json });
          else if (other.json !== json) {
            return {
              reason: `${node} has committed ${id} as ${decisionText(instance)}, another replica as ${decisionText(other.instance)}`,
              topics: [id],
            };
          }
        }
        return null;
      },
    };
  },
};

const answeredDurable: Invariant = {
  name: 'answered-durable',
  promise: 'an acknowledged command is on the disks of a majority, so that recovery finds it (the paper’s figure 3)',
  otherwise: 'after a power failure an acknowledged command is replaced by another one',
  watch(replicas) {
    /** By session: its latest command on any disk, and the replicas that have it there. */
    const held = new Map<number, { readonly sequence: number; readonly by: Set<NodeId> }>();
    const newOf = newRecords(replicas);
    return {
      onEvent(node) {
        for (const { command } of newOf(node)) {
          if (command === null) continue;
          const { session, sequence } = command;
          const known = held.get(session);
          if (known?.sequence === sequence) known.by.add(node);
          else if (known === undefined || known.sequence < sequence)
            held.set(session, { sequence, by: new Set([node]) });
        }
        return null;
      },
      onReply(node, { f, key, session, sequence }, { type }) {
        if (type !== 'ok' || session === undefined || sequence === undefined) return null;
        const known = held.get(session);
        if (known !== undefined && known.sequence > sequence) return null;
        const by = known?.sequence === sequence ? known.by : new Set<NodeId>();
        return isMajority(replicas.nodes, by)
          ? null
          : {
              reason: `${node} answered ${f}, command ${sequence} of session ${session}, which is on the disk of ${[...by].join(', ') || 'no node'} only`,
              nodes: [...by],
              sessions: [session],
              ...(key !== undefined && { keys: [key] }),
            };
      },
    };
  },
};

export const invariants: readonly Invariant<ReplicaState>[] = [
  sameOrder,
  sameState,
  sameAnswersInPart,
  oneDecision,
  answeredDurable,
];
