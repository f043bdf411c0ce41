import { describe } from 'vitest';
import { readDamaged } from '../../cli/check/workers/damaged.ts';
import { sampleSeeds } from '../../sample.ts';

// The twenty seeds have a million damaged files in all.
describe.each(sampleSeeds(20, 1))('seed %i', (seed) => readDamaged(7150, seed));
