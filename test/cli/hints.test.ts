import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ModelChoice } from '../../src/cli/check/model-choice.ts';
import { ofModel } from '../../src/cli/check/of-model.ts';
import { ask } from '../../src/cli/check/ask.ts';
import { readColumns } from '../../src/history/read-columns.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('hints');

async function notesOn(text: string, model: ModelChoice = { name: 'register' }): Promise<readonly string[]> {
  const path = join(folder, 'history.txt');
  writeFileSync(path, text);
  const question = ofModel({ model, read: {}, check: { timeBudgetMs: 10_000, evidence: false } });
  return (await ask(path, question)).read.notes;
}

const reads = (value: number): string => `1 :invoke :read nil\n1 :ok :read ${value}\n`;
const failedCas = '0 :invoke :write 4\n0 :ok :write 4\n0 :invoke :cas [4 5]\n0 :fail :cas [4 5]\n';

test('a note names the option on which the verdict depends', async () => {
  expect(await notesOn(reads(7))).toEqual([expect.stringContaining("--init '7'")]);
  expect(await notesOn(failedCas)).toEqual([expect.stringContaining('--failed-cas evidence')]);
  const ofPorcupine = (failedCas + reads(4))
    .replaceAll(/^/gm, 'INFO  jepsen.util - ')
    .replace(/INFO {2}jepsen\.util - $/, '');
  expect(await notesOn(ofPorcupine)).toEqual([expect.stringContaining('--failed-cas nothing')]);
});

test('there is no note if the option would change nothing', async () => {
  expect(await notesOn(reads(7) + reads(8))).toEqual([]);
  expect(await notesOn(reads(7), { name: 'register', init: 7 })).toEqual([]);
  expect(await notesOn(failedCas.replaceAll('[4 5]', '[3 5]'))).toEqual([]);
});

test('a Jepsen folder or its binary file resolves to the history', async () => {
  mkdirSync(join(folder, 'store/latest'), { recursive: true });
  writeFileSync(join(folder, 'store/latest/history.edn'), '');
  writeFileSync(join(folder, 'store/latest/test.jepsen'), 'JEPSEN\0\0\0\u0001');
  await expect(readColumns(join(folder, 'store'))).rejects.toThrow(join(folder, 'store/latest/history.edn'));
  await expect(readColumns(join(folder, 'store/latest/test.jepsen'))).rejects.toThrow(
    'history.edn, in the same folder',
  );
});

test('a note suggests the right model if the operations belong to another data type', async () => {
  const rename = expect.stringContaining('pass --rename') as string;
  const of = (f: string, value: string): string => `1 :invoke :${f} ${value}\n1 :ok :${f} ${value}\n`;
  expect(await notesOn(of('enqueue', '4'))).toEqual([rename, expect.stringContaining('use --model fifo-queue')]);
  expect(await notesOn(of('send', '[[:send 1 2]]'))).toEqual([rename, expect.stringContaining('use --checker kafka')]);
  expect(await notesOn(of('add', '4') + of('read', '[4]'))).toEqual([
    rename,
    expect.stringContaining('use --checker set'),
  ]);
  expect(await notesOn(of('add', '4') + of('read', '4'))).toEqual([
    rename,
    expect.stringContaining('use --model counter'),
  ]);
  expect(await notesOn(of('write', '4'))).toEqual([]);
});

test('a read whose value is a [key value] pair suggests --key', async () => {
  const path = join(folder, 'pairs.txt');
  writeFileSync(path, '1 :invoke :write [:x 4]\n1 :ok :write [:x 4]\n1 :invoke :read [:x nil]\n1 :ok :read [:x 4]\n');
  const question = ofModel({ model: { name: 'register' }, read: {}, check: { timeBudgetMs: 10_000 } });
  expect((await ask(path, question)).answer.verdict).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('pass --key') as string,
  });
});
