import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { outOfReach } from '../../bench/families/out-of-reach.ts';
import { correctSystems, parts } from '../../bench/families/parts.ts';
import { generatePage, resultsPage, systemsTable } from '../../bench/families/tables.ts';

it('the published tables are those of the stored runs', () => {
  expect(readFileSync(resultsPage, 'utf8')).toBe(generatePage());
});

it('a run without a verdict is neither valid nor a find, and only complete measurements are shown', () => {
  const own = [parts.docker, parts.mutants]
    .flatMap((part) => part.filter(({ system }) => system === 'raft'))
    .slice(0, -1);
  expect(systemsTable(own.map((one) => ({ ...one, valid: 'unknown', commit: '' })))).toContain(
    '| `raft` | leader | linearizable | unknown | not measured | not measured | 0 of 38 |',
  );
});

it('each mutant that is out of reach exists', () => {
  const all = correctSystems.flatMap(({ name, mutants }) => mutants.map((mutant) => `${name} ${mutant.name}`));
  expect(all).toEqual(expect.arrayContaining(Object.keys(outOfReach)));
});
