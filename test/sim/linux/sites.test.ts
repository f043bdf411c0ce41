/** Trials at sites, on a program in C whose bug needs a kill between two system calls of its background work. */

// @module-tag long

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { isSiteHold, siteHoldsIn } from '../../../nemesis/target/primitive-faults.ts';
import { describeSites } from '../../../reports/campaign/observations.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { checkFix } from '../../../src/search/fuzz/fixes/check-fix.ts';
import { withRates } from '../../../src/search/fuzz/fixes/failure-rate.ts';
import { measureFailure } from '../../../src/search/fuzz/fixes/measure.ts';
import { withOriginal } from '../../../src/store/original-plan.ts';
import { keepSmallest } from '../../../src/search/fuzz/store/keep-smallest.ts';
import { shrinkListed } from '../../../src/search/fuzz/shrink/shrink-listed.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { triedSites } from '../../../src/search/fuzz/plan/tried-sites.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import type { ListedPlan } from '../../../src/search/shrink/edits.ts';
import { qualifiedName } from '../../../src/core/demangle.ts';
import { sumOfObservations } from '../../../src/store/observations.ts';
import { drawnPart, formatPlan, type RunPlan } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { run, trialPlan } from '../../runner/check/races/runs.ts';
import { planOfProfile } from '../../search/fuzz/plans.ts';
import { hasFailed, searchSeeds } from '../../seeds.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, compile } from './compile.ts';
import { scenariosOf } from '../../../src/runner/plan/resolve-scenarios.ts';

const folder = temporaryFolder('sites');
const gap = 'rename log.# in replace_log < compact';

/** Returns the module of a system with this build, which has no frame pointers. */
function build(name: string, ...flags: readonly string[]): string {
  const home = join(folder, name);
  mkdirSync(home);
  const source = join(import.meta.dirname, 'programs/compacting.c');
  const program = compile(source, home, '-O1', '-fno-inline', '-fomit-frame-pointer', ...flags);
  const definition = pathToFileURL(join(import.meta.dirname, 'id-cluster.ts')).href;
  const module = join(home, 'system.clew.ts');
  writeFileSync(module, `import { idCluster } from '${definition}';\nexport const system = idCluster('${program}');\n`);
  return module;
}

/** n1 is killed in the gap of its first compaction, and then repeats an id. The faults of n2 are harmless. */
function killedInGap(system: string): RunPlan {
  const operations = [100, 200, 2500, 2600, 4000].map((atMs, i) => ({
    atMs,
    thread: i % 2,
    f: 'generate',
    key: 'k0',
    value: null,
  }));
  const faults = [
    { kind: 'pause', node: 'n2', atMs: 300, untilMs: 400 },
    { kind: 'hold', node: 'n1', site: gap, stops: 'node', atMs: 300, untilMs: 1501 },
    { kind: 'kill', node: 'n1', atMs: 1500, untilMs: 1600 },
    { kind: 'kill', node: 'n2', atMs: 1700, untilMs: 1800 },
  ];
  const format = { format: 'clew-schedule', version: 9, clew: '0.10.0' };
  const cluster = { system, mutant: null, workload: 'unique-ids', nodes: ['n1', 'n2'], concurrency: 2, settings: {} };
  const simulator = { process: { startUs: [15_000] } };
  const course = { kind: 'listed', operations, faults, healMs: [] };
  return planFrom({ ...format, ...cluster, seed: 1, simulator, progress: null, course }, 'the plan');
}

