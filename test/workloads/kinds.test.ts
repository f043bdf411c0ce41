/** Each `onRequest` workload finds a bug that violates its guarantee, and passes the correct system. */

// @module-tag long

import { expect, it } from 'vitest';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { workloads } from '../../src/workloads/index.ts';
import { planOf, systemUnderTestOf } from '../search/fuzz/plans.ts';

/** What the checker of each workload says first. The mutants are Raft's. */
const found: readonly (readonly [workload: string, mutant: string, check: string, kind: string])[] = [
  ['set', 'followers-apply-nothing', 'set-full', 'lost'],
  ['queue', 'no-session', 'total-queue', 'duplicate'],
  ['at-least-once', 'followers-apply-nothing', 'total-queue', 'lost'],
  ['counter', 'no-session', 'counter', 'too-high'],
  ['unique-ids', 'followers-apply-nothing', 'unique-ids', 'duplicate'],
  ['bank', 'followers-apply-nothing', 'bank', 'wrong-total'],
  ['transfers', 'followers-apply-nothing', 'bank', 'wrong-total'],
  ['long-fork', 'followers-apply-nothing', 'long-fork', 'long-fork'],
  ['read-levels', 'stale-read', 'read-levels', 'not linearizable'],
  ['txn-list-append', 'no-session', 'isolation', ''],
  ['txn-rw-register', 'no-session', 'linearizable', ''],
  ['txn-repeated-values', 'followers-apply-nothing', 'isolation', ''],
];

it('every onRequest workload has a case', () => {
  // What has no names is for nodes of Maelstrom: test/maelstrom.
  const others = ['broadcast', 'echo', 'g-counter', 'g-set', 'kafka', 'kafka-txn', 'pn-counter'];
  // No protocol has scans: test/netns/known-servers.test.ts has its case.
  others.push('txn-predicate');
  const special = workloads.flatMap(({ name, onRequest = false }) =>
    onRequest && !others.includes(name) ? [name] : [],
  );
  expect(special.sort()).toEqual(found.map(([workload]) => workload).sort());
});

const seedsMax = 60;
/** Skips the seeds before a rare anomaly. If seeds come to draw other runs, the test only takes longer. */
const firstSeeds: Readonly<Record<string, number>> = { 'long-fork': 37, 'txn-rw-register': 3 };

it.each(found)('%s finds %s', async (name, mutant, check, kind) => {
  const workload = workloads.find((known) => known.name === name);
  if (workload === undefined) throw new Error(`no workload ${name}`);
  const run = async (planted: string | null, seed: number) => {
    const plan = planOf('raft', planted, seed, { workload: { argument: name, workload } });
    return (await simulate(plan, systemUnderTestOf(plan))).failures;
  };
  const first = firstSeeds[name] ?? 1;
  for (let seed = first; ; seed++) {
    if (seed >= first + seedsMax) throw new Error(`not found in ${seedsMax} runs`);
    const failures = await run(mutant, seed);
    if (!failures.some((failure) => failure.check === check && failure.kind === kind)) continue;
    expect(await run(null, seed)).toEqual([]);
    return;
  }
});
