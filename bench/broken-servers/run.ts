/**
 * Prints what default tests in the simulator make of the correct and broken servers of test/verdicts/cells.ts, and of
 * the programs with bugs from public trackers (README.md).
 *
 *   npm run bench -- broken-servers [PATTERN] [--rotate] [--seed 1] [--check-budget SECONDS] [--avoid NAMES]
 *
 * The pattern selects cells by their names, such as `kafka/standbys/duplicate` or `trackers/ids/bug`. `--rotate` takes one
 * shape for each workload and bug. `--check-budget` shortens the checks of broken cells, which mostly minimize a violation.
 * `--avoid` leaves out these rows of the table of loads, or scenarios.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/core/errors.ts';
import { fieldCells, nameOf, outageCells, workloadCells } from '../../test/verdicts/cells.ts';
import { runCell } from '../../test/verdicts/run-cell.ts';
import { runTrackerCell, trackerCells } from './trackers.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rotate: { type: 'boolean' },
    seed: { type: 'string', default: '1' },
    'check-budget': { type: 'string' },
    avoid: { type: 'string' },
  },
});
const hooks = values['check-budget'] === undefined ? {} : { checkBudgetMs: 1000 * Number(values['check-budget']) };
const pattern = new RegExp(positionals[0] ?? '');
const folder = mkdtempSync(join(tmpdir(), 'clew-cells-'));
const optionsFor = (hasBug: boolean) => ({
  seed: Number(values.seed),
  ...(values.avoid !== undefined && { avoid: values.avoid.split(',') }),
  ...(hasBug && { hooks }),
});
const tableCells = [...workloadCells(values.rotate === true ? 0 : undefined), ...outageCells, ...fieldCells];
const cells = [
  ...tableCells.map((cell) => ({
    name: nameOf(cell),
    run: () => runCell(folder, cell, optionsFor(cell.bug !== 'none')),
  })),
  ...trackerCells.map((cell) => ({ name: cell.name, run: () => runTrackerCell(cell, optionsFor(cell.hasBug)) })),
].filter(({ name }) => pattern.test(name));
let right = 0;
for (const { name, run } of cells) {
  const before = process.cpuUsage();
  const { isRight, runs } = await run().catch((thrown: unknown) => ({
    isRight: false,
    runs: [{ verdict: 'error', reason: messageOf(thrown), notChecked: [] }],
  }));
  const { user, system } = process.cpuUsage(before);
  const columns = [
    isRight ? 'right' : 'WRONG',
    name,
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