describe.runIf(canCompile)('trials at sites', () => {
  const failure = 'unique-ids: duplicate';
  let broken: string;
  let fixed: string;
  let minimal: ListedPlan;
  const checkWith = async (system: string) =>
    checkFix({ ...minimal, system }, await systemUnderTestOf({ ...minimal, system }), failure, { variations: 0 });
  const sitesOf = async (system: string): Promise<readonly string[]> => {
    const names = new Set<string>();
    const plan = { ...minimal, system, nodes: ['n1', 'n2'], course: { ...minimal.course, faults: [], healMs: [2000] } };
    await simulate(plan, await systemUnderTestOf(plan), { onSite: (_node, { name }) => names.add(name) });
    return [...names];
  };
  const firstFailingRun = () =>
    searchSeeds(
      { count: 60 },
      async (seed) => {
        const drawn = await planOfProfile('sites', { system: broken, faults: ['kill'] }, seed);
        return { drawn, failing: await run(drawn) };
      },
      ({ failing }) => hasFailed(failing),
    );

  beforeAll(async () => {
    broken = build('broken');
    fixed = build('fixed', '-DFIXED');
    const plan = killedInGap(broken);
    const options = { budgetMs: Infinity, onProgress: () => undefined };
    minimal = (await shrinkListed(await run(plan), await systemUnderTestOf(plan), failure, options)).plan;
  }, 240_000);

  it('find the bug, and replay from their listed plan with the same responses at the same times', async () => {
    const { failing } = await firstFailingRun();
    const again = await run(planFrom(JSON.parse(formatPlan(failing.listed())), 'the plan'));
    const responses = ({ history }: typeof failing) =>
      history.filter(({ type }) => type === 'ok').map(({ time, value }) => [time, value]);
    expect(responses(again)).toEqual(responses(failing));
    expect(again.failures).toMatchObject([{ kind: 'duplicate' }]);
  });

  it('shrink to the hold and the kill', () => {
    expect(minimal.course.faults).toMatchObject([{ kind: 'hold', site: gap }, { kind: 'kill' }]);
  });

  it.each(['whole', 'shrunk'])('say in the report of the %s run where the node died', async (which) => {
    const directory = join(folder, which);
    await keepSmallest(which === 'whole' ? killedInGap(broken) : minimal, directory);
    expect(readFileSync(join(directory, 'report.html'), 'utf8')).toMatch(
      /Is killed before rename log.# in replace_log[^]*last changes to files: [^<]*syncs /,
    );
  });

  it('are named by their stacks, and in a stripped program by their threads', async () => {
    const named = [gap, 'fsync log.# in append < compact', 'open log.# in compact'];
    expect(await sitesOf(fixed)).toEqual(
      expect.arrayContaining([...named, 'send to port 7000 in tell_peer < compact']),
    );
    expect(await sitesOf(build('stripped', '-s'))).toContain('rename log.# in thread compacting');
  });

  it('are found again after a function is renamed and runs later', { tags: ['exhaustive'] }, async () => {
    const check = await checkWith(build('changed', '-Dreplace_log=swap', '-DPERIOD_MS=4900'));
    expect(check.valid).toBe(false);
    const holds = siteHoldsIn((check.failing as ListedPlan).course.faults);
    expect(holds).toMatchObject([{ site: 'rename log.# in swap < compact' }]);
    expect(await checkWith(fixed)).toMatchObject({ valid: true, sites: [] });
  });

  it('check a fix with their scenario where a site is lost', { tags: ['long', 'exhaustive'] }, async () => {
    const { drawn } = await firstFailingRun();
    const underTest = await systemUnderTestOf(minimal);
    const { plan } = await measureFailure(withOriginal(minimal, drawn), underTest, failure, { budgetMs: Infinity });
    expect(plan.measured?.rates.map(({ of }) => of).sort()).toEqual(['scenario', 'schedule']);
    // The stored site has another name, as after an edit.
    const faults = minimal.course.faults.map((fault) => (isSiteHold(fault) ? { ...fault, site: 'elsewhere' } : fault));
    const lost = withRates({ ...plan, course: { ...minimal.course, faults } }, plan.measured?.rates ?? []);
    const check = async (system: string) =>
      checkFix({ ...lost, system }, await systemUnderTestOf({ ...lost, system }), failure, { variations: 0 });
    expect(await check(minimal.system)).toMatchObject({ valid: false, failing: { course: { kind: 'drawn' } } });
    expect(await check(fixed)).toMatchObject({ valid: true, evidence: { rate: { of: 'scenario' } } });
  });

  it(
    'are a cluster’s second run, pass on the fixed program, and tell later runs what they have tried',
    { tags: ['exhaustive'] },
    async () => {
      const plan = await trialPlan({ system: fixed, faults: ['kill'] }, {}, 2);
      const result = await runSeed(() => plan, 2);
      const { calls = [], tried = [] } = result.sites ?? {};
      expect(result).toMatchObject({ failures: [], unknown: null });
      expect(tried.length).toBeGreaterThan(2);
      const strategy = triedSites(() => plan);
      strategy.observe(result);
      expect(scenariosOf(planFrom(strategy.next(3), 'the plan'))?.triedSites).toEqual(tried);
      const sum = sumOfObservations();
      sum.add(result);
      sum.add(result);
      const triedCalls = calls.filter((id) => tried.includes(id));
      expect(describeSites(sum.all())[0]).toContain(
        `tried ${triedCalls.length} of the ${calls.length} file operations`,
      );
    },
  );

  it('are not made on a single node', async () => {
    expect(drawnPart(await trialPlan({ system: fixed, nodes: 1 })).trials).not.toHaveProperty('sites');
  });
});

it.each([
  ['rewriteLog', 'rewriteLog'],
  ['_ZL5flush4Page', 'flush'],
  ['_ZNK5store3Log4syncEi', 'store::Log::sync'],
  ['_ZN5store3log6append17h0123456789abcdefE', 'store::log::append'],
  ['_ZN35_$LT$store..Log$u20$as$u20$Drop$GT$4drop17h0123456789abcdefE', '<store::Log as Drop>::drop'],
  ['_RNvMNtCs1a2B_5store3logNtB2_3Log6append', 'store::log::Log::append'],
])('the symbol %s is called %s', (symbol, name) => {
  expect(qualifiedName(symbol)).toBe(name);
});
