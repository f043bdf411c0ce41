/** `clew check` with several files or a folder. */
// @module-tag long

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { layouts, read, write, type Step } from '../../history/layouts.ts';
import { jsonLines } from '../../history/write-calls.ts';
import { checkedFiles } from './checked-files.ts';

const { folder, save, saveAs, run, check } = checkedFiles('several');

const log = (start: number, ...steps: readonly Step[]): string =>
  layouts['JSON records'].write(
    steps.map((step, i) => ({ key: 'a', ...step, start: start + 20 * i, end: start + 20 * i + 10 })),
  );

const writes = log(10, write(1, 'x'), write(1, 'y'));

test.each([
  ['overlap', log(25, read(2, null)), true],
  ['follow each other closely', log(45, read(2, null)), true],
  ['lie far apart', log(500, read(2, null)), false],
  ['have a client in common', log(25, read(2, null), read(1, null)), false],
  ['each have one client, with the same number', log(25, read(1, null)), true],
  ['have different keys', log(25, { ...read(2, null), key: 'b' }), false],
])(
  'a stale read in a separate file is unknown only if the files look like one run: they %s',
  async (_, reads, isOne) => {
    const [, reader] = await check([save(writes), save(reads), '--model', 'kv']);
    expect(reader?.valid).toBe(isOne ? 'unknown' : true);
    expect(reader?.text.includes('pass --merge')).toBe(isOne);
  },
);

const ownLog = log(10, write(1, 'x'), read(1, 'x'));

test.each([
  ['valid', log(45, write(2, 'y'), read(2, 'y')), [true, true], 0],
  ['invalid', log(45, read(2, null)), ['unknown', 'unknown'], 2],
  ['valid', log(45, read(2, 'x')), [true, 'unknown'], 2],
  ['invalid', log(45, read(2, 'z')), ['unknown', false], 1],
])('logs that are %s together keep only the verdicts that agree with that: %#', async (_, other, verdicts, code) => {
  const words = [save(ownLog), save(other), '--model', 'kv'];
  expect((await check(words)).map(({ valid }) => valid)).toEqual(verdicts);
  expect((await run(words)).code).toBe(code);
});

test('a withdrawn verdict is in neither the text nor the evidence files', async () => {
  const words = [save(ownLog), save(log(45, read(2, 'x'))), '--model', 'kv', '--report', 'pages', '--failing', 'few'];
  const { stdout } = await run(words);
  expect(stdout).not.toMatch(/✗|not linearizable/);
  expect(readdirSync(join(folder, 'few'))).toEqual([]);
  const page = readdirSync(join(folder, 'pages')).find((name) => name.startsWith('2-')) ?? '';
  expect(readFileSync(join(folder, 'pages', page), 'utf8')).toContain('look like the logs of one run');
});

test('the text, the report and the next command name the files of a merged history', async () => {
  saveAs('logs/writer.jsonl', writes);
  saveAs('logs/more/reader.jsonl', log(45, read(2, 'x')));
  saveAs('logs/.hidden', 'no history');
  saveAs('logs/README.md', '# No history');
  const { code, stdout } = await run([
    'logs',
    '--merge',
    '--model',
    'kv',
    '--report',
    'page.html',
    '--failing',
    'failing.jsonl',
  ]);
  expect(code).toBe(1);
  const [writer, reader] = [join('logs', 'writer.jsonl'), join('logs', 'more', 'reader.jsonl')];
  expect(stdout).toContain(`process 1 wrote a = "y" (line ${writer}:2)\n  process 2 read a = "x" (line ${reader}:1)`);
  expect(stdout).toContain('note: logs: 2 files were merged by their times, which have to come from one clock.');
  const page = readFileSync(join(folder, 'page.html'), 'utf8');
  expect(page).toContain(`${reader}:1`);
  expect(page).toContain('check logs --model kv --merge');
  expect(await check(['failing.jsonl', '--model', 'kv'])).toMatchObject([{ valid: false }]);
  expect((await run(['logs', '--merge', '--show', '1'])).stdout).toContain(`line ${writer}:1  client 1  write a "x"`);
});

test("etcd's report is one history, as a folder and as the logs of its clients", async () => {
  const record = (ClientId: number, Call: number, Input: object, Output: object) =>
    jsonLines([{ ClientId, Call, Return: Call + 1, Input, Output, Metadata: Output } as never]);
  const put = {
    Type: 'txn',
    Txn: { OperationsOnSuccess: [{ Type: 'put-operation', Put: { Key: 'k', Value: { Value: 'v' } } }] },
  };
  const get = { Type: 'range', Range: { Start: 'k' } };
  const found = { Revision: 2, Range: { KVs: [{ Key: 'k', Value: { Value: 'v' }, ModRevision: 2 }] } };
  const logs = [
    saveAs('report/client-1/operations.json', record(0, 10, put, { Revision: 2 })),
    saveAs('report/client-2/operations.json', record(1, 20, get, found) + record(1, 30, get, { Error: 'timeout' })),
  ];
  saveAs('report/client-3/watch.json', '{"Request": {}}\n');
  saveAs('report/server-1/member/wal/0.wal', '\0');
  for (const paths of [['report'], logs]) {
    const { code, stdout } = await run([...paths, '--model', 'kv']);
    expect([code, stdout.split('\n')[0]]).toEqual([0, '✓ VALID  report, kv']);
  }
});

test('a configuration file merges and renames only in the section of check', async () => {
  const paths = [save(writes), save(log(45, { ...read(2, 'x'), f: 'look' }))];
  const verdictsWith = async (config: string) => {
    const module = save(`export default ${config};\n`, 'mjs');
    return (await check([...paths, '--model', 'kv', '--config', module])).map(({ valid }) => valid);
  };
  expect(await verdictsWith("{ check: { merge: true, rename: ['look=get'] } }")).toEqual([false]);
  expect(await verdictsWith("{ merge: ['a-campaign'] }")).toHaveLength(2);
});

test.each([
  [['twice.jsonl', './twice.jsonl', '--merge'], './twice.jsonl would be merged twice'],
  [['run', '--merge'], `run is the folder of a run, whose whole history is ${join('run', 'history.edn')}`],
  [['mixed', '--merge'], `${join('mixed', 'notes.md')}:1:1: expected a history in a known format`],
  [['mixed', '--merge', '--failing', 'mixed/a.jsonl'], 'mixed/a.jsonl is the history itself'],
  [['twice.jsonl', '--rename', 'read'], 'expected old=new'],
  [['twice.jsonl', '--rename', 'a=b,a=c'], 'a can have only one new name'],
  [['twice.jsonl', '--rename', 'a=NAME'], 'in place of NAME'],
])('%j is refused', async (words, message) => {
  for (const path of ['twice.jsonl', 'run/history.edn', 'mixed/a.jsonl']) saveAs(path, writes);
  saveAs('mixed/notes.md', 'Two clients.\n');
  const { code, stderr } = await run([...words, '--model', 'kv']);
  expect([code, stderr]).toEqual([254, expect.stringContaining(message)]);
});
