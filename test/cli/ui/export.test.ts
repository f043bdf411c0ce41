import { existsSync } from 'node:fs';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import type { Entry } from '../../../reports/ui/entry.ts';
import { dataIn } from '../../../src/store/page-data.ts';
import { exportStore } from '../../../src/cli/ui/export.ts';
import { addRun, storeOfReleases, temporaryFolders } from './stores.ts';
import { execa } from 'execa';

const newFolder = temporaryFolders();

const quietly = (store: string, folder: string): Promise<number> => exportStore(store, folder, () => undefined);

const entriesIn = async (folder: string): Promise<readonly Entry[]> =>
  dataIn(await readFile(join(folder, 'runs.js'), 'utf8')) as readonly Entry[];

it('all links of an export are relative and lead to its files', async () => {
  const [store, folder] = [await storeOfReleases(await newFolder()), join(await newFolder(), 'a', 'site')];
  expect(await quietly(store, folder)).toBe(8);
  const pages = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith('.html'));
  expect(pages.filter((name) => !/(?:steps|beside)\.html$/.test(name)).sort()).toEqual([
    ...['0.1.0', '0.2.0'].map((release) => `campaign/${release}~campaign.html`),
    ...['compare.html', 'index.html'],
    // Runs in which all was well have a page if they had a report.
    ...['0.1.0', '0.2.0'].flatMap((release) => [
      `run/${release}~campaign~failures~linearizable.html`,
      `run/${release}~invalid.html`,
    ]),
  ]);
  const links: string[] = [];
  for (const page of pages) {
    const text = await readFile(join(folder, page), 'utf8');
    for (const [, to = ''] of text.matchAll(/(?:href|src|action)="([^"#?]+)[^"]*"/g)) {
      links.push(to);
      expect([page, to, existsSync(join(folder, dirname(page), to))]).toEqual([page, to, true]);
    }
    expect(text).not.toContain(store);
  }
  expect(links.length).toBeGreaterThan(15);
  expect(links).toContain('../run/0.2.0~invalid/steps.html');
}, 240_000);

it('exports of several nights and machines are merged', async () => {
  const all = await newFolder();
  const failed = { set: { valid: false, reason: 'lost 3' } };
  const night = async (name: string, day: number): Promise<void> => {
    const store = await newFolder();
    const startedAt = `2026-12-${day}T02:17:00.000Z`;
    await addRun(store, { name: `good-${name}`, startedAt, checkers: { stats: { valid: true } }, hasReport: true });
    await addRun(store, { name: `bad-${name}`, startedAt, checkers: failed });
    await quietly(store, join(all, name));
  };
  await night('monday', 20);
  await night('tuesday', 21);
  const folder = await newFolder();
  await quietly(all, folder);
  expect((await entriesIn(folder)).map(({ id, hasPage }) => [id, hasPage])).toEqual([
    ['raft~good-tuesday', true],
    ['raft~bad-tuesday', true],
    // Of earlier nights, only what went wrong keeps its page.
    ['raft~good-monday', false],
    ['raft~bad-monday', true],
  ]);
  expect((await readdir(join(folder, 'run'))).filter((name) => name.endsWith('.html'))).toHaveLength(3);
});

it('valid runs without a report are merged into one entry', async () => {
  const [store, folder, again] = [await newFolder(), await newFolder(), await newFolder()];
  for (let i = 0; i < 5; i++) await addRun(store, { name: `r${i}`, checkers: { stats: { valid: true } } });
  await addRun(store, { name: 'x', faults: ['kill'], checkers: { stats: { valid: true } } });
  expect(await quietly(store, folder)).toBe(6);
  const lines = (await entriesIn(folder)).map(({ runs, faults, seeds }) => [runs, faults, seeds]);
  expect(lines).toEqual([
    [1, ['kill'], '7'],
    [5, [], '5 different'],
  ]);
  // A later night takes them over as they are.
  await cp(folder, join(again, 'before'), { recursive: true });
  expect(await quietly(again, join(again, 'pages'))).toBe(6);
});

it('an export replaces only an earlier export', async () => {
  const [store, folder] = [await newFolder(), await newFolder()];
  await addRun(store, { name: 'a' });
  await quietly(store, folder);
  await quietly(store, folder);
  await writeFile(join(folder, 'thesis.txt'), '');
  await expect(quietly(store, folder)).rejects.toThrow(/thesis\.txt is in the way; name a new or an empty folder/);
  // The store itself is none of its own either.
  await expect(quietly(store, store)).rejects.toThrow(/is in the way/);
});

it('an interrupted export leaves no partial files in the earlier one', { tags: ['long', 'posix'] }, async () => {
  const [store, folder] = [await newFolder(), await newFolder()];
  await addRun(store, { name: 'first' });
  await quietly(store, folder);
  const complete = await readdir(folder, { recursive: true });
  for (let i = 0; i < 40; i++)
    await addRun(store, { name: `r${i}`, checkers: { set: { valid: false, reason: 'lost' } } });
  const command = execa(process.execPath, ['src/cli/clew.mjs', 'ui', '--store', store, '--export', folder], {
    reject: false,
  });
  await expect.poll(() => readdir(folder), { interval: 5, timeout: 60_000 }).toContain('.clew-partial');
  command.kill('SIGINT');
  expect((await command).exitCode).toBe(255);
  expect(await readdir(folder, { recursive: true })).toEqual(complete);
});

it('an export that fails leaves the earlier one as it was', async () => {
  const [store, folder] = [await newFolder(), await newFolder()];
  const contents = async () => [await readdir(folder, { recursive: true }), await entriesIn(folder)];
  await addRun(store, { name: 'first', checkers: { set: { valid: false, reason: 'lost 3' } } });
  await quietly(store, folder);
  const complete = await contents();
  await addRun(store, { name: 'second', checkers: { set: { valid: false, reason: 'lost 4' } } });
  const failing = exportStore(store, folder, () => {
    throw new Error('the disk is full');
  });
  await expect(failing).rejects.toThrow('the disk is full');
  expect(await contents()).toEqual(complete);
  // An export that was killed has left its draft.
  await cp(join(folder, 'runs.js'), join(folder, '.clew-partial', 'left.js'));
  expect(await quietly(store, folder)).toBe(2);
  expect((await readdir(folder)).toSorted()).toEqual(['clew.js', 'compare.html', 'index.html', 'run', 'runs.js']);
});
