import { expect, it } from 'vitest';
import { findingsOf, leadingWithReason } from '../../../checkers/spectrum/findings.ts';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { readColumnsSync } from '../../../src/history/read-columns.ts';

const violated = (model: string, operation: number) => ({
  model,
  title: model,
  evidence: { findings: [{ kind: 'stale', reason: `it breaks ${model}`, operation, others: [] }] },
});
const models = [violated('sequential', 1), violated('CC', 2), violated('MR', 3), violated('RYW', 2)];

it('of findings of one size, those of session guarantees come first', () => {
  expect(findingsOf(models).map(({ breaks }) => breaks)).toEqual(['RYW', 'MR', 'CC', 'sequential']);
});

it('the findings about the operation of the reason precede the others', () => {
  const findings = leadingWithReason(findingsOf(models), violated('CC', 2));
  expect(findings.map(({ breaks }) => breaks)).toEqual(['RYW', 'CC', 'MR', 'sequential']);
});

it('a stale read is found beside linearizable keys, although the times have ties', () => {
  const calls = [
    { client: 0, op: 'write', key: 'a', value: 1, start: 0, end: 5 },
    { client: 1, op: 'write', key: 'b', value: 1, start: 5, end: 6 },
    { client: 0, op: 'write', key: 'c', value: 1, start: 6, end: 7 },
    { client: 2, op: 'read', key: 'c', value: null, start: 8, end: 9 },
  ];
  const { columns } = readColumnsSync(Buffer.from(calls.map((call) => `${JSON.stringify(call)}\n`).join('')));
  const { models: results } = checkSpectrum({ ...columns, concurrentTies: true }, { only: ['linearizable'] });
  expect(results).toMatchObject([{ valid: false }]);
});
