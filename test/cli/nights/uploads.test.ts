/** What the generated workflows upload for a server that is careless with its made-up tokens. */

// @module-tag long
// @module-tag posix
// @module-tag exhaustive

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { filesBelow } from '../../../src/runner/secrets/project-secrets.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { clew } from '../clew.ts';
import { createRepository } from './project.ts';
import { nightlyWorkflowOf } from './workflow.ts';

const root = temporaryFolder('uploads');
const filler = 'a1B2c3';

const server = `import fs from 'node:fs';
import { createServer } from 'node:http';
const token = 'ghp_' + 'LOG'.padEnd(36, '${filler}');
console.log('starting with', token, process.argv[2], process.env.TOKEN);
console.log('connecting with', JSON.parse(fs.readFileSync(process.argv[3], 'utf8')).apiKey);
fs.writeFileSync('snapshot-2026-01-01T02:17:00.json', '{}');
let calls = 0;
createServer((request, response) => {
  if (++calls === 3) throw new Error('rejected ' + token + ' and ' + process.env.TOKEN);
  response.end('null');
}).listen(7000);
`;

const definition = `import { defineSystem } from 'clew/system';
const madeUp = (tag) => 'ghp_' + tag.padEnd(36, '${filler}');
export const system = defineSystem({
  name: 'leaky',
  sizes: [1],
  port: 7000,
  workloads: ['register'],
  survives: [],
  recoversWithinS: 1,
  files: () => ({ 'server.conf': 'token = ' + madeUp('FILES') }),
  run: () => ({
    command: ['node', import.meta.dirname + '/leaky.mjs', madeUp('ARG'), import.meta.dirname + '/leaky.json'],
    env: { TOKEN: 'of0no1vendor2Zq9' },
  }),
  client({ host }) {
    const headers = { authorization: 'Bearer ' + madeUp('WIRE') };
    const call = async () => (await fetch('http://' + host + ':7000/', { headers })).json();
    return { read: call, write: call };
  },
});
`;

const secrets = new RegExp(`.{0,60}(?:${filler}|1vendor).{0,60}`, 'g');
const unpacked = (path: string): string => gunzipSync(readFileSync(path)).toString('latin1');

function createLeakyProject(name: string, module: string) {
  const repository = createRepository(join(root, name));
  repository.write(module, definition);
  repository.write(join(module, '../leaky.mjs'), server);
  repository.write(join(module, '../leaky.json'), JSON.stringify({ apiKey: 'in3a4file1vendor5Xw' }));
  return repository;
}

it.each([
  ['campaign', [], { jobs: 1, seeds: '1..2', trials: 'only' }],
  ['series', ['--real'], { cluster: 'sim', timeLimit: 1, faults: 'none' }],
])(
  'no token is in the uploads, the cache or the summary of a %s',
  { timeout: 900_000 },
  async (name, flags, config) => {
    const repository = createLeakyProject(name, 'leaky.ts');
    const { night, artifacts, cache, cwd, notes } = await nightlyWorkflowOf(repository, ['./leaky.ts', ...flags]);
    expect(notes).toMatch(/about (?:1,)?\d{3} runner minutes a month/);
    const { code, output, summary, steps } = await night({ config, packs: true });
    expect(code, output).toBe(1);
    expect(readFileSync(globSync(join(cwd, 'store/**/trace.jsonl'))[0] ?? '', 'utf8').match(secrets)).not.toBeNull();
    const archives = filesBelow(artifacts).map(unpacked);
    for (const text of [...archives, readFileSync(cache, 'utf8'), summary]) expect.soft(text.match(secrets)).toBeNull();
    // Each pack has the definition's token, in compressed form.
    expect(archives.join()).not.toContain('run.clewpack\0');
    expect(steps['Pack']?.code).not.toBe(255);
    expect(summary).toMatch(/gh run download 1 --name store\ntar -xzf store\.tar\.gz.*masked a secret in/s);
    expect(summary.match(/^#+ ✗/gm)).toHaveLength(1);
    expect(readFileSync(globSync(join(cwd, 'store/*/*.nights.html'))[0] ?? '', 'utf8')).toMatch(
      /href="[^"]*report\.html"/,
    );
  },
);

const shortCampaign = '--seeds 1..1 --trials only --jobs 1';

it.each([
  ['library/clew.yml', 'test/library.clew.mjs', shortCampaign],
  ['service/.github/workflows/test.yml', 'system.ts', shortCampaign],
  ['project/.github/workflows/test.yml', 'system.ts', '--cluster sim --time-limit 1 --faults none'],
])('no token is in the upload or the summary of %s', { timeout: 900_000 }, async (workflow, module, shorter) => {
  const { folder, write } = createLeakyProject(workflow.replaceAll('/', '-'), module);
  // Only the projects of `clew init` name their system in a configuration file.
  if (module === 'system.ts') write('clew.config.mjs', "export default { system: './system.ts' };");
  const text = readFileSync(join(import.meta.dirname, '../../../examples', workflow), 'utf8');
  const [search, pack = '', archive = ''] = text.match(/(?<=npx clew ).*/g) ?? [];
  const summary = join(folder, 'summary.md');
  const run = (line: string) =>
    clew(line.replace(/"\$RUNNER_TEMP(.*?)"/, '.$1').split(' '), { GITHUB_STEP_SUMMARY: summary }, undefined, folder);
  // An option can't be given twice.
  const unlimited = search?.replaceAll(/ --(?:seeds|cluster|time-limit) \S+/g, '');
  expect(await run(`${unlimited} ${shorter}`)).toMatchObject({ code: 1 });
  expect((await run(pack)).code).not.toBe(255);
  expect(await run(archive)).toMatchObject({ code: 0 });
  const uploaded = unpacked(join(folder, 'store.tar.gz'));
  expect(uploaded.includes('connecting with ********')).toBe(true);
  expect(uploaded.includes('run.clewpack\0')).toBe(false);
  for (const one of [uploaded, readFileSync(summary, 'utf8')]) expect.soft(one.match(secrets)).toBeNull();
});
