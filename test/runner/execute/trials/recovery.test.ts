/** Trials that break connections and servers, and what they find out about a service's recovery. */

// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { resolveFuzz, type FuzzOptions } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../../src/search/fuzz/execute/work.ts';
import { drawnPart, type RunPlan, type Trials } from '../../../../src/store/plan.ts';

const system = resolve(import.meta.dirname, 'greeter.clew.ts');
const drawOf = async (options: Partial<FuzzOptions>) => drawFor((await resolveFuzz({ system, ...options })).requested);
const run = async (plan: RunPlan) => simulate(plan, await systemUnderTestOf(plan));
const long = { timeout: 600_000 };

async function runWith(bug: string, trials: Partial<Trials>, options: Partial<FuzzOptions> = {}) {
  const plan = (await drawOf({ settings: { bug }, ...options }))(3);
  const { course } = plan;
  if (course.kind !== 'drawn' || course.trials === undefined) throw new Error('it has no trials');
  return run({ ...plan, course: { ...course, trials: { ...course.trials, count: 8, ...trials } } });
}

it('the third run disturbs only the needed server of the fewest nodes, and the fourth only the nodes', async () => {
  const draw = await drawOf({});
  expect(draw(3).nodes).toEqual(['n1']);
  expect(drawnPart(draw(3)).trials?.moves).toEqual([
    'together',
    'lose',
    'break',
    'tear',
    'reconnect',
    'crash-peer',
    'down',
  ]);
  expect(drawnPart(draw(4)).trials?.moves).toEqual(['together', 'crash', 'disk']);
});

it.for([
  ['gives up in the handshake', 'reconnect', /^none of \d+ operations succeeded .*503/],
  ['keeps half a reply', 'tear', /^none of \d+ operations succeeded .*503/],
  ['forgets calls', 'break', /^(?:shout|ping)\(\) had not returned 29 s after the last fault had ended$/],
  // Reads succeed all the while.
  ['loads only once', 'crash-peer', /^none of \d+ operations succeeded .*"n1: 500 .*not loaded/],
] as const)(
  'a service that %s fails with the move %s, and so does the listed run',
  long,
  async ([bug, move, reason]) => {
    const { failures, listed } = await runWith(bug, { moves: [move] });
    expect(failures.map((failure) => failure.reason)).toContainEqual(expect.stringMatching(reason));
    expect((await run(listed())).failures.map(({ kind }) => kind)).toEqual(failures.map(({ kind }) => kind));
  },
);

it('a service that handles broken connections passes all those moves', long, async () => {
  const outcome = await runWith('none', { count: 20, moves: ['break', 'tear', 'reconnect', 'crash-peer'] });
  expect(outcome).toMatchObject({ failures: [], unknown: null, verdicts: { returns: { valid: true } } });
  expect(outcome.trialStartsMs).toHaveLength(20);
});

it('the move `down` keeps a needed server away for at least 5 s', long, async () => {
  const { injected } = await runWith('none', {
    count: 2,
    moves: ['down'],
    faults: { n1: ['kill'], capitals: ['downtime'] },
  });
  const lengths = injected().flatMap(({ kind, atMs, untilMs }) =>
    (kind as string) === 'hold' ? [] : [(untilMs ?? 0) - atMs],
  );
  expect(lengths).not.toHaveLength(0);
  expect(Math.min(...lengths)).toBeGreaterThanOrEqual(5000);
});
