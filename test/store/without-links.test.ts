/** A store on a system that refuses symbolic links and some renames, as Windows does. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { followLatest } from '../../src/store/latest.ts';
import { readRun } from '../../src/store/read.ts';
import { clew, clewAlone } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('without-links');

const refusingLinks = `
require('node:fs').promises.symlink = async () => { throw Object.assign(new Error('not permitted'), { code: 'EPERM' }); };
require('node:module').syncBuiltinESMExports();`;

it('all runs are made, and store/latest names the last one', { tags: ['long'] }, async () => {
  writeFileSync(join(folder, 'preload.cjs'), refusingLinks);
  const words = ['test', 'raft', '--cluster', 'sim', '--time-limit', '1', '--faults', 'none', '--runs', '2'];
  const { code } = await clewAlone(words, { NODE_OPTIONS: '--require ./preload.cjs' }, undefined, folder);
  expect(code).toBe(0);
  const runs = readdirSync(join(folder, 'store/raft')).toSorted();
  expect(runs).toHaveLength(2);
  expect(followLatest(join(folder, 'store/latest'))).toBe(join(folder, 'store/raft', runs[1] ?? ''));
  expect((await readRun(join(folder, 'store/latest'))).directory).toContain(runs[1]);
  const check = ['check', 'store/latest/history.jsonl', '--model', 'cas-register'];
  expect(await clew(check, {}, undefined, folder)).toMatchObject({ code: 0 });
});

it.each(['../1', '/etc/1', 'raft/../../1', 'raft/..', 'release notes'])(
  'a file "latest" with %s is not followed',
  (text) => {
    mkdirSync(join(folder, 'other'), { recursive: true });
    const path = join(folder, 'other/latest');
    writeFileSync(path, text);
    expect(followLatest(path)).toBe(path);
  },
);

it('a run keeps its exit code if store/latest is in the way', { tags: ['long'] }, async () => {
  mkdirSync(join(folder, 'blocked/latest'), { recursive: true });
  const words = 'test raft --cluster sim --time-limit 1 --faults none --store blocked'.split(' ');
  const { code, stderr } = await clew(words, {}, undefined, folder);
  expect(code).toBe(0);
  expect(stderr).toContain('cannot link');
});

// Windows does not replace an open file. The disk is full just when the report is written.
const refusingRenames = `
const fs = require('node:fs'), { rename } = fs.promises;
const isOpen = (path) => fs.globSync('/proc/self/fd/*').some((fd) => fs.existsSync(fd) && fs.readlinkSync(fd) === require('node:path').resolve(path));
fs.promises.rename = async (from, to) => {
  if (isOpen(to)) throw Object.assign(new Error(), { code: 'EPERM' });
  if (to.endsWith('report.html')) throw Object.assign(new Error(), { code: 'ENOSPC' });
  return rename(from, to);
};
require('node:module').syncBuiltinESMExports();`;

it('a campaign replaces no open file, and names no report that it could not write', { tags: ['long'] }, async () => {
  writeFileSync(join(folder, 'renames.cjs'), refusingRenames);
  const words = 'fuzz raft --seeds 1..1 --jobs 1 --store full'.split(' ');
  const { stdout, stderr } = await clewAlone(words, { NODE_OPTIONS: '--require ./renames.cjs' }, undefined, folder);
  // Only the first error is printed, and the results are sorted before the report is written.
  expect(stderr).toContain('report.html: no space left');
  expect(stdout).toContain('report  could not be written');
});
