/** The first example of docs/guides/models.md, in a package created by `npm init`. */

import { defineSystem } from 'clew/system';
import { port } from './port';

export const system = defineSystem({
  name: 'counter',
  sizes: [1],
  survives: ['partition'],
  port,
  run: () => ({ command: ['node', `${import.meta.dirname}/counter.ts`] }),
  operations: { count: { call: ({ post }) => post('/') } },
  promise: class {
    counted = 0;
    count() {
      return ++this.counted;
    }
  },
});
