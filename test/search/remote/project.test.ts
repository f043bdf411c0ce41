/** Which files of a service are sent to other machines. */

// @module-tag symlinks

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { serviceOf } from '../../../src/search/remote/code.ts';
import { packProject, unpackProject } from '../../../src/search/remote/project.ts';

let folder = '';
const at = (path: string): string => join(folder, path);
const write = (path: string, text: string): void => {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
};
const link = (to: string, path: string): void => {
  mkdirSync(dirname(at(path)), { recursive: true });
  symlinkSync(to, at(path));
};

beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'clew-project-')));
  write('app/package.json', '{ "type": "module", "workspaces": ["apps/*", "packages/*"] }');
  write('app/apps/api/package.json', '{ "type": "module" }');
  write('app/apps/api/.env', 'GREETING=hello');
  write('app/apps/api/api.clew.ts', 'export const system = null;');
  write(
    'app/apps/api/server.js',
    `import { page } from 'lib'; import { readFileSync } from 'node:fs'; import far from 'far';
console.log(page, readFileSync('.env', 'utf8'), far);`,
  );
  write('app/packages/lib/package.json', '{ "name": "lib", "type": "module", "exports": "./lib.js" }');
  write('app/packages/lib/page.html', 'page');
  write(
    'app/packages/lib/lib.js',
    `import { readFileSync } from 'node:fs'; export const page = readFileSync(import.meta.dirname + '/page.html', 'utf8');`,
  );
  // As pnpm installs them.
  write('app/node_modules/.pnpm/far@1/node_modules/far/package.json', '{ "name": "far" }');
  write('app/node_modules/.pnpm/far@1/node_modules/far/index.js', "module.exports = require('near');");
  write('app/node_modules/.pnpm/near@1/node_modules/near/index.js', "module.exports = 'near';");
  link('../../near@1/node_modules/near', 'app/node_modules/.pnpm/far@1/node_modules/near');
  link('../../../node_modules/.pnpm/far@1/node_modules/far', 'app/apps/api/node_modules/far');
  link('../../../packages/lib', 'app/apps/api/node_modules/lib');
});
afterEach(() => rmSync(folder, { recursive: true }));

const packed = (): Promise<string> =>
  packProject(at('app/apps/api/api.clew.ts'), [at('app/apps/api/server.js')], [at('app/apps/api')]);

it('files that programs read, and links to packages, are sent', async () => {
  const text = await packed();
  const module = await unpackProject(text, at('there/api.project'));
  rmSync(at('app'), { recursive: true });
  const { stdout, stderr } = spawnSync(process.execPath, ['server.js'], { cwd: dirname(module), encoding: 'utf8' });
  expect({ stdout, stderr }).toEqual({ stdout: 'page GREETING=hello near\n', stderr: '' });
});

it.each([
  ['a file of variables above its package', ['--env-file=../../.env'], 'root'],
  ['a package that only the command line names, and the .env that it reads', ['-r', 'loads/config'], 'hello'],
])('%s', async (_name, options, greeting) => {
  const command = ['node', ...options, 'greets.js'];
  write('app/.env', 'GREETING=root');
  write('app/apps/api/greets.js', 'console.log(process.env.GREETING);');
  write('app/node_modules/loads/config.js', 'process.loadEnvFile();');
  write('app/node_modules/loads/package.json', '{ "name": "loads" }');
  write(
    'app/apps/api/api.clew.ts',
    `export const system = { name: 'api', description: '', survives: [], workloads: ['set'], port: 80, client: () => ({}), run: () => ({ command: ${JSON.stringify(command)} }) };`,
  );
  const name = at('app/apps/api/api.clew.ts');
  const { scripts = [], folders, files } = (await serviceOf(name, {})) ?? {};
  const module = await unpackProject(await packProject(name, scripts, folders, files), at('there/api.project'));
  rmSync(at('app'), { recursive: true });
  const { stdout, stderr } = spawnSync(process.execPath, command.slice(1), { cwd: dirname(module), encoding: 'utf8' });
  expect({ stdout, stderr }).toEqual({ stdout: `${greeting}\n`, stderr: '' });
});

it('a project that is too large for the queue is rejected, naming the largest file', async () => {
  write('app/apps/api/dump.sql', '');
  truncateSync(at('app/apps/api/dump.sql'), 2e8);
  await expect(packed()).rejects.toThrow(/have 201 MB, and at most 100 MB .*dump\.sql alone has 200 MB/);
});
