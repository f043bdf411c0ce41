/**
 * Whether `clew check` keeps to its budgets on a hard history, for each bundled model, consistency model and data checker.
 * The histories have many clients, many timeouts, repeated values and a few wrong results. The exit code is 2 if a process
 * takes more than twice its time budget, or more than its memory budget on top of what a check of a tiny history takes.
 *
 * `npm run bench -- budgets [--seed 1] [--time-budget 2] [--memory-budget 200] [--only PATTERN]`
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { modelDescriptions } from '../checkers/models/names.ts';
import { random } from '../src/core/random.ts';
import { quote } from '../src/core/shell.ts';
import { formatOperation } from '../src/history/writer.ts';
import { kinds } from '../test/checkers/models/kinds.ts';
import * as plain from '../test/checkers/models/plain.ts';
import { randomCalls } from '../test/checkers/models/random-calls.ts';
import { buildCli } from './lib/build.ts';
import { cases } from './lib/data-cases.ts';
import { linesOf, type Rounds } from './lib/data-histories.ts';
import { line, markdown, megabytes, seconds } from './lib/format.ts';
import { measure, type Measured } from './lib/peers.ts';

const { seed, timeBudget, memoryBudget, only } = new Command('npm run bench -- budgets')
  .option('--seed <n>', 'of the histories', Number, 1)
  .option('--time-budget <seconds>', 'of each check', Number, 2)
  .option('--memory-budget <MB>', 'of each check', Number, 200)
  .option('--only <pattern>', 'only the checks whose options match', '')
  .parse()
  .opts<{ seed: number; timeBudget: number; memoryBudget: number; only: string }>();

interface Case {
  readonly options: string;
  readonly text: () => string;
}

function concurrentCalls(object: plain.Plain, operations = 3000): string {
  const shape = { operations, processes: 40, unknown: 0.2, lies: 0.002 };
  return randomCalls(object, random(seed, 'budgets'), shape).map(formatOperation).join('');
}

function withTimeouts(rounds: Rounds): string {
  const draw = random(seed, 'budgets');
  // A client that has timed out goes on as a new process.
  const processes = new Map<number, number>();
  let nextProcess = 100;
  const lines = Array.from(linesOf(rounds(30_000)), (text) => {
    const operation = JSON.parse(text) as { process: number; type: string };
    const process = processes.get(operation.process) ?? operation.process;
    const timesOut = operation.type === 'ok' && draw.next() < 0.2;
    if (timesOut) processes.set(operation.process, nextProcess++);
    return `${JSON.stringify({ ...operation, process, type: timesOut ? 'info' : operation.type })}\n`;
  });
  return lines.join('');
}

/** The initial values that the objects of these models have. */
const inits: Readonly<Record<string, string>> = {
  'fenced-lock': ' --init 0',
  'leased-lock': ' --init 0',
  semaphore: ' --init 2',
};
const ofSingleOperations = ['spectrum', 'sequential', 'CCv', 'CM', 'CC', 'PRAM', 'WFR'];
const ofTransactions = ['strict-serializable', 'serializable', 'snapshot-isolation', 'TCC', 'read-atomic', 'prefix'];

const all: readonly Case[] = [
  ...kinds
    .filter(({ name }) => name in modelDescriptions)
    .map((kind) => ({
      options: `--model ${kind.name}${inits[kind.name] ?? ''}`,
      text: () => concurrentCalls(kind.plain),
    })),
  ...ofSingleOperations.map((model) => ({
    options: `--consistency ${model}`,
    text: () => concurrentCalls(plain.register),
  })),
  ...ofTransactions.map((model) => ({
    options: `--consistency ${model}`,
    text: () => concurrentCalls(plain.multiRegister),
  })),
  ...Object.entries(cases).map(([checker, rounds]) => ({
    options: `--checker ${checker}`,
    text: () => withTimeouts(rounds),
  })),
];

const check = `${quote(process.execPath)} ${quote(buildCli())} check {history} --json`;
const folder = mkdtempSync(join(tmpdir(), 'clew-budgets-'));

function run({ options, text }: Case): Promise<Measured> {
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, text());
  const command = `${check} ${options} --time-budget ${timeBudget} --memory-budget ${memoryBudget}`;
  return measure({ name: 'clew', command }, file, { timeMs: 10_000 * timeBudget, memoryMb: 4096 });
}

try {
  const tiny = await run({ options: '--model register', text: () => concurrentCalls(plain.register, 10) });
  console.log(markdown({ columns: ['check', 'verdict', 'elapsed', 'more memory', 'within the budgets'], rows: [] }));
  for (const one of all.filter(({ options }) => new RegExp(only).test(options))) {
    const { outcome, verdict, wallMs, peakMb } = await run(one);
    const moreMb = Math.max(0, peakMb - tiny.peakMb);
    const isWithin = verdict !== null && wallMs <= 2000 * timeBudget && moreMb <= memoryBudget;
    if (!isWithin) process.exitCode = 2;
    const answer = verdict ?? (outcome === 'finished' ? 'refused' : outcome);
    console.log(line([one.options, answer, seconds(wallMs), megabytes(moreMb), isWithin ? 'yes' : '**no**']));
  }
} finally {
  rmSync(folder, { recursive: true });
}
