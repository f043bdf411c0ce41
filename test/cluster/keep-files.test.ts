/**
 * The copy of a node's files, and the links to it.
 *
 * @module-tag symlinks
 */

import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import { beforeAll, expect, it } from 'vitest';
import { keptFilesView } from '../../reports/run/kept-files.ts';
import { nodeFiles } from '../../src/cluster/docker/files.ts';
import { keepFiles } from '../../src/cluster/evidence/keep-files.ts';
import { localFiles } from '../../src/cluster/storage/node-files.ts';
import { checkEvidence } from '../../src/runner/execute/evidence.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const home = temporaryFolder('kept');
const folder = join(home, 'node');
const sparse = Buffer.concat([Buffer.from('a'), Buffer.alloc(3 << 20), Buffer.from('b'), Buffer.alloc(2 << 20)]);
beforeAll(() => {
  for (const name of ['logs', 'empty']) mkdirSync(join(folder, name), { recursive: true });
  const files = { 'logs/a.log': '0123456789', wal: sparse, small: 'x', '.clew-full': 'filler', '../secret': 'secret' };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  symlinkSync(join(home, 'secret'), join(folder, 'logs/link.log'));
});

async function kept(bytesMax: number) {
  const directory = join(home, String(bytesMax));
  const node = await keepFiles('n1', localFiles(folder), { directory, logFiles: ['logs/*.log'], bytesMax });
  const names = readdirSync(join(directory, 'n1'), { recursive: true }).sort();
  return { node, names, read: (name: string) => readFileSync(join(directory, 'n1', name)) };
}

it('copies logs, data and empty folders exactly, and follows no link', async () => {
  const { names, read } = await kept(1e7);
  expect(names).toEqual([
    'data',
    'data/empty',
    'data/logs',
    'data/small',
    'data/wal',
    'logs',
    'logs/logs',
    'logs/logs/a.log',
  ]);
  expect(read('data/wal').equals(sparse)).toBe(true);
});

it('keeps the end of a log that is too long, and lists what did not fit', async () => {
  const { node, read } = await kept(4);
  expect(read('logs/logs/a.log').toString()).toBe('6789');
  expect(node).toMatchObject({
    logs: [{ bytes: 4, cutBytes: 6 }],
    data: null,
    omitted: [{ name: 'small' }, { name: 'wal' }],
  });
});

it('a copy is private if its original is, by its own mode or that of its folder', { tags: ['posix'] }, async () => {
  const [node, directory] = [join(home, 'modes'), join(home, 'kept-modes')];
  mkdirSync(join(node, 'closed'), { recursive: true });
  const modes = { token: 0o600, group: 0o640, open: 0o644, 'closed/a': 0o644, 'closed/a.log': 0o644, closed: 0o700 };
  for (const [name, mode] of Object.entries(modes)) {
    if (name !== 'closed') writeFileSync(join(node, name), 'x');
    chmodSync(join(node, name), mode);
  }
  await keepFiles('n1', localFiles(node), { directory, logFiles: ['closed/a.log'], bytesMax: 100 });
  const modeOf = (name: string): number => statSync(join(directory, 'n1', name)).mode & 0o777;
  const copies = ['data/token', 'data/group', 'data/closed/a', 'logs/closed/a.log', 'data/closed'];
  expect(copies.map(modeOf)).toEqual([0o600, 0o600, 0o600, 0o600, 0o700]);
  expect(modeOf('data/open')).toBe(statSync(join(home, 'secret')).mode & 0o777);
});

it("a container's file is private by its own mode or that of its folder", async () => {
  const archive = pack();
  for (const [name, mode] of Object.entries({
    'data/': 0o755,
    'data/a': 0o644,
    'data/b': 0o600,
    'data/c/': 0o700,
    'data/c/d': 0o644,
  }))
    archive.entry({ name, mode, type: name.endsWith('/') ? 'directory' : 'file' }, '');
  archive.finalize();
  const container = { getArchive: () => Promise.resolve(archive) } as unknown as Docker.Container;
  const entries = await Array.fromAsync(nodeFiles(container, '/data', undefined, '.'));
  expect(entries.filter(({ isPrivate }) => isPrivate).map(({ name }) => name)).toEqual(['b', 'c', 'c/d']);
});

it('links only to files below the report', () => {
  const view = keptFilesView({ limitMb: 1, nodes: [], packets: { path: '//../javascript:x', bytes: 1 } });
  expect(view?.markup).toContain('href="./javascript%3Ax"');
});

it('refuses --keep and --capture in the simulator', async () => {
  await expect(checkEvidence({ capture: true }, 'sim')).rejects.toThrow('needs --cluster netns or docker');
  await expect(checkEvidence({ leave: () => undefined }, 'sim')).rejects.toThrow('--keep is for real clusters');
});
