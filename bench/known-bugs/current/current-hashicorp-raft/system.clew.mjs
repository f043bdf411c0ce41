import { defineSystem } from 'clew/system';
import { system as base } from './base.mjs';

export const system = defineSystem({
  ...base,
  sizes: [3, 5],
  badDisk: { survives: ['errors', 'hangs', 'corruption'], withoutChecksums: ['raft.db', '**/meta.json'] },
});
