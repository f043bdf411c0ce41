/** `clew/workload`: a typed workload with a model and a checker. With `--set staleAfter=N`, a client repeats its N-th read from then on. */

import { any, byKey, cycle, defineWorkload, eachNode, eachThread, filter, impossible } from 'clew/workload';
import { independentKeys, lift, limit, map, mix, phases, processLimit, random, read, Refused } from 'clew/workload';
import { repeat, reserve, sleep, stagger, stateful, timeLimit, update } from 'clew/workload';
import type { Call, CallChecker, Context, ServerNode, TypedModel } from 'clew/workload';

const operations = {
  get: read<null, number | null>(),
  put: update<number>({ refusals: ['negative'] }),
};

async function ask({ host }: ServerNode, body: object): Promise<number | null> {
  const response = await fetch(`http://${host}:8080`, { method: 'POST', body: JSON.stringify(body) });
  return (await response.json()) as number | null;
}

const model: TypedModel<typeof operations, number | null> = {
  init: null,
  partition: byKey,
  step(state, call) {
    if (call.f === 'put') return call.input;
    return call.outcome !== 'ok' || call.output === state ? state : impossible;
  },
};

const noNegative: CallChecker<typeof operations, unknown> = (calls, { faults }) =>
  calls
    .filter((call) => call.f === 'put' && call.outcome === 'ok' && call.input < 0)
    .map((call) => ({ call, reason: `a negative number was stored, in a run with ${faults.length} faults` }));

export const workload = defineWorkload({
  name: 'cells',
  description: 'puts numbers into cells, and gets them',
  operations,
  settings: { staleAfter: 0 },
  minConcurrency: () => 2,
  setup: async ([first]) => ask(first!, { key: 'ready', value: 1 }),
  client(node, { staleAfter }) {
    const earlier: (number | null)[] = [];
    return {
      async get({ key }) {
        earlier.push(await ask(node, { key }));
        return (staleAfter > 0 && earlier.length > staleAfter ? earlier[staleAfter - 1] : earlier.at(-1)) ?? null;
      },
      async put({ key, input }) {
        if (input < 0) throw new Refused('negative');
        await ask(node, { key, value: input });
      },
    };
  },
  generator({ call }) {
    const put = ({ seed }: Context) => call.put({ input: random(seed, 'value').int(1000) });
    const counting = stateful({
      initial: 0,
      next: (stored) => call.put({ key: 'count', input: stored }),
      after: (stored, { outcome }: Call<typeof operations>) => stored + Number(outcome === 'ok'),
    });
    const opening = [
      lift(call.put({ key: 'count', input: -1 })),
      sleep(0.1),
      limit(3, counting),
      eachThread(call.get({ key: 'count' })),
      timeLimit(0.2, stagger(0.05, cycle([call.get({ key: 'count' })]))),
      limit(2, processLimit(50, map((one) => ({ ...one, key: 'other' }), repeat(call.get())))),
    ];
    const updates = filter(({ value }) => value !== 13, mix([put, any(put, put)]));
    return phases(opening, independentKeys(2, () => limit(30, reserve(1, repeat(call.get()), updates))));
  },
  finalGenerator: ({ call, nodes }, keys) => eachNode(nodes, keys.map((key) => call.get({ key }))),
  model,
  checkers: { 'no-negative': noNegative },
});
