/** The failure detector as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { creating, FailureDetector, type Heartbeat } from './failure-detector.ts';
import { invariants } from './invariants.ts';
import { mutants } from './mutants.ts';

export const system: System<Heartbeat> = {
  name: 'failure-detector',
  family: 'leaderless',
  description: 'heartbeat failure detector: each node reports which peers it suspects',
  promise: 'eventually every node suspects the nodes that are down, and no others',
  paper:
    'Chandra and Toueg, Unreliable Failure Detectors (1996); Hayashibara et al., The φ Accrual Failure Detector (2004)',
  workloads: ['suspicions'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock'],
  // The checker compares the final suspicions with the injected faults, none of which may be permanent.
  budget: { progress: () => 0, damage: () => 0 },
  idiom: {
    glyph: () => '·',
    message(message) {
      const { number } = message as unknown as Heartbeat;
      return { kind: 'heartbeat', text: `heartbeat ${number}`, brief: 'heartbeat', routine: true };
    },
  },
  invariants,
  coverage: ['suspected', 'trusted-again'],
  variations: { detector: ['growing', 'phi'], heartbeatMs: [20, 50] },
  create: creating(FailureDetector),
  mutants,
};
