import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  killFigures,
  matrixAnswer,
  shrinkMedian,
  measured,
  formatSeconds,
} from '../../../reports/campaign/kill-figures.ts';
import { ofCampaigns, ofExploration, parseMeasurements } from '../../../reports/campaign/measurements.ts';
import { trackRecord, withTrackRecord } from '../../../reports/campaign/track-record.ts';
import { recordWriter } from '../../../src/cli/write-record.ts';
import type { HuntRecord, MatrixRecord, MutantRecord } from '../../../src/store/matrix.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const hunt = (seeds: number, check: string | null): HuntRecord => ({
  firstSeed: 1,
  seeds,
  seconds: seeds / 4,
  busySeconds: seeds / 2,
  kill: check === null ? null : { seed: seeds, check, failures: [check], reason: '' },
});

const mutant = (name: string, hunts: readonly HuntRecord[]): MutantRecord => ({
  name,
  broken: 'It forgets.',
  source: 'etcd 1',
  faults: ['kill', 'partition'],
  killedBy: 'linearizable',
  hunts,
  smallest:
    hunts[0]?.kill === null
      ? null
      : {
          failure: 'linearizable',
          seed: 7,
          directory: name,
          operations: 2,
          faults: 1,
          nodes: 3,
          isMinimal: true,
          seconds: 1.25,
        },
});

const killed = mutant('killed', [hunt(4, 'crashes'), hunt(1, 'linearizable'), hunt(3, 'crashes'), hunt(2, 'crashes')]);
const alive = mutant('alive', [hunt(8, null), hunt(9, 'crashes'), hunt(60, null)]);

const record = (mutants: readonly MutantRecord[], failedRuns = 0): MatrixRecord => ({
  version: 1,
  clew: '0.1.0',
  startedAt: '2026-11-28T10:00:00.000Z',
  seconds: 61,
  command: 'npm run clew -- fuzz raft --mutant all',
  host: { cpu: 'A Processor', cores: 2, node: '24.0.0', platform: 'linux', load: 3.25 },
  system: 'raft',
  name: 'raft',
  description: 'replicated log',
  jobs: 2,
  campaigns: 4,
  killBudgetS: 60,
  mutants,
  control: {
    runs: 300,
    unknown: 0,
    failed: failedRuns > 0 ? [{ seed: 5, failure: 'linearizable', reason: 'not' }] : [],
    failedRuns,
    seconds: 3,
  },
  notPlanted: [{ bug: 'A lease outlasts its leader.', source: 'etcd-io/raft 99', why: 'There are no leases.' }],
});

describe('the statistics of a mutant', () => {
  it('are the lower median, the worst case, and the checks that killed it most often', () => {
    const { seeds, seconds, checks } = killFigures(killed);
    expect([seeds.p50, seeds.worst]).toEqual([
      { value: 2, isMore: false },
      { value: 4, isMore: false },
    ]);
    expect(seconds.worst.value).toBe(1);
    expect(checks).toEqual([
      { check: 'crashes', count: 3 },
      { check: 'linearizable', count: 1 },
    ]);
  });

  it('count a campaign that found nothing as longer than any that did', () => {
    const { seeds, killed: times, campaigns } = killFigures(alive);
    expect([times, campaigns]).toEqual([1, 3]);
    expect(measured(seeds.p50, String)).toBe('> 8');
    expect(measured(seeds.worst, String)).toBe('> 60');
  });

  it.each([
    [0.424, '0.42'],
    [3.14, '3.1'],
    [58.4, '58'],
  ])('%f s is %s', (seconds, words) => {
    expect(formatSeconds(seconds)).toBe(words);
  });
});

describe('the time for shrinking', () => {
  it('is the lower median over the mutants that were shrunk', () => {
    const shrunkIn = (seconds: number): MutantRecord =>
      ({ ...killed, smallest: { ...killed.smallest, seconds } }) as MutantRecord;
    expect(shrinkMedian([shrunkIn(9), alive, shrunkIn(2), shrunkIn(5), shrunkIn(7)])).toBe(5);
    expect(shrinkMedian([alive])).toBeNull();
  });
});

describe('the verdict of a kill matrix', () => {
  it('depends first on the control, then on the mutants', () => {
    expect(matrixAnswer(record([killed]))).toBe('valid');
    expect(matrixAnswer(record([killed, alive]))).toBe('unknown');
    expect(matrixAnswer(record([killed, alive], 1))).toBe('invalid');
    expect(matrixAnswer({ ...record([killed]), control: null })).toBe('unknown');
  });
});

