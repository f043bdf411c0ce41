/**
 * A system whose runs break in different ways, depending on the number of nodes that a campaign draws for each seed.
 */

import { system as oneCopy } from '../../../examples/one-copy.ts';
import type { Invariant, System } from '../../../src/definitions/protocol.ts';

/** In this thread. */
let runs = 0;

const broken = (name: string, promise: string, isBroken: (nodes: number) => boolean): Invariant => ({
  name,
  promise,
  watch: ({ nodes }) => ({ onEvent: () => (isBroken(nodes.length) ? `not so with ${nodes.length} nodes` : null) }),
});

export const system: System = {
  ...oneCopy,
  name: 'fragile',
  mutants: [],
  sizes: [1, 2, 3],
  invariants: [
    broken('once', 'runs are the same again', (nodes) => nodes === 1 && runs === 1),
    broken('small', 'there are fewer than three nodes', (nodes) => nodes > 2),
  ],
  create(env) {
    const nodes = env.peers.length + 1;
    // As a program does whose last words come after its run. Shrinking, which tries fewer nodes later on, is spared.
    if (nodes === 2 && runs < 2) process.exit(3);
    if (env.self === 'n1') runs++;
    return oneCopy.create(env);
  },
};
