// Parts of definitions for store.mjs, from which tests make one with a slip and one without.
import { defineWorkload, delay, impossible, mix, read, repeat, sleep, update } from 'clew/workload';

export { defineSystem, Refused } from 'clew/system';
export { defineWorkload, delay, impossible, mix, read, repeat, sleep, update };

export async function ask({ host }, ...call) {
  const response = await fetch(`http://${host}:8080/${encodeURIComponent(JSON.stringify(call))}`);
  return response.json();
}

export const storeWith = (...args) => ({ command: ['node', `${import.meta.dirname}/store.mjs`, ...args] });

export const registerClient = (node) => ({
  read: (key) => ask(node, 'read', key),
  write: (key, value) => ask(node, 'write', key, value),
  cas: (key, from, to) => ask(node, 'cas', key, from, to),
});

export const base = {
  name: 'store',
  sizes: [1],
  port: 8080,
  run: ({ directory }) => storeWith(`${directory}/log`),
  workloads: ['register'],
  client: registerClient,
};

/** The step of a register, which returns `rejection` for a wrong read. */
export const stepWith =
  (rejection) =>
  (state, { f, input, output, outcome }) => {
    if (f === 'write') return input;
    return outcome !== 'ok' || output === state ? state : rejection;
  };

/** A workload with one register. */
export const cell = (fields) =>
  defineWorkload({
    name: 'cell',
    operations: { read: read(), write: update() },
    client: (node) => ({
      read: ({ key }) => ask(node, 'read', key),
      write: ({ key, input }) => ask(node, 'write', key, input).then(() => undefined),
    }),
    generator: ({ call }) => mix([repeat(call.read({ key: 'x' })), (_, i) => call.write({ key: 'x', input: i + 1 })]),
    model: { init: null, step: stepWith(impossible) },
    ...fields,
  });

/** A workload with one update, and a final read. `isRight` gets the acknowledged updates and the result of that read. */
export const withFinalRead = (f, isRight) =>
  defineWorkload({
    name: 'total',
    operations: { read: read(), change: update() },
    client: (node) => ({
      read: () => ask(node, 'read', 'x'),
      change: ({ input }) => ask(node, f, 'x', input).then(() => undefined),
    }),
    generator:
      ({ call }) =>
      (_, i) =>
        call.change({ input: f === 'add' ? i : null }),
    finalGenerator: ({ call }) => call.read(),
    checkers: {
      total(calls) {
        const last = calls.findLast((call) => call.f === 'read');
        const updates = calls.filter((call) => call.f === 'change' && call.outcome === 'ok');
        return isRight(updates, last.output) ? [] : [{ call: last, reason: 'the total is wrong' }];
      },
    },
  });
