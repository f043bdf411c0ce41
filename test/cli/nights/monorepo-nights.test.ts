/** Ten nights of a server that has to be built, in a package of a monorepo, through the accidents of a project's life. */

// @module-tag long
// @module-tag posix
// @module-tag exhaustive

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';
import { createRepository } from './project.ts';
import { nightlyWorkflowOf } from './workflow.ts';

const root = temporaryFolder('monorepo-nights');

const journal = String.raw`import fs from 'node:fs';
const file = fs.openSync('journal', 'a+');
const values = new Map();
for (const [, key, value] of fs.readFileSync('journal', 'utf8').matchAll(/<(\w+)=(\d+)>/g)) values.set(key, value);
fs.fsyncSync(file);
fs.fsyncSync(fs.openSync('.', 'r'));
function put(key, value) {
  values.set(key, value);
  fs.writeSync(file, '<' + key + '=' + value + '>');
  if (process.argv[2] === 'full') fs.fsyncSync(file);
  else fs.fdatasyncSync(file);
}
`;

const server = `import { createServer } from 'node:net';
const cache = new Map();
function serve(verb, key, value, expected) {
  if (verb === 'read') {
    if (!cache.has(key)) cache.set(key, values.get(key) ?? null);
    return cache.get(key);
  }
  if (verb === 'cas' && values.get(key) !== expected) return false;
  if (verb === 'cas') cache.delete(key);
  if (verb === 'write') cache.delete(key);
  put(key, value);
  return true;
}
createServer((socket) => {
  socket.on('error', () => {}).on('data', (line) => socket.write(String(serve(...String(line).split(' ')))));
}).listen(7000);
`;

const definition = `import { once } from 'node:events';
import { connect } from 'node:net';
import { defineSystem } from 'clew/system';
export const system = defineSystem({
  name: 'journal',
  sizes: [1],
  port: 7000,
  workloads: ['register'],
  variations: { flush: ['full', 'lazy'] },
  answersWithinS: 1,
  recoversWithinS: 2,
  run: ({ settings }) => ({ command: ['node', 'built.mjs', settings.flush] }),
  async client({ host }) {
    const socket = connect(7000, host).on('error', () => {});
    await once(socket, 'connect');
    const call = async (...words) => {
      socket.write(words.join(' '));
      return JSON.parse(String((await once(socket, 'data'))[0]));
    };
    return {
      read: (key) => call('read', key),
      write: (key, value) => call('write', key, value),
      cas: (key, expected, value) => call('cas', key, value, expected),
      close: () => void socket.destroy(),
    };
  },
});
`;

it('ten nights survive renames, a lost cache, a re-run and a rewritten history', { timeout: 3_600_000 }, async () => {
  const repository = createRepository(join(root, 'monorepo'));
  const { write, edit, commit, git } = repository;
  const [journalFile, serverFile] = ['packages/journal/journal.js', 'packages/db/server.js'];
  write(journalFile, journal);
  write(serverFile, server);
  write('packages/db/system.mjs', definition);
  const init = ['./system.mjs', '--build', 'cat ../journal/*.js server.js > built.mjs'];
  const { expectNight, cache } = await nightlyWorkflowOf(repository, init, 'packages/db');
  const usual = { config: { jobs: 1, seeds: '1..6', faults: 'kill,power', allowKnown: true } };
  await expectNight(usual, [], 0);

  const [sync, noSync] = ['else fs.fdatasyncSync(file);', '// The kernel writes it later.'];
  edit(journalFile, sync, noSync);
  commit('do not sync in one mode');
  commit('change nothing');
  // Of the first six runs, only one has the setting that the bug needs.
  const longer = { config: { ...usual.config, seeds: '1..10' } };
  await expectNight(longer, ['new'], 1, 'do not sync in one mode');

  write('README.md', 'A store.\n');
  commit('add a README');
  expect.soft((await expectNight(usual, ['known'], 0)).output).not.toContain('building commit');

  edit('packages/db/system.mjs', 'flush', 'durability');
  edit('packages/db/system.mjs', 'lazy', 'relaxed');
  commit('rename the setting and the value that the bug needs');
  await expectNight(usual, ['known'], 0);

  rmSync(cache);
  edit(serverFile, 'serve(', 'respond(');
  const fifth = commit('rename a function');
  expect.soft((await expectNight(usual, ['known'], 0)).output).toContain('night 5 of');

  const recorded = readFileSync(cache, 'utf8');
  await expectNight({ ...longer, rerun: 2 }, ['new'], 1);
  expect.soft(readFileSync(cache, 'utf8')).toBe(recorded);

  edit(journalFile, noSync, sync);
  commit('sync in each mode');
  edit(serverFile, "if (verb === 'cas') cache.delete(key);", '');
  commit('keep the cache at a cas');
  await expectNight(usual, ['new', 'fixed'], 1, 'keep the cache at a cas');

  edit(serverFile, "if (verb === 'write')", "if (verb === 'write' && values.has(key))");
  commit('keep the cache at the first write');
  commit('accept stale reads');
  // The known bug fails every run, also at the earlier commit.
  await expectNight({ ...usual, accept: ['linearizable'] }, ['new', 'known'], 1, 'keep the cache at the first write');

  git('reset', '--soft', fifth);
  write(serverFile, server);
  commit('fix all bugs, squashed');
  await expectNight(usual, ['fixed'], 0);

  edit(journalFile, sync, noSync);
  commit('drop the sync again');
  commit('change nothing again');
  await expectNight(usual, ['back'], 1, 'drop the sync again');
});
