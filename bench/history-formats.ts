/**
 * What the format of a history costs: `clew check` on one history of a register, written in several formats, as whole
 * processes that take turns. The first row, Clew's own lines, is the base of the ratios.
 *
 * `npm run bench -- history-formats [--operations 200000] [--rounds 5] [--keep FOLDER]`
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { quote } from '../src/core/shell.ts';
import { number } from '../src/history/format.ts';
import type { Operation } from '../src/history/operation.ts';
import { pairs } from '../src/history/pairs.ts';
import { compareCommands } from './lib/compare-commands.ts';
import { markdown } from './lib/format.ts';
import { registerHistory } from './lib/register-histories.ts';

const { values: asked } = parseArgs({
  options: {
    operations: { type: 'string', default: '200000' },
    rounds: { type: 'string', default: '5' },
    keep: { type: 'string' },
  },
});
const operations = Number(asked.operations);

const lines = registerHistory({ operations, clients: 10, seed: 1, crashed: 0, values: 0, stale: false });
const records = pairs(lines.map((line) => JSON.parse(line) as Operation))
  .map(({ invocation, completion }) => ({
    client: invocation.process,
    op: invocation.f,
    value: completion?.value as number | null,
    start: invocation.time,
    end: completion?.time ?? 0,
  }))
  // A harness writes a record when its call has returned.
  .sort((a, b) => a.end - b.end);

const withMoreFields = records.map((record) => ({ ...record, status: 'ok', node: `n${Number(record.client) % 3}` }));

const ofPorcupine = records.map(({ client, op, value, start, end }) => ({
  ClientId: client,
  Input: { Op: op, Value: op === 'read' ? null : value },
  Call: start,
  Output: { Value: op === 'read' ? value : null },
  Return: end,
}));

const jsonLines = (rows: readonly object[]): readonly string[] => rows.map((row) => JSON.stringify(row));

const table = (rows: readonly object[]): readonly string[] => [
  Object.keys(rows[0] ?? {}).join(),
  ...rows.map((row) => Object.values(row).join()),
];

const formats = [
  { name: "Clew's lines", file: 'lines.jsonl', lines },
  { name: 'JSON records', file: 'records.jsonl', lines: jsonLines(records) },
  { name: 'CSV', file: 'table.csv', lines: table(records) },
  { name: 'JSON records with a status and a node', file: 'more-records.jsonl', lines: jsonLines(withMoreFields) },
  { name: 'CSV with a status and a node', file: 'more-table.csv', lines: table(withMoreFields) },
  { name: "Porcupine's nested records", file: 'porcupine.jsonl', lines: jsonLines(ofPorcupine) },
];

const folder = asked.keep ?? mkdtempSync(join(tmpdir(), 'clew-formats-'));
try {
  mkdirSync(folder, { recursive: true });
  const launcher = fileURLToPath(new URL('../src/cli/clew.mjs', import.meta.url));
  const commands = new Map<string, string>();
  for (const format of formats) {
    writeFileSync(join(folder, format.file), `${format.lines.join('\n')}\n`);
    commands.set(format.name, `${quote(process.execPath)} ${quote(launcher)} check ${format.file} --model register`);
  }
  const comparison = { cwd: folder, rounds: Number(asked.rounds), mustPass: true };
  console.log(markdown(compareCommands(`${number(operations)} operations`, commands, comparison)));
} finally {
  if (asked.keep === undefined) rmSync(folder, { recursive: true });
}
