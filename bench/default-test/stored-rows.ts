/** results.jsonl has the published measurements. The table of RESULTS.md is generated from it. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { jsonLines } from '../known-bugs/campaign.ts';
import { withTable } from '../known-bugs/tables.ts';
import { markdown } from '../lib/performance-page.ts';

export interface Row {
  /** What the runs look for. It names the row. */
  readonly bugs: string;
  /** Of this benchmark. */
  readonly args: string;
  readonly runs: number;
  readonly found: number;
  readonly withoutInvariants: number;
  readonly release: string;
  /** Null if it was not recorded. */
  readonly commit: string | null;
  readonly processor: string;
}

const resultsFile = join(import.meta.dirname, 'results.jsonl');
export const resultsPage = join(import.meta.dirname, 'RESULTS.md');

export const readRows = (): readonly Row[] => jsonLines<Row>(resultsFile);

export function resultsPageWith(rows: readonly Row[]): string {
  const table = markdown({
    columns: ['bugs', 'runs', 'found', 'without invariants', 'release', 'processor', 'arguments'],
    rows: rows.map(({ bugs, runs, found, withoutInvariants, release, processor, args }) => [
      bugs,
      ...[runs, found, withoutInvariants].map(String),
      release,
      processor,
      `\`${args}\``,
    ]),
  });
  return withTable(readFileSync(resultsPage, 'utf8'), 'Default tests', table);
}

/** Replaces the row for the same bugs. */
export function storeRow(measured: Row): void {
  const rows = readRows().map((row) => (row.bugs === measured.bugs ? measured : row));
  writeFileSync(resultsFile, rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
  writeFileSync(resultsPage, resultsPageWith(rows));
}
