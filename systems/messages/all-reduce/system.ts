/** Data-parallel training as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { AllReduce, creating, type ReduceMessage } from './all-reduce.ts';
import { mutants } from './mutants.ts';

function toText(message: ReduceMessage): string {
  const { type, step } = message;
  if (type === 'finished') return `has finished step ${step}`;
  const what = `step ${step}, round ${message.round}`;
  return type === 'want' ? `${what}?` : `${what}: ${message.values.join(' ')}`;
}

export const system: System<ReduceMessage> = {
  name: 'all-reduce',
  family: 'leaderless',
  description: 'data-parallel training: workers in a ring add up their gradients',
  promise: 'after each step all workers have the same parameters, those of one worker with all the data',
  paper: 'Patarasuk and Yuan, Bandwidth Optimal All-reduce Algorithms (2009)',
  workloads: ['training'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  sizes: [4, 3, 5],
  // All workers wait for the slowest. The others have the same parameters, but a worker must remember what it has
  // returned.
  budget: { progress: () => 0, damage: () => 0 },
  idiom: {
    glyph: () => '·',
    term: 'step',
    message(message) {
      const reduce = message as unknown as ReduceMessage;
      const text = toText(reduce);
      return { kind: reduce.type, text, brief: text, routine: false };
    },
  },
  coverage: ['caught-up', 'asked-again', 'came-again'],
  variations: { stepMs: [50, 100, 200], retryMs: [20, 50] },
  create: creating(AllReduce),
  mutants,
};
