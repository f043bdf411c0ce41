/**
 * What `clew check --consistency snapshot-isolation` takes for transactions on registers, beside the same transactions on
 * lists: CPU time of the whole process, and its peak memory.
 *
 * `npm run bench -- registers [--transactions 1000000]`
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { figure, line, markdown, megabytes, seconds } from './lib/format.ts';
import { costOf, launcher } from './lib/process-cost.ts';
import { history } from './lib/transaction-histories.ts';

const { values: asked } = parseArgs({ options: { transactions: { type: 'string' } } });
const transactions = Number(asked.transactions ?? 1_000_000);

/** Throws unless the history is valid. */
const measure = (file: string) =>
  costOf([launcher, 'check', file, '--consistency', 'snapshot-isolation', '--time-budget', '3600']);

const columns = ['database', 'transactions', 'lists', 'registers', 'ratio'];
const folder = mkdtempSync(join(tmpdir(), 'clew-registers-'));
console.log(markdown({ columns, rows: [] }));
try {
  for (const isSnapshot of [false, true]) {
    const measured = (onRegisters: boolean): ReturnType<typeof measure> => {
      writeFileSync(join(folder, 'history.jsonl'), history({ transactions, isSnapshot, onRegisters }));
      return measure(join(folder, 'history.jsonl'));
    };
    const [lists, registers] = [measured(false), measured(true)];
    const row = [
      isSnapshot ? 'snapshot isolation, with write skew' : 'strictly serializable',
      figure(transactions),
      ...[lists, registers].map(({ ms, mb }) => `${seconds(ms)}, ${megabytes(mb)}`),
      `×${(registers.ms / lists.ms).toFixed(2)}`,
    ];
    console.log(line(row));
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
