import { defineSystem, oneHolder } from 'clew/system';

export const system = defineSystem(
  oneHolder({ name: 'proper-lockfile', module: './adapter.mjs', sizes: [1], processes: 2 }),
);
