import { describe, it } from 'vitest';
import { isAt, places } from './places.ts';

describe('among the consistency models', { tags: ['long', 'exhaustive'] }, () => {
  // Only about a third of the runs of fifo-only violate CC.
  it.each(places)('the store with $mutant satisfies $holds and violates $fails', (place) =>
    isAt(place, { seed: 1, runs: 10, timeLimitS: 20 }),
  );
});
