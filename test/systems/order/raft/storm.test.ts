import { expect, it } from 'vitest';
import { watchedRaft } from './cluster.ts';
import { storm } from './storm.ts';

it('Raft stays safe under heavy loss, delay, duplication, partitions and crashes, and recovers afterwards', () => {
  const coverage = new Map<string, number>();
  let busyRuns = 0;
  const unreached = () => points.filter((name) => coverage.get(name) === 0);
  for (let seed = 1; seed <= 100 && (busyRuns < 12 || unreached().length > 0); seed++) {
    const { violation, operations, coverage: passed } = storm(seed, watchedRaft().create, 15_000);
    expect(violation, `seed ${seed}`).toBeNull();
    if (operations > 50) busyRuns++;
    for (const name of points) coverage.set(name, (coverage.get(name) ?? 0) + passed(name));
  }
  expect(busyRuns).toBeGreaterThanOrEqual(12);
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
