import { expect, it } from 'vitest';
import { pairsSection } from '../../../reports/campaign/observations.ts';
import { pairLines } from '../../../reports/campaign/pairs.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { expectedPairs } from '../../../src/search/fuzz/check/expected-pairs.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import { withNight } from '../../../src/search/fuzz/nights/tracking.ts';
import { drawFor } from '../../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { sumOfChecks } from '../../../src/store/check-totals.ts';
import { nightsFrom } from '../../../src/store/nights-file.ts';
import { emptyNights, type Nights } from '../../../src/store/nights.ts';
import { sumOfPairs } from '../../../src/store/pairs.ts';

const { requested } = await resolveFuzz({ system: 'raft', nodes: 3, faults: ['kill'] });
const sum = sumOfPairs(await expectedPairs(requested));
sum.add({
  seen: ['recovery/nodeLoss'],
  uncertain: ['election/nodeLoss'],
  observable: ['election', 'recovery'],
  hasLeaders: true,
});
const { pairs = [] } = sum.all();

it('counting leaves runs unchanged, and kills alone give only losses', async () => {
  const draw = await drawFor(requested);
  const seen: string[] = [];
  for (let seed = 1; seed <= 20 && seen.length === 0; seed++) {
    const result = await runSeed(draw, seed);
    expect(result.hash).toBe((await simulate(draw(seed), await systemUnderTestOf(draw(seed)))).hash);
    seen.push(...(result.pairs?.seen ?? []));
  }
  expect(new Set(seen.map((pair) => pair.endsWith('Loss')))).toEqual(new Set([true]));
});

it('the table tells empty cells from those that are unproven, ruled out or not observed', () => {
  expect(pairLines(pairs).map((line) => line.trim().replaceAll(/ +/g, ' '))).toEqual(
    expect.arrayContaining([
      '1 of 3 possible pairs of an activity and a fault occurred:',
      'election unproven – – –',
      'recovery 1 never – –',
      'catch-up not observed: needs the probe "applied" or "commit"',
      'change of members ruled out: needs membership in --faults',
      '– partition: needs partition in --faults',
    ]),
  );
});

it('a page has situations only if its campaign has no pairs', () => {
  const situations = { recoveries: 1 };
  expect([pairsSection({ situations })?.id, pairsSection({ situations, pairs })?.id]).toEqual(['situations', 'pairs']);
});

it('nights add up their pairs, and count repeated seeds once', () => {
  const add = (before: Nights, seed: number): Nights => {
    const revision = { commit: null, isDirty: false, programs: 'a'.repeat(12) };
    const night = {
      ...revision,
      startedAt: '',
      firstSeed: seed,
      lastSeed: seed,
      runs: 1,
      undecided: 0,
      unattributed: 0,
      gaps: [],
    };
    return nightsFrom(withNight(before, { night, states: [], range: undefined, accept: [], pairs }), 'nights.json');
  };
  const nights = [1, 2, 2].reduce(add, emptyNights({ system: 'raft', mutant: null, command: 'fuzz' }));
  expect(nights.pairs).toEqual(pairs.map((cell) => ({ ...cell, runs: 2 * cell.runs, uncertain: 2 * cell.uncertain })));
  expect(() => nightsFrom({ ...nights, pairs: [{ activity: 1 }] }, 'nights.json')).toThrow('"activity"');
});

it('a fault is "not drawn" only until a run has it', () => {
  const checks = sumOfChecks([{ kind: 'fault', name: 'kill', isRequired: false, reason: 'not drawn' }]);
  checks.add(1, { passed: {}, failed: {}, notChecked: [] });
  expect(checks.all().checks?.[0]?.reason).toBe('not drawn');
  checks.add(2, { passed: { fault: ['kill'] }, failed: {}, notChecked: [] });
  expect(checks.all().checks?.[0]).not.toHaveProperty('reason');
});
