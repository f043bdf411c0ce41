/** `clew/workload`: the generators of 0.11.0, and a teardown. */

import { byKey, defineWorkload, delay, filter, flipFlop, impossible, limit, mix, phases, random } from 'clew/workload';
import { read, repeat, untilOk, update, weighted, zipf, type Context, type MixOptions } from 'clew/workload';
import { get, put } from './api.ts';

const operations = { get: read<null, number | null>(), put: update<number>() };
const mostlyFirst: MixOptions = { weights: [3, 1] };

export const workload = defineWorkload({
  name: 'generators',
  operations,
  setup: ([node]) => put(node!, 'in-use', 1),
  async teardown([node]) {
    await put(node!, 'in-use', 0);
    console.error('the vault was released');
  },
  client: (node) => ({ get: ({ key }) => get(node, key), put: ({ key, input }) => put(node, key, input) }),
  generator({ call }) {
    const gets = ({ seed }: Context) => call.get({ key: `k${zipf(random(seed, 'key'), 5, 1.5)}` });
    const puts = ({ seed }: Context, ordinal: number) =>
      call.put({ key: weighted(random(seed, 'key'), [[9, 'k0'], [1, 'k1']]), input: ordinal });
    return phases(
      untilOk(repeat(call.put({ key: 'k0', input: -1 }))),
      limit(4, delay(0.1, flipFlop(puts, gets))),
      filter<typeof operations>(({ f, value }) => f === 'get' || value !== 13, mix([gets, puts], mostlyFirst)),
    );
  },
  model: {
    init: null as number | null,
    partition: byKey,
    step(state, call) {
      if (call.f === 'put') return call.input;
      return call.outcome !== 'ok' || call.output === state ? state : impossible;
    },
  },
});
