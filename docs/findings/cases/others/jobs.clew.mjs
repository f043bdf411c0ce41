import { defineSystem, eachJobRuns, redis } from 'clew/system';

export const system = defineSystem(eachJobRuns({ name: 'jobs', module: './jobs.mjs', needs: { redis: redis() } }));
