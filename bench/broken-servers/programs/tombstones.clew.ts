import { defineSystem } from 'clew/system';
import { byKey, defineWorkload, impossible, mix, random, read, update, zipf, type Context } from 'clew/workload';
import { ask, program } from './definition.ts';

const anyKey = ({ seed }: Context) => `k${zipf(random(seed, 'key'), 10)}`;

const removals = defineWorkload({
  name: 'removals',
  description: 'gets, puts and removes keys',
  operations: { get: read<null, number | null>(), put: update<number>(), remove: update() },
  client: (node) => ({
    get: ({ key }) => ask(node, 'get', { key }),
    put: ({ key, input }) => ask(node, 'put', { key, value: input }),
    remove: ({ key }) => ask(node, 'remove', { key }),
  }),
  generator: ({ call }) =>
    mix([
      (context) => call.get({ key: anyKey(context) }),
      (context, ordinal) => call.put({ key: anyKey(context), input: ordinal }),
      (context) => call.remove({ key: anyKey(context) }),
    ]),
  finalGenerator: ({ call }, keys) => keys.map((key) => call.get({ key })),
  model: {
    init: null as number | null,
    partition: byKey,
    step(state, call) {
      if (call.f === 'put') return call.input;
      if (call.f === 'remove') return null;
      return call.outcome !== 'ok' || call.output === state ? state : impossible;
    },
  },
});

export const system = defineSystem({ ...program('tombstones'), sizes: [1], workloads: [removals] });
