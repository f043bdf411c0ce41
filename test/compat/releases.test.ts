/** The programs of the last release's manual, and the data of every release, work with the package of this checkout. See README.md. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startRedis } from '../search/remote/redis.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { expectToStart, expectToWork, isLongCampaign, readCommandLines, type CommandLine } from './command-lines.ts';
import {
  type Conditions,
  createProject,
  endHosts,
  expectSuccess,
  isAvailable,
  released,
  run,
  runClew,
  runTsc,
} from './project.ts';
import { expectToReplay, readReplays, storedPlans } from './replays.ts';

const project = temporaryFolder('compat');
beforeAll(() => createProject(project));
afterAll(endHosts);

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
    'masked',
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
  const lists = JSON.parse(readFileSync(join(released, 'names.json'), 'utf8')) as Readonly<Record<string, string>>;
  it.concurrent.each(Object.entries(lists))('all %s still exist', async (kind, names) => {
    const { stdout, all, exitCode } = await runClew(project, ['list', kind, '--json']);
    expect(exitCode, all).toBe(0);
    const rows = JSON.parse(stdout) as readonly { readonly name: string; readonly system: string }[];
    const listed = rows.map(({ name, system }) => (kind === 'mutants' ? `${system}/${name}` : name));
    expect(names.split(' ').filter((name) => !listed.includes(name))).toEqual([]);
  });
});

/** A test that is skipped where the machine lacks what it needs. */
function testWhen({ isQuick, isExhaustive, needs }: Conditions, title: string, check: () => Promise<void>): void {
  const tags = [...(isQuick ? [] : ['long']), ...(isExhaustive ? ['exhaustive'] : [])];
  it.concurrent(title, { tags }, async ({ skip }) => {
    const missing = needs.filter((need) => !isAvailable(need));
    skip(missing.length > 0, `needs ${missing.join(', ')}`);
    await check();
  });
}

// These come before the command lines, some of which change the stored campaigns.
describe('replays', () => {
  const replays = readReplays();
  for (const replay of replays) testWhen(replay, replay.path, () => expectToReplay(project, replay));

  it('cover every stored plan', () => {
    const paths = new Set(replays.map(({ path }) => path));
    const missing = storedPlans(project).filter(
      (plan) => !paths.has(plan) && !paths.has(plan.replace(/\/schedule\.json$/, '')),
    );
    // The first needs images from a registry, and the second has a time limit of 50 minutes.
    expect(missing.toSorted()).toEqual(['data/compose/schedule.json', 'data/suite/killed/schedule.json']);
  });
});

function testEach(rows: readonly CommandLine[]): void {
  for (const row of rows) {
    const isExhaustive = row.isExhaustive || isLongCampaign(row);
    testWhen({ ...row, isExhaustive }, `clew ${row.line}`, () => expectToWork(project, row));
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
describe('the start of a campaign', () => {
  for (const row of plain.filter(isLongCampaign)) testWhen(row, `clew ${row.line}`, () => expectToStart(project, row));
});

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
