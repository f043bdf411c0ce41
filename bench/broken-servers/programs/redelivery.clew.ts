import { defineSystem, Refused } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('redelivery'),
  sizes: [1],
  workloads: ['queue'],
  client: (node) => ({
    enqueue: (key, value) => ask(node, 'enqueue', { key, value }),
    async dequeue(key) {
      // A message that is not acknowledged stays in the queue.
      const delivery = await ask<{ value: number } | null>(node, 'receive', { key }).catch((error: unknown) => {
        throw new Refused(String(error));
      });
      if (delivery === null) return null;
      await ask(node, 'acknowledge', delivery);
      return delivery.value;
    },
  }),
});
