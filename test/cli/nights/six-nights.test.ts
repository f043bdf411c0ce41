/** Plays nights with the steps of the workflow that `clew init --ci` writes. Only the configuration file makes them short. */

// @module-tag long
// @module-tag posix

import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { causeIn } from '../../../src/core/subclass.ts';
import type { Acceptance } from '../../../src/store/acceptance.ts';
import schema from '../../../src/store/schemas/nights.json' with { type: 'json' };
import { temporaryFolder } from '../../temporary-folder.ts';
import { clew, endIdleHosts } from '../clew.ts';
import { createProject, readNights, type Bugs } from './project.ts';

const root = temporaryFolder('six-nights');
const fitsSchema = new Ajv2020({ allowUnionTypes: true, strict: true }).compile(schema);

/** With getters, since commands share a process, which loads the file once. */
const config = `const night = () => JSON.parse(process.env.NIGHT);
export default { get accept() { return night().accept; }, get fuzz() { return night().fuzz; } };`;

/** Has its own nights of the same repository. */
interface Team {
  readonly cache: string;
  readonly accept: readonly Acceptance[];
}

interface Job {
  readonly strategy?: { readonly matrix: { readonly shard: readonly number[] } };
  readonly steps: readonly {
    readonly name?: string;
    readonly run?: string;
    readonly uses?: string;
    readonly with?: Record<string, string>;
  }[];
}

async function nightlyProject(base: string) {
  const project = createProject(join(base, 'project'));
  const { folder } = project;
  project.commit('a store');
  expect(
    await clew(['init', '--ci', 'registers.clew.mjs', '--build', 'test ! -e broken'], {}, undefined, folder),
  ).toMatchObject({ code: 0 });
  const { jobs } = parse(readFileSync(join(folder, '.github/workflows/clew-nightly-registers.yml'), 'utf8')) as {
    readonly jobs: Record<'search' | 'merge', Job>;
  };
  const shards = jobs.search.strategy?.matrix.shard ?? [];
  const [temp, artifacts] = [join(base, 'temp'), join(base, 'artifacts')];
  const env = { RUNNER_TEMP: temp, GITHUB_STEP_SUMMARY: join(temp, 'summary.md'), NIGHT: '' };
  project.write('clew.config.mjs', config);

  /** Folders stand in for the cache and the artifacts. Returns the result of the job's first command. */
  async function runJob(job: Job, shard: number, cache: string, packs: boolean) {
    for (const path of [temp, join(folder, 'store')]) rmSync(path, { recursive: true, force: true });
    mkdirSync(temp);
    writeFileSync(env.GITHUB_STEP_SUMMARY, '');
    const values: Record<string, unknown> = {
      'runner.temp': temp,
      'matrix.shard': shard,
      'strategy.job-total': shards.length,
    };
    const expand = (text = ''): string =>
      text.replaceAll(/\$\{\{ (\S+) \}\}/g, (_, key: string) => String(values[key]));
    const results = [];
    for (const { name: title, run = '', uses = '', with: inputs = {} } of job.steps) {
      const path = expand(inputs['path']);
      if (uses.includes('cache/restore') && existsSync(cache)) cpSync(cache, path);
      if (uses.includes('cache/save')) cpSync(path, cache);
      if (uses.includes('upload-'))
        cpSync(join(folder, path), join(artifacts, expand(inputs['name'])), { recursive: true });
      if (uses.includes('download-')) cpSync(artifacts, path, { recursive: true });
      if (!run.startsWith('npx clew ') || (title === 'Pack' && !packs)) continue;
      const words = await execa('sh', ['-c', expand(run).replace('npx clew', "printf '%s\\n'")], { env, lines: true });
      results.push(await clew(words.stdout, env, undefined, folder));
    }
    return results[0];
  }

  async function night({ cache, accept }: Team, { faults = 'kill', packs = false } = {}) {
    env.NIGHT = JSON.stringify({ accept, fuzz: { seeds: '1..8', jobs: 1, faults } });
    rmSync(artifacts, { recursive: true, force: true });
    for (const shard of shards) expect(await runJob(jobs.search, shard, cache, false)).toMatchObject({ code: 0 });
    const { code, stdout = '' } = (await runJob(jobs.merge, 0, cache, packs)) ?? {};
    const all = readNights(cache);
    expect(fitsSchema(all), JSON.stringify(fitsSchema.errors)).toBe(true);
    // One bug may show as several anomalies.
    const statuses = all.nights.at(-1)?.results.map(({ id, status }) => {
      const needs = causeIn(all.failures.find((one) => one.id === id)?.failure ?? '')?.needs;
      return `${needs?.length === 0 ? 'cache' : 'sync'}: ${status}`;
    });
    return {
      code,
      stdout,
      all,
      statuses: [...new Set(statuses)],
      summary: readFileSync(env.GITHUB_STEP_SUMMARY, 'utf8'),
    };
  }

  /** A process keeps the program that it has loaded. */
  function change(subject: string, bugs: Bugs): string {
    endIdleHosts();
    return project.commit(subject, bugs);
  }
  return { ...project, night, change };
}

