/** results.jsonl has the published result of each case. The tables of RESULTS.md and of the track record are generated from it. */

import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { jsonLines } from './campaign.ts';
import type { Case } from './cases.ts';
import type { StoredResult } from './results.ts';
import { currentTable, resultTable, sectionOf, summaryTable, withTable, type Results } from './tables.ts';

const resultsFile = join(import.meta.dirname, 'results.jsonl');
const resultsPage = join(import.meta.dirname, 'RESULTS.md');
const trackRecord = join(import.meta.dirname, '../../docs/evidence/track-record.md');

export const readStoredResults = (): Results =>
  new Map(jsonLines<StoredResult>(resultsFile).map((result) => [result.name, result]));

/** The text of each page with these results, by its path. */
export function pagesWith(cases: readonly Case[], results: Results): ReadonlyMap<string, string> {
  const { current = [], known = [] } = Object.groupBy(cases, ({ group }) => (group === 'current' ? group : 'known'));
  let page = readFileSync(resultsPage, 'utf8');
  for (const [section, members] of Map.groupBy(known, sectionOf))
    if (members.some(({ name }) => results.has(name))) page = withTable(page, section, resultTable(members, results));
  const record = withTable(readFileSync(trackRecord, 'utf8'), 'Published bugs', summaryTable(known, results));
  return new Map([
    [resultsPage, withTable(page, 'Current releases', currentTable(current, results))],
    [trackRecord, record],
  ]);
}

/** The other cases keep their stored results. */
export async function storeResults(cases: readonly Case[], measured: Results): Promise<void> {
  const results = new Map([...readStoredResults(), ...measured]);
  const lines = cases.flatMap(({ name }) => results.get(name) ?? []).map((result) => `${JSON.stringify(result)}\n`);
  await writeFile(resultsFile, lines.join(''));
  for (const [path, text] of pagesWith(cases, results)) await writeFile(path, text);
}
