/** From a failure to its fix: `replay` tries variations, and `keep` makes a regression file. */

// @module-tag long

import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkRegressions } from '../../../../src/public/index.ts';
import type { RunPlan } from '../../../../src/store/plan.ts';
import { clew } from '../../../cli/clew.ts';

const project = mkdtempSync(join(tmpdir(), 'clew-fixes-'));
afterAll(() => rmSync(project, { recursive: true }));
const system = join(project, 'stock.clew.mjs');
const run = (...words: readonly string[]) => clew(words, {}, undefined, project);

const definition = `
import { defineSystem } from '${new URL('../../../../src/public/system.ts', import.meta.url).href}';

export const system = defineSystem({
  name: 'stock',
  sizes: [1],
  port: 8080,
  survives: ['pause'],
  run: ({ directory, settings }) => ({
    command: ['node', ${JSON.stringify(join(import.meta.dirname, 'stock.mjs'))}, directory, settings.variant ?? 'unlocked'],
  }),
  operations: { sell: { call: ({ post }) => post('/sell') } },
  promise: class {
    left = 1;
    sell() {
      return this.left-- > 0;
    }
  },
});
`;

/** The first call is held before its write, and the second overtakes it. */
function schedule(variant: string): string {
  const operations = [1001, 1020].map((atMs, i) => ({
    atMs,
    thread: i,
    f: 'sell',
    key: 'all',
    value: { n: i + 1, user: 'user1', args: [] },
  }));
  const faults = [{ kind: 'hold', step: 4, before: 'close on the disk of n1', atMs: 1000, untilMs: 1040 }];
  const plan = {
    format: 'clew-schedule',
    version: 3,
    clew: '0.4.0',
    system,
    mutant: null,
    workload: 'promise',
    nodes: ['n1'],
    concurrency: 2,
    seed: 1,
    settings: { variant },
    simulator: {},
    progress: null,
    found: { failure: 'promise: wrong answer (sell)', reason: 'sold twice' },
    course: { kind: 'listed', operations, faults, healMs: [] },
  };
  const file = join(project, `${variant}.json`);
  writeFileSync(file, JSON.stringify(plan));
  return file;
}
const replay = (variant: string, ...words: readonly string[]) =>
  run('replay', schedule(variant), '--system', system, ...words);

beforeAll(() => writeFileSync(system, definition));

describe('replay', () => {
  it('tries no variation while the schedule fails', async () => {
    const { code, stdout } = await replay('unlocked');
    expect(code).toBe(1);
    expect(stdout).not.toContain('variation');
  });

  it('rejects a fix that only moves the race, and stores the variation that shows it', async () => {
    expect((await replay('wrong', '--no-variations')).code).toBe(0);
    const { code, stdout } = await replay('wrong');
    expect(stdout).toContain('is not fixed');
    expect(stdout).toContain('the hold before close on the disk of n1 has moved from step 4 to 7');
    expect(code).toBe(1);
    expect((await run('replay', 'store/latest', '--system', system, '--no-variations')).code).toBe(1);
  });

  it('accepts a lock, and counts the variations', async () => {
    const { code, stdout } = await replay('locked', '--variations', '3');
    // One without faults; seven steps and one beyond them, with both kinds of pauses; three of seed and timing.
    expect(stdout).toContain('is gone: 20 variations passed');
    expect(code).toBe(0);
  });

  it('rejects a fix that crashes in a few variations, unless the crash is accepted', async () => {
    const { code, stdout } = await replay('crashes');
    expect(stdout).toMatch(/did not show, but variation \d+ fails with "crashes: /);
    expect(code).toBe(1);
    expect((await replay('crashes', '--variations', '1', '--accept', 'crashes: *')).code).toBe(0);
  });

  it('gives no verdict if its time runs out', async () => {
    const { code, stdout } = await replay('wrong', '--budget', '0.001', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ valid: 'unknown', variations: { valid: 'unknown' } });
    expect(code).toBe(2);
  });
});

describe('a regression file', () => {
  const fuzz = (variant: string, ...words: readonly string[]) =>
    run(
      'fuzz',
      system,
      '--set',
      `variant=${variant}`,
      ...'--seeds 1 --jobs 1 --faults none --no-shrink'.split(' '),
      ...words,
    );

  it('fails a test and a campaign until the bug is fixed', async () => {
    await expect(checkRegressions(system)).rejects.toThrow('no regression files');
    expect((await run('keep', schedule('unlocked'), '--system', system)).code).toBe(0);
    await expect(checkRegressions(system, { settings: { variant: 'wrong' } })).rejects.toThrow('is not fixed');
    await checkRegressions(system, { settings: { variant: 'locked' }, variations: 1 });
    await expect(checkRegressions(system, { settings: { variant: 'crashes' } })).rejects.toThrow('"crashes: ');
    await checkRegressions(system, { accept: [{ failure: 'promise: *', reason: 'known' }] });
    expect(await fuzz('wrong')).toMatchObject({ code: 1, stderr: expect.stringContaining('is not fixed') as string });
    expect(await fuzz('locked')).toMatchObject({ code: 0, stderr: expect.stringContaining('is gone') as string });
    expect((await fuzz('wrong', '--no-regressions')).stderr).not.toContain('clew-regressions');
  });

  it(
    'of a cluster is shrunk first, and its variations tell the bug from its fix',
    { tags: ['long', 'exhaustive'] },
    async () => {
      await run(
        ...'test raft --cluster sim --mutant stale-read --no-hints --seed 1 --runs 20 --time-limit 10 --fail-fast'.split(
          ' ',
        ),
      );
      expect((await run('keep', 'store/latest')).code).toBe(0);
      const [file = ''] = globSync(join(project, 'clew-regressions/raft/*.json'));
      const text = readFileSync(file, 'utf8');
      expect(text.length).toBeLessThan(3000);
      const plan = JSON.parse(text) as RunPlan;
      // Another seed stands for a change that only moves the timing.
      let { seed } = plan;
      do writeFileSync(file, JSON.stringify({ ...plan, seed: ++seed }));
      while ((await run('replay', file, '--no-variations')).code === 1);
      expect((await run('replay', file)).stdout).toContain('is not fixed');
      writeFileSync(file, JSON.stringify({ ...plan, mutant: null }));
      expect((await run('replay', file)).stdout).toContain('is gone: 201 variations passed');
    },
  );
});
