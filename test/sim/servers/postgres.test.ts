/** PostgreSQL in simulated runs. */

// @module-tag long

import { resolve } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { drawPlan } from '../../../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { chooseFaults, loadSystemAndWorkload } from '../../../src/runner/resolve/extensions.ts';
import { postgres } from '../../../src/sim/servers/postgres.ts';
import type { ServerNode } from '../../../src/definitions/server.ts';
import { simulated } from '../nodejs/programs.ts';
import { searchSeeds } from '../../seeds.ts';

const system = resolve(import.meta.dirname, 'ledger.clew.ts');

/** Commands make a new database before the first run; `simulate` does not. */
beforeAll(() => postgres().simulated?.load?.({}));

const prepared = (): Readonly<Record<string, string>> => {
  const { command } = postgres().simulated?.run?.({ settings: {} } as ServerNode) as { readonly command: string[] };
  return { PREPARED: command[2] ?? '' };
};

it("clients connect over TLS with each of their libraries' options", async () => {
  const { lines, how } = await simulated(resolve(import.meta.dirname, 'secure.ts'), { env: prepared() });
  expect({ lines, how }).toEqual({
    lines: [
      'ssl: true: 3, encrypted',
      'any certificate: 3, encrypted',
      'sslmode=require: 3, encrypted',
      'no TLS: 3, plain',
    ],
    how: 'code 0',
  });
});

async function run(seed: number, settings: Readonly<Record<string, string>> = {}) {
  const underTest = await loadSystemAndWorkload({ system, mutant: null, workload: null, settings });
  const faults = await chooseFaults(['power'], underTest.system);
  const plan = drawPlan(
    drawSetup({ systemArgument: system, system: underTest.system, mutant: null, faults, settings }, seed),
  );
  return { seed, ...(await simulate(plan, { ...underTest, faults: faults.kinds })) };
}

it(
  'a power cut loses no committed transaction, unless commits are asynchronous',
  { tags: ['long', 'exhaustive'] },
  async () => {
    // The power of the database has to be cut while clients write.
    const { seed } = await searchSeeds(
      { first: 13, count: 20 },
      (one) => run(one, { synchronous_commit: 'off' }),
      ({ failures }) => failures.some(({ check }) => check === 'counter'),
    );
    const safe = await run(seed);
    expect(safe.failures).toEqual([]);
    expect((await run(seed)).hash).toBe(safe.hash);
  },
);

it(
  'waiting and endless statements take simulated time, and end as they do in PostgreSQL',
  { tags: ['long', 'exhaustive'] },
  async () => {
    const { lines } = await simulated(resolve(import.meta.dirname, 'waits.ts'), { seconds: 700, env: prepared() });
    expect(lines).toEqual([
      'another meanwhile: [{"x":2}] after 0 s',
      'a long one: [{"x":1}] after 3 s',
      'too long: canceling statement due to statement timeout after 2 s',
      'endless: canceling statement due to statement timeout after 2 s',
      'of the other: [{"statement_timeout":"0"}] after 0 s',
      'locked: canceling statement due to lock timeout after 1 s',
      'terminating connection due to idle-in-transaction timeout',
      'Connection terminated unexpectedly',
      'idle: [{"n":1}] after 0 s',
      'copied: [{"n":1},{"n":5},{"n":6}] after 0 s',
      'LOG:  a statement never finishes; its client blocks until it cancels the statement',
      'for ever: canceling statement due to user request after 600 s',
      'without end: stack depth limit exceeded after 0 s',
      "too much: the simulated PostgreSQL can't do this: Maximum call stack size exceeded after 0 s",
      'Connection terminated unexpectedly',
      expect.stringMatching(/^the others: \[\{"count":3\}\]/),
    ]);
  },
);
