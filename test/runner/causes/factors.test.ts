/** What a failure may need, how that is removed from a plan, and which failures have a cause. */

import { expect, it } from 'vitest';
import type { Json } from '../../../src/core/json.ts';
import { factorsOf, withoutFactors, type Plan } from '../../../src/runner/causes/factors.ts';
import { anomalyOf, isWrongData } from '../../../src/runner/causes/wrong-data.ts';
import { scriptedSystemUnderTest } from '../scripted-cluster.ts';

const underTest = scriptedSystemUnderTest({
  fields: { variations: { cache: ['off', 'on'], sync: [true, false], every: [100, 10] } },
});
const planOf = (faults: readonly object[], settings = {}, nodes = ['n1', 'n2']) =>
  ({ nodes, settings, course: { kind: 'listed', faults } }) as unknown as Plan;
const at = (atMs: number, kind: string, fields = {}) => ({ kind, node: 'n1', atMs, untilMs: atMs + 10, ...fields });
const namesIn = (plan: Plan) => factorsOf(plan, underTest.system).map(({ name }) => name);
const hold = (fields = {}) => at(100, 'hold', { site: 'rename', ...fields });

it.each<[object[], string[]]>([
  [[at(1, 'pause'), at(2, 'partition'), at(3, 'disk', { trouble: { kind: 'slow' } })], []],
  [
    [at(1, 'disk', { trouble: { kind: 'full' } }), at(2, 'clock')],
    ['clock', 'disk'],
  ],
  [
    [at(1, 'command', { name: 'compact' }), at(2, 'repair')],
    ['compact', 'damage'],
  ],
  [[at(1, 'power')], ['kill', 'power']],
  [
    [hold(), at(105, 'kill')],
    ['kill', 'a crash before rename'],
  ],
  [[hold(), at(99, 'kill'), at(111, 'kill'), at(105, 'kill', { node: 'n2' })], ['kill']],
  [
    [hold({ fails: 'io-error' }), at(105, 'kill')],
    ['disk', 'kill'],
  ],
])('faults that only delay or drop messages are no factors, and the others are (%#)', (faults, names) => {
  expect(namesIn(planOf(faults))).toEqual(names);
});

it('a setting is a factor unless it has its default, and its value counts unless it is a number', () => {
  expect(namesIn(planOf([], { cache: 'on', sync: false, every: 10 }))).toEqual([
    'cache=on',
    'sync=false',
    'setting every',
  ]);
  expect(namesIn(planOf([], { cache: 'off', other: 1 }))).toEqual([]);
});

function without(name: string, plan: Plan) {
  const factors = factorsOf(plan, underTest.system, ['pause', 'partition']).filter((factor) => factor.name === name);
  return withoutFactors(plan, factors).course.faults;
}

it('without its factor, a power cut becomes a kill, and a crash an outage that keeps the memory', () => {
  expect(without('power', planOf([at(1, 'power'), at(50, 'clock')]))).toEqual([at(1, 'kill'), at(50, 'clock')]);
  const pause = { kind: 'pause', node: 'n1', atMs: 1, untilMs: 211 };
  expect(without('kill', planOf([at(1, 'kill')]))).toMatchObject([pause, { kind: 'partition', atMs: 1, untilMs: 211 }]);
  expect(without('kill', planOf([at(1, 'kill')], {}, ['n1']))).toEqual([pause]);
  const others = [hold({ site: 'fsync', node: 'n2' }), at(105, 'kill')];
  expect(without('a crash before rename', planOf([hold(), ...others]))).toEqual(others);
});

it('a run without a factor is the same until its first fault', () => {
  expect(factorsOf(planOf([at(30, 'clock'), at(20, 'clock')]), underTest.system)[0]?.fromMs).toBe(20);
});

it.each([
  ['linearizable', undefined, {}, true],
  ['consistency', undefined, {}, true],
  ['crashes', undefined, {}, false],
  ['replicas-agree', 'different data', {}, true],
  ['replicas-agree', 'a node lags', {}, false],
  ['linearizable', undefined, { promises: {} }, false],
])('only wrong data gets a cause: %s, %s, %j', (check, subclass, fields, expected) => {
  const failure = { check, kind: '', reason: '', ...(subclass && { subclass }) };
  expect(isWrongData(failure, scriptedSystemUnderTest({ fields }))).toBe(expected);
});

function anomalyAfter(readValue: Json, check = 'linearizable') {
  const calls = [
    ['write', 1, 'ok'],
    ['cas', [1, 2], 'info'],
    ['write', 3, 'fail'],
    ['read', 9, 'fail'],
    ['read', readValue, 'ok'],
  ] as const;
  const history = calls.flatMap(([f, value, type], process) => [
    { index: 2 * process, process, type: 'invoke', f, key: 'k', value: f === 'read' ? null : value, time: 0 } as const,
    { index: 2 * process + 1, process, type, f, key: 'k', value, time: 0 },
  ]);
  return anomalyOf({ check, kind: '', reason: '' }, history, underTest);
}

it('a wrong read of a register is stale, aborted or garbage, by who wrote its value', () => {
  expect([null, 1, 2, 3, 4].map((value) => anomalyAfter(value))).toEqual([
    'stale read',
    'stale read',
    'stale read',
    'aborted read',
    'garbage read',
  ]);
  expect(anomalyAfter(4, 'consistency')).toBeUndefined();
});
