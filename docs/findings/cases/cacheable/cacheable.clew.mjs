import { defineSystem, cachesAgree, redis } from 'clew/system';

export const system = defineSystem(
  cachesAgree({ name: 'cacheable', module: './adapter.mjs', needs: { redis: redis() } }),
);
