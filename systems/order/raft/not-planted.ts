/** Known bugs of other Raft implementations that have no mutant here, with the reason. */

import type { NotPlanted } from '../../../src/definitions/protocol.ts';

export const notPlanted: readonly NotPlanted[] = [
  {
    bug: 'A voter that restarts forgets the lease that it granted, while the leader still relies on it.',
    source: 'tikv 15035',
    why: 'The next leader would have to be elected within 0.2 s, and no server stands so soon after a restart. A unit test of the lease covers it.',
  },
  {
    bug: 'A suffix of the log is truncated front to back in several steps, and a crash between them leaves a gap.',
    source: 'braft 119',
    why: 'Truncation is a single atomic record on disk.',
  },
];
