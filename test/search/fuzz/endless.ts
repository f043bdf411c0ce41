/** A system whose runs with five nodes never end. */

import type { System } from '../../../src/definitions/protocol.ts';
import { system as oneCopy } from '../../../examples/one-copy.ts';

export const system: System = {
  ...oneCopy,
  create(...given) {
    if (given[0].peers.length === 4) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    return oneCopy.create(...given);
  },
};
