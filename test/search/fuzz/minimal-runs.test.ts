import { expect, it } from 'vitest';
import { folderOf } from '../../../src/search/fuzz/shrink/minimal-runs.ts';

it('each failure class has its own folder, named after it if the name is unambiguous', () => {
  expect(folderOf('linearizable')).toBe('failures/linearizable');
  expect(folderOf('set-full: lost')).toBe('failures/set-full-lost');
  const crash = 'crashes: server.ts ended by itself with code #: its place is far behind the first sixty letters, at';
  const others = ['set-full: lost!', 'Set-full: lost', 'set-full: "lost"', `${crash} one`, `${crash} two`];
  const folders = ['set-full: lost', ...others].map((failure) => folderOf(failure).toLowerCase());
  expect(new Set(folders).size).toBe(folders.length);
  expect(folderOf('set: full-lost', ['failures/set-full-lost'])).not.toBe('failures/set-full-lost');
  for (const folder of folders) expect(folder).toMatch(/^failures\/[a-z0-9-]{1,60}$/);
});
