import type { CanaryCase } from '../canary.ts';
import { hashicorpRaft } from './hashicorp-raft.ts';

export const canaryCases: readonly CanaryCase[] = [hashicorpRaft];
