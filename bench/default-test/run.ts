/**
 * What one default run of `clew test` finds: each mutant of a system without hints, or with `--correct` the system itself.
 *
 *   npm run bench -- default-test raft --cluster netns [--mutants a,b] [--runs 10] [--jobs 2] [-- OPTIONS OF TEST]
 *   npm run bench -- default-test --correct --cluster sim --runs 50
 *   npm run bench -- default-test [SYSTEM...] --write
 *
 * Without a name it takes every bundled protocol but `canary`, which is wrong by design, and `--except SYSTEM`.
 * A mutant counts as found if the run is invalid; `unknown` is a miss. It
 * counts as found without invariants if any other checker has failed. Seeds begin at `--seed`.
 *
 * `--write` measures the rows of the track record instead, each with its own arguments. It skips those that are from
 * this commit, so it continues after an interrupt.
 */

import { packageRoot } from '../../src/core/package.ts';
import { originOf } from '../lib/origin.ts';
import { markdown } from '../lib/performance-page.ts';
import { measure, parseOptions, systemsOf, type Counts } from './measure.ts';
import { readRows, storeRow } from './stored-rows.ts';

const options = parseOptions(process.argv.slice(2));
if (options.write) await measureTrackRecord(options.names);
else {
  const all = await measure(options);
  const columns = ['system', 'runs', 'invalid', 'without invariants', 'unknown', 'valid'];
  const rows = all.map((one) => [one.system, one.runs, one.invalid, one.withoutInvariants, one.unknown, one.valid]);
  console.log(`\n${markdown({ columns, rows: rows.map((row) => row.map(String)) })}`);
  if (options.correct && all.some(({ valid, runs }) => valid < runs)) process.exitCode = 1;
}

async function measureTrackRecord(names: readonly string[]): Promise<void> {
  const origin = await originOf(packageRoot);
  for (const row of readRows()) {
    const own = parseOptions(row.args.split(' '));
    const isWanted = names.length === 0 || systemsOf(own).some((name) => names.includes(name));
    if (row.commit === origin.commit || !isWanted) continue;
    const all = await measure(own);
    const sum = (count: Exclude<keyof Counts, 'system'>): number => all.reduce((total, one) => total + one[count], 0);
    const [runs, found, withoutInvariants] = [sum('runs'), sum('invalid'), sum('withoutInvariants')];
    if (found + sum('unknown') + sum('valid') === runs) storeRow({ ...row, runs, found, withoutInvariants, ...origin });
    else {
      console.error(`not all runs for "${row.bugs}" were made, so that row stays as it is`);
      process.exitCode = 1;
    }
  }
}
