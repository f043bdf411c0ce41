import { defineSystem, oneHolder, redis } from 'clew/system';

export const system = defineSystem(oneHolder({ name: 'redlock', module: './adapter.mjs', needs: { redis: redis() } }));
