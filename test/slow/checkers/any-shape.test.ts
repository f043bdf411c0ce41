import { describe } from 'vitest';
import { judgeAnyShape } from '../../checkers/any-shape.ts';
import { sampleSeeds } from '../../sample.ts';

// The twenty seeds have a million histories in all.
describe.each(sampleSeeds(20, 1))('seed %i', (seed) => judgeAnyShape(750, seed));
