/**
 * The same client on every path. It sends each call to n1, refuses the third write and never responds to the fifth.
 * It prints each hook that is called, with `own` for the workload's client.
 */

import { lift, passes, requestClient, type Checker, type Workload } from 'clew';
import { defineSystem, Refused, type Json, type ServerNode } from 'clew/system';
import { defineWorkload, mix, read, update, type CallTemplates, type Operations } from 'clew/workload';
import { ask, lockedServer } from './definition.ts';

const noting = (hook: string) => (): null => {
  process.stderr.write(`HOOK ${hook}\n`);
  return null;
};

let writes = 0;
function clientOf(owner: string, node: ServerNode) {
  const [first = node] = node.nodes;
  noting(`${owner} open`)();
  return {
    read: (key: string) => ask(first, 'read', key),
    async write(key: string, value: Json) {
      if (++writes === 3) throw new Refused('busy');
      await (writes === 5 ? new Promise(() => undefined) : ask(first, 'write', key, value));
    },
    final(key: string) {
      noting(`${owner} final`)();
      return ask(first, 'read', key);
    },
    host: () => first.host,
    resumeSession: noting(`${owner} resumeSession`),
    sessionToken: noting(`${owner} sessionToken`),
    takeStatements() {
      noting(`${owner} takeStatements`)();
      return [];
    },
    close: noting(`${owner} close`),
  };
}

type Asked = { readonly key: string; readonly input?: Json };

/** `prefix` keeps the keys of added operations apart from the inherited ones. */
function ownClient(node: ServerNode, prefix = '') {
  const { read: look, write: put, final, ...hooks } = clientOf('own', node);
  return {
    hooks: { ...hooks, final: ({ key }: Asked) => final(key) },
    look: async ({ key }: Asked) => (await look(prefix + key)) as number | null,
    put: ({ key, input = null }: Asked) => put(prefix + key, input),
  };
}
function readsAndWrites(node: ServerNode) {
  const { hooks, look, put } = ownClient(node);
  return { ...hooks, read: look, write: put };
}
function looksAndPuts(node: ServerNode) {
  const { hooks, look, put } = ownClient(node, 'added-');
  return { ...hooks, look, put };
}

const lifetime = {
  setup: () => Promise.resolve(noting('own setup')()),
  async teardown() {
    noting('own teardown')();
    // The line has to arrive before the clients' process ends.
    await new Promise((resolve) => setTimeout(resolve, 300));
  },
};

type Calls = CallTemplates<Operations>;
const callOf = (call: Calls, f: string, input: Json = null) => call[f]?.({ key: 'x', input }) ?? null;
const callsOf = (call: Calls, reading: string, writing: string) =>
  mix([() => callOf(call, reading), (_, ordinal) => callOf(call, writing, ordinal + 1)]);

const declaring = (reading: string, writing: string) => ({
  ...lifetime,
  operations: { [reading]: read<null, number | null>(), [writing]: update<number>() } as Operations,
  generator: ({ call }: { call: Calls }) => callsOf(call, reading, writing),
  finalGenerator: ({ call }: { call: Calls }) => callOf(call, reading),
  checkers: { nothing: () => [] },
});
const ofRegisters = {
  ...declaring('read', 'write'),
  operatesOn: 'registers' as const,
  independentCalls: { readOf: (call: Calls, key: string) => call['read']?.({ key, input: null }) ?? null },
};

export const system = defineSystem({
  ...lockedServer,
  name: 'clients',
  survives: ['pause'],
  consistency: 'eventual',
  settlesWithinS: 1,
  answersWithinS: 1,
  client: (node) => clientOf('definition', node),
  workloads: [
    'register',
    'register-sessions',
    defineWorkload({ name: 'declared', ...ofRegisters }),
    defineWorkload({ name: 'own', ...ofRegisters, client: (node) => readsAndWrites(node) as never }),
    defineWorkload({ name: 'own-names', ...declaring('look', 'put'), client: (node) => looksAndPuts(node) as never }),
    defineWorkload({ name: 'extends', extends: 'register', ...lifetime }),
    defineWorkload({ name: 'extends-own', extends: 'register', ...lifetime, client: readsAndWrites }),
    defineWorkload({ name: 'sessions-own', extends: 'register-sessions', ...lifetime, client: readsAndWrites }),
    defineWorkload({
      name: 'extends-more',
      extends: 'register',
      ...declaring('look', 'put'),
      generator: ({ call, base }) => mix([base, callsOf(call, 'look', 'put')]),
      finalGenerator: ({ base }) => base,
      client: looksAndPuts,
    }),
  ],
});

const nothing: Checker = { name: 'nothing', description: 'nothing', check: () => ({ valid: true }) };

/** A workload as they were written before `defineWorkload`. */
export const workload: Workload = {
  name: 'plain',
  description: 'reads and writes',
  generator: () =>
    mix([() => ({ f: 'read', key: 'x' }), (_, ordinal) => ({ f: 'write', key: 'x', value: ordinal + 1 })]),
  finalGenerator: () => lift({ f: 'read', key: 'x' }),
  open: requestClient,
  promise: passes(nothing),
  checkers: () => [nothing],
};
