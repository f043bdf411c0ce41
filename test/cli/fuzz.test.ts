// @module-tag long

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import type { MatrixRecord } from '../../src/store/matrix.ts';
import { clew } from './clew.ts';

let store: string;
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'clew-fuzz-'));
  await mkdir(join(store, 'raft'));
});
afterAll(() => rm(store, { recursive: true, force: true }));

const newest = (system: string): string => {
  const all = readdirSync(join(store, system)).filter((name) => name.startsWith('campaign-'));
  return join(store, system, all.sort().at(-1) ?? '');
};

describe('clew fuzz', () => {
  it(
    'finds a planted bug, shrinks it, and its schedule can be replayed and reported',
    { timeout: 240_000 },
    async () => {
      const { code, stdout } = await clew([
        'fuzz',
        'raft',
        '--mutant',
        'ack-before-sync',
        '--seeds',
        '1..8',
        '--store',
        store,
      ]);
      expect(code).toBe(1);
      expect(stdout).toMatch(/✗ \d of 8 runs failed/);
      expect(stdout).toMatch(/minimal {3}\d operations? and \d faults? on \d nodes?/);
      const directory = newest('raft');
      const record = JSON.parse(readFileSync(join(directory, 'campaign.json'), 'utf8')) as CampaignRecord;
      const kept = join(directory, record.failures[0]?.smallest?.directory ?? '');
      expect(readFileSync(join(directory, 'report.html'), 'utf8')).toContain('What failed');

      const again = await clew(['replay', join(kept, 'schedule.json'), '--store', store]);
      expect(again.code).toBe(1);
      expect(again.stdout).toContain('INVALID');
      expect((await clew(['replay', kept, '--store', store])).stdout).toContain('INVALID');
      expect((await clew(['report', kept])).code).toBe(0);

      const why = await clew(['explain', kept, '--futures', '8', '--full', '--store', store]);
      expect(why.code).toBe(0);
      expect(why.stdout).toMatch(/is leader[^]*Probability of this failure[^]*in the end {2}100 %/);
      expect(readFileSync(join(kept, 'report.html'), 'utf8')).toContain('Where the failure was caused');
    },
  );

  it('explains only failed runs, and says which runs can be explained', async () => {
    const nothing = await clew(['explain', store, '--store', store]);
    expect(nothing.code).toBe(254);
    expect(nothing.stderr).toContain('no run in');
  });

  it('reports that nothing failed, and which probes were never reached', { tags: ['long'] }, async () => {
    const { code, stdout } = await clew([
      ...'fuzz raft --faults none --seeds 1..6 --jobs 1'.split(' '),
      '--store',
      store,
    ]);
    expect(stdout).toContain('✓ 6 runs, nothing failed');
    const { coverage } = JSON.parse(readFileSync(join(newest('raft'), 'campaign.json'), 'utf8')) as CampaignRecord;
    // Without faults, Raft can't reach all its probes.
    const unreached = coverage.filter(({ runs }) => runs === 0).map(({ probe }) => probe);
    expect(stdout).toContain(`coverage: no run reached ${unreached.join(', ')}\n`);
    expect(code).toBe(0);
  });

  it('prints JSON, with the same results as the files', async () => {
    const { stdout } = await clew(['fuzz', 'causal-store', '--seeds', '1..4', '--json', '--store', store]);
    const printed = JSON.parse(stdout) as CampaignRecord;
    expect(printed.runs).toBe(4);
    expect(JSON.parse(readFileSync(join(newest('causal-store'), 'campaign.json'), 'utf8'))).toMatchObject({ runs: 4 });
  });

  it('runs every seed twice on request', { tags: ['long'] }, async () => {
    const { code, stdout } = await clew(['fuzz', 'paxos', '--seeds', '1..3', '--check-determinism', '--store', store]);
    expect(stdout).toContain('3 seeds run twice: the same, event by event');
    expect(code).toBe(0);
  });

  it('keeps its results at Ctrl-C, and resumes from there', { tags: ['posix', 'long'] }, async () => {
    const main = resolve(import.meta.dirname, '../../src/cli/clew.mjs');
    const words = [main, 'fuzz', 'raft', '--seeds', '13..18', '--jobs', '1', '--no-shrink', '--store', store];
    const child = spawn(process.execPath, words);
    let stdout = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    const directory = await untilSome();
    child.kill('SIGINT');
    const [code] = (await once(child, 'exit')) as [number];
    expect(code).toBe(255);
    expect(stdout).toContain('npx clew fuzz --resume');

    const again = await clew(['fuzz', '--resume', directory, '--no-shrink']);
    expect(again.stdout).toContain('6 runs, nothing failed');
    expect(again.code).toBe(0);
  });

  const matrixOf = (name: string): string => resolve(import.meta.dirname, `../search/fuzz/matrix/${name}.ts`);
  const small = ['--mutant', 'all', '--nodes', '3', '--campaigns', '1', '--kill-budget', '200ms', '--control', '2'];

  it('says how soon each mutant is killed, and writes it into a document', { tags: ['long'] }, async () => {
    const document = join(store, 'TRACK-RECORD.md');
    const summary = join(store, 'summary.md');
    const words = ['fuzz', matrixOf('spared'), ...small, '--store', store];
    const { code, stdout } = await clew([...words, '--write', document], { GITHUB_STEP_SUMMARY: summary });
    expect(stdout).toContain('? 1 of 2 mutants killed in every campaign');
    expect(stdout).toMatch(/^always-forgets +1\/1 {2}linearizable +1 +1 .* 2 operations, 0 faults, 1 node$/m);
    expect(stdout).toMatch(/^harmless +0\/1 +> \d+ /m);
    expect(stdout).toMatch(/✓ control: \d+ runs without a mutant, nothing failed/);
    expect(code).toBe(2);
    const written = readFileSync(document, 'utf8');
    expect(written).toContain('| always-forgets | 1/1 | linearizable | 1 | 1 |');
    expect(written).toContain('--mutant all --nodes 3 --campaigns 1');
    expect(written).not.toContain('--store');
    expect(readFileSync(summary, 'utf8')).toContain('## spared');
  });

  it('fails if the system fails without a mutant, and prints a kill matrix as JSON', { tags: ['long'] }, async () => {
    const { code, stdout } = await clew([
      'fuzz',
      matrixOf('wrong'),
      ...small,
      '--no-shrink',
      '--json',
      '--store',
      store,
    ]);
    const { mutants, control } = JSON.parse(stdout) as MatrixRecord;
    expect(mutants.map(({ hunts }) => hunts[0]?.kill?.check)).toEqual(['linearizable']);
    expect(control).toMatchObject({ runs: 2, failedRuns: 2 });
    expect(code).toBe(1);
  });

  it(
    'stops a kill matrix at Ctrl-C, and writes no partial document',
    { tags: ['posix', 'long', 'exhaustive'] },
    async () => {
      const main = resolve(import.meta.dirname, '../../src/cli/clew.mjs');
      const document = join(store, 'half.md');
      const long = ['--mutant', 'all', '--kill-budget', '10m', '--jobs', '1', '--no-shrink', '--write', document];
      const words = [main, 'fuzz', matrixOf('spared'), ...long, '--store', store];
      const child = spawn(process.execPath, words);
      let [stdout, stderr] = ['', ''];
      child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
      child.stderr.setEncoding('utf8').on('data', (text: string) => {
        stderr += text;
        if (text.includes('always-forgets: killed 10/10')) child.kill('SIGINT');
      });
      const [code] = (await once(child, 'exit')) as [number];
      expect(stderr).toContain('interrupted by SIGINT');
      expect(stdout).toContain('always-forgets');
      expect(stdout).toContain('not finished: no control runs');
      expect(code).toBe(255);
      expect(existsSync(document)).toBe(false);
    },
  );

  it.each([
    [['fuzz', 'raft', '--mutant', 'all', '--seeds', '1..9'], '--seeds does not go with --mutant all'],
    [['fuzz', 'raft', '--mutant', 'all', '--fail-fast'], '--fail-fast does not go with --mutant all'],
    [['fuzz', 'raft', '--kill-budget', '9s'], '--kill-budget goes with --mutant all'],
    [['fuzz', 'raft', '--mutant', 'all', '--write', 'record.txt'], 'expected the path of a Markdown file'],
    [['fuzz'], "missing required argument 'system'"],
    [['fuzz', 'raft', '--seeds', '5..1'], 'the last seed is before the first'],
    [['fuzz', 'raft', '--jobs', '0'], 'expected a positive integer'],
    [['fuzz', '--resume', '/nowhere'], 'no campaign in /nowhere'],
    [['replay', '/nowhere.json'], 'cannot read /nowhere.json'],
  ])('refuses %o in one line', async (words, why) => {
    const { code, stderr } = await clew(words);
    expect(stderr).toContain(why);
    expect(stderr.trim().split('\n')).toHaveLength(1);
    expect(code).toBe(254);
  });
});

/** The directory of the newest campaign, once it has results of some seeds. */
async function untilSome(): Promise<string> {
  const before = newest('raft');
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    const directory = newest('raft');
    if (directory === before) continue;
    try {
      if (readFileSync(join(directory, 'results.jsonl'), 'utf8').includes('\n')) return directory;
    } catch {
      // Not yet.
    }
  }
}
