/** A system that always fails, and whose runs end their thread where they have fewer than three nodes: only shrinking makes such runs. */

import { system as oneCopy } from '../../../examples/one-copy.ts';
import type { System } from '../../../src/definitions/protocol.ts';

export const system: System = {
  ...oneCopy,
  name: 'short-lived',
  mutants: [],
  sizes: [3],
  invariants: [
    {
      name: 'never',
      promise: 'nobody answers',
      watch: () => ({ onReply: (node) => `${node} has answered` }),
    },
  ],
  create(env) {
    if (env.peers.length < 2) process.exit(3);
    return oneCopy.create(env);
  },
};
