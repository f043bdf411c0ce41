/** `clew/system`: the cluster of ids.ts, with a claim about bad disks that it does not keep. */

import { defineSystem } from 'clew/system';
import { system as ids } from './ids.ts';

export const system = defineSystem({
  ...ids,
  claims: ['majority-progress'],
  startsBeforeJoin: false,
  badDisk: { survives: ['corruption', 'loss'], withoutChecksums: ['next'], repair: 'wipe' },
});
