/** The global invariants of Zab: the properties that the paper defines, and those that they depend on. */

import { applied, changed } from '../../parts/changed.ts';
import { isMajority } from '../../parts/quorum.ts';
import type {
  ClusterState,
  DiskImage,
  Invariant,
  NodeId,
  ViolationSubject,
} from '../../../src/definitions/protocol.ts';
import type { Promised, Snapshot, Transaction, Zxid } from './messages.ts';
import type { ZabState } from './process.ts';

const toText = ([epoch, counter]: Zxid): string => `transaction ${counter} of epoch ${epoch}`;
const subjectOf = ([epoch, counter]: Zxid, ...otherEpochs: readonly number[]): ViolationSubject => ({
  slots: [counter],
  terms: [epoch, ...otherEpochs],
});

/** Whether the transaction is on the disk: in its history, or covered by its snapshot. */
function holds({ values, logs }: DiskImage, [epoch, counter]: Zxid): boolean {
  const [, covered] = (values.get('snapshot') as Snapshot | undefined)?.zxid ?? [0, 0];
  const { first = 0, records = [] } = logs.get('history') ?? {};
  // A gap between the snapshot and the stored transactions means that data is lost.
  if (first > covered) return false;
  return counter <= covered || (records[counter - 1 - first] as Transaction | undefined)?.epoch === epoch;
}

/** Returns the transactions that a process has delivered since the last call, except those already compacted. */
function newlyDelivered(processes: ClusterState<ZabState>) {
  const seen = new Map<NodeId, number>();
  return (id: NodeId): readonly (readonly [Zxid, Transaction])[] => {
    const process = processes.node(id);
    const count = process?.deliveries.count ?? 0;
    const from = Math.min(seen.get(id) ?? 0, count);
    seen.set(id, count);
    const delivered: [Zxid, Transaction][] = [];
    for (let counter = from + 1; counter <= count; counter++) {
      const transaction = process?.history.at(counter);
      if (transaction !== undefined) delivered.push([[transaction.epoch, counter], transaction]);
    }
    return delivered;
  };
}

const oneLeader: Invariant<ZabState> = {
  name: 'one-leader',
  promise: 'an epoch has at most one leader (Junqueira, Reed and Serafini 2011, phase 1)',
  otherwise: 'two leaders acknowledge different writes in one epoch, and one of these is lost',
  watch(processes) {
    const leaders = new Map<number, NodeId>();
    return {
      onEvent(id) {
        const process = processes.node(id);
        if (process?.isLeader !== true) return null;
        const { currentEpoch: epoch } = process;
        const known = leaders.get(epoch) ?? id;
        leaders.set(epoch, known);
        return known === id
          ? null
          : { reason: `${known} and ${id} both lead epoch ${epoch}`, nodes: [known], terms: [epoch] };
      },
    };
  },
};

const integrity: Invariant<ZabState> = {
  name: 'integrity',
  promise:
    'every delivered transaction was broadcast at that position by the leader of its epoch (Junqueira, Reed and Serafini 2011, integrity)',
  otherwise: 'clients read a value that was never written',
  watch(processes) {
    /** The command that each epoch's leader assigned to each zxid. */
    const broadcast = new Map<string, Transaction['command']>();
    const looked = new Map<NodeId, { readonly epoch: number; readonly length: number }>();
    const newOf = newlyDelivered(processes);
    return {
      onEvent(id) {
        const process = processes.node(id);
        if (process?.isLeader === true) {
          const { currentEpoch: epoch, history } = process;
          const before = looked.get(id);
          const from = before?.epoch === epoch ? before.length : history.forgotten;
          for (let counter = from + 1; counter <= history.length; counter++) {
            const transaction = history.at(counter);
            if (transaction?.epoch === epoch) broadcast.set(`${epoch} ${counter}`, transaction.command);
          }
          looked.set(id, { epoch, length: history.length });
        }
        for (const [zxid, { command }] of newOf(id)) {
          const sent = broadcast.get(zxid.join(' '));
          if (sent?.session === command.session && sent.sequence === command.sequence) continue;
          return {
            reason: `${id} has delivered ${toText(zxid)}, and no leader has broadcast ${sent === undefined ? 'one' : 'that'}`,
            ...subjectOf(zxid),
          };
        }
        return null;
      },
    };
  },
};

const primaryOrder: Invariant<ZabState> = {
  name: 'primary-order',
  promise:
    'no transaction is delivered after one of a later epoch (Junqueira, Reed and Serafini 2011, global primary order)',
  otherwise: 'clients see a write before an earlier one that it depends on',
  changes: applied,
  watch(processes) {
    const newOf = newlyDelivered(processes);
    return {
      onEvent(id) {
        for (const [zxid] of newOf(id)) {
          const [, counter] = zxid;
          const before = processes.node(id)?.history.at(counter - 1);
          if (before === undefined || before.epoch <= zxid[0]) continue;
          return {
            reason: `${id} has delivered ${toText(zxid)} after one of epoch ${before.epoch}`,
            ...subjectOf(zxid, before.epoch),
          };
        }
        return null;
      },
    };
  },
};

