/**
 * The default test of each bundled protocol: whether the correct one is valid, and which mutants are found.
 *
 *   npm run bench -- families [PART...] [--systems a,b] [--baseline CHECKOUT]
 *
 * The parts are those of parts.ts, by default all; `tables` only writes RESULTS.md. Each run is appended to results.jsonl,
 * or with `--baseline` made by that checkout and appended to baseline.jsonl. Stored runs are skipped, so the command
 * continues after an interrupt. Delete the file to measure again.
 */

import { appendFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { unknownName } from '../../src/core/errors.ts';
import { packageRoot } from '../../src/core/package.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { originOf } from '../lib/origin.ts';
import { measure } from './measure.ts';
import { correctSystems, idOf, parts, type Part, type Row } from './parts.ts';
import { baselineFile, generatePage, resultsFile, resultsPage, totalsTable } from './tables.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { systems: { type: 'string' }, baseline: { type: 'string' } },
});

function select(what: string, names: readonly string[] | undefined, known: readonly string[]): readonly string[] {
  const unknown = names?.find((name) => !known.includes(name));
  if (unknown !== undefined) throw unknownName(what, unknown, known);
  return names ?? known;
}

const systems = select(
  'system',
  values.systems?.split(','),
  correctSystems.map(({ name }) => name),
);
const named = positionals.length === 0 ? undefined : positionals.filter((name) => name !== 'tables');
const cases = select('part', named, Object.keys(parts)).flatMap((name) => parts[name as Part]);
const checkout = resolve(values.baseline ?? packageRoot);
const file = values.baseline === undefined ? resultsFile : baselineFile;
const { commit } = await originOf(checkout);

const done = new Set(jsonLines<Row>(file).map(idOf));
for (const one of cases) {
  if (done.has(idOf(one)) || !systems.includes(one.system)) continue;
  const result = await measure(checkout, one);
  appendFileSync(file, `${JSON.stringify({ ...one, ...result, commit } satisfies Row)}\n`);
  done.add(idOf(one));
  console.log(`${idOf(one)}: ${JSON.stringify(result)}`);
}
writeFileSync(resultsPage, generatePage());
console.log(totalsTable(jsonLines(resultsFile), jsonLines(baselineFile)));
