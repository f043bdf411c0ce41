import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkOperations, models } from '../../../src/public/check.ts';

it.each([
  { start: 3, output: 2, hasTies: true },
  { start: 3, output: 0, hasTies: true },
  { start: 4, output: 2, hasTies: false },
  { start: 4, output: 0, hasTies: false },
])('the caption of each timeline says whether equal times are concurrent: %o', async ({ start, output, hasTies }) => {
  const directory = await mkdtemp(join(tmpdir(), 'clew-ties-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, 'page.html');
  const operations = [
    { client: 0, f: 'write', input: 1, start: 0, end: 3 },
    { client: 0, f: 'write', input: 2, start, end: 8 },
    { client: 1, f: 'write', input: 3, start: 1, end: hasTies ? 3 : 2 },
    { client: 1, f: 'read', output, start: hasTies ? start : 5, end: 9 },
  ];
  await checkOperations(operations, models.register).writePage(path);
  const captions = (await readFile(path, 'utf8')).match(/Each bar is an operation.*?<\/figcaption>/gs) ?? [];
  expect(new Set(captions.map((caption) => caption.includes('equal times are concurrent')))).toEqual(
    new Set([hasTies]),
  );
});
