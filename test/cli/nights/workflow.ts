/** Plays the workflow that `clew init --ci` writes. Each job gets a fresh clone, and folders stand in for GitHub's cache and artifacts. */

import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import schema from '../../../src/store/schemas/nights.json' with { type: 'json' };
import { main, type Said } from '../clew.ts';
import { commandHosts } from '../command-hosts.ts';
import { readNights, type Repository } from './project.ts';

interface Job {
  readonly strategy?: { readonly matrix: { readonly shard: readonly number[] } };
  readonly steps: readonly {
    readonly name?: string;
    readonly run?: string;
    readonly uses?: string;
    readonly with?: Readonly<Record<string, string>>;
  }[];
}

export interface NightOptions {
  /** The section `fuzz` or `test` of the configuration file, which alone makes a night short. */
  readonly config?: object;
  readonly accept?: readonly string[];
  readonly lostShard?: number;
  /** The number of the workflow's run to repeat. */
  readonly rerun?: number;
  /** Packing repeats each failure twice, so most nights skip that step. */
  readonly packs?: boolean;
}

const fitsSchema = new Ajv2020({ allowUnionTypes: true, strict: true }).compile(schema);

/** Stands in for `gh run list`, and for `gh run download ID --repo REPO --name NAME --dir DIR`. */
const gh = `#!/bin/sh
if [ "$2" = list ]; then ls "$ARTIFACTS" | sort -rn; else cp -r "$ARTIFACTS/$3/$7" "$9"; fi
`;

