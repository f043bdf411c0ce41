/**
 * What `clew check --checker` takes for a long valid history within its default budgets, beside a process that only
 * calls `JSON.parse` on each line of the same file. Both figures are the CPU time of the whole process. An operation has
 * two lines: its invocation and its completion. The exit code is 2 if some check did not end with `valid`.
 *
 * `npm run bench -- data-checkers [CHECKER...] [--operations 1000000] [--keep FOLDER]`
 */

import { appendFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf, unknownName } from '../src/core/errors.ts';
import { cases } from './lib/data-cases.ts';
import { linesOf, type Rounds } from './lib/data-histories.ts';
import { figure, line, markdown, megabytes, seconds } from './lib/format.ts';
import { costOf, launcher } from './lib/process-cost.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { operations: { type: 'string' }, keep: { type: 'string' } },
});
const operations = Number(options.operations ?? 1_000_000);
const unknown = positionals.find((name) => !(name in cases));
if (unknown !== undefined) throw unknownName('checker', unknown, Object.keys(cases));

const defaultTimeBudgetMs = 60_000;

const parseEachLine = `const bytes = process.getBuiltinModule('node:fs').readFileSync(process.argv[1]);
for (let at = 0, end; (end = bytes.indexOf(10, at)) >= 0; at = end + 1) JSON.parse(bytes.toString('utf8', at, end));`;

function writeHistory(file: string, rounds: Rounds): void {
  let text = '';
  for (const one of linesOf(rounds(operations))) {
    text += one;
    if (text.length < 1 << 16) continue;
    appendFileSync(file, text);
    text = '';
  }
  appendFileSync(file, text);
}

function measure(checker: string, file: string): readonly string[] {
  const parsing = costOf(['--eval', parseEachLine, file]);
  try {
    // That budget counts wall-clock time, which other work on the machine would use up. So it is applied to CPU time here.
    const { ms, mb } = costOf([launcher, 'check', file, '--checker', checker, '--time-budget', '3600']);
    if (ms > defaultTimeBudgetMs) throw new Error(`${checker} took ${seconds(ms)}, more than the default time budget`);
    return [(ms / parsing.ms).toFixed(1), megabytes(mb)];
  } catch (thrown) {
    console.error(messageOf(thrown));
    process.exitCode = 2;
    return ['**not shown valid**', ''];
  }
}

const columns = ['checker', 'operations', 'file', 'CPU time / `JSON.parse`', 'peak memory'];
const folder = options.keep ?? mkdtempSync(join(tmpdir(), 'clew-data-checkers-'));
mkdirSync(folder, { recursive: true });
console.log(markdown({ columns, rows: [] }));
try {
  // Otherwise the first case would pay for filling Node's cache of compiled modules.
  costOf([launcher, 'list', 'checkers']);
  for (const [checker, rounds] of Object.entries(cases)) {
    if (positionals.length > 0 && !positionals.includes(checker)) continue;
    const file = join(folder, `${checker}-${operations}.jsonl`);
    if (!existsSync(file)) writeHistory(file, rounds);
    const row = [checker, figure(operations), megabytes(statSync(file).size / 1e6), ...measure(checker, file)];
    if (options.keep === undefined) rmSync(file);
    console.log(line(row));
  }
} finally {
  if (options.keep === undefined) rmSync(folder, { recursive: true });
}
