import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { outOfReach } from '../../bench/families/out-of-reach.ts';
import { correctSystems, parts } from '../../bench/families/parts.ts';
import { generatePage, resultsPage, systemsTable } from '../../bench/families/tables.ts';

it('the published tables are those of the stored runs', () => {
  expect(readFileSync(resultsPage, 'utf8')).toBe(generatePage());
});

it('a run without a verdict is neither valid nor a find, and a cell without a run says so', () => {
  const own = [parts.docker, parts.mutants].flatMap((part) => part.find(({ system }) => system === 'raft') ?? []);
  expect(systemsTable(own.map((one) => ({ ...one, valid: 'unknown', commit: '' })))).toContain(
    '| `raft` | leader | linearizable | unknown | not measured | not measured | 0 of 1 |',
  );
});

it('each mutant that is out of reach exists', () => {
  const all = correctSystems.flatMap(({ name, mutants }) => mutants.map((mutant) => `${name} ${mutant.name}`));
  expect(all).toEqual(expect.arrayContaining(Object.keys(outOfReach)));
});
