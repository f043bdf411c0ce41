import { expect, it } from 'vitest';
import { firstFailures, periods } from '../../bench/nights/tables.ts';

const sample = (wallSeconds: number, runs: number, ownMiB = 100) => ({
  wallSeconds,
  cpuSeconds: wallSeconds / 2,
  ownMiB,
  childrenMiB: 10,
  runs,
});
const run = (seed: number, ...classes: string[]) => ({
  seed,
  events: 3000,
  failures: classes.map((failure) => ({ failure, reason: '' })),
});
const lastRows = (text: string, count: number) => text.replaceAll(/ +/g, ' ').split('\n').slice(-count);

it('a first failure counts the runs and the CPU time of the earlier nights', () => {
  const text = firstFailures([
    { name: 'one', samples: [sample(120, 1), sample(600, 2)], runs: [run(1, 'a'), run(2)] },
    { name: 'two', samples: [sample(120, 0), sample(240, 1), sample(600, 2)], runs: [run(7, 'a', 'b'), run(8)] },
  ]);
  expect(text).toContain('4 runs in 10 CPU minutes');
  expect(lastRows(text, 2)).toEqual(['| one | 1 | 1 | 1 | 2 | a |', '| two | 7 | 3 | 7 | 1 | b |']);
});

it('a run counts with all its CPU time in the period in which it ends, and a partial period is left out', () => {
  const samples = [sample(300, 1), sample(600, 1, 200), sample(900, 2, 400), sample(1200, 2, 400), sample(1300, 3, 0)];
  expect(lastRows(periods({ name: '.', samples, runs: [run(1), run(2), run(3)] }), 2)).toEqual([
    '| 0 to 10 | 160 | 210 | 1 | 150.0 | 20 |',
    '| 10 to 20 | 410 | 410 | 1 | 300.0 | 10 |',
  ]);
});
