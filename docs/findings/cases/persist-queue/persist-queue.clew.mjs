import { defineSystem, Refused } from 'clew/system';
import { python, registers } from '../registers/registers.mjs';

export const system = defineSystem({
  ...registers,
  name: 'persist-queue',
  workloads: ['at-least-once'],
  // Its README promises nothing about power cuts.
  survives: ['kill', 'pause'],
  run: () => python(`${import.meta.dirname}/server.py`),
  client(node) {
    const { read, write } = registers.client(node);
    return {
      enqueue: (key, item) => write(key, `put/${item}`),
      async dequeue(key) {
        const item = await read(key).catch((error) => {
          // Without `done`, the queue has to keep the item.
          throw new Refused(error.message);
        });
        // The item has been delivered, whatever becomes of this request.
        if (item !== null) await write(key, `done/${item}`).catch(() => {});
        return item;
      },
    };
  },
});