/** `init` has the arguments of `clew init --ci`, which runs in the repository's `folder`. */
export async function nightlyWorkflowOf(repository: Repository, init: readonly string[], folder = '.') {
  const base = `${repository.folder}-ci`;
  const [clone, temp, bin] = [join(base, 'clone'), join(base, 'temp'), join(base, 'bin')];
  const [cache, artifacts, cwd] = [join(base, 'cache.json'), join(base, 'artifacts'), join(clone, folder)];
  for (const path of [bin, artifacts]) mkdirSync(path, { recursive: true });
  writeFileSync(join(bin, 'gh'), gh, { mode: 0o755 });
  const hosts = commandHosts(main, 1_200_000);
  onTestFinished(hosts.endIdle);
  const env = {
    ...process.env,
    PATH: `${bin}${delimiter}${process.env['PATH']}`,
    ARTIFACTS: artifacts,
    XDG_CACHE_HOME: join(base, 'user-cache'),
    RUNNER_TEMP: temp,
    GITHUB_STEP_SUMMARY: join(temp, 'summary.md'),
    GITHUB_RUN_ID: '',
    GITHUB_RUN_ATTEMPT: '',
  };
  repository.commit('a store');
  const written = await hosts.run({ words: ['init', '--ci', ...init], env, cwd: join(repository.folder, folder) });
  expect(written).toMatchObject({ code: 0 });
  repository.commit('test each night');
  const [file = ''] = globSync(join(repository.folder, '.github/workflows/*.yml'));
  const { jobs } = parse(readFileSync(file, 'utf8')) as { readonly jobs: Readonly<Record<string, Job>> };
  const commits: string[] = [];

  /** Returns the results of Clew's commands, by the names of their steps. */
  async function runJob(job: Job, shard: number, commit: string, { config, accept = [], packs }: NightOptions) {
    for (const path of [temp, clone]) rmSync(path, { recursive: true, force: true });
    mkdirSync(temp);
    // Unlike a local clone, this one lacks the commits that the history has dropped.
    await execa('git', ['clone', '-q', '--no-local', repository.folder, clone]);
    await execa('git', ['checkout', '-q', commit], { cwd: clone });
    const entries = accept.map((failure) => ({ failure, reason: 'a known bug' }));
    const defaults = { accept: entries, ['series' in jobs ? 'test' : 'fuzz']: config };
    writeFileSync(join(cwd, 'clew.config.mjs'), `export default ${JSON.stringify(defaults)};`);
    const values: Record<string, unknown> = {
      'runner.temp': temp,
      'matrix.shard': shard,
      'strategy.job-total': job.strategy?.matrix.shard.length,
    };
    const expand = (text = ''): string =>
      text.replaceAll(/\$\{\{ (\S+) \}\}/g, (_, key: string) => String(values[key]));
    const uploads = join(artifacts, env.GITHUB_RUN_ID);
    const results: Record<string, Said> = {};
    for (const { name = '', run = '', uses = '', with: inputs = {} } of job.steps) {
      const path = expand(inputs['path']);
      if (uses.includes('cache/restore') && existsSync(cache)) cpSync(cache, path);
      if (uses.includes('cache/save') && existsSync(path)) cpSync(path, cache);
      if (uses.includes('upload-')) cpSync(path, join(uploads, expand(inputs['name']), basename(path)));
      if (uses.includes('download-'))
        for (const one of globSync(inputs['pattern'] ?? '', { cwd: uploads }))
          cpSync(join(uploads, one), join(path, one), { recursive: true });
      if (/^(?:npm |sudo |$)/.test(run) || (name === 'Pack' && packs !== true)) continue;
      const script = expand(run).replace(/^npx clew/, "printf '%s\\n'");
      const { stdout: words } = await execa('bash', ['-ec', script], { env, cwd, lines: true });
      if (run.startsWith('npx clew')) results[name] = await hosts.run({ words, env, cwd });
      if (['Search', 'Archive'].includes(name)) expect(results[name]?.code, results[name]?.stderr).toBe(0);
    }
    return results;
  }

  async function night(options: NightOptions) {
    // A process keeps the programs and the configuration that it has loaded.
    hosts.endIdle();
    const run = options.rerun ?? commits.push(repository.git('rev-parse', 'HEAD'));
    env.GITHUB_RUN_ID = String(run);
    env.GITHUB_RUN_ATTEMPT = options.rerun === undefined ? '1' : '2';
    let steps: Record<string, Said> = {};
    for (const job of Object.values(jobs))
      for (const shard of job.strategy?.matrix.shard ?? [0])
        if (shard !== options.lostShard) steps = await runJob(job, shard, commits[run - 1] ?? '', options);
    const { code, stdout = '', stderr = '' } = steps['Merge'] ?? steps['Test'] ?? {};
    const output = `${stderr}\n${stdout}`;
    expect(existsSync(cache), output).toBe(true);
    expect(fitsSchema(readNights(cache)), JSON.stringify(fitsSchema.errors)).toBe(true);
    const failures = stdout.split('\n\n').flatMap((text) => {
      const [, status, failure = ''] = /^(new|back|fixed|known|not seen): (.*?) {2}/.exec(text) ?? [];
      return status === undefined ? [] : [{ status, failure, bisect: /^ {2}bisect +(.*)/m.exec(text)?.[1] }];
    });
    return { code, output, failures, steps, summary: readFileSync(env.GITHUB_STEP_SUMMARY, 'utf8') };
  }

  /** Runs a printed line with the files of the night's archive, and returns the subject of the commit that git blames. */
  async function blame(line = 'false'): Promise<string> {
    rmSync(join(cwd, 'store'), { recursive: true });
    await execa('tar', ['-xzf', join(artifacts, env.GITHUB_RUN_ID, 'store/store.tar.gz')], { cwd });
    const { all } = await execa(line, { shell: true, cwd, all: true, reject: false });
    await execa('git', ['bisect', 'reset'], { cwd: clone });
    const hash = /(\w+) is the first '?bad'? commit/.exec(all)?.[1];
    return hash === undefined ? all : repository.git('log', '-1', '--format=%s', hash);
  }

  /** Plays a night. `blames` is the subject of the commit that the first failure's line has to find. */
  async function expectNight(options: NightOptions, statuses: readonly string[], code: number, blames?: string) {
    const result = await night(options);
    const found = {
      // One bug may have several classes.
      statuses: [...new Set(result.failures.map(({ status }) => status))],
      code: result.code,
      blames: blames && (await blame(result.failures[0]?.bisect)),
      isMatchedByName: result.output.includes('only by name'),
    };
    expect.soft(found, result.output).toEqual({ statuses, code, blames, isMatchedByName: false });
    return result;
  }
  return { night, expectNight, cache, artifacts, cwd, notes: written.stdout };
}
