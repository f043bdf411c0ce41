import { defineSystem } from 'clew/system';

export const system = defineSystem({
  name: 'opossum',
  sizes: [1],
  port: 8080,
  run: () => ({ command: ['node', './server.mjs'] }),
  operations: { fire: { call: ({ post }) => post('/') } },
  promise: class {
    fire() {
      return 'closes after trials';
    }
  },
});
