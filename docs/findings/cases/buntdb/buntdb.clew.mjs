import { defineSystem } from 'clew/system';

export const system = defineSystem({
  name: 'buntdb',
  sizes: [1],
  port: 8080,
  survives: ['kill', 'power'],
  run: ({ directory }) => ({ command: ['go', 'run', './server', `${directory}/data.db`], cwd: '.' }),
  operations: { transfer: { call: ({ post }) => post('/transfer'), atTheEnd: false } },
  always: { 'a transaction is there as a whole, or not at all': { transfer: (sum) => sum === 100 } },
});
