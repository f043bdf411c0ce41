import { defineSystem, eachJobRuns, postgres } from 'clew/system';

export const system = defineSystem(
  eachJobRuns({ name: 'graphile-worker', module: './adapter.mjs', needs: { db: postgres() } }),
);
