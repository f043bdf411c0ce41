import type { CanaryCase } from '../canary.ts';
import { hashicorpRaft } from './hashicorp-raft.ts';
import { plantedHashicorpRaft } from './hashicorp-raft-planted.ts';
import { jraft, repairedJraft } from './jraft.ts';
import { openraft, repairedOpenraft } from './openraft.ts';
import { plantedOpenraft } from './openraft-planted.ts';
import { ratis } from './ratis.ts';
import { zookeeper } from './zookeeper.ts';

export const canaryCases: readonly CanaryCase[] = [
  hashicorpRaft,
  ratis,
  jraft,
  repairedJraft,
  openraft,
  repairedOpenraft,
  zookeeper,
  plantedHashicorpRaft,
  plantedOpenraft,
];
