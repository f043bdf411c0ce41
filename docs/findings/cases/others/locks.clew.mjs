import { defineSystem, oneHolder, redis } from 'clew/system';

export const system = defineSystem(oneHolder({ name: 'locks', module: './locks.mjs', needs: { redis: redis() } }));
