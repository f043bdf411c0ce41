/** When a service fails to start, Clew prints one line with the cause and the fix. */

// @module-tag long

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { clew, clewAlone } from './clew.ts';

const folder = temporaryFolder('failed-starts');
let count = 0;

function project(source: string, command = ['node', 'server.js'], path = '/'): string {
  const cwd = join(folder, String(count++));
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{}');
  writeFileSync(join(cwd, 'server.js'), source);
  const definition = `import { defineSystem } from 'clew/system';
    export const system = defineSystem({
      name: 'mine', sizes: [2], port: 8080, run: () => ({ command: ${JSON.stringify(command)} }),
      operations: { get: { call: ({ get }) => get('${path}') } }, promise: class { get() { return 1; } },
    });`;
  writeFileSync(join(cwd, 'mine.clew.ts'), definition);
  return cwd;
}

const progress =
  /^(?:cluster:|starting|n\d is not ready yet|clew: to check the definition|writing the report|clew: logs and data so far:|\d+ of 1,000 runs)/;
const linesOf = ({ stdout, stderr }: { stdout: string; stderr: string }) =>
  `${stdout}${stderr}`.split('\n').filter((line) => line !== '' && !progress.test(line));

it.each([
  ['require("no-such-package")', /^clew: n\d needs the package "no-such-package": npm install no-such-package$/],
  [
    'throw Object.assign(new Error("no URL"), { code: 1 })',
    /^clew: n\d exited with Error: no URL at .*server\.js:1:\d+\)$/,
  ],
  ['console.error("cannot be run as root"); process.exit(1)', /^clew: n\d exited; .* add "unprivileged: true"/],
  ['require("net").connect(6379, "localhost")', /^clew: n\d .* no server at localhost:6379: .* needs: \{ localhost/],
  [
    'require("http").createServer().listen(3000)',
    /^clew: n\d was not ready .* nothing listens on its port 8080 .*: if it is still starting, raise startsWithinS/,
  ],
])('a test of %s', async (source, line) => {
  const ran = await clew(['test', './mine.clew.ts', '--cluster', 'sim'], {}, undefined, project(source));
  expect(linesOf(ran)).toEqual([expect.stringMatching(line)]);
  expect(ran.code).toBe(255);
});

it('a campaign', async () => {
  const ran = await clew(
    ['fuzz', './mine.clew.ts', '--jobs', '1'],
    {},
    undefined,
    project('require("no-such-package")'),
  );
  expect(linesOf(ran)).toEqual([expect.stringMatching(/^clew: n\d needs the package "no-such-package"/)]);
  expect(ran.code).toBe(255);
});

it('a script that package.json lacks', async () => {
  const ran = await clew(['fuzz', './mine.clew.ts'], {}, undefined, project('', ['npm', 'run', 'serve']));
  expect(linesOf(ran)).toEqual([expect.stringMatching(/"npm run serve", and \S+package\.json has no such script/)]);
  expect(ran.code).toBe(254);
});

it.each([
  [
    "import 'no-such-package/part';",
    /^clew: cannot load mine.clew.ts: .*"no-such-package": npm install --save-dev no-such-package$/,
  ],
  // The project has no fast-check, and gets Clew's.
  ["import { nat } from 'fast-check'; throw new Error(`loaded a ${typeof nat}`);", /loaded a function/],
])('a definition with %s', async (first, line) => {
  const cwd = project('');
  writeFileSync(join(cwd, 'mine.clew.ts'), `${first}\nexport const system = {};`);
  expect(linesOf(await clew(['fuzz', './mine.clew.ts'], {}, undefined, cwd))).toEqual([expect.stringMatching(line)]);
});

it('a service that starts but never responds', async () => {
  const server =
    'require("http").createServer((request, response) => request.url === "/never" || response.end()).listen(8080)';
  const cwd = project(server, undefined, '/never');
  const ran = await clew(
    ['fuzz', './mine.clew.ts', '--seeds', '1..3', '--jobs', '1', '--no-shrink'],
    {},
    undefined,
    cwd,
  );
  expect(ran.stdout).toMatch(/n1 is up.*none succeeded before, either/);
});

it('a service in an endless loop', async () => {
  const cwd = project('require("http").createServer(() => {\n  for (;;);\n}).listen(8080)');
  const ran = await clewAlone(['test', './mine.clew.ts', '--cluster', 'sim'], { CLEW_TURN_LIMIT: '7' }, undefined, cwd);
  expect(ran.stderr).toMatch(/may be in an infinite loop at \S+server\.js:2\n+clew: gave up after 7 s/);
  expect(ran.code).toBe(255);
});
