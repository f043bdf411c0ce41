/** `npm run bench -- confirmation`: plants bugs in the checker of linearizability, and counts the wrong verdicts. */

import { join } from 'node:path';
import { Command } from 'commander';
import { execa } from 'execa';
import type { Valid } from '../../checkers/verdict.ts';
import { markdown } from '../lib/format.ts';
import { bugs } from './bugs.ts';

const { histories, firstSeed, only } = new Command('npm run bench -- confirmation')
  .option('--histories <n>', 'for each bug', Number, 200)
  .option('--first-seed <n>', 'of the histories', Number, 0)
  .option('--only <pattern>', 'only the bugs whose names match', '')
  .parse()
  .opts<{ histories: number; firstSeed: number; only: string }>();

type Verdicts = readonly (readonly [unconfirmed: Valid, confirmed: Valid])[];

async function verdictsOf(bug: number, ...more: string[]): Promise<Verdicts> {
  const { stdout } = await execa(process.execPath, [
    join(import.meta.dirname, 'verdicts.ts'),
    `${bug}`,
    `${firstSeed}`,
    `${histories}`,
    ...more,
  ]);
  return JSON.parse(stdout) as Verdicts;
}

const withoutBugs = new Map<string, Verdicts>();
const rows: string[][] = [];
for (const [index, { name, data }] of bugs.entries()) {
  if (!new RegExp(only).test(name)) continue;
  const right = withoutBugs.get(data) ?? (await verdictsOf(index));
  withoutBugs.set(data, right);
  const found = await verdictsOf(index, 'planted');
  const wrong = (column: 0 | 1, valid: boolean): number =>
    found.filter((pair, i) => pair[column] === valid && right[i]?.[1] === !valid).length;
  rows.push([name, ...[wrong(0, true), wrong(0, false), wrong(1, true), wrong(1, false)].map(String)]);
}
const columns = ['bug', 'unconfirmed: wrong "valid"', 'wrong "invalid"', 'confirmed: wrong "valid"', 'wrong "invalid"'];
console.log(markdown({ columns, rows }));
