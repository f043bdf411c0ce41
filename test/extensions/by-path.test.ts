/** Runs the examples of docs/guides/extending.md as documented, and checks the errors for malformed modules. */

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderReport } from '../../reports/run/page.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { replay } from '../../src/runner/replay/replay.ts';
import { runTest } from '../../src/runner/run-test.ts';
import { scenario } from '../../src/public/scenario.ts';
import { readRun } from '../../src/store/read.ts';
import { workload as takeTickets } from '../../examples/take-tickets.ts';
import { system as ticketSystem } from '../../examples/tickets.ts';
import { clew } from '../cli/clew.ts';
import { searchSeeds } from '../seeds.ts';

const example = (name: string): string => resolve(import.meta.dirname, '../../examples', name);
const [tickets, workload] = [example('tickets.ts'), example('take-tickets.ts')];

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'clew-extensions-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const run = (options: Partial<TestOptions> = {}) =>
  runTest(
    { system: tickets, workload, cluster: 'sim', timeLimitS: 15, seed: 3, storeDirectory: folder, ...options },
    silentObserver,
    new AbortController().signal,
  );

it('docs/guides/extending.md shows take-tickets.ts as it is', async () => {
  const page = await readFile(resolve(import.meta.dirname, '../../docs/guides/extending.md'), 'utf8');
  expect(page).toContain(`\`\`\`ts\n${await readFile(workload, 'utf8')}\`\`\``);
});

describe('a user-defined workload', () => {
  it('runs its own checkers: the system is valid, and its mutant is not', async () => {
    const { valid, runs } = await run();
    expect(valid).toBe(true);
    const { results, test } = await readRun(runs[0]?.directory ?? '');
    expect(results?.checkers['distinct']?.summary).toMatch(/^\d+ tickets were given out, none of them twice\.$/);
    expect(test.workload).toBe(workload);

    const broken = await searchSeeds(
      { first: 4, count: 30 },
      (seed) => run({ mutant: 'answers-early', seed }),
      (one) => one.valid === false,
    );
    expect(broken.runs[0]?.reason).toMatch(/^ticket \d+ was given out twice/);
  });

  it('draws a picture that is stored with the run', async () => {
    const { runs } = await run({ workload: example('draw-tickets.ts'), timeLimitS: 2, faults: ['none'] });
    const data = await readRun(runs[0]?.directory ?? '');
    expect(data.results?.pictures).toMatchObject([{ title: 'Waiting for tickets' }]);
    expect(await renderReport(data)).toMatch(
      /<title>client \d+: got a ticket, .*\nline \d+: process \d+ take → \d+ \(ok\)<\/title>/,
    );
  });

  it('is replayed with the run', async () => {
    const { runs } = await run({ timeLimitS: 8, faults: ['none'] });
    const [first] = runs;
    const again = await replay(
      { run: first?.directory ?? '', storeDirectory: folder },
      silentObserver,
      new AbortController().signal,
    );
    expect(again.runs[0]?.hash).toBe(first?.hash);
  });

  it(
    'is run by the workers of a campaign, and by those of a kill matrix',
    { tags: ['long', 'exhaustive'] },
    async () => {
      const words = ['fuzz', tickets, '--workload', workload, '--jobs', '1', '--no-shrink', '--store', folder];
      const right = await clew([...words, '--seeds', '1..3']);
      expect([right.code, right.stderr]).toEqual([0, expect.not.stringContaining('clew:')]);
      const matrix = await clew([...words, '--mutant', 'all', '--campaigns', '1', '--control', '1']);
      expect(matrix.code).toBe(0);
      expect(matrix.stdout).toContain('answers-early');
    },
  );

  it('supplies the guarantee that scenarios check', async () => {
    const { transcript } = await scenario({ system: ticketSystem, promises: [takeTickets.promise] }, async (t) => {
      await t.client('a').at(1).ask('take').returns(0);
      t.crash(1);
      await t.restart(1);
      await t.client('a').at(1).ask('take').returns(3);
    });
    expect(transcript).toContain('the history passes distinct');
    await expect(scenario({ system: ticketSystem }, () => Promise.resolve())).rejects.toThrow(
      'no workload of tickets comes with Clew: pass the promise of your own workload',
    );
  });
});

describe('a module without the expected export', () => {
  const module = async (name: string, text: string): Promise<string> => {
    await writeFile(join(folder, name), text);
    return join(folder, name);
  };

  it('is refused before the run, with what it lacks', async () => {
    const half = `export const workload = { name: 'half', description: 'd', generator() {}, finalGenerator() {}, open() {} };`;
    const whole = (await readFile(workload, 'utf8')).replace('../src/public/index.ts', resolve('src/public/index.ts'));
    const cases: readonly (readonly [workload: string, says: string | RegExp])[] = [
      [join(folder, 'none.ts'), 'no such workload file'],
      [tickets, 'does not export "workload" (it exports system)'],
      [await module('throws.mjs', 'export const workload = 1;\nthrow new Error("not today")'), 'not today'],
      [await module('half.mjs', half), '"checkers" is missing, and has to be a function'],
      [
        await module('blind.ts', whole.replace(/\bcheck\(/, 'look(')),
        /blind\.ts: .*"check" is missing, and has to be a function/,
      ],
    ];
    for (const [path, says] of cases) await expect(run({ workload: path })).rejects.toThrow(says);
    await expect(run({ system: workload })).rejects.toThrow('does not export "system"');
  });

  it('is requested when a system names a workload that is not bundled', async () => {
    const { code, stderr } = await clew(['test', tickets, '--cluster', 'sim', '--store', folder]);
    expect(code).toBe(254);
    expect(stderr).toContain('the workload take-tickets of tickets does not come with Clew: name its module, as in');
  });
});