describe('the section of a system', () => {
  it('has a row for each mutant, and a command to reproduce it', () => {
    const text = trackRecord(record([killed, alive]));
    expect(text).toContain(
      '| killed | 4/4 | crashes 3, linearizable 1 | 2 | 4 | 0.50 | 1.0 | 2 operations, 1 fault, 3 nodes | 1.3 s |',
    );
    expect(text).toContain('A failure was shrunk in 1.3 s (median over the mutants, one worker).');
    expect(text).toContain('| **alive** | 1/3 | crashes | &gt; 8 | &gt; 60 | &gt; 2.0 | &gt; 15 |  |  |');
    expect(text).toContain('1 of 2 mutants were killed in every campaign. Survived at least once: alive (1 of 3).');
    expect(text).toContain('`npx clew fuzz raft --mutant killed --no-hints --seeds 7`');
    expect(text).toContain('`npx clew fuzz raft --mutant alive --no-hints --seeds 9`');
    expect(text).toContain('Measured on 2026-11-28 on 2 cores (A Processor), Node 24.0.0');
    expect(text).toContain('Control: 300 runs of raft without a mutant, none failed.');
    expect(text).toContain('- A lease outlasts its leader. There are no leases. Source: etcd-io/raft 99.');
  });

  it('says if the control failed, and if a mutant was never found', () => {
    expect(trackRecord(record([killed], 2))).toContain(
      '**Control: 2 of 300 runs of raft without a mutant failed:** seeds 5 (linearizable).',
    );
    expect(trackRecord(record([mutant('ghost', [hunt(40, null)])]))).toContain('Not found here.');
  });

  it('replaces the earlier section, and leaves the rest of the document unchanged', () => {
    const first = withTrackRecord(null, record([alive]));
    expect(first).toMatch(/^# Track record\n/);
    const two = withTrackRecord(first, { ...record([killed]), name: 'other', system: 'other' });
    expect(two.startsWith(first)).toBe(true);
    const again = withTrackRecord(two, record([killed]));
    expect(again).not.toContain('alive');
    expect(again.match(/^<!-- \/?\w+ -->$/gm)).toEqual([
      '<!-- raft -->',
      '<!-- /raft -->',
      '<!-- other -->',
      '<!-- /other -->',
    ]);
    expect(withTrackRecord(again, record([killed]))).toBe(again);
  });
});

describe('a document with a summary', () => {
  const folder = temporaryFolder('record');
  const page = 'Before.\n\n<!-- summary of all systems -->\n<!-- /summary of all systems -->\n\nAfter.\n';
  const write = async (path: string, matrix: MatrixRecord): Promise<string> => {
    await (
      await recordWriter(path)
    )((document) => withTrackRecord(document, matrix), ofCampaigns(matrix));
    return readFileSync(path, 'utf8');
  };

  it('has a row for each system and each missed mutant, and a separate data file', async () => {
    const path = join(folder, 'short.md');
    writeFileSync(path, page);
    await write(path, { ...record([killed], 2), name: 'other' });
    const text = await write(path, record([killed, alive]));
    expect(text).toMatch(/^Before\.\n[^]*\nAfter\.\n$/);
    expect(text).toContain('Found in every campaign: 2 of 3 mutants.');
    expect(text).toContain('| other | 1 of 1 | 2 | 4 | 300, **2 failed** |  | 2026-11-28 |');
    expect(text).toContain('| raft | 1 of 2 | 2 | &gt; 60 | 300 |  | 2026-11-28 |');
    expect(text).toContain('| raft | alive | 1 of 3 | It forgets. |');
    expect(parseMeasurements(readFileSync(join(folder, 'short.jsonl'), 'utf8'))).toMatchObject([
      { kind: 'campaigns', system: 'other' },
      { system: 'other', name: 'killed' },
      { kind: 'campaigns', system: 'raft' },
      { name: 'killed', seed: 7 },
      { name: 'alive', seed: 9 },
    ]);
  });

  it('keeps what was explored when campaigns are measured again', async () => {
    const path = join(folder, 'both.md');
    writeFileSync(path, page);
    await write(path, record([killed, alive]));
    const mutants = [{ name: 'killed', setting: '', seconds: 1, found: { check: 'crashes', steps: 3 } }];
    const explored = { ...record([]), budgetS: 5, mutants, control: { seconds: 5, found: null } };
    await (
      await recordWriter(path)
    )(String, ofExploration(explored));
    const text = await write(path, record([killed]));
    expect(text).toContain('| raft | 1 of 1 | 2 | 4 | 300 | 1 of 1 | 2026-11-28 |');
    expect(text).not.toContain('alive');
  });

  it('is rejected before anything is measured if its data is malformed', async () => {
    writeFileSync(join(folder, 'broken.md'), page);
    writeFileSync(join(folder, 'broken.jsonl'), '{');
    await expect(recordWriter(join(folder, 'broken.md'))).rejects.toThrow(/^cannot read .*broken\.jsonl/);
  });

  it('is not created from a document without a summary, which gets full sections', async () => {
    expect(await write(join(folder, 'long.md'), record([killed]))).toContain('### What is planted');
    expect(existsSync(join(folder, 'long.jsonl'))).toBe(false);
  });
});
