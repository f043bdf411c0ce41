import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  runMatrix,
  type MatrixProgress,
  resolveMatrix,
  type RequestedMatrix,
} from '../../../../src/search/fuzz/matrix.ts';
import type { MatrixRecord } from '../../../../src/store/matrix.ts';
import { matrixAnswer } from '../../../../reports/campaign/kill-figures.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-matrix-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const file = (name: string): string => resolve(import.meta.dirname, `${name}.ts`);

async function matrix(
  name: string,
  more: Partial<RequestedMatrix> = {},
  onProgress: (progress: MatrixProgress) => void = () => undefined,
  signal = new AbortController().signal,
): Promise<MatrixRecord> {
  const asked = { system: file(name), nodes: 3, campaigns: 2, killBudget: '300ms', control: 4, shrinkBudgetS: 600 };
  const resolved = await resolveMatrix({ jobs: 1, ...asked, ...more });
  return runMatrix({ ...resolved, command: 'clew', directory }, onProgress, signal);
}

describe('a kill matrix', () => {
  it(
    'says how soon each mutant is killed, the same with any number of workers, and keeps its smallest run',
    { tags: ['long', 'exhaustive'] },
    async () => {
      const told: MatrixProgress[] = [];
      const record = await matrix('right', { killBudget: '60s', jobs: 2 }, (progress) => told.push(progress));
      expect(record.mutants.map(({ name }) => name)).toEqual(['always-forgets', 'often-forgets']);
      const [always, often] = record.mutants;
      expect(always?.hunts.map(({ seeds, firstSeed }) => [seeds, firstSeed])).toEqual([
        [1, 1],
        [1, 100_001],
      ]);
      for (const { firstSeed, seeds, kill } of often?.hunts ?? []) {
        expect(kill).toMatchObject({ seed: firstSeed + seeds - 1, check: 'linearizable', failures: ['linearizable'] });
      }
      expect(always?.smallest).toMatchObject({ operations: 2, faults: 0, nodes: 1 });
      expect(existsSync(join(directory, 'always-forgets', 'report.html'))).toBe(true);

      const took = 2 * Math.max(...record.mutants.flatMap(({ hunts }) => hunts).map(({ seeds }) => seeds));
      expect(record.control).toMatchObject({ runs: Math.max(4, took), failedRuns: 0, failed: [] });
      expect(matrixAnswer(record)).toBe('valid');
      expect(JSON.parse(await readFile(join(directory, 'matrix.json'), 'utf8'))).toEqual(record);
      expect(new Set(told.map(({ kind }) => kind))).toEqual(new Set(['hunt', 'shrinking', 'mutant', 'control']));

      const found = (of: MatrixRecord): unknown =>
        of.mutants.map(({ hunts }) => hunts.map(({ seeds, kill }) => ({ seeds, kill })));
      expect(found(await matrix('right', { killBudget: '60s', jobs: 1, shrink: false }))).toEqual(found(record));
    },
  );

  it('lists the mutants that survive', { tags: ['long'] }, async () => {
    const record = await matrix('spared');
    const [, harmless] = record.mutants;
    expect(harmless?.hunts.map(({ kill }) => kill)).toEqual([null, null]);
    expect(harmless?.hunts[0]?.seeds).toBeGreaterThan(0);
    expect(harmless?.smallest).toBeNull();
    expect(matrixAnswer(record)).toBe('unknown');
  });

  it('reports a failure without a mutant, whichever mutants were killed', { tags: ['long'] }, async () => {
    const record = await matrix('wrong', { shrink: false, campaigns: 1 });
    expect(record.control?.failedRuns).toBe(record.control?.runs);
    expect(record.control?.failed[0]).toMatchObject({ seed: 1, failure: 'linearizable' });
    expect(matrixAnswer(record)).toBe('invalid');
  });

  it('ends when it is interrupted, with the mutants that were done', { tags: ['long'] }, async () => {
    const stop = new AbortController();
    const onProgress = ({ kind }: MatrixProgress): void => {
      if (kind === 'mutant') stop.abort();
    };
    const record = await matrix('right', { shrink: false }, onProgress, stop.signal);
    expect(record.mutants.map(({ name }) => name)).toEqual(['always-forgets']);
    expect(record.control).toBeNull();
    expect(matrixAnswer(record)).toBe('unknown');
  });
});

describe('the options of a kill matrix', () => {
  it.each([
    [{ system: 'canary' }, 'canary has no mutants'],
    [{ system: 'raft', killBudget: 'soon' }, '--kill-budget soon: expected a time, such as 90s, 10m or 8h'],
    [{ system: 'raft', campaigns: 1001 }, '--campaigns 1001: at most 1000'],
    [{ system: 'rafd' }, 'unknown system "rafd"'],
  ] satisfies [RequestedMatrix, string][])('are rejected if invalid: %o', async (asked, why) => {
    await expect(resolveMatrix(asked)).rejects.toThrow(why);
  });
});
