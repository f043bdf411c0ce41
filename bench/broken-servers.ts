/**
 * Prints what default tests in the simulator make of the correct and broken servers of test/verdicts/cells.ts.
 *
 *   npm run bench -- broken-servers [PATTERN] [--rotate] [--seed 1] [--check-budget SECONDS]
 *
 * The pattern selects cells by their names, such as `kafka/standbys/duplicate`. `--rotate` takes one shape for each
 * workload and bug. `--check-budget` shortens the checks of broken cells, which mostly minimize a violation.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../src/core/errors.ts';
import { fieldCells, nameOf, outageCells, workloadCells } from '../test/verdicts/cells.ts';
import { runCell } from '../test/verdicts/run-cell.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rotate: { type: 'boolean' }, seed: { type: 'string', default: '1' }, 'check-budget': { type: 'string' } },
});
const hooks = values['check-budget'] === undefined ? {} : { checkBudgetMs: 1000 * Number(values['check-budget']) };
const pattern = new RegExp(positionals[0] ?? '');
const cells = [...workloadCells(values.rotate === true ? 0 : undefined), ...outageCells, ...fieldCells].filter((cell) =>
  pattern.test(nameOf(cell)),
);
const folder = mkdtempSync(join(tmpdir(), 'clew-cells-'));
let right = 0;
for (const cell of cells) {
  const options = { seed: Number(values.seed), ...(cell.bug !== 'none' && { hooks }) };
  const before = process.cpuUsage();
  const { isRight, runs } = await runCell(folder, cell, options).catch((thrown: unknown) => ({
    isRight: false,
    runs: [{ verdict: 'error', reason: messageOf(thrown), notChecked: [] }],
  }));
  const { user, system } = process.cpuUsage(before);
  const columns = [
    isRight ? 'right' : 'WRONG',
    nameOf(cell),
    runs.map(({ verdict }) => verdict).join(),
    `${((user + system) / 1e6).toFixed(1)} CPU s`,
    runs.find(({ reason }) => reason !== '')?.reason ??
      runs[0]?.notChecked.map((id) => `not checked: ${id}`).join('; '),
  ];
  console.log(columns.join('\t'));
  if (isRight) right++;
}
rmSync(folder, { recursive: true });
console.log(`${right} of ${cells.length} cells are right`);
if (right < cells.length) process.exitCode = 1;
