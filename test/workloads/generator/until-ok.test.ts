import { expect, test } from 'vitest';
import type { Operation } from '../../../src/history/operation.ts';
import { any, clients, limit, repeat, untilOk } from '../../../src/workloads/generator/index.ts';
import { numbered } from './show.ts';
import { simulate, type Outcome } from './simulate.ts';

const completions = (history: readonly Operation[], name: string): readonly string[] =>
  history.filter(({ f, type }) => f === name && type !== 'invoke').map(({ type }) => type);

const thirdSucceeds = ({ f, value }: Operation): Outcome => ({
  type: f === 'other' ? 'ok' : ((['fail', 'info'] as const)[Number(value)] ?? 'ok'),
  latencyNs: 10,
});

test('untilOk goes on after a failure and an unknown outcome, and ends with a success', () => {
  const { history } = simulate(clients(untilOk(numbered('try'))), thirdSucceeds, { concurrency: 1 });
  expect(completions(history, 'try')).toEqual(['fail', 'info', 'ok']);
});

test('untilOk ignores the successes of the generators beside it', () => {
  const generator = clients(any(untilOk(numbered('try')), repeat(100, { f: 'other' })));
  for (let seed = 0; seed < 20; seed++) {
    const { history } = simulate(generator, thirdSucceeds, { concurrency: 1, seed });
    expect(completions(history, 'try')).toEqual(['fail', 'info', 'ok']);
  }
});

test('untilOk ends with its generator', () => {
  const { history } = simulate(clients(untilOk(limit(2, numbered('try')))), thirdSucceeds, { concurrency: 1 });
  expect(completions(history, 'try')).toEqual(['fail', 'info']);
});
