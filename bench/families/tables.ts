/** Generates the published tables from the stored rows. A cell without a row says so. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { familyOf, guaranteeOf } from '../../src/definitions/families.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { withTable } from '../known-bugs/tables.ts';
import { markdown } from '../lib/format.ts';
import { campaignSeeds } from './measure.ts';
import { outOfReach } from './out-of-reach.ts';
import { correctSystems, parts, rowsOf, type Part, type Row } from './parts.ts';

export const resultsFile = join(import.meta.dirname, 'results.jsonl');
export const baselineFile = join(import.meta.dirname, 'baseline.jsonl');
export const resultsPage = join(import.meta.dirname, 'RESULTS.md');

const notMeasured = 'not measured';
const isValid = ({ valid }: Row): boolean => valid === true;
const isFound = ({ valid }: Row): boolean => valid === false;
const nameOf = ({ system, mutant = '' }: Row): string => `${system} ${mutant}`;
const share = (rows: readonly Row[], holds: (row: Row) => boolean): string =>
  rows.length === 0 ? notMeasured : `${rows.filter(holds).length} of ${rows.length}`;

const table = (columns: readonly string[], rows: readonly (readonly string[])[]): string =>
  markdown({ columns, rows }).replaceAll('---:', '---');

function verdictOf(row: Row | undefined): string {
  if (row === undefined) return notMeasured;
  const verdict = isValid(row) ? 'valid' : isFound(row) ? 'invalid' : 'unknown';
  return row.warnings === undefined ? verdict : `${verdict}, with a warning`;
}

export function systemsTable(rows: readonly Row[]): string {
  return table(
    ['system', 'family', 'guarantee', 'on Docker', 'valid, simulated', 'campaign', 'mutants found, by seed'],
    correctSystems.map((system) => {
      const own = (part: Part) => rowsOf(part, rows).filter((row) => row.system === system.name);
      const found = [...Map.groupBy(own('mutants'), ({ seed }) => seed).values()].map((some) => share(some, isFound));
      return [
        `\`${system.name}\``,
        familyOf(system),
        guaranteeOf(system),
        verdictOf(own('docker')[0]),
        share(own('correct'), isValid),
        verdictOf(own('campaigns')[0]),
        found.join(', ') || notMeasured,
      ];
    }),
  );
}

const isSkewed = ({ skew }: Row): boolean => skew !== undefined && skew.percent > 33 && skew.overlaps;

const totals: readonly (readonly [label: string, part: Part, holds: (row: Row) => boolean, system?: string])[] = [
  ['a correct system is valid, simulated', 'correct', isValid],
  ['a correct system is valid on Docker', 'docker', isValid],
  [
    `a campaign of ${campaignSeeds} seeds exits with 0, and no checker warns`,
    'campaigns',
    (row) => isValid(row) && row.warnings === undefined,
  ],
  ['clocks are skewed for a third of the test, also in partitions and crashes; simulated', 'correct', isSkewed],
  ['the same on Docker, and the run is valid; six slow systems', 'docker-skew', (row) => isSkewed(row) && isValid(row)],
  ['a mutant is found, simulated', 'mutants', isFound],
  ['a mutant of Raft is found, simulated', 'mutants', isFound, 'raft'],
  ...[...new Set(parts.clocks.map(({ system }) => system))].map(
    (system) => [`the clock mutant of \`${system}\` is found, simulated`, 'clocks', isFound, system] as const,
  ),
  ['the clock mutants of `locks` and the quorum and causal stores are found on Docker', 'docker-clocks', isFound],
];

export function totalsTable(rows: readonly Row[], baseline: readonly Row[]): string {
  return table(
    ['runs in which', 'planned', 'measured', 'at commit', '0.7.0'],
    totals.map(([label, part, holds, system]) => {
      const isOwn = (one: Pick<Row, 'system'>): boolean => system === undefined || one.system === system;
      const own = rowsOf(part, rows).filter(isOwn);
      const commits = [...new Set(own.map(({ commit }) => commit))].join(', ');
      const before = rowsOf(part, baseline).filter(isOwn);
      return [label, String(parts[part].filter(isOwn).length), share(own, holds), commits, share(before, holds)];
    }),
  );
}

function missesTable(rows: readonly Row[]): string {
  const all = rowsOf('mutants', rows);
  const found = new Set(all.filter(isFound).map(nameOf));
  const missed = Map.groupBy(
    all.filter((row) => !found.has(nameOf(row))),
    ({ system }) => system,
  );
  return table(
    ['system', 'mutants that no seed found'],
    Array.from(missed, ([system, own]) => [`\`${system}\``, [...new Set(own.map(({ mutant }) => mutant))].join(', ')]),
  );
}

/** The page with the tables of the stored rows. */
export function generatePage(): string {
  const rows = jsonLines<Row>(resultsFile);
  const tables = {
    Systems: systemsTable(rows),
    Totals: totalsTable(rows, jsonLines<Row>(baselineFile)),
    Misses: missesTable(rows),
    'Out of reach': table(['mutant', 'reason'], Object.entries(outOfReach)),
  };
  return Object.entries(tables).reduce(
    (page, [name, text]) => withTable(page, name, text),
    readFileSync(resultsPage, 'utf8'),
  );
}
