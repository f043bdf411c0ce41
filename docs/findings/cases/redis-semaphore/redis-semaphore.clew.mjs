import { defineSystem, oneHolder, redis } from 'clew/system';

export const system = defineSystem(
  oneHolder({ name: 'redis-semaphore', module: './adapter.mjs', needs: { redis: redis() } }),
);
