import { defineSystem } from 'clew/system';
import { system as base } from './base.mjs';

export const system = defineSystem({
  ...base,
  badDisk: { survives: ['errors', 'hangs', 'corruption'], withoutChecksums: ['snapshots/**', 'meta/*'] },
});
