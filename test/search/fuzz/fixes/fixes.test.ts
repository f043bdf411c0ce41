/** From a failure to its fix: `replay` tries variations, and `keep` makes a regression file. */

// @module-tag long

import {
  copyFileSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkRegressions } from '../../../../src/public/index.ts';
import { withRates } from '../../../../src/search/fuzz/fixes/failure-rate.ts';
import { describeRegression, regressionsOf, type Regression } from '../../../../src/search/fuzz/fixes/regressions.ts';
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
    expect(stdout).toMatch(/^to check your next fix: .* replay \S*wrong.json --system /m);
    expect(code).toBe(1);
    expect((await run('replay', 'store/latest', '--system', system, '--no-variations')).code).toBe(1);
  });

  it('gives no verdict on a lock, unless the failure was measured', async () => {
    const store = join(project, 'linked');
    mkdirSync(join(store, 'failed'), { recursive: true });
    copyFileSync(schedule('locked'), join(store, 'failed/locked.json'));
    symlinkSync('failed', join(store, 'latest'));
    const words = ['--system', system, '--store', store, '--variations', '3'];
    const { code, stdout } = await run('replay', join(store, 'latest/locked.json'), ...words);
    // One without faults; seven steps and one beyond them, with both kinds of pauses; three of seed and timing.
    expect(stdout).toContain('may still be there: 20 variations passed');
    // By now, `latest` is the run that has passed.
    expect(stdout).toMatch(/on the code with the bug: .* keep .*failed.locked.json --system /);
    expect(code).toBe(2);
  });

  it(
    'rejects a fix that crashes in a few variations, unless the crash is accepted',
    { tags: ['exhaustive'] },
    async () => {
      const { code, stdout } = await replay('crashes');
      expect(stdout).toMatch(/did not show, but variation \d+ fails with "crashes: /);
      expect(code).toBe(1);
      expect((await replay('crashes', '--variations', '1', '--accept', 'crashes: *')).code).toBe(2);
    },
  );

  it('gives no verdict if its time runs out', async () => {
    const { code, stdout } = await replay('wrong', '--budget', '0.001', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ valid: 'unknown', variations: { valid: 'unknown' } });
    expect(code).toBe(2);
  });
});

