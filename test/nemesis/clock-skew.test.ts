/** @module-tag long */

import { expect, it } from 'vitest';
import { skewOf } from '../../bench/families/measure.ts';
import { boundedClock } from '../../nemesis/faults/clock.ts';
import { SkewCoverage } from '../../nemesis/scenarios/skew-coverage.ts';
import { fieldsOf, listOf } from '../../src/core/json.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import { withoutCheck } from '../../src/runner/plan/rules.ts';
import { checkDefinition } from '../../src/runner/resolve/definition.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { simulatorCapabilities } from '../../src/sim/engine/fault-control.ts';
import { withScenarioChanges } from '../../src/store/plan.ts';
import { system as oneCopy } from '../../examples/one-copy.ts';

const planned = async (options: TestOptions) => (await prepareTest({ cluster: 'sim', seed: 1, ...options })).next(0);

/** A run whose scenarios with true clocks take all of its time, as on a starved machine. */
async function withoutTimeForSkew(options: Partial<TestOptions>) {
  const { plan, underTest } = await planned({
    system: 'raft',
    rate: 10,
    faults: ['partition', 'kill', 'clock'],
    ...options,
  });
  const first = Array.from({ length: 100 }, () => 'bareMajority');
  const changed = withScenarioChanges(withoutCheck(plan, 'final-restart'), { essentials: [], first });
  const { history, failures, unknown } = await simulate(changed, underTest);
  expect([failures, unknown]).toEqual([[], null]);
  return history;
}

it('a test that had no time for clock skew goes on until a third of it, a partition and a crash have had some', async () => {
  const { percent, overlaps } = skewOf(await withoutTimeForSkew({}));
  expect(percent).toBeGreaterThan(33);
  expect(overlaps).toBe(true);
});

it("missing clock skew does not extend the user's time limit", async () => {
  const history = await withoutTimeForSkew({ timeLimitS: 20 });
  expect(skewOf(history).percent).toBeLessThan(33);
  expect(history.at(-1)?.time).toBeLessThan(21e9);
});

it('overlapping clock faults count once, and fast timers are no skew', () => {
  let nowMs = 0;
  const coverage = new SkewCoverage(() => nowMs);
  coverage.onFault('clock', { shape: 'timers' });
  coverage.onFault('kill', { shape: 'one' });
  const ends = ['jump', 'drift'].map((shape) => coverage.onFault('clock', { shape }));
  coverage.onFault('partition', { shape: 'one' });
  nowMs = 10;
  for (const end of [...ends, ...ends]) end();
  nowMs = 100;
  expect(coverage.missingMs(0.5, 20)).toBe(100);
  expect(['kill', 'partition'].map((kind) => coverage.hasOverlapped(kind))).toEqual([false, true]);
});

const trustingClocks = { mutant: 'wall-clock', hints: false, faults: ['clock'], timeLimitS: 10 };
const bounded = './test/nemesis/bounded-skew.clew.ts';

it.each([{}, { faultIntervalS: 0.5 }])('clocks differ by up to maxClockSkewMs, and never drift: %o', async (timing) => {
  const { plan, underTest } = await planned({ system: bounded, ...trustingClocks, ...timing });
  const { failures, unknown, history } = await simulate(plan, underTest);
  const skews = nemesisRecord(history).faults.filter(
    (fault) => fault.shape !== 'timers' && listOf(fieldsOf(fault.done)['nodes']).length > 0,
  );
  expect([failures, unknown]).toEqual([[], null]);
  expect(new Set(skews.map(({ shape }) => shape))).toEqual(new Set(['jump']));
  expect(new Set(skews.map(({ done }) => fieldsOf(done)['offsetMs']))).toEqual(new Set([-10, 10]));
});

it('a stored failure that needs a larger skew passes once the definition has its bound', async () => {
  const { plan, underTest } = await planned({ system: 'locks', ...trustingClocks });
  const listed = (await simulate(plan, underTest)).listed();
  const fixed = await planned({ system: bounded, ...trustingClocks });
  expect((await simulate(listed, underTest)).failures).not.toEqual([]);
  expect((await simulate(listed, fixed.underTest)).failures).toEqual([]);
});

it('a bound that is large enough to measure a strobe keeps that shape', () => {
  expect(boundedClock(500).shapes(['n1'], simulatorCapabilities)).toEqual(['jump', 'strobe', 'timers']);
});

it.each([0, -1, '1s'])('maxClockSkewMs of %o is refused', (maxClockSkewMs) => {
  expect(() => checkDefinition('my.ts', { ...oneCopy, maxClockSkewMs })).toThrow(/"maxClockSkewMs" .* number/);
});
