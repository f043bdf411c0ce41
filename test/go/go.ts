import { resolve } from 'node:path';
import { describe } from 'vitest';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../src/search/fuzz/execute/work.ts';
import { findGo } from '../../src/cluster/go/tool.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';

const hasGo = findGo() !== null;

/** Tests that are skipped, with a notice, if Go is not installed. */
export const withGo = (name: string, tests: () => void): void =>
  void describe.skipIf(!hasGo)(hasGo ? name : `${name} (left out: Go is not installed)`, tests);

export const inRepository = (path: string): string => resolve(import.meta.dirname, '../..', path);

/** The command for one of the programs beside this file. */
export const goRun = (name: string): readonly string[] => [
  'go',
  'run',
  '-C',
  inRepository('test/go/programs'),
  `./${name}`,
];

/** Runs a seed as a campaign with these options does. */
export async function seedsOf(options: Parameters<typeof resolveFuzz>[0]) {
  const draw = await drawFor((await resolveFuzz(options)).requested);
  return async (seed: number, trace: 'state' | 'full' = 'state') => {
    const plan = draw(seed);
    return simulate(plan, await systemUnderTestOf(plan), { trace });
  };
}