const deliveredKept: Invariant<ZabState> = {
  name: 'delivered-kept',
  promise:
    'before a leader broadcasts, it has delivered all that was delivered of earlier epochs (Junqueira, Reed and Serafini 2011, primary integrity)',
  otherwise: 'a new leader begins without an acknowledged write, and clients read as if it had never been',
  watch(processes) {
    /** By counter: the epoch in which the transaction was first delivered. */
    const deliveredIn: number[] = [0];
    const leads = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const process = processes.node(id);
        if (process === null) return null;
        const { currentEpoch: epoch, isLeader, deliveries } = process;
        while (deliveredIn.length <= deliveries.count) deliveredIn.push(epoch);
        if (!isLeader || leads.get(id) === epoch) return null;
        leads.set(id, epoch);
        const lacks = deliveredIn.findIndex((inEpoch, counter) => counter > deliveries.count && inEpoch < epoch);
        return lacks < 0
          ? null
          : {
              reason: `${id} leads epoch ${epoch} without transaction ${lacks}, which was delivered in epoch ${deliveredIn[lacks] ?? 0}`,
              slots: [lacks],
              terms: [epoch, deliveredIn[lacks] ?? 0],
            };
      },
    };
  },
};

const deliveredDurable: Invariant<ZabState> = {
  name: 'delivered-durable',
  promise: 'what is delivered is on the disks of a quorum (Junqueira, Reed and Serafini 2011, phases 2 and 3)',
  otherwise: 'a power failure loses data that was acknowledged or read',
  changes: applied,
  watch(processes) {
    const newOf = newlyDelivered(processes);
    return {
      onEvent(id) {
        // A disk that has the last transaction also has the earlier ones.
        const last = newOf(id).at(-1);
        if (last === undefined) return null;
        const [zxid] = last;
        const having = processes.nodes.filter((node) => holds(processes.disk(node), zxid));
        if (isMajority(processes.nodes, new Set(having))) return null;
        const where = having.length === 0 ? 'on no disk' : `on the disk of ${having.join(', ')} only`;
        return { reason: `${id} has delivered ${toText(zxid)}, which is ${where}`, nodes: having, ...subjectOf(zxid) };
      },
    };
  },
};

const epochsInOrder: Invariant<ZabState> = {
  name: 'epochs-in-order',
  promise:
    'no process follows a later epoch than it has promised (f.a ≤ f.p), or goes back to an earlier one, even after a crash (Junqueira, Reed and Serafini 2011, f.p and f.a)',
  otherwise: 'a node keeps following a deposed leader, whose acknowledged writes are lost',
  watch(processes) {
    const known = new Map<NodeId, readonly [promised: number, current: number]>();
    return {
      onEvent(id) {
        const { values } = processes.disk(id);
        const { epoch = 0 } = (values.get('accepted-epoch') ?? {}) as Partial<Promised>;
        const current = Number(values.get('current-epoch') ?? 0);
        const [promisedBefore, currentBefore] = known.get(id) ?? [0, 0];
        if (epoch === promisedBefore && current === currentBefore) return null;
        known.set(id, [epoch, current]);
        if (current > epoch)
          return {
            reason: `${id} follows epoch ${current}, and has promised epoch ${epoch} only`,
            terms: [current, epoch],
          };
        const isBack = epoch < promisedBefore || current < currentBefore;
        return isBack
          ? {
              reason: `${id} went back from epoch ${Math.max(promisedBefore, currentBefore)} to ${epoch}`,
              terms: [Math.max(promisedBefore, currentBefore), epoch],
            }
          : null;
      },
    };
  },
};

const historyFirst: Invariant<ZabState> = {
  name: 'history-first',
  promise:
    'a process whose disk names an epoch as its current one has the initial history of that epoch there (Junqueira, Reed and Serafini 2011, phase 2)',
  otherwise:
    'a node that lacks writes which were acknowledged counts as having them: it can be elected, and then they are gone',
  watch(processes) {
    const initial = new Map<number, Zxid>();
    const known = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const process = processes.node(id);
        const { epoch = 0, leader = null } = process?.promised ?? {};
        if (process?.currentEpoch === epoch && leader === id && !initial.has(epoch)) {
          initial.set(epoch, process.history.last);
        }
        const disk = processes.disk(id);
        const current = Number(disk.values.get('current-epoch') ?? 0);
        if (known.get(id) === current) return null;
        known.set(id, current);
        const last = initial.get(current);
        if (last === undefined || last[1] === 0 || holds(disk, last)) return null;
        return {
          reason: `the disk of ${id} says that it follows epoch ${current}, and lacks ${toText(last)}, with which that began`,
          ...subjectOf(last, current),
        };
      },
    };
  },
};

const promisesKept: Invariant<ZabState> = {
  name: 'promises-kept',
  promise:
    'a process that has promised a later epoch accepts nothing more in its current one (Junqueira, Reed and Serafini 2011, phase 1)',
  otherwise: 'the old leader still acknowledges a write that its successor does not have',
  changes: changed(({ history }: ZabState) => history.length),
  watch(processes) {
    const known = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const process = processes.node(id);
        if (process === null) return null;
        const { promised, currentEpoch, history } = process;
        const before = known.get(id) ?? history.length;
        known.set(id, history.length);
        return promised.epoch > currentEpoch && history.length > before
          ? {
              reason: `${id} has accepted ${toText(history.last)} after it had promised epoch ${promised.epoch}`,
              ...subjectOf(history.last, promised.epoch),
            }
          : null;
      },
    };
  },
};

export const invariants: readonly Invariant<ZabState>[] = [
  ...[oneLeader, epochsInOrder, historyFirst, promisesKept],
  ...[integrity, primaryOrder, deliveredKept, deliveredDurable],
];
