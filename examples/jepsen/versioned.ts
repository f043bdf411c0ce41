/** Registers whose every call also returns the key's version, which grows by one with each update. */

import { byKey, defineWorkload, impossible, independentKeys, limit, mix, random, read, Refused } from 'clew/workload';
import { repeat, reserve, update, type Context } from 'clew/workload';
import { encode, get, numberIn, post, put, putOf, type Entry } from './api.ts';

interface Versioned {
  readonly version: number;
  readonly value: number | null;
}

interface Transaction {
  readonly succeeded?: true;
  readonly responses: readonly [{ readonly response_put: { readonly prev_kv?: Entry } }];
}

const absent: Versioned = { version: 0, value: null };
const after = (before: Entry | undefined, value: number) => ({ version: Number(before?.version ?? 0) + 1, value });
const anyValue = ({ seed }: Context, purpose: string) => random(seed, purpose).int(5);

export const versioned = defineWorkload({
  name: 'versioned',
  description: 'reads, writes and compares registers with versions',
  operations: {
    read: read<null, Versioned>(),
    write: update<number, Versioned>(),
    cas: update<[from: number, to: number], Versioned>({ refusals: ['mismatch'] }),
  },
  settings: { callsPerKey: 100 },
  minConcurrency: (nodes) => 2 * nodes,
  client: (node) => ({
    async read({ key }) {
      const entry = await get(node, key);
      return entry === undefined ? absent : { version: Number(entry.version), value: numberIn(entry) };
    },
    write: async ({ key, input }) => after((await put(node, key, input)).prev_kv, input),
    async cas({ key, input: [from, to] }) {
      const compare = [{ key: encode(key), target: 'VALUE', value: encode(from) }];
      const result = await post<Transaction>(node, 'kv/txn', { compare, success: [{ request_put: putOf(key, to) }] });
      if (result.succeeded !== true) throw new Refused('mismatch');
      return after(result.responses[0].response_put.prev_kv, to);
    },
  }),
  generator({ call, nodes, settings }) {
    const write = (context: Context) => call.write({ input: anyValue(context, 'value') });
    const cas = (context: Context) => call.cas({ input: [anyValue(context, 'from'), anyValue(context, 'to')] });
    // Each node has a thread that only reads, and so is not blocked when the node is cut off.
    const ofKey = reserve(nodes.length, repeat(call.read()), mix([write, cas]));
    return independentKeys(2 * nodes.length, () => limit(settings.callsPerKey, ofKey));
  },
  finalGenerator: ({ call }, keys) => keys.map((key) => call.read({ key })),
  model: {
    init: absent,
    partition: byKey,
    step(state, call) {
      if (call.f === 'cas' && call.outcome === 'fail') return call.input[0] === state.value ? impossible : state;
      if (call.f === 'cas' && call.input[0] !== state.value) return impossible;
      const next =
        call.f === 'read'
          ? state
          : { version: state.version + 1, value: call.f === 'cas' ? call.input[1] : call.input };
      const matches =
        call.outcome !== 'ok' || (call.output.version === next.version && call.output.value === next.value);
      return matches ? next : impossible;
    },
  },
});
