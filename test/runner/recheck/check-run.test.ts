/** @module-tag long */

import { appendFileSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { compose, type Verdict } from '../../../checkers/verdict.ts';
import { runTest } from '../../../src/runner/run-test.ts';
import { runFile } from '../../../src/store/layout.ts';
import type { ResultsRecord, runFiles } from '../../../src/store/run.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { clew } from '../../cli/clew.ts';

const folder = temporaryFolder('check-run');
let valid = '';

beforeAll(async () => {
  const options = { seed: 1, timeLimitS: 2, rate: 40, faults: ['none'], storeDirectory: folder };
  valid = (await runTest({ system: 'raft', cluster: 'sim', ...options })).runs[0]?.directory ?? '';
});

function copyOfRun() {
  const run = mkdtempSync(join(folder, 'copy-'));
  cpSync(valid, run, { recursive: true });
  rmSync(runFile(run, 'report'));
  const read = (file: keyof typeof runFiles): string => readFileSync(runFile(run, file), 'utf8');
  const edit = (file: keyof typeof runFiles, change: (text: string) => string): void =>
    writeFileSync(runFile(run, file), change(read(file)));
  const results = () => JSON.parse(read('results')) as ResultsRecord;
  return {
    run,
    read,
    edit,
    results,
    check: async () => (await clew(['check', run])).code,
    had(verdicts: Record<string, Verdict>, more: Partial<ResultsRecord> = {}): void {
      edit('results', () =>
        JSON.stringify({ ...results(), ...compose({ ...results().checkers, ...verdicts }), ...more }),
      );
    },
    kill(): void {
      rmSync(runFile(run, 'results'));
      edit('history', (text) => text.slice(0, text.length / 2));
    },
  };
}

describe('clew check on the folder of a run', () => {
  it('decides what was undecided, keeps the earlier results, and lists what needs the cluster', async () => {
    const { had, check, read, results } = copyOfRun();
    had({ linearizable: { valid: 'unknown', reason: 'out of time' } });
    const before = results();
    expect(await check()).toBe(0);
    expect(JSON.parse(read('original'))).toEqual(before);
    expect(results()).toMatchObject({ valid: true, hash: before.hash });
    expect(results().checks?.find(({ name }) => name === 'invariants')?.status).toBe('not-checked');
    expect(read('report')).toContain('Its own verdict was unknown');
  });

  it('keeps a violation that only the live run could see, each time', async () => {
    const { had, check, results } = copyOfRun();
    had({
      'replicas-agree': { valid: false, reason: 'n1 differs' },
      availability: { valid: 'unknown', reason: 'an outage' },
    });
    expect([await check(), await check(), results().reason]).toEqual([1, 1, 'n1 differs']);
    expect(results().checkers['availability']?.valid).toBe('unknown');
  });

  it('does not pass a run that a false alarm has ended early', async () => {
    const { had, check } = copyOfRun();
    had(
      { linearizable: { valid: false, reason: 'a false alarm' } },
      { end: { historyLength: 0, isComplete: false, stoppedNodes: [] } },
    );
    expect(await check()).toBe(2);
  });

  it('does not pass a killed run, and finds the violations in its history and its trace', async () => {
    const { run, kill, edit, check, results } = copyOfRun();
    kill();
    expect(await check()).toBe(2);
    edit('history', (text) => text.replace(/("ok","f":"read","key":"\w+","value":)\w+/, '$1-1'));
    appendFileSync(runFile(run, 'trace'), '{"time":3e9,"node":"n1","kind":"crash","name":"a bug"}\n');
    expect(await check()).toBe(1);
    expect(results().checkers).toMatchObject({ linearizable: { valid: false }, crashes: { valid: false } });
  });

  it('loads no module that came with the run', async () => {
    const { run, edit } = copyOfRun();
    const [module, mark] = [join(run, 'system.mjs'), join(run, 'loaded')];
    writeFileSync(
      module,
      `export const system = (await import('node:fs')).writeFileSync(${JSON.stringify(mark)}, '');`,
    );
    edit('schedule', (text) => text.replace('"raft"', JSON.stringify(module)));
    expect((await clew(['check', run])).stderr).toContain('which is not loaded');
    expect(existsSync(mark)).toBe(false);
    expect((await clew(['check', run, '--system', 'raft'])).code).toBe(0);
  });

  it('refuses a history that is shorter than the one that the run has judged', async () => {
    const { run, edit } = copyOfRun();
    edit('history', (text) => text.slice(0, text.length / 2));
    expect((await clew(['check', run])).stderr).toContain('lacks operations');
  });

  it('refuses such a history of a release that did not store its length', async () => {
    const { run, edit, results, check } = copyOfRun();
    edit('results', () => JSON.stringify({ ...results(), end: undefined }));
    expect(await check()).toBe(0);
    edit('history', (text) => text.slice(0, text.length / 2));
    expect((await clew(['check', run])).stderr).toContain('lacks operations');
  });

  it('refuses the options of history files', async () => {
    expect((await clew(['check', valid, '--init', '0'])).stderr).toContain('--init is for a history file');
  });
});
