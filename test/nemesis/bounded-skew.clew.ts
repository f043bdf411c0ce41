/** The lock service, with the claim that it survives only a small clock skew. */

import type { System } from '../../src/definitions/protocol.ts';
import { system as locks } from '../../systems/services/locks/system.ts';

const bounded = (unbounded: System): System => ({
  ...unbounded,
  maxClockSkewMs: 20,
  under: (settings) => bounded(locks.under?.(settings) ?? locks),
});

export const system = bounded(locks);
