import { defineSystem, eachJobRuns, redis } from 'clew/system';

export const system = defineSystem(
  eachJobRuns({ name: 'bee-queue', module: './adapter.mjs', needs: { redis: redis() } }),
);
