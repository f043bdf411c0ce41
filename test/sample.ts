/** The release suite runs a sample of its repeated cases. `CLEW_SAMPLE` is the seed, or `all` for every case. */

import { random } from '../src/core/random.ts';

const dayMs = 86_400_000;

function readSeed(): number | 'all' {
  const text = process.env['CLEW_SAMPLE'] ?? String(Math.floor(Date.now() / dayMs));
  if (!/^(?:all|\d{1,9})$/.test(text)) throw new Error(`CLEW_SAMPLE must be a whole number or "all", not "${text}"`);
  return text === 'all' ? text : Number(text);
}

/** `count` of the cases. Consecutive seeds take consecutive parts of one shuffled order, so every case gets its turn. */
export function sample<Case>(cases: readonly Case[], count: number, seed = readSeed()): readonly Case[] {
  if (seed === 'all' || count >= cases.length) return cases;
  const shuffled = random(1, 'sample').shuffle(cases);
  const first = (seed * count) % cases.length;
  return [...shuffled, ...shuffled].slice(first, first + count);
}

/** `count` of the seeds from 1 to `last`. */
export function sampleSeeds(last: number, count: number): readonly number[] {
  const seeds = Array.from({ length: last }, (_, i) => i + 1);
  return sample(seeds, count);
}

/** A global setup of Vitest: prints the seed, and keeps it for the files that start after midnight. */
export function setup(): void {
  const seed = String(readSeed());
  process.env['CLEW_SAMPLE'] = seed;
  process.stdout.write(`seed: CLEW_SAMPLE=${seed}\n`);
}
