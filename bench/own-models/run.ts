/** `npm run bench -- own-models`: the general search beside Porcupine, on models as users write them. Needs Go. */

import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { execa } from 'execa';
import { formatOperation } from '../../src/history/writer.ts';
import { markdown, median, ratio, seconds } from '../lib/format.ts';
import { sideBySide, type Measured } from '../lib/peers.ts';
import { dataTypes } from './data-types.ts';
import { historyOf } from './history.ts';

const { seed, budget, rounds, only } = new Command('npm run bench -- own-models')
  .option('--seed <n>', 'of the histories', Number, 1)
  .option('--budget <seconds>', 'for each check', Number, 3)
  .option('--rounds <n>', 'how often the tools check a history that both decide; the median counts', Number, 1)
  .option('--only <pattern>', 'only the histories whose names match', '')
  .parse()
  .opts<{ seed: number; budget: number; rounds: number; only: string }>();

const shapes = {
  '1,000 operations, 5 clients': { operations: 1000, clients: 5, timeouts: 0 },
  '20,000 operations, 5 clients': { operations: 20_000, clients: 5, timeouts: 0 },
  '2,000 operations, 20 clients': { operations: 2000, clients: 20, timeouts: 0 },
  '2,000 operations, 5 clients, 2 % timeouts': { operations: 2000, clients: 5, timeouts: 0.02 },
};

/** The times are in milliseconds, and infinite without a verdict. */
interface Result {
  readonly name: string;
  readonly shape: string;
  readonly clew: number;
  readonly porcupine: number;
}

using folder = mkdtempDisposableSync(join(tmpdir(), 'clew-own-models-'));
const [program, file] = [join(folder.path, 'porcupine'), join(folder.path, 'history.jsonl')];
await execa({ cwd: join(import.meta.dirname, '../porcupine') })`go build -buildvcs=false -o ${program} ./own-models`;
const budgetMs = 1000 * budget;

function timeOf({ outcome, verdict, checkMs }: Measured): number {
  if (outcome === 'failed' || (outcome === 'finished' && verdict === null)) throw new Error('a checker has crashed');
  return verdict !== 'unknown' && checkMs !== null && checkMs <= budgetMs ? checkMs : Infinity;
}

const results: Result[] = [];
for (const [shape, sizes] of Object.entries(shapes)) {
  for (const [typeName, type] of Object.entries(dataTypes)) {
    for (const isStale of [false, true]) {
      const name = `${typeName}, ${shape}, ${isStale ? 'stale' : 'correct'}`;
      if (!new RegExp(only).test(name)) continue;
      writeFileSync(
        file,
        historyOf(type, { ...sizes, isStale }, seed)
          .map(formatOperation)
          .join(''),
      );
      const args = `${typeName} ${budgetMs} {history}`;
      const tools = [
        { name: 'clew', command: `'${process.execPath}' '${join(import.meta.dirname, 'check.ts')}' ${args}` },
        { name: 'porcupine', command: `'${program}' ${args}` },
      ];
      const limits = { timeMs: budgetMs + 30_000, memoryMb: 4096 };
      const round = async (): Promise<readonly Measured[]> => [...(await sideBySide(tools, file, 1, limits)).values()];
      const both = await round();
      const verdicts = both.map(({ verdict }) => verdict);
      if (verdicts.includes('false') && (!isStale || verdicts.includes('true')))
        throw new Error(`a wrong verdict for ${name}: ${verdicts.join(' and ')}`);
      const times = [both.map(timeOf)];
      while (times.length < rounds && both.map(timeOf).every(Number.isFinite)) times.push((await round()).map(timeOf));
      const [clew = NaN, porcupine = NaN] = [0, 1].map((tool) => median(times.map((pair) => pair[tool] ?? NaN)));
      results.push({ name, shape, clew, porcupine });
    }
  }
}

function summaryOf(shape: string): readonly string[] {
  const all = results.filter((result) => result.shape === shape);
  const both = all.filter(({ clew, porcupine }) => Number.isFinite(clew + porcupine));
  const decided = (tool: 'clew' | 'porcupine'): number => all.filter((result) => result[tool] < Infinity).length;
  const ratios = both.map(({ clew, porcupine }) => clew / porcupine);
  return [
    shape,
    ...[all.length, decided('clew'), decided('porcupine'), decided('porcupine') - both.length].map(String),
    `${ratios.filter((times) => times > 1).length} of ${both.length}`,
    ...[median(ratios), Math.max(...ratios)].map((times) => (both.length === 0 ? '' : ratio(times, 1))),
  ];
}

const shown = (ms: number): string => (ms < Infinity ? seconds(ms) : 'no verdict');
const details = markdown({
  columns: ['history', 'Clew', 'Porcupine'],
  rows: results.map(({ name, clew, porcupine }) => [name, shown(clew), shown(porcupine)]),
});
const summary = markdown({
  columns: [
    'size',
    'histories',
    'Clew decides',
    'Porcupine decides',
    'only Porcupine',
    'Clew is slower',
    'Clew ÷ Porcupine: median',
    'worst',
  ],
  rows: [...new Set(results.map(({ shape }) => shape))].map(summaryOf),
});
console.log(`${details}\n\n${summary}`);
