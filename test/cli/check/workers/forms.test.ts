/** A history gets the same result from a file, a compressed file and a pipe. */

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { dataKinds, type DataKindName } from '../../../../src/workloads/index.ts';
import { models, type ModelName } from '../../../../checkers/models/index.ts';
import { writeEvidence, type Written } from '../../../../src/cli/check/evidence-files.ts';
import { ofConsistency } from '../../../../src/cli/check/of-consistency.ts';
import { ofData } from '../../../../src/cli/check/of-data.ts';
import { ofModel } from '../../../../src/cli/check/of-model.ts';
import { ask } from '../../../../src/cli/check/ask.ts';
import type { Question } from '../../../../src/cli/check/question.ts';
import { answerText, resultJson } from '../../../../src/cli/check/text.ts';
import { coloursOf } from '../../../../src/cli/colours.ts';
import type { History } from '../../../../src/history/operation.ts';
import type { ReadColumnsOptions } from '../../../../src/history/read-columns.ts';
import { formatOperation } from '../../../../src/history/writer.ts';
import { histories, judges } from '../../../checkers/any-shape.ts';
import { heal, nodeHistory, read, write } from '../../../checkers/eventual/node-history.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'clew-forms-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const forms: Readonly<Record<string, (text: string) => Uint8Array>> = {
  plain: (text) => Buffer.from(text),
  gzip: gzipSync,
  zstd: zstdCompressSync,
  'UTF-16': (text) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
  '-': gzipSync,
};

const nothing: Written = { report: null, failing: null };
const colours = coloursOf({ isTTY: false });
const budget = { timeBudgetMs: 20_000, memoryBudgetBytes: 1e8 } as const;

type Ask = (read: ReadColumnsOptions) => Question;

const withModel =
  (name: ModelName): Ask =>
  (read) =>
    ofModel({ model: { name }, read, check: { ...budget, jobs: 1 } });
const withChecker =
  (checker: DataKindName): Ask =>
  (read) =>
    ofData({ checker, read, options: {} });
const amongModels: Ask = (read) => ofConsistency({ read, atLeast: null, explains: true, ...budget });

/** What is said of `history` in each form, without the name of the file and what it took. A report takes a while: some forms do. */
async function answers(history: History, question: Ask, withReport = false): Promise<readonly string[]> {
  const text = history.map(formatOperation).join('');
  const all: string[] = [];
  for (const [name, packed] of Object.entries(forms)) {
    if (withReport && (name === 'zstd' || name === 'UTF-16')) continue;
    const file = name === '-' ? name : join(folder, 'h');
    if (name !== '-') await writeFile(file, packed(text));
    const stdin = (async function* () {
      yield packed(text);
    })();
    const answered = await ask(file, question({ stdin }));
    const path = join(folder, 'report.html');
    if (withReport) await writeEvidence(answered, { command: 'clew check', report: path, failing: null });
    const report = withReport ? await readFile(path, 'utf8') : '';
    all.push(
      [
        answerText({ ...answered, written: nothing }, colours),
        resultJson({ kind: 'answered', file: '', ...answered, written: nothing }),
        report,
      ]
        .join('\n')
        .replaceAll(/standard input|\S*clew-forms-\w+\/h\b|\bh(?=\.?<|\*\*)/g, 'HISTORY')
        .replaceAll(/"(?:read|check)Ms":[\d.]+|[\d.]+ (?:µs|ms|s)\b/g, 'TIME'),
    );
  }
  return all;
}

/** The operations that the judge of this name knows, in histories that it has something to say about. */
const sampleFor = (name: string): Promise<readonly History[]> => {
  const fs = judges.find((one) => one.name === name)?.fs ?? [];
  return fc.sample(
    histories(fs).filter((history) => history.length > 4),
    { seed: 3, numRuns: 2 },
  );
};

const expectOne = (all: readonly string[]): void => {
  expect(all.length).toBeGreaterThan(2);
  for (const one of all) expect(one).toBe(all[0]);
};

it.each(Object.keys(models) as ModelName[])('--model %s', async (name) => {
  for (const history of await sampleFor(`--model ${name}`)) expectOne(await answers(history, withModel(name)));
});

it.each(Object.keys(dataKinds) as DataKindName[])('--checker %s', async (name) => {
  for (const history of await sampleFor(`--checker ${name}`)) expectOne(await answers(history, withChecker(name)));
});

const round = [read('a', 'x', 1), read('b', 'x', 2)];
const micros = (...all: readonly (readonly [string, string, number | readonly number[] | null])[]) => {
  return { f: 'txn', input: all.map(([f, key]) => [f, key, null]), output: all } as const;
};

it.each([
  ['nodes that differ in the end', nodeHistory(write('a', 'x', 1), heal, write('b', 'x', 2), ...round, ...round)],
  ['nodes that agree', nodeHistory(write('a', 'x', 1), heal, read('a', 'x', 1), read('b', 'x', 1))],
  ['transactions on lists', nodeHistory(micros(['append', 'x', 1]), micros(['r', 'x', []]), micros(['r', 'x', [1]]))],
  ['transactions on registers', nodeHistory(micros(['w', 'x', 1]), micros(['r', 'x', null]), micros(['r', 'x', 1]))],
])('every level of consistency, of %s', async (_what, history) => {
  expectOne(await answers(history, amongModels));
});

it('the report', async () => {
  const history = nodeHistory(write('a', 'x', 1), heal, write('b', 'x', 2), ...round, ...round);
  for (const question of [withModel('register'), withChecker('set'), amongModels])
    expectOne(await answers(history, question, true));
});
