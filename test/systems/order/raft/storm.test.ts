import { expect, it } from 'vitest';
import { watchedRaft } from './cluster.ts';
import { storm } from './storm.ts';

it('Raft stays safe under heavy loss, delay, duplication, partitions and crashes, and recovers afterwards', () => {
  const coverage = new Map<string, number>();
  const unreached = () => points.filter((name) => coverage.get(name) === 0);
  for (let seed = 1; seed <= 12 || (seed <= 100 && unreached().length > 0); seed++) {
    const { violation, operations, coverage: passed } = storm(seed, watchedRaft().create, 15_000);
    expect(violation, `seed ${seed}`).toBeNull();
    expect(operations, `seed ${seed}`).toBeGreaterThan(50);
    for (const name of points) coverage.set(name, (coverage.get(name) ?? 0) + passed(name));
  }
  // What no storm has met is not tested.
  expect(unreached()).toEqual([]);
});

const points = [
  'election-won',
  'vote-denied-log',
  'log-truncated',
  'fast-backtrack',
  'check-quorum-stepped-down',
  'snapshot-sent',
  'snapshot-installed',
  'read-index-confirmed',
  'session-duplicate',
];
