/** The parts of the benchmark, each as its list of runs. */

import { byFamily } from '../../src/definitions/families.ts';
import { systems } from '../../systems/index.ts';
import type { Mutant } from '../../src/definitions/protocol.ts';
import type { Case, Result } from './measure.ts';
import { outOfReach } from './out-of-reach.ts';

export interface Row extends Case, Result {
  readonly commit: string;
}

export const correctSystems = byFamily(systems);

/** Develop with other seeds, and choose new ones after reading the misses of these. */
const firstSeeds = { sim: 913_001, docker: 812_001, campaign: 812_001 } as const;

type Subject = Pick<Case, 'system' | 'mutant'>;

/** Seed by seed, so that an interrupted measurement covers all systems alike. */
const cases = (
  on: Case['on'],
  seeds: number,
  subjects: readonly Subject[],
  firstSeed: number = firstSeeds[on],
): readonly Case[] =>
  Array.from({ length: seeds }, (_, i) => subjects.map((subject) => ({ on, ...subject, seed: firstSeed + i }))).flat();

const mutantsThat = (isWanted: (mutant: Mutant, system: string) => boolean): readonly Subject[] =>
  correctSystems.flatMap(({ name: system, mutants }) =>
    mutants.filter((one) => isWanted(one, system)).map(({ name }) => ({ system, mutant: name })),
  );

const correct = correctSystems.map(({ name }) => ({ system: name }));
const ofClocks = mutantsThat(({ faults }) => faults.includes('clock'));

/** On a busy machine, the scenarios of these systems leave little time for clock skew. */
const slowOnDocker = ['shards', 'barrier', 'saga', 'raft', 'two-phase-commit', 'semaphore'].map((system) => ({
  system,
}));

export const parts = {
  correct: cases('sim', 10, correct),
  clocks: cases('sim', 4, ofClocks),
  mutants: cases(
    'sim',
    2,
    mutantsThat(({ name }, system) => !(`${system} ${name}` in outOfReach)),
  ),
  'docker-clocks': cases(
    'docker',
    1,
    ofClocks.filter(({ system }) => ['locks', 'quorum-store', 'causal-store'].includes(system)),
  ),
  docker: cases('docker', 1, correct),
  'docker-skew': cases('docker', 1, slowOnDocker, firstSeeds.sim),
  campaigns: cases('campaign', 1, correct),
} as const;

export type Part = keyof typeof parts;

export const idOf = ({ on, system, mutant = 'correct', seed }: Case): string => `${on} ${system} ${mutant} ${seed}`;

/** The rows that belong to a part. A system's seed counts only once all of its mutants have been run. */
export function rowsOf(part: Part, rows: readonly Row[]): readonly Row[] {
  const stored = new Set(rows.map(idOf));
  const groups = [...Map.groupBy(parts[part], ({ system, seed }) => `${system} ${seed}`).values()].map((group) =>
    group.map(idOf),
  );
  const ids = new Set(groups.filter((group) => group.every((id) => stored.has(id))).flat());
  return rows.filter((row) => ids.has(idOf(row)));
}
