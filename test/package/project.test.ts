/** Clew as its users get it: packed, installed into a separate project, and run there. */

import { copyFile, cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { packageVersion } from '../../src/core/package.ts';
import { managers, oldVersions, writeOldProject, writeYarnSettings } from './old-project.ts';
import { installTool, outside } from './outside.ts';
import { newProject } from './packed.ts';

const launcher = resolve(import.meta.dirname, '../../src/cli/clew.mjs');
let folder: string;
let project: string;
let inProject: ReturnType<typeof outside>;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'clew-package-'));
  project = join(folder, 'my system');
  inProject = outside(project);
  await cp(newProject(), project, { recursive: true });
  await inProject('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

it('the project that init makes passes its own checks and tests', async () => {
  await inProject('npm', 'run', 'check');
  expect(await inProject('npm', 'test')).toMatch(/Tests +3 passed/);
});

const ofCounter = `import { checkConcurrent } from 'clew/concurrency';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { counterTest, naiveCounter } from './counter.ts';
test('an update is lost', { timeout: 120_000 }, async () => {
  const { counterexample } = await checkConcurrent({ ...counterTest(naiveCounter, fc.integer({ min: 1, max: 9 })), seed: 1 });
  expect(counterexample?.text).toContain('possible state: 2');
});`;

it(
  'the service project passes too, with `clew/concurrency`, and on real processes',
  { tags: ['exhaustive'] },
  async () => {
    const service = join(folder, 'my service');
    const inService = outside(service);
    await inProject('npx', 'clew', 'init', '--service', service);
    await inService('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund');
    await copyFile(resolve(import.meta.dirname, '../../examples/counter.ts'), join(service, 'counter.ts'));
    await writeFile(join(service, 'counter.test.ts'), ofCounter);
    await inService('npm', 'run', 'check');
    expect(await inService('npm', 'test')).toMatch(/Tests +3 passed/);
    const twice = ['--seeds', '1..2', '--check-determinism'];
    expect(await inService('npx', 'clew', 'fuzz', ...twice)).toContain('the same, event by event');
    const words = ['--cluster', 'netns', '--time-limit', '15', '--faults', 'kill', '--seed', '1'];
    expect(await inService('npx', 'clew', 'test', ...words)).toContain('✓ VALID');
  },
);

for (const { name, from, add } of managers)
  it(
    `${name} installs Clew next to dependencies from 2024, and it runs there`,
    // pnpm is the strictest about peers and undeclared packages.
    { tags: name === 'pnpm' ? [] : ['exhaustive'] },
    async () => {
      const old = join(folder, `old-${name}`);
      await writeOldProject(old);
      await copyFile(join(project, `clew-${packageVersion()}.tgz`), join(old, 'clew.tgz'));
      const tools = await installTool(folder, from);
      const inOld = outside(old, dirname(process.execPath), ...tools, join(old, 'node_modules/.bin'));
      await writeYarnSettings(old);
      await inOld(name, ...add, 'clew@file:./clew.tgz');

      for (const [dependency, version] of Object.entries(oldVersions)) {
        const manifest = await readFile(join(old, 'node_modules', dependency, 'package.json'), 'utf8');
        expect(JSON.parse(manifest)).toMatchObject({ name: dependency, version });
      }
      expect(await inOld('vitest', 'run', '--testTimeout=120000')).toMatch(/Tests +2 passed/);
      const words = ['./system.ts', '--cluster', 'sim', '--time-limit', '3', '--faults', 'none'];
      expect(await inOld('clew', 'test', ...words)).toContain('✓ VALID');
      await expect(inOld('clew', 'work', 'redis://127.0.0.1:1')).rejects.toThrow(
        'needs bullmq 6.7.0 or newer (found 5.7.13)',
      );
      // The types do not depend on the manager.
      if (name === 'pnpm') await inOld('tsc');
    },
  );

it.each(['sim', 'netns'])('its system runs on the cluster %s, values from clew/system included', async (cluster) => {
  const text = await readFile(join(project, 'system.ts'), 'utf8');
  await writeFile(join(project, 'own.ts'), `import { invariant } from 'clew/system';\ninvariant(true, '');\n${text}`);
  const words = ['test', './own.ts', '--cluster', cluster, '--time-limit', '4', '--faults', 'none'];
  const said = await inProject('npx', 'clew', ...words);
  expect(said).toContain('✓ VALID');
  expect(said).toContain('again   npx clew test ./own.ts');
});

it('servers of the project run, with clients that import from clew/system', async () => {
  const files = ['store.ts', 'store.mjs'];
  await Promise.all(
    files.map((file) => copyFile(resolve(import.meta.dirname, '../servers', file), join(project, file))),
  );
  expect(await inProject('npx', 'clew', 'test', './store.ts', '--time-limit', '5', '--faults', 'none')).toContain(
    '✓ VALID',
  );
});

it.each(['node_modules/clew/examples/one-copy.ts', './examples/one-copy.ts'])('an example runs as %s', async (path) => {
  const words = [path, '--cluster', 'sim', '--time-limit', '4', '--faults', 'none'];
  expect(await inProject('npx', 'clew', 'test', ...words)).toContain('✓ VALID');
});

it('the package draws charts, and stores their specifications', async () => {
  const store = join(folder, 'charts');
  await inProject(
    'npx',
    'clew',
    'test',
    'raft',
    '--cluster',
    'sim',
    '--time-limit',
    '4',
    '--faults',
    'none',
    '--store',
    store,
  );
  expect(await readFile(join(store, 'latest/report.html'), 'utf8')).toContain('class="mark-symbol role-mark');
  expect(await readdir(join(store, 'latest'))).toContain('report.latency.vl.json');
});

it('the bundled libraries load, have their licences, and call Docker as in a checkout', async () => {
  const bundles = join(project, 'node_modules/clew/dist/libraries');
  const imports = (await readdir(bundles)).filter((name) => name.endsWith('.js')).map((name) => `import './${name}';`);
  await execa(process.execPath, ['--input-type=module', '-e', imports.join('')], { cwd: bundles });
  expect(await readFile(join(bundles, 'LICENSES.md'), 'utf8')).toMatch(
    /^## dockerode [^]*Apache License[^]*^## yaml /m,
  );
  const ofDocker = (text: string) => /^.*\bdocker +.*$/m.exec(text)?.[0] ?? 'no line';
  const own = await inProject(process.execPath, launcher, 'doctor');
  expect(own).toContain(ofDocker(await inProject('npx', 'clew', 'doctor')));
});

it('a history in CSV is read by a bundled library, too', async () => {
  await writeFile(
    join(folder, 'h.csv'),
    'process,type,f,value\n0,invoke,write,1\n0,ok,write,1\n0,invoke,read,\n0,ok,read,1\n',
  );
  expect(await inProject('npx', 'clew', 'check', '../h.csv', '--model', 'register')).toContain('✓ VALID');
});

it('the installed package creates projects too, but never in a non-empty folder', async () => {
  await inProject('npx', 'clew', 'init', 'another');
  expect(await readdir(join(project, 'another'))).toEqual(await readdir(project).then((names) => names.filter(isMade)));
  await expect(inProject('npx', 'clew', 'init')).rejects.toThrow('is not empty');
});

/** What init makes, and not what happened in the folder since. */
const isMade = (name: string): boolean =>
  !['another', 'node_modules', 'own.ts', 'store.ts', 'store.mjs', 'package-lock.json', 'store'].includes(name);
