import { defineSystem, oneHolder } from 'clew/system';

export const system = defineSystem(
  oneHolder({ name: 'lock', module: './toys.mjs', withinS: 1, leaseMs: 400, toldWithinMs: 300 }),
);
