/** The installed servers behind `needs`, as Linux programs in the simulator. */

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { Json } from '../../../src/definitions/protocol.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { findNative } from '../../../src/sim/servers/native.ts';
import type { OperationRecord } from '../../../src/store/plan.ts';
import { run, trialPlan } from '../../runner/check/races/runs.ts';

const has = (program: string): boolean => findNative(program).there;
const path = (name: string): string => resolve(import.meta.dirname, name);

/** Makes these calls one at a time. Returns their results, and the details of the messages between machines. */
async function resultsOf(system: string, settings: Record<string, Json>, calls: readonly string[]) {
  const plan = await trialPlan({ system, settings });
  const operations = calls.map((f, i): OperationRecord => {
    const call =
      f === 'restore'
        ? { f: '(reset)', value: { how: f } }
        : { f, key: 'trial1', value: { n: i + 1, args: [], user: 'user1' } };
    return { atMs: 1000 * (i + 1), thread: 0, ...call };
  });
  const course = { kind: 'listed', operations, faults: [], healMs: [] } as const;
  const sent: unknown[] = [];
  const { history } = await simulate({ ...plan, course }, await systemUnderTestOf(plan), {
    races: 'skip',
    trace: 'full',
    onEvent: ({ kind, detail }) => kind === 'send' && sent.push(detail),
  });
  return { sent, results: history.filter(({ f, type }) => f !== '(reset)' && type === 'ok').map(({ value }) => value) };
}

it.runIf(has('mariadbd'))('mysql() loads its schema, restores its rows, and shows its statements', async () => {
  const { results, sent } = await resultsOf(path('shop.clew.ts'), {}, [
    'add',
    'add',
    'restore',
    'add',
    'sell',
    '(data)',
  ]);
  const [first, second, restored, sold, data] = results;
  expect(JSON.stringify(data)).toMatch(/"name":"sold","count":"1".*items":\[\{"name":"next"/);
  const rows = [
    { id: 1, name: `it's "a\\b"`, size: 10, code: '00FF' },
    { id: 2, name: 'next', size: 4, code: null },
  ];
  expect([first, sold]).toMatchObject([{ answer: rows }, { answer: 1 }]);
  expect(second).not.toEqual(first);
  expect(restored).toEqual(first);
  expect(sent).toContainEqual({ about: 'select count from counters where name = ?; (sold)', text: '(0)' });
  expect(sent).toContainEqual({ about: 'update counters set count = ? where name = ?; (1, sold)', text: 'OK, 1 row' });
});

it.runIf(has('redis-server') && has('mongod'))('the installed Redis and MongoDB are restored', async () => {
  const settings = { redis: 'installed', mongodb: 'installed' };
  const { results } = await resultsOf(path('../races/stores.clew.ts'), settings, ['add', 'add', 'restore', 'add']);
  const [first, second, restored] = results;
  expect(first).toMatchObject({ answer: { held: { ranks: ['next', '1', 'first', '2'], notes: 2 } } });
  expect(second).not.toEqual(first);
  expect(restored).toEqual(first);
});

it.runIf(has('redis-server'))('a correct service passes its trials with the installed Redis', async () => {
  const system = path('../../../examples/services/tickets.clew.ts');
  const plan = await trialPlan({ system, trials: 'only', settings: { fixed: true, redis: 'installed' } }, {}, 3);
  const { failures, unknown, native } = await run(plan);
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(Object.keys(native?.installation().files ?? {}).join()).toContain('redis');
});
