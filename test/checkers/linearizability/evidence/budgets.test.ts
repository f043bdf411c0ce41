/** The explanation of a violation keeps to the budgets, and never costs the verdict. */

import { expect, test } from 'vitest';
import { evidenceLines } from '../../../../checkers/explanation/lines.ts';
import { checkLinearizable } from '../../../../checkers/linearizability/linearizable.ts';
import { decidePart } from '../../../../checkers/linearizability/decision.ts';
import { stopAt } from '../../../../checkers/budget.ts';
import { counter } from '../../../../checkers/models/counter.ts';
import { complete, impossible, type Model } from '../../../../checkers/models/model.ts';
import { register } from '../../../../checkers/models/register.ts';
import { columnsOf } from '../../../../src/history/columns-builder.ts';
import type { Json } from '../../../../src/history/operation.ts';
import { history, type Line } from '../../build.ts';
import { partsOf } from '../general/trial.ts';
import { subsetSum } from '../hard.ts';

/** Writes and reads in turn. Only the read number `wrong` returns a value that was overwritten. */
const calls = (count: number, wrong: number) =>
  history(
    ...Array.from({ length: count }, (_, i): Line[] => [
      [0, 'invoke', 'write', i],
      [0, 'ok', 'write', i],
      [0, 'invoke', 'read', null],
      [0, 'ok', 'read', i === wrong ? 0 : i],
    ]).flat(),
  );

/** A register whose every step takes `stepMs` of a clock that nothing else moves. */
function slowRegister(stepMs: number) {
  let time = 0;
  const model: Model<Json> = {
    name: 'slow',
    init: null,
    step(value, { f, input, output, outcome }) {
      time += stepMs;
      return f === 'write' ? input : outcome !== 'ok' || output === value ? value : impossible;
    },
  };
  return { model, now: () => time };
}

const wrongRead = 4 * 150 + 2;
const lines = calls(200, 150);

test('whatever the budget, a check ends within it, and blames the wrong read or nothing', () => {
  const outcomes = new Set<string>();
  for (let steps = 10; steps < 40_000; steps = Math.ceil(steps * 1.2)) {
    const { model, now } = slowRegister(100);
    const timeBudgetMs = 100 * steps;
    const { valid, failures } = checkLinearizable(lines, model, { timeBudgetMs, now });
    expect(now(), `${steps} steps`).toBeLessThanOrEqual(1.25 * timeBudgetMs + 1000);
    expect(failures.map(({ invocation }) => invocation)).toEqual(valid === false ? [wrongRead] : []);
    // More time never takes the verdict away.
    if (outcomes.size > 1) expect(valid, `${steps} steps`).toBe(false);
    outcomes.add(valid === false ? `smallest: ${failures[0]?.prefix.smallest}` : `${valid}`);
  }
  expect([...outcomes]).toEqual(['unknown', 'smallest: false', 'smallest: true']);
});

test('after a long search, there is time to find the operation that fails', () => {
  const { model, now } = slowRegister(100);
  const { failures } = checkLinearizable(lines, model, { timeBudgetMs: 3_600_000, now });
  expect(now()).toBeGreaterThan(60_000);
  expect(failures).toMatchObject([{ invocation: wrongRead, prefix: { smallest: true } }]);
});

test('without evidence, a search names where it got stuck', () => {
  const { model } = slowRegister(0);
  const verdict = checkLinearizable(lines, model, { evidence: false });
  expect(verdict.reason).toContain('was not identified, but the search got stuck where process 0 x.read() -> 0)');
  expect(evidenceLines(verdict, lines, model).slice(0, 2)).toEqual([
    'The operation at which the search got stuck:',
    '  process 0 x.read() -> 0 (602 to 603 in the history)',
  ]);
});

test('without evidence, a near-linear method blames no operation', () => {
  const verdict = checkLinearizable(lines, register, { evidence: false });
  expect(verdict.findings).toMatchObject([{ unmet: 'some order explains all results' }]);
  expect(evidenceLines(verdict, lines, register)[0]).toContain('The wrong result was not identified');
});

test('a search for evidence stops at the memory limit', () => {
  const model = complete(counter as Model<unknown>);
  const [part = expect.unreachable()] = partsOf(model, columnsOf(history(...subsetSum('x'))));
  expect(decidePart(model, part, stopAt({ now: () => 0, bytesMax: 1e6 }, Infinity))).toBeNull();
});
