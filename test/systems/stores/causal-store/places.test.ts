import { describe, it } from 'vitest';
import { isAt, places } from './places.ts';

describe('among the consistency models', { tags: ['long', 'exhaustive'] }, () => {
  it.each(places)('the store with $mutant satisfies $holds and violates $fails', (place) =>
    isAt(place, { seed: 1, runs: 3, timeLimitS: 20 }),
  );
});
