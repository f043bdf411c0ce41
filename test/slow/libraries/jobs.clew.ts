import { defineSystem, eachJobRuns } from 'clew/system';

export const system = defineSystem(eachJobRuns({ name: 'jobs', module: './toys.mjs', withinS: 2 }));
