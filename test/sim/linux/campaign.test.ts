/** A server in C goes through what a campaign does: it runs twice, fails, and replays from its listed operations. */

// @module-tag long

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { thread } from '../../../src/sim/thread.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { trialPlan } from '../../runner/check/races/runs.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, compile } from './compile.ts';
import { sumOfFunctions } from '../../../src/store/function-coverage.ts';
import { programCoverage } from '../../../src/search/fuzz/check/function-packages.ts';
import { unreachedLines, unreachedSection } from '../../../reports/campaign/unreached.ts';
import { testRules, withRules } from '../../../src/runner/plan/rules.ts';
import { reactions } from '../../../src/store/rules.ts';
import { currentPlanVersion } from '../../../src/store/plan-version.ts';

const folder = temporaryFolder('linux-campaign');
const system = join(folder, 'ids.clew.ts');

/** A stored plan can't be this short. */
const course = {
  kind: 'drawn',
  nemesis: 'timed',
  rate: 0,
  mix: {},
  schedule: [],
  lasting: [],
  timeLimitS: 0.02,
} as const;

const planOf = (mode: string, seed = 1): RunPlan => ({
  format: 'clew-schedule',
  version: currentPlanVersion,
  clew: '',
  system,
  mutant: null,
  workload: 'unique-ids',
  nodes: ['n1'],
  concurrency: 8,
  seed,
  settings: { mode },
  simulator: {},
  progress: null,
  rules: { ...testRules({}), checks: ['final-state'] },
  course,
});

describe.runIf(canCompile)('a server in C', () => {
  beforeAll(() => {
    const program = compile(join(import.meta.dirname, 'programs/ids.c'), folder);
    const definition = pathToFileURL(join(import.meta.dirname, 'ids.ts')).href;
    writeFileSync(
      system,
      `import { ids } from '${definition}';\nexport const system = ids(${JSON.stringify(program)});\n`,
    );
  });

  it('passes with a lock, and its two runs are the same', async () => {
    expect(await runSeed(() => planOf('locked'), 1, { checksExactness: true })).toMatchObject({
      failures: [],
      unknown: null,
    });
  });

  it('shows its race without the lock, and again with a full trace', async () => {
    const plan = planOf('racy');
    const underTest = await systemUnderTestOf(plan);
    const files: string[] = [];
    const { programsCpuMs } = thread;
    const first = await simulate(plan, underTest);
    // The budget of shrinking counts it.
    expect(thread.programsCpuMs).toBeGreaterThan(programsCpuMs);
    const again = await simulate(plan, underTest, { trace: 'full', onEvent: ({ name }) => files.push(name) });
    expect(first.failures).toMatchObject([{ check: 'unique-ids', kind: 'duplicate' }]);
    // The server has also made a system call that is not simulated, which has nothing to do with its race.
    expect(first.failures[0]?.reason).not.toContain('ENOSYS');
    expect(again.hash).toBe(first.hash);
    expect(files).toContain('syncs log');
    expect(files).toContainEqual(expect.stringMatching(/^writes log \(\d+ bytes? at offset \d+\)$/));
  });

  it('has its race found by a trial that holds one thread at its write', async () => {
    const trials = await trialPlan(
      { system, nodes: 1, faults: ['pause'], settings: { mode: 'racy' } },
      { moves: ['overtake'] },
    );
    const seen: string[] = [];
    const { failures, hash } = await simulate(trials, await systemUnderTestOf(trials), {
      trace: 'full',
      onEvent: ({ name }) => seen.push(name),
      onOperation: ({ value }) => seen.push(JSON.stringify(value)),
    });
    expect(failures).toMatchObject([{ check: 'unique-ids', kind: 'duplicate' }]);
    expect((await simulate(trials, await systemUnderTestOf(trials))).hash).toBe(hash);
    expect(seen.join()).toContain('held before the write to log on n1');
    expect(seen.join()).toMatch(/switches to thread \d+, while thread \d+ of process \d+ waits in write\(\)/);
  });

  it('has no verdict if it uses rdrand without asking the processor', async () => {
    const { unknown } = await runSeed(() => planOf('rdrand'), 1, { checksExactness: true });
    expect(unknown).toMatch(/^two runs of seed 1 differ.*rdrand/);
  });
});

describe.runIf(canCompile)('a server in C that crashes', () => {
  const crashing = join(folder, 'crashing.clew.ts');
  const run = (mode: string, measuresFunctions = false) =>
    runSeed(() => withRules({ ...planOf(mode), system: crashing, concurrency: 1 }, reactions.stop), 1, {
      measuresFunctions,
    });
  beforeAll(() => {
    const program = JSON.stringify(compile(join(import.meta.dirname, 'programs/crashing.c'), folder));
    const definition = pathToFileURL(join(import.meta.dirname, 'ids.ts')).href;
    writeFileSync(crashing, `import { ids } from '${definition}';\nexport const system = ids(${program});\n`);
  });

  it.each([
    ['plain', 'log_append'],
    ['handled', 'log_append'],
    ['library', 'log_length'],
    ['abort', 'log_check'],
    ['pointer', 'log_notify'],
  ])('has its top frames in its class: %s', async (mode, top) => {
    expect((await run(mode)).failures[0]?.failure).toMatch(new RegExp(`^crashes: .* › ${top} < handle < main$`));
  });

  it('names the functions that none of its runs entered, without changing a run', async () => {
    const runs = [await run('plain', true), await run('abort', true)];
    expect(runs[0]?.hash).toBe((await run('plain')).hash);
    const sum = sumOfFunctions();
    for (const { functions } of runs) sum.add(functions);
    const functions = await Promise.all(sum.all().map(programCoverage));
    const log = functions[0]?.packages?.find(({ name }) => name === 'log*');
    expect([log?.reached, log?.unreached.toSorted()]).toEqual([2, ['log_length', 'log_notify', 'log_repair']]);
    expect(unreachedLines({ functions })[1]).toContain('never ran: recovery (log_repair): try the faults');
    expect(unreachedSection({ functions })?.body.markup).toContain('log_length, log_notify, log_repair');
    const rebuilt = sum.all().map((one) => programCoverage({ ...one, table: 'rebuilt' }));
    expect(await Promise.all(rebuilt)).toEqual([{ program: 'crashing', packages: null }]);
  });

  it('records the names in a folder of its project that it lists', async () => {
    const listed = join(folder, 'listed');
    mkdirSync(listed);
    writeFileSync(join(listed, 'one'), '');
    const underTest = await systemUnderTestOf({ ...planOf('plain'), system: crashing });
    const plan = withRules({ ...planOf(listed), system: crashing, concurrency: 1 }, reactions.stop);
    const { native } = await simulate(plan, underTest);
    expect(Object.values(native?.installation().listings ?? {})).toContainEqual(['one']);
  });
});
