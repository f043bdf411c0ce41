import { faultScript } from 'clew/fault';
import { defineSystem } from 'clew/system';
import { defineWorkload, mix, read, repeat, stateful, update, type Call } from 'clew/workload';
import { ask, server } from './server.ts';

const operations = { put: update<number>(), list: read<null, number[]>() };

/** It lists a key only after its put was acknowledged, and its checker relies on that. */
const visible = defineWorkload({
  name: 'visible',
  operations,
  client: (node) => ({ put: ({ key, input }) => ask(node, key, input), list: ({ key }) => ask(node, key) }),
  generator: ({ call }) =>
    stateful<string | null, Call<typeof operations>>({
      initial: null,
      next: (key, _, input) =>
        key !== null && input % 2 === 1 ? call.list({ key }) : call.put({ key: `k${input}`, input }),
      after: (key, done) => (done.f === 'put' && done.outcome === 'ok' ? done.key : key),
    }),
  checkers: {
    visible: (calls) =>
      calls.flatMap((call) =>
        call.f === 'list' && call.output?.length === 0 ? { call, reason: 'a list is empty' } : [],
      ),
  },
});

const counted = defineWorkload({
  name: 'counted',
  extends: 'set',
  operations: { size: read<null, number>() },
  client: (node) => ({ size: async ({ key }) => (await ask<number[]>(node, key)).length }),
  generator: ({ base, call }) => mix([base, repeat(call.size({ key: 'set0' }))]),
  checkers: {
    sizes: (calls, { allCalls }) => ({
      valid:
        calls.some(({ output }) => Number(output) > 0) &&
        calls.length === allCalls.filter(({ f }) => f === 'size').length &&
        calls.length < allCalls.length,
      reason: 'sizes',
    }),
  },
});

export const system = defineSystem({
  ...server,
  workloads: [visible, './offsets.ts', counted, 'set'],
  survives: ['kill', faultScript({ name: 'restart', steps: [{ start: 'kill:one', forS: 0.3 }] })],
  checkers: [{ name: 'everywhere', check: () => ({ valid: true }) }],
  client: (node) => ({
    read: (key) => ask(node, key),
    scan: (key: string) => ask(node, key),
    add: (key, value) => ask(node, key, value),
    append: (key, value) => ask(node, key, value),
    insert: (key: string, value: number) => ask(node, key, value).then(() => undefined),
  }),
});
