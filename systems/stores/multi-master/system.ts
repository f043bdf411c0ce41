/** The multi-master store as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { idiom } from './idiom.ts';
import { creating, MultiMaster, type MasterMessage } from './multi-master.ts';
import { mutants } from './mutants.ts';

export const create = creating(MultiMaster);

export const system: System<MasterMessage> = {
  name: 'multi-master',
  family: 'leaderless',
  description: 'key-value store in which every node accepts writes, even while partitioned',
  promise: 'a write replaces only what its client had read; every node serves its clients whatever the others do',
  paper: 'Parker et al., Detection of Mutual Inconsistency (1983); Preguiça et al., Dotted Version Vectors (2012)',
  workloads: ['siblings'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // Every node serves clients alone. So a write may be acknowledged while only one node has it, and is lost with that
  // disk.
  budget: { progress: (nodes) => nodes - 1, damage: () => 0 },
  idiom,
  coverage: ['siblings', 'compared'],
  variations: { conflicts: ['siblings', 'siblings', 'latest'], compareMs: [30, 50], buckets: [1, 4] },
  create,
  mutants,
};
