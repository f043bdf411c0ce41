/**
 * Loaded into each thread of a campaign, it switches off the run profiles, moves and scenarios at sites that
 * `CLEW_BENCH_WITHOUT` names. So Clew needs no option that only this benchmark would use.
 */

import { weights } from '../../nemesis/scenarios/library.ts';
import { failoverOdds } from '../../nemesis/scenarios/odds.ts';
import type { Setup } from '../../src/search/fuzz/plan/draw-setup.ts';
import { profiles } from '../../src/search/fuzz/plan/profiles.ts';
import { trialMoves, type RunPlan } from '../../src/store/plan.ts';

const names = process.env['CLEW_BENCH_WITHOUT']?.split(',') ?? [];
const known = [...Object.keys(profiles), ...trialMoves, ...Object.keys(weights.failoversAtCalls)];
const unknown = names.filter((name) => !known.includes(name));
if (unknown.length > 0) throw new RangeError(`--without ${unknown.join()}: choose from ${known.join(', ')}`);

function withoutMoves(plan: RunPlan): RunPlan {
  const { course } = plan;
  if (course.kind !== 'drawn' || course.trials === undefined) return plan;
  const moves = course.trials.moves.filter((move) => !names.includes(move));
  return { ...plan, course: { ...course, trials: { ...course.trials, moves } } };
}

for (const [name, profile] of Object.entries(profiles)) {
  const { draw } = profile;
  Object.assign(profile, { draw: (setup: Setup, isOpening: boolean) => withoutMoves(draw(setup, isOpening)) });
  if (names.includes(name)) Object.assign(profile, { appliesTo: () => false });
}
for (const column of [weights.failoversAtCalls, weights.failoversAtFunctions])
  for (const name of names.filter((one) => one in column)) Object.assign(column, { [name]: 0 });
if (names.includes('majorityCrash')) Object.assign(failoverOdds, { crashesFirst: 0 });