describe('replay --set', () => {
  const again = (...words: readonly string[]) => run('replay', stored, '--system', system, ...words);
  let stored: string;
  beforeAll(async () => {
    await replay('unlocked');
    stored = realpathSync(join(project, 'store/latest'));
  });

  it('runs the stored failure with the setting, and says that this is no exact replay', async () => {
    const { code, stdout, stderr } = await again('--set', 'variant=locked', '--no-variations');
    const output = `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
    expect(output).toContain('not an exact replay: with variant=locked in place of variant=unlocked, a pass');
    expect(code).toBe(0);
    const { settings } = JSON.parse(readFileSync(join(project, 'store/latest/schedule.json'), 'utf8')) as RunPlan;
    expect(settings).toEqual({ variant: 'locked' });
  });

  it('tries the variations with the setting, and keeps it in the command for the next check', async () => {
    const { code, stdout } = await again('--set', 'variant=wrong');
    expect(stdout).toContain('is not fixed');
    expect(stdout).toMatch(/^to check your next fix: .* --set variant=wrong$/m);
    expect(code).toBe(1);
  });

  it('stays exact with the stored value', async () => {
    const { stdout, stderr } = await again('--set', 'variant=unlocked', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ outcome: 'exact' });
    expect(stderr).toContain('--set changes nothing');
  });

  it('reports a setting that the definition has not read', async () => {
    const { stdout } = await again('--set', 'colour=red', '--verbose');
    expect(stdout).toContain('not checked: setting colour: never read by the definition');
    expect(stdout).toContain('colour=red made no difference');
    expect(JSON.parse((await again('--set', 'colour=red', '--json')).stdout)).toMatchObject({
      changedSettings: { colour: 'red' },
    });
  });

  it.each([
    ["settingNames: ['variant']", 'varient=locked', 'unknown setting "varient"; did you mean "variant"?'],
    ['firstNode: ({ first = 1 }) => first', 'first=0', 'has the nodes n0, but the run was recorded with n1'],
  ])('with %s refuses %s', async (field, setting, message) => {
    const module = join(project, `${setting.replace('=', '-')}.clew.mjs`);
    writeFileSync(module, definition.replace('sizes:', `${field}, sizes:`));
    const { code, stderr } = await run('replay', stored, '--system', module, '--set', setting);
    expect([code, stderr]).toEqual([254, expect.stringContaining(message)]);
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
    const kept = await run('keep', schedule('unlocked'), '--system', system);
    expect(kept.stdout).toMatch(/10 of \d+ variations of its schedule failed/);
    expect(kept.code).toBe(0);
    await expect(checkRegressions(system, { settings: { variant: 'wrong' } })).rejects.toThrow('is not fixed');
    await checkRegressions(system, { settings: { variant: 'locked' }, variations: 1 });
    await expect(checkRegressions(system, { settings: { variant: 'crashes' } })).rejects.toThrow('"crashes: ');
    await checkRegressions(system, { accept: [{ failure: 'promise: *', reason: 'known' }] });
    const failing = await fuzz('wrong');
    expect(failing).toMatchObject({ code: 1, stderr: expect.stringContaining('is not fixed') as string });
    expect(failing.stdout).toMatch(/1 run.*the regression file .* fails/s);
    expect(await fuzz('locked')).toMatchObject({ code: 0, stderr: expect.stringContaining('is gone') as string });
    expect((await fuzz('wrong', '--no-regressions')).stderr).not.toContain('clew-regressions');
  });

  const keptFile = (name = 'stock'): string => globSync(join(project, `clew-regressions/${name}/*.json`)).join();
  const planIn = (file: string) => JSON.parse(readFileSync(file, 'utf8')) as RunPlan;

  it('gives its rate to a replay of the run, and keeps it after the fix', async () => {
    const { code, stdout } = await replay('locked', '--variations', '1');
    expect(stdout).toMatch(/is gone: .*with the bug, 10 of \d+ variations of its schedule failed/s);
    expect(code).toBe(0);
    const before = planIn(keptFile());
    expect((await run('keep', schedule('locked'), '--system', system)).stdout).toContain('keeps its earlier rate');
    expect(planIn(keptFile())).toEqual(before);
  });

  it('gives its rate to a replay with --set, also for a varied setting that the kept run lacks', async () => {
    const before = readFileSync(keptFile(), 'utf8');
    writeFileSync(keptFile(), JSON.stringify({ ...planIn(keptFile()), settings: {} }));
    const words = ['--set', 'variant=locked', '--variations', '1'];
    const varied = join(project, 'varied.clew.mjs');
    writeFileSync(varied, definition.replace('sizes:', "variations: { variant: ['unlocked', 'locked'] }, sizes:"));
    const { code, stdout } = await run('replay', schedule('unlocked'), '--system', varied, ...words);
    writeFileSync(keptFile(), before);
    expect([code, stdout]).toEqual([0, expect.stringContaining('is gone')]);
  });

  it('gives no verdict if its failure is too rare for the budget', async () => {
    const rare = withRates(planIn(keptFile()), [{ of: 'schedule', failures: 1, runs: 100_000 }]);
    writeFileSync(keptFile(), JSON.stringify(rare));
    const options = { settings: { variant: 'locked' }, variations: 1 };
    await expect(checkRegressions(system, options)).rejects.toThrow(/may still be there.* --budget \d+m/s);
  });

  it('without a rate passes, and claims no fix', async () => {
    writeFileSync(keptFile(), JSON.stringify(withRates(planIn(keptFile()), [])));
    const checked: Regression[] = [];
    for await (const one of regressionsOf(system, { settings: { variant: 'locked' }, variations: 1 }))
      checked.push(one);
    expect(checked).toMatchObject([{ valid: true }]);
    expect(checked.flatMap(describeRegression).join()).toMatch(/did not recur.*does not show a fix/);
  });

  it(
    'of a campaign has its scenario, which finds the bug where the schedule has lost it',
    { tags: ['long', 'exhaustive'] },
    async () => {
      await run(...'fuzz raft --mutant stale-read --seeds 1..100 --jobs 1 --fail-fast --shrink-budget 1s'.split(' '));
      const [minimal = ''] = globSync(join(project, 'store/raft/campaign-*/failures/*/schedule.json'));
      const plan = planIn(minimal);
      const file = join(project, 'lost.json');
      writeFileSync(file, JSON.stringify({ ...plan, course: { ...plan.course, operations: [], faults: [] } }));
      expect((await run('keep', file)).stdout).toContain('variations of its original run failed');
      expect((await run('replay', file)).stdout).toContain('is not fixed');
      const kept = keptFile('raft');
      writeFileSync(kept, JSON.stringify({ ...planIn(kept), mutant: null }));
      expect((await run('replay', kept, '--variations', '1')).stdout).toContain('is gone');
      rmSync(kept);
    },
  );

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
      const file = keptFile('raft');
      const plan = planIn(file);
      expect(JSON.stringify(plan.course).length).toBeLessThan(2000);
      // Another seed stands for a change that only moves the timing.
      let { seed } = plan;
      do writeFileSync(file, JSON.stringify({ ...plan, seed: ++seed }));
      while ((await run('replay', file, '--no-variations')).code === 1);
      expect((await run('replay', file)).stdout).toContain('is not fixed');
      writeFileSync(file, JSON.stringify({ ...plan, mutant: null }));
      expect((await run('replay', file)).stdout).toContain('is gone');
    },
  );
});
