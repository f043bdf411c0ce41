import { defineSystem } from 'clew/system';
import { system as base } from './base.mjs';

export const system = defineSystem({
  ...base,
  // Power cuts show bugs that are known, and would hide others.
  excludedFaults: ['power'],
  badDisk: { survives: ['errors', 'hangs', 'corruption'], withoutChecksums: ['**/sm/*', '**/raft-meta*'] },
});
