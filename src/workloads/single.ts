/**
 * Workloads for systems with a single set or counter, or with no data at all, where no operation names a key. They are those of Maelstrom
 * (github.com/jepsen-io/maelstrom). Histories have a key all the same.
 */

import { checkerOf, indexOf, isOk, processOf, type DataKind } from '../../checkers/data/data-checker.ts';
import { updates } from '../../checkers/data/updates.ts';
import { equal, formatValue, isFields, type Json } from '../core/json.ts';
import { lift, type Template } from './generator/index.ts';
import { count } from '../history/format.ts';
import { counter } from './counter/workload.ts';
import { finalReadsByAll } from './final-reads.ts';
import { readsAndUpdates } from './mix.ts';
import { passes } from './promises.ts';
import { plainRead, plainUpdate } from './declarations.ts';
import { declaredClient, requestClient } from './request-client.ts';
import { setFullKind } from './set/checker.ts';
import type { Client, Workload } from './workload.ts';
import { noReads, plainReads } from './reads.ts';
import { contentionOf } from './contention.ts';
import { typesByUpdate } from '../../checkers/eventual/values.ts';
import { plainAccesses } from './accesses.ts';
import * as shape from '../../checkers/shapes.ts';

/** Removes the key from operations, for systems without keys. */
export const unnamed = (client: Client): Client => ({
  ...client,
  invoke: ({ key: _key, ...operation }) => client.invoke(operation),
});

/** A workload of reads and updates on a single object. */
function single(
  name: string,
  description: string,
  update: (ordinal: number, value: number) => Template & { readonly f: string },
) {
  const { f } = update(1, 1);
  const declaredOperations = { read: plainRead, [f]: plainUpdate };
  return {
    name,
    description,
    onRequest: true,
    operatesOn: f === 'add' ? 'collections' : 'other',
    needs: ['read', f],
    contention: contentionOf(f),
    mixes: ['reads', 'readers'],
    generator: ({ mix, ...options }) => {
      const keys = { active: 1, operations: Infinity, prefix: name };
      const { activeKeys: _active, operationsPerKey: _operations, ...others } = mix ?? {};
      return readsAndUpdates({ name, keys, reads: 0.5, read: { f: 'read' }, update }, { ...options, mix: others });
    },
    reads: plainReads,
    accessesOf: plainAccesses({ read: 'read', [f]: f === 'increment' ? 'increment' : 'add' }),
    finalGenerator: (options, keys) => finalReadsByAll(options, keys, typesByUpdate.get(f)),
    declaredOperations,
    open: (cluster, node, process) => unnamed(declaredClient(declaredOperations)(cluster, node, process)),
  } satisfies Partial<Workload>;
}

const elements = checkerOf('set-full', setFullKind);
const ofElements = { promise: passes(elements), checkers: () => [{ ...elements, ofLess: updates }] };

const broadcasts = single(
  'broadcast',
  'broadcasts messages; every node must eventually have all of them',
  (_ordinal, value) => ({
    f: 'broadcast',
    value,
  }),
);

export const broadcast: Workload = {
  ...broadcasts,
  ...ofElements,
  open(cluster, node, process) {
    const client = broadcasts.open(cluster, node, process);
    // Maelstrom first tells its nodes who their neighbours are. Other systems may ignore it.
    const invocation = { type: 'invoke', process, time: 0, f: 'topology', value: null } as const;
    return {
      ...client,
      async setup() {
        if (cluster.clients?.methods.has('topology') !== false) await client.invoke(invocation);
      },
    };
  },
};

export const growingSet: Workload = {
  ...single('g-set', 'one set that only grows', (_ordinal, value) => ({ f: 'add', value })),
  ...ofElements,
};

export const growingCounter: Workload = {
  ...single('g-counter', 'one counter that only grows', (ordinal) => ({ f: 'increment', value: 1 + (ordinal % 5) })),
  promise: counter.promise,
  checkers: counter.checkers,
};

/** The counter rises and falls in long stretches. Otherwise the increments that a crash loses would cancel each other out. */
const driftAt = (ordinal: number): number => (Math.round(ordinal / 1000) % 2 === 0 ? 3 : -3);

export const singleCounter: Workload = {
  ...single('pn-counter', 'one counter that goes up and down', (ordinal) => ({
    f: 'increment',
    value: (ordinal % 11) - 5 + driftAt(ordinal),
  })),
  promise: counter.promise,
  checkers: counter.checkers,
};

/** Maelstrom records the whole response, where its other workloads record only the result. */
const echoIn = (result: Json): Json =>
  isFields(result) && result['type'] === 'echo_ok' ? (result['echo'] ?? null) : result;

export const echoKind: DataKind<'echoes'> = {
  description: 'responses that differ from the request',
  operations: ['echo'],
  shapes: { echo: { argument: shape.anything, result: shape.anything } },
  options: {},
  examine(operations) {
    const echoes = operations.filter((pair) => pair.invocation.f === 'echo' && isOk(pair));
    const findings = echoes.flatMap((pair) => {
      const { value: sent } = pair.invocation;
      const result = pair.completion?.value ?? null;
      const received = echoIn(result);
      if (equal(result, sent) || equal(received, sent)) return [];
      const reason = `${processOf(pair)} sent ${formatValue(sent)} and got ${formatValue(received)} back`;
      return [{ kind: 'changed', reason, operation: indexOf(pair), others: [] }];
    });
    return { findings, counts: { echoes: echoes.length } };
  },
  tested: 'echoes',
  untested: 'nothing came back',
  summary: ({ echoes }) => `${count(echoes, 'echo', 'echoes')}, each what was sent.`,
};
const echoes = checkerOf('echo', echoKind);

export const echo: Workload = {
  name: 'echo',
  description: 'sends a value, which the node must echo',
  onRequest: true,
  needs: ['echo'],
  generator({ seed }) {
    let sent = 0;
    return lift(() => ({ f: 'echo', key: 'echo', value: `Please echo ${seed % 1000}-${++sent}` }));
  },
  reads: noReads,
  finalGenerator: () => lift(null),
  open: (cluster, node, process) => unnamed(requestClient(cluster, node, process)),
  promise: passes(echoes),
  checkers: () => [echoes],
};
