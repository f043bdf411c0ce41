import { join } from 'node:path';
import { seedsOf } from '../../go/go.ts';

export const source = (name: string): string => join(import.meta.dirname, name);

/** Runs the listed seeds, or that many first seeds, of a campaign on a server of this folder. Returns the first failure, or null. */
export async function firstFailure(
  program: string,
  mode: 'safe' | 'unsafe',
  seeds: number | readonly number[],
  faults?: readonly string[],
) {
  const run = await seedsOf({ system: source('sets.clew.ts'), settings: { program, mode }, ...(faults && { faults }) });
  for (const seed of typeof seeds === 'number' ? Array.from({ length: seeds }, (_, i) => i + 1) : seeds) {
    const [failure] = (await run(seed)).failures;
    if (failure !== undefined) return { seed, ...failure };
  }
  return null;
}
