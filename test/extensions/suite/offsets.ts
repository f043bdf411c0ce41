import { defineWorkload, read, update } from 'clew/workload';
import { ask } from './server.ts';

/** Its operations have the names of bundled ones, with other meanings. */
export const workload = defineWorkload({
  name: 'offsets',
  operations: { read: update<number, { offset: number }>(), cas: read<null, boolean>() },
  settings: { first: 0 },
  client: (node, { first }) => ({
    read: async ({ key, input }) => ({ offset: first + (await ask<number>(node, key, input)) }),
    cas: async ({ key }) => (await ask<number[]>(node, key)).length === 0,
  }),
  generator:
    ({ call }) =>
    (_, input) =>
      call.read({ key: 'log', input }),
  finalGenerator: ({ call }) => call.cas({ key: 'log' }),
  checkers: {
    distinct(calls) {
      const offsets = calls.map((call) => (call.f === 'read' && call.outcome === 'ok' ? call.output.offset : null));
      return calls.flatMap((call, i) =>
        offsets[i] !== null && offsets.indexOf(offsets[i] ?? null) < i ? { call, reason: 'an offset repeats' } : [],
      );
    },
  },
});