it('six nights say what is new, known, fixed and back, also with bug 1 accepted', { timeout: 900_000 }, async () => {
  const { folder, commit, change, git, write, night } = await nightlyProject(root);
  const strict: Team = { cache: join(root, 'strict'), accept: [] };
  commit('test each night');
  expect(await night(strict)).toMatchObject({ code: 0, statuses: [] });

  write('broken', '');
  commit('break the build');
  commit('leave it broken');
  rmSync(join(folder, 'broken'));
  commit('repair the build');
  const culprit = change('respond <b>sooner</b>', { skipsSync: true });
  commit('change nothing');
  const second = await night(strict, { packs: true });
  expect(second).toMatchObject({ code: 1, statuses: ['sync: new'] });
  expect(second.stdout).toMatch(/commits +5 since night 1 .*respond <b>sooner<\/b>/s);
  expect(second.summary).toMatch(/^# ✗ Failures: \d new\n.*respond &#60;b&#62;sooner/s);
  expect(globSync('store/**/run.clewpack', { cwd: folder })).not.toEqual([]);
  const bisect = await execa(/git bisect start .*/.exec(second.stdout)?.[0] ?? '', { shell: true, cwd: folder });
  expect(bisect.stdout).toMatch(/^skip: /m);
  expect(bisect.stdout).toContain(`${culprit} is the first bad commit`);
  git('bisect', 'reset');

  const suggested = second.stdout.matchAll(/accept: \[\{ failure: "(.*?)",/g);
  const accepting: Team = {
    cache: join(root, 'accepting'),
    accept: Array.from(suggested, ([, failure = '']) => ({ failure, reason: 'issue 1' })),
  };
  cpSync(strict.cache, accepting.cache);
  const expectNight = async (
    statuses: readonly string[],
    codes: readonly [strict: number, accepting: number],
    faults = 'kill',
  ) => {
    const both = [await night(strict, { faults }), await night(accepting, { faults })] as const;
    expect(both).toMatchObject(codes.map((code) => ({ code, statuses })));
    return both[0];
  };

  // Without faults, the search is sure to miss it.
  const third = await expectNight(['sync: known'], [1, 0], 'none');
  expect(third.stdout).toContain('the search missed it, but its schedule still fails');

  change('sync again, and cache reads', { cachesReads: true });
  await expectNight(['sync: fixed', 'cache: new'], [1, 1]);

  change('remove the cache', {});
  await expectNight(['cache: fixed'], [0, 0]);

  change('respond sooner again', { skipsSync: true });
  const sixth = await expectNight(['sync: back'], [1, 0]);
  expect(sixth.all.nights.map(({ firstSeed }) => firstSeed)).toEqual([1, 9, 17, 25, 33, 41]);
});
