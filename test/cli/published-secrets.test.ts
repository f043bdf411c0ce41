/** Nothing that is made for publishing has a secret of a run, wherever the run got it from. All are made up. */

// @module-tag long
// @module-tag posix

import { existsSync, globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { filesBelow } from '../../src/runner/secrets/project-secrets.ts';
import { readPlacedSecrets } from '../../src/runner/secrets/secret-places.ts';
import { isDataFile, jsonIn } from '../../src/store/page-data.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { clew } from './clew.ts';

const project = temporaryFolder('published-secrets');
const at = (...names: readonly string[]): string => join(project, ...names);
const run = (words: string, env: Readonly<Record<string, string>> = {}) =>
  clew(words.split(' '), { GITHUB_STEP_SUMMARY: at('summary.md'), ...env }, undefined, project);

const secrets = {
  definition: 'mT7qv2Lx9RkzW4hd',
  environment: 'wörds "of" the <shell>',
  dotenv: 'q8ZrT3vK1mXw7LpB5nYc',
  file: 'Hn4cV8sd2KpQ6yEu',
  silent: 'Ly3eG7tc5NbM2zUa',
  unused: 'Zb5xJ9wm3TgA7rNf',
};
const environment = { SHOP_TOKEN: secrets.environment, OTHER_TOKEN: secrets.unused };
const marks = [...Object.values(secrets), 'shell', btoa(secrets.definition).slice(0, 20)];

/** It prints its secrets without labels, and crashes with them, so that they reach the verdict's reason. */
const server = `import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const { DB_PASSWORD, STRIPE, SHOP } = process.env;
const all = [DB_PASSWORD, STRIPE, SHOP, btoa(DB_PASSWORD)].join(' ');
writeFileSync('copy', all);
console.log('starting with', all);
console.log('[{password,<<"${secrets.file}">>}]');
let calls = 0;
createServer((request, response) => {
  if (++calls === 3) throw new Error('rejected ' + all + ' ${secrets.file}');
  response.end('null');
}).listen(7000);
`;

const definition = (password: string): string => `import { defineSystem } from 'clew/system';
export const system = defineSystem({
  name: 'shop',
  sizes: [1],
  port: 7000,
  workloads: ['register'],
  survives: [],
  recoversWithinS: 1,
  run: () => ({
    command: ['node', '--env-file=.env', 'server.mjs'],
    cwd: '.',
    env: { DB_PASSWORD: '${password}', IDLE_TOKEN: '${secrets.silent}', SHOP: process.env.SHOP_TOKEN ?? '' },
  }),
  client({ host }) {
    const call = async () => (await fetch('http://' + host + ':7000/')).json();
    return { read: call, write: call };
  },
});
`;

function textOf(path: string): string {
  const text = readFileSync(path, 'utf8');
  return isDataFile(text) ? jsonIn(text) : text;
}
const leaksIn = (paths: readonly string[]): readonly string[] =>
  paths.flatMap((path) => marks.filter((mark) => textOf(path).includes(mark)).map((mark) => `${path}: ${mark}`));
const stored = (pattern: string): readonly string[] =>
  globSync(`store/shop/${pattern}`, { cwd: project }).map((name) => at(name));

const short = '--cluster sim --time-limit 2 --faults none';
let packs: Record<'refused' | 'allowed', Awaited<ReturnType<typeof run>>>;

beforeAll(async () => {
  writeFileSync(at('package.json'), '{"type":"module"}');
  writeFileSync(at('.env'), `STRIPE=${secrets.dotenv}\n`);
  writeFileSync(at('server.mjs'), server);
  writeFileSync(at('shop.mjs'), definition(secrets.definition));
  expect((await run(`test ./shop.mjs ${short} --seed 1`, environment)).code).toBe(1);
  packs = {
    refused: await run('pack store/latest --output refused.clewpack', environment),
    allowed: await run('pack store/latest --allow-secrets', environment),
  };
  // Only real nodes keep their files.
  mkdirSync(at('store/latest/n1/data'));
  writeFileSync(at('store/latest/n1/data/token'), 'Pw6dR2hk8XsL4vBq\n');
  marks.push('Pw6dR2hk8XsL4vBq');
  const campaign = 'fuzz ./shop.mjs --seeds 1..2 --faults none --no-shrink --jobs 1 --nights nights.json';
  expect((await run(campaign, environment)).code).toBe(1);
  expect((await run(`test-all ./shop.mjs ${short} --workload register`, environment)).code).toBe(1);
  rmSync(at('.env'));
  writeFileSync(at('shop.mjs'), `${definition('another-1')}\nthrow new Error('the definition was loaded');`);
}, 200_000);

it('the store has the secrets, and its record of them has none', () => {
  for (const mark of [secrets.definition, secrets.dotenv, 'shell'])
    expect(textOf(at('store/latest/trace.jsonl'))).toContain(mark);
  const records = stored('*/secret-places.json');
  expect(records).toHaveLength(3);
  expect(leaksIn(records)).toEqual([]);
  expect(statSync(records[0] ?? '').mode & 0o077).toBe(0);
});

it('summaries for CI have no secret, also when they are rendered again', async () => {
  expect((await run('report store/latest')).code).toBe(0);
  const summaries = [at('summary.md'), at('nights.json'), ...stored('*/junit.xml')];
  expect(summaries).toHaveLength(6);
  expect(leaksIn(summaries)).toEqual([]);
  for (const path of summaries) expect(textOf(path), path).toContain('rejected ****');
});

it('an exported site has no secret', async () => {
  const exported = await run('ui --export site');
  expect(exported.code).toBe(0);
  expect(exported.stderr).toMatch(/may quote source lines.*masked the secrets/);
  const files = filesBelow(at('site'));
  expect(leaksIn(files.filter((path) => !path.endsWith('clew.js')))).toEqual([]);
  expect(files.filter((path) => path.endsWith('part-0.js')).map(textOf)).toContainEqual(
    expect.stringContaining('with ****'),
  );
});

it('an archive has no secret, and its campaign can be merged and its run replayed', async () => {
  const { code, stdout } = await run('archive store --nights nights.json');
  expect(code).toBe(0);
  expect(stdout).toMatch(/left out .*run\.clewpack/);
  mkdirSync(at('fetched'));
  await execa('tar', ['-xzf', at('store.tar.gz')], { cwd: at('fetched') });
  const files = filesBelow(at('fetched'));
  expect(leaksIn(files)).toEqual([]);
  expect(files.filter((path) => path.endsWith('secret-places.json'))).toEqual([]);

  writeFileSync(at('shop.mjs'), definition(secrets.definition));
  writeFileSync(at('.env'), `STRIPE=${secrets.dotenv}\n`);
  const [first = ''] = globSync('fetched/store/shop/2*', { cwd: project }).sort();
  expect((await run(`replay ${first} --store later`, environment)).stdout).toContain('the same run, event by event');
  expect((await run('fuzz --merge fetched/store --no-shrink --store later', environment)).code).toBe(1);
});

it('a pack with a secret is written only with --allow-secrets', async () => {
  expect(packs.refused.code).not.toBe(0);
  expect(packs.refused.stderr).toMatch(/\.env \(environment variables\).*shop\.mjs \(a secret of.*--allow-secrets/s);
  expect(existsSync(at('refused.clewpack'))).toBe(false);
  expect(packs.allowed.code).toBe(0);
  const [packed = ''] = stored('*/run.clewpack');
  expect(await readPlacedSecrets(dirname(packed))).toContain(secrets.silent);
});
