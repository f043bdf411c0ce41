import { defineSystem, eachMessageArrives, redis } from 'clew/system';

const broker = {
  port: 1883,
  run: () => ({ command: ['node', `${import.meta.dirname}/broker.mjs`, 'redis', '6379', '1883'] }),
};

export const system = defineSystem(
  eachMessageArrives({
    name: 'aedes',
    module: './adapter.mjs',
    needs: { redis: { ...redis(), survives: [] }, broker },
  }),
);
