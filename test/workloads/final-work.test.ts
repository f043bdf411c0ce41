/** The final phase of a run, against a store with scripted responses. */

import { expect, it } from 'vitest';
import { clients, lift, limit } from '../../src/workloads/generator/index.ts';
import type { Json, Operation } from '../../src/history/operation.ts';
import { append } from '../../src/workloads/append.ts';
import { atLeastOnce, queue } from '../../src/workloads/queue/workload.ts';
import { register } from '../../src/workloads/register.ts';
import { withMethods } from '../../src/workloads/methods.ts';
import type { Workload, WorkloadOptions } from '../../src/workloads/workload.ts';
import { simulate } from './generator/simulate.ts';
import { tasks } from '../../src/workloads/tasks/workload.ts';

const options: WorkloadOptions = { seed: 1, concurrency: 4, nodes: ['n1', 'n2'] };

/** What becomes of the final operations on `keys`; null: no answer. */
const final = (
  workload: Workload,
  keys: readonly string[],
  answer: (operation: Operation, atS: number) => { readonly value: Json } | null,
  more: Partial<WorkloadOptions> = {},
): readonly Operation[] =>
  simulate(
    clients(workload.finalGenerator({ ...options, ...more }, keys)),
    (operation) => {
      const answered = answer(operation, operation.time / 1e9);
      return answered === null ? { type: 'info', latencyNs: 2.5e9 } : { type: 'ok', latencyNs: 1e6, ...answered };
    },
    options,
  ).history;

const completionsOf = (history: readonly Operation[], of: string): readonly Operation[] =>
  history.filter(({ type, key }) => type !== 'invoke' && key === of);

it('an unresponsive queue blocks no other, and the history shows that it was not drained', () => {
  const left = new Map(['a', 'b', 'c'].map((key) => [key, [1, 2, 3]]));
  const history = final(queue, [...left.keys()], ({ key = '' }) =>
    key === 'a' ? null : { value: left.get(key)?.shift() ?? null },
  );
  for (const key of ['b', 'c']) {
    expect(completionsOf(history, key).map(({ value }) => value)).toEqual([1, 2, 3, null]);
    expect(completionsOf(history, key).at(-1)?.time).toBeLessThan(1e9);
  }
  expect(completionsOf(history, 'a').at(-1)?.type).toBe('info');
});

it('each of more than a thousand queues is drained', () => {
  const keys = Array.from({ length: 1100 }, (_, i) => `q${i}`);
  const drained = final(queue, keys, () => ({ value: null })).filter(({ type }) => type === 'ok');
  expect(drained.map(({ key }) => key).sort()).toEqual(keys.sort());
});

it('a queue that responds again after a while is drained', () => {
  const left = [1, 2];
  const history = final(queue, ['a'], (_operation, atS) => (atS < 20 ? null : { value: left.shift() ?? null }));
  expect(history.at(-1)).toMatchObject({ type: 'ok', value: null });
  expect(left).toEqual([]);
});

it('a queue counts as empty only after unfinished elements have had time to come back', () => {
  const answer = (left: number[]) => (_operation: Operation, atS: number) => ({
    value: atS < 2 ? null : (left.shift() ?? null),
  });
  const left = [1];
  expect(final(atLeastOnce, ['a'], answer(left), { settlesWithinS: 4 }).at(-1)?.time).toBeGreaterThan(5e9);
  expect(left).toEqual([]);
  // One that gives out each element once, and one of which nothing is known, are empty at once.
  for (const [workload, more] of [
    [queue, { settlesWithinS: 4 }],
    [atLeastOnce, {}],
  ] as const)
    expect(final(workload, ['a'], answer([1]), more)).toHaveLength(2);
});

it('draining ends even if a queue returns the same element forever', () => {
  const history = final(queue, ['a'], () => ({ value: 7 }), { settlesWithinS: 1 });
  expect(history.at(-1)?.time).toBeLessThan(2e9);
});

it('replicas are read until they agree, for at most the time that servers may take to settle', () => {
  const asked = { isConvergence: true, settlesWithinS: 30 };
  const from = (agreeAtS: number) =>
    final(
      append,
      ['a', 'b'],
      ({ node, key }, atS) => ({ value: key === 'a' && node === 'n1' && atS < agreeAtS ? [] : [1] }),
      asked,
    );
  const late = from(17);
  expect(late.at(-1)).toMatchObject({ key: 'a', value: [1] });
  expect((late.at(-1)?.time ?? 0) / 1e9).toBeCloseTo(17, 0);
  const never = from(Infinity);
  expect((never.at(-1)?.time ?? 0) / 1e9).toBeCloseTo(32, 0);
  // Those that agree are not asked again and again.
  expect(completionsOf(never, 'b').length).toBeLessThan(10);
});

it('clients get only operations that they have methods for', () => {
  const methods = new Set(['read', 'write']);
  const operations = clients(limit(500, withMethods(register, register.generator(options), methods)));
  const { history } = simulate(operations, () => ({ type: 'ok', latencyNs: 1e6, value: 1 }), options);
  expect(new Set(history.map(({ f }) => f))).toEqual(methods);
  expect(() => withMethods(queue, lift(null), methods)).toThrow(
    'the workload queue needs clients with "enqueue" and "dequeue"',
  );
});

it('task queues that many clients could not drain are tried again, one after the other', () => {
  const history = final(tasks, ['a', 'b'], ({ f }, atS) => (atS < 15 ? null : { value: f === 'count' ? 0 : null }));
  const served = history.filter(({ type }) => type === 'ok');
  expect(served.map(({ f, key }) => `${f} ${key}`)).toEqual(['take a', 'count a', 'take b', 'count b']);
  expect(new Set(served.map(({ process }) => process)).size).toBe(1);
});
