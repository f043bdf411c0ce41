/** What earlier releases offered and wrote still works with the package of this checkout. See README.md. */

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startRedis } from '../search/farm/redis.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { expectToStart, expectToWork, isLongCampaign, readCommandLines, type CommandLine } from './command-lines.ts';
import { createProject, endHosts, expectSuccess, isAvailable, released, run, runClew, runTsc } from './project.ts';
import { compareTypes } from './types.ts';

const project = temporaryFolder('compat');
beforeAll(() => createProject(project));
afterAll(endHosts);

it('every exported type is compatible with that of each release', async () => {
  const { comparisons, errors, exitCode } = await compareTypes(project);
  expect(errors).toBe('');
  expect(exitCode).toBe(0);
  expect(comparisons).toBeGreaterThan(500);
});

describe('programs', () => {
  it('type-check', () => expectSuccess(runTsc(project, '.')));

  const scripts = [
    'run',
    'check',
    'clients',
    'open',
    'schemas',
    'added',
    'findings',
    'held',
    'replicated',
    'checked',
    'nights',
    'sql',
    'archived',
    'operations',
    'weak',
    'own-models',
    'records',
    'bounds',
  ];
  it.concurrent.each(scripts)('%s.ts runs', (name) => expectSuccess(run(project, process.execPath, [`${name}.ts`])));

  it('pass their own tests', async () => {
    const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--testTimeout=180000'];
    const { all, exitCode } = await run(project, process.execPath, vitest, { timeout: 600_000 });
    expect(all).toMatch(/Tests +(\d+) passed \(\1\)/);
    expect(exitCode, all).toBe(0);
  });
});

describe('names', () => {
  const lists = globSync('names*.json', { cwd: released }).flatMap((file) =>
    Object.entries(JSON.parse(readFileSync(join(released, file), 'utf8')) as Readonly<Record<string, string>>),
  );
  it.each([...Map.groupBy(lists, ([kind]) => kind)])('all %s still exist', async (kind, ofReleases) => {
    const { stdout, all, exitCode } = await runClew(project, ['list', kind, '--json']);
    expect(exitCode, all).toBe(0);
    const rows = JSON.parse(stdout) as readonly { readonly name: string; readonly system: string }[];
    const listed = rows.map(({ name, system }) => (kind === 'mutants' ? `${system}/${name}` : name));
    expect(ofReleases.flatMap(([, names]) => names.split(' ')).filter((name) => !listed.includes(name))).toEqual([]);
  });
});

function testEach(rows: readonly CommandLine[], check = expectToWork): void {
  for (const row of rows) {
    const isExhaustive = check === expectToWork && isLongCampaign(row);
    const tags = [...(row.isQuick ? [] : ['long']), ...(isExhaustive ? ['exhaustive'] : [])];
    it.concurrent(`clew ${row.line}`, { tags }, async ({ skip }) => {
      const missing = row.needs.filter((need) => !isAvailable(need));
      skip(missing.length > 0, `needs ${missing.join(', ')}`);
      await check(project, row);
    });
  }
}

const rows = ['data.tsv', 'flags.tsv'].flatMap(readCommandLines);
const {
  plain = [],
  resuming = [],
  queued = [],
} = Object.groupBy(rows, ({ line }) => {
  if (line.includes('{queue}')) return 'queued';
  return line.includes('--resume') ? 'resuming' : 'plain';
});

describe('command lines', () => testEach(plain));
// These come later, since they replace the failures that other lines look at.
describe('resumed campaigns', () => testEach(resuming));

// For the gate, which leaves these campaigns to another job. They come last, since an interrupt may leave work in its host.
describe('the start of a campaign', () => testEach(plain.filter(isLongCampaign), expectToStart));

it(
  'command lines with a queue are served by clew work',
  { tags: ['long', 'exhaustive'] },
  async ({ skip, onTestFinished }) => {
    skip(!isAvailable('redis-server'), 'needs redis-server');
    const redis = await startRedis();
    onTestFinished(() => redis.stop());
    const work = queued.find(({ line }) => line.startsWith('work '));
    if (work === undefined) throw new Error('flags.tsv has no line for clew work');
    const worker = runClew(project, work.line.replace('{queue}', redis.url).split(' '), { timeout: 600_000 });
    try {
      for (const row of queued) if (row !== work) await expectToWork(project, row, redis.url);
    } finally {
      worker.kill('SIGINT');
    }
    await expectSuccess(worker);
    expect((await worker).all).toContain(work.text);
  },
);
