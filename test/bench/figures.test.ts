import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { sampleOf, twoAtATime } from '../../bench/figures/counts.ts';
import { pagesWith, publish, readMeasurements, type Measurement } from '../../bench/figures/pages.ts';
import { benchmarks } from '../../bench/lib/benchmarks.ts';
import { packageRoot } from '../../src/core/package.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('figures');

it('the published pages show the stored measurements', async () => {
  for (const [path, text] of pagesWith(readMeasurements(packageRoot)))
    await expect(text).toMatchFileSnapshot(join(packageRoot, path));
});

it('a figure comes with its method and origin, and a question without one says so', () => {
  const measurement: Measurement = {
    name: 'libraries',
    release: '9.0.0',
    commit: 'abc',
    date: '2026-01-01',
    processor: 'Z80',
    cores: 2,
    node: '24.0.0',
    seconds: 1,
    idlePercent: [99, 40],
    method: 'The rule.',
    result: 'Found 1 of 2.',
    details: 'The table.',
  };
  publish(folder, [measurement]);
  expect(readMeasurements(folder)).toEqual([measurement]);
  const page = readFileSync(join(folder, 'docs/evidence/track-record.md'), 'utf8');
  expect(page).toMatch(/Found 1 of 2\..*#libraries.*\n\nThe rule\./);
  expect(page).toMatch(/<!-- machine -->\n\n.*`libraries`.*9\.0\.0 \(abc\).*Z80.*at least 40 % idle/);
  expect(page).toContain('<!-- replicated -->\n\n**Not measured.**');
  expect(readFileSync(join(folder, 'bench/figures/RESULTS.md'), 'utf8')).toContain('## libraries\n\nThe table.');
});

it('the sample is the third of the cases whose names have the lowest SHA-256', () => {
  // The hashes begin with ca, 3e, 2e, 18, 3f and 25.
  const cases = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => ({ name }));
  expect(sampleOf(cases)).toEqual([{ name: 'd' }, { name: 'f' }]);
});

it('a broken campaign fails its question only after the others have ended', async () => {
  const ended: number[] = [];
  const all = twoAtATime([1, 2, 3, 4], async (item) => {
    if (item === 1) throw new Error('it broke');
    await setImmediate();
    ended.push(item);
  });
  await expect(all).rejects.toThrow('it broke');
  expect(ended).toEqual([2, 3, 4]);
});

it('bench/README.md names each benchmark', () => {
  const page = readFileSync(join(packageRoot, 'bench/README.md'), 'utf8');
  expect([...benchmarks.keys()].filter((name) => name !== 'figures' && !page.includes(`\`${name}\``))).toEqual([]);
});
