/** An administrator's actions in the simulator, and the strikes that interrupt them. */

// @module-tag long

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { chooseFaults, loadSystemAndWorkload, systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { drawPlan } from '../../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../../src/search/fuzz/plan/draw-setup.ts';
import { isListed } from '../../src/search/shrink/edits.ts';
import { removeFaults } from '../../src/search/shrink/passes.ts';
import { repeated, shrinkPlan } from '../../src/search/shrink/shrinker.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { simulated } from '../runner/simulated.ts';

const system = resolve(import.meta.dirname, '../servers/compacting/compacting.clew.ts');
const options = { system, timeLimitS: 10, faultIntervalS: 1, rate: 10, seed: 1 };

describe.each(['compact', 'compact-tool', 'upgrade'])('the action %s', (action) => {
  it('takes effect, and is not struck by faults that the test has not selected', async () => {
    const [run] = await simulated({ ...options, faults: [action] });
    expect([run?.failures, run?.unknown]).toEqual([[], null]);
  });

  it(
    'is struck by a kill, and the stored faults show the failure again and shrink',
    { tags: action === 'upgrade' ? [] : ['exhaustive'] },
    async () => {
      const runs = await simulated({ ...options, faults: [action, 'kill:one'], runs: 3 });
      const failed = runs.find(({ failures }) => failures.length > 0);
      const plan = failed?.listed();
      if (plan === undefined || !isListed(plan)) throw new Error('no run has failed');
      expect(JSON.stringify(failed?.verdicts['faults'])).toMatch(/n1 was killed \d+ ms into/);
      const underTest = await systemUnderTestOf(plan);
      const shrunk = await shrinkPlan(plan, [repeated(removeFaults)], {
        classesOf: async (candidate) => (await simulate(candidate, underTest)).failures.map(() => 'any'),
        failure: 'any',
        budgetMs: 1,
        now: () => 0,
      });
      const needed = shrunk.plan.course.faults;
      const kinds = action === 'upgrade' ? ['upgrade', 'kill', 'kill'] : ['command', 'kill'];
      // A rollback needs the upgrade before it.
      expect(needed.map(({ kind }) => kind).slice(-kinds.length)).toEqual(kinds);
      expect(needed.length).toBeLessThanOrEqual(2 * kinds.length);
    },
  );
});

it('each command is undone, also on a node that is dead, paused or without power', async () => {
  const lines: string[] = [];
  const faults = ['mark', 'kill:one', 'pause:one', 'power'];
  const [run] = await simulated({ ...options, timeLimitS: 40, rate: 2, faults }, ({ name }) => lines.push(name));
  const marks = run?.injected().filter((fault) => 'name' in fault).length;
  expect(marks).toBeGreaterThan(4);
  expect(lines.filter((line) => line === 'unmark done')).toHaveLength(marks ?? 0);
  expect(run?.verdicts['faults']).toMatchObject({ valid: true });
});

it('the listed plan of a campaign run with actions gives the same responses', { tags: ['exhaustive'] }, async () => {
  const { system: definition, workload } = await loadSystemAndWorkload({ system, mutant: null, workload: null });
  const faults = await chooseFaults(['compact', 'compact-tool', 'upgrade', 'kill'], definition, workload);
  const kinds = new Set<string>();
  for (const seed of [5, 6, 7, 9]) {
    const drawn = drawPlan(drawSetup({ systemArgument: system, system: definition, mutant: null, faults }, seed));
    const plan = { ...drawn, course: { ...drawn.course, rate: 10 } };
    const underTest = await systemUnderTestOf(plan);
    const first = await simulate(plan, underTest);
    const again = await simulate(first.listed(), underTest);
    const responses = ({ history }: typeof first) =>
      history.filter(({ type }) => type === 'ok').map(({ value }) => value);
    expect(responses(again)).toEqual(responses(first));
    for (const { kind } of first.injected()) kinds.add(kind);
  }
  expect([...kinds].toSorted()).toEqual(['command', 'kill', 'upgrade']);
});
