/** `clew/system`: a server whose known crash has moved to another function. */

import { defineSystem } from 'clew/system';
import { system as plain } from '../server.ts';

export const system = defineSystem({
  name: 'crashing',
  workloads: ['register'],
  sizes: [1],
  port: 8080,
  survives: ['pause'],
  run: () => ({ command: ['node', `${import.meta.dirname}/crash.mjs`] }),
  client: plain.client,
});
