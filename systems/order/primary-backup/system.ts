/** Primary-backup replication as a system under test. */

import type { Invariant } from '../../../src/definitions/protocol.ts';
import type { System } from '../../../src/definitions/protocol.ts';
import { KeyValue, keyValueWorkloads } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { sameOrder, type ReplicaState } from '../../parts/same-order.ts';
import { sameAnswers } from '../../parts/same-answers.ts';
import { sameState } from '../../parts/same-state.ts';
import { idiom } from './idiom.ts';
import { mutants, notPlanted } from './mutants.ts';
import { PrimaryBackup, type PrimaryBackupMessage } from './primary-backup.ts';

const storedEverywhere: Invariant<ReplicaState> = {
  name: 'stored-everywhere',
  promise: 'an acknowledged command is on the disk of every node (van Renesse and Schneider 2004, section 2)',
  otherwise: 'an acknowledged write is gone when another node takes over',
  watch: (nodes) => ({
    onReply(id, { f }, { type }) {
      const answered = nodes.node(id)?.deliveries.count ?? 0;
      const lacking = nodes.nodes.filter((node) => {
        const { first = 0, records = [] } = nodes.disk(node).logs.get('commands') ?? {};
        return first + records.length < answered;
      });
      if (type !== 'ok' || lacking.length === 0) return null;
      return {
        reason: `${id} answered ${f}, command ${answered}, which is not on the disk of ${lacking.join(', ')}`,
        nodes: lacking,
        slots: [answered],
      };
    },
  }),
};

export const system: System<PrimaryBackupMessage> = {
  name: 'primary-backup',
  description: 'a primary that responds once all backups have a command; star or chain topology',
  promise: 'linearizable; no acknowledged write is lost while one disk is left; waits for every node',
  paper: 'Budhiraja et al., The primary-backup approach (1993); van Renesse and Schneider, Chain Replication (2004)',
  workloads: keyValueWorkloads,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  budget: { progress: () => 0, damage: () => 0 },
  // A command travels the whole chain twice, so longer chains on a slow network exceed the clients' timeout.
  sizes: [3, 4],
  idiom,
  invariants: [sameOrder, sameState, sameAnswers, storedEverywhere],
  testSettings: { snapshotEvery: 40 },
  variations: { shape: ['star', 'chain'], primary: [0, 1, 2], snapshotEvery: [20, 1000] },
  create: replicated(PrimaryBackup, KeyValue),
  mutants,
  notPlanted,
};
