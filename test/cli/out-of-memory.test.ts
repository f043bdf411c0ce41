/** A simulated Node.js service that exhausts its memory fails, and is not blamed for the memory of others. */

// @module-tag long

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { clewAlone } from './clew.ts';

const folder = temporaryFolder('out-of-memory');
const singleRun = ['test', './mine.clew.ts', '--cluster', 'sim', '--faults', 'none', '--seed', '1'];

/** `onRequest` runs at n2 alone. */
function project(name: string, onRequest: string): string {
  const cwd = join(folder, name);
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{}');
  const server = `const kept = [];
    process.on('SIGTERM', () => kept.length);
    setInterval(() => kept.length, 60_000);
    new (require('async_hooks').AsyncLocalStorage)().enterWith(kept);
    require('http').createServer((request, response) => {
      if (request.url === '/get' && process.argv[2] === 'n2') { ${onRequest}; }
      response.end('1');
    }).listen(8080);`;
  writeFileSync(join(cwd, 'server.js'), server);
  const definition = `import { defineSystem } from 'clew/system';
    export const system = defineSystem({
      name: 'mine', sizes: [3], port: 8080, memoryLimitMb: 16, restarts: true,
      run: ({ name }) => ({ command: ['node', 'server.js', name] }),
      operations: { get: { call: async ({ get }) => Number(await get('/get')) } }, promise: class { get() { return 1; } },
    });`;
  writeFileSync(join(cwd, 'mine.clew.ts'), definition);
  return cwd;
}

it('a campaign names the node that leaks, and reports no other failure', async () => {
  const cwd = project('leak', 'setInterval(() => kept.push(Buffer.alloc(2 ** 22)), 1)');
  const args = ['fuzz', './mine.clew.ts', '--seeds', '1', '--jobs', '1', '--no-shrink'];
  const { code, stdout } = await clewAlone(args, {}, undefined, cwd);
  expect(stdout).toContain('n2 crashed: out of memory: it used more than 16 MiB');
  expect(stdout).not.toMatch(/n[13] crashed|✗ progress|broke/);
  expect(code).toBe(1);
});

it('so does a run with a full trace, which has the stacks of its callbacks', { tags: ['exhaustive'] }, async () => {
  const leak = "fetch('http://n1:8080/').then(() => setInterval(() => kept.push(Buffer.alloc(2 ** 22)), 1))";
  const { code, stdout } = await clewAlone(singleRun, {}, undefined, project('traced', leak));
  expect(stdout).toContain('n2 crashed: out of memory');
  expect(code).toBe(1);
});

it("the files of a simulated disk count as Clew's memory", { tags: ['exhaustive'] }, async () => {
  const cwd = project('files', "require('fs').writeFileSync(`f${kept.push(0)}`, Buffer.alloc(2 ** 24))");
  const { code, stderr } = await clewAlone(singleRun, {}, undefined, cwd);
  expect(stderr).toMatch(/no node beyond its limit of 16 MiB: .*n2 \d MiB.*Clew with the simulated disks \d{3,} MiB/);
  expect(code).toBe(255);
});
