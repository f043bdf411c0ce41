import { expect, it } from 'vitest';
import { latencyAxis, linearAxis, linePath, type ValueAxis } from '../../../reports/run/plot.ts';

const labelsOf = ({ ticks }: ValueAxis) => ticks.map(([, label]) => label).join(' | ');

it.each([
  [[0.95, 1400, Number.NaN], '100 µs | 1 ms | 10 ms | 100 ms | 1 s | 10 s'],
  [[1, 1], '1 ms | 10 ms'],
  [[], '1 ms | 10 ms'],
])('the axis for the latencies %j has whole decades', (values, labels) => {
  expect(labelsOf(latencyAxis(values))).toBe(labels);
});

it.each([
  [[114], '0 | 50 | 100 | 150'],
  [[0.3], '0 | 0.1 | 0.2 | 0.3'],
  [[-1200, 3000], '-2,000 | -1,000 | 0 | 1,000 | 2,000 | 3,000'],
  [[0], '0 | 1'],
])('the linear axis for %j has round ticks, and includes 0', (values, labels) => {
  expect(labelsOf(linearAxis(values))).toBe(labels);
});

it.each([[[5e-324]], [[-1.7e308, 1.7e308]], [[-3]], [[1e21]]])('the values %j stay within the chart', (values) => {
  const { share, ticks } = linearAxis(values);
  expect(values.map(share).filter((one) => one >= 0 && one <= 1)).toHaveLength(values.length);
  expect(ticks.length).toBeLessThan(9);
});

it('a line has a gap where a value is missing, and a single value becomes a dot', () => {
  const samples = [1, 2, Number.NaN, 4, Number.NaN].map((value, ns) => ({ ns, value }));
  expect(linePath(samples, ({ ns, value }) => `${ns},${value}`)).toBe('M0,1L1,2M3,4Z');
});
