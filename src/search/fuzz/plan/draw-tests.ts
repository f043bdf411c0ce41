/** Draws a run of test commands. Whole containers are expensive, so it is short, and dense with faults. */

import type { DrawnSchedule, RunPlan } from '../../../store/plan.ts';
import { drawPlan, type Choices } from './draw-plan.ts';
import type { Setup } from './draw-setup.ts';

const tests = { lengthsMs: [3000, 4000, 7000], intervalsMs: [600, 1200, 2500], rate: 3, clients: [2, 3, 4] } as const;

export function drawTests(setup: Setup, fixed: Choices = {}): RunPlan & { readonly course: DrawnSchedule } {
  const { options, system } = setup;
  const prng = setup.draw('tests');
  // The faults that these only imply aim at Clew's own clients, or take minutes.
  const kinds = options.faults ? setup.kinds : setup.kinds.filter(({ name }) => system.survives.includes(name));
  const choices = { lengthMs: prng.pick(tests.lengthsMs), intervalMs: prng.pick(tests.intervalsMs), rate: tests.rate };
  const plan = drawPlan({ ...setup, kinds }, { ...choices, ...fixed });
  return {
    ...plan,
    concurrency: options.concurrency === undefined ? prng.pick(tests.clients) : plan.concurrency,
    // A slow disk or a lossy network would fail an ordinary test even after healing.
    simulator: {},
    // The final commands say whether the system has recovered.
    progress: null,
    course: { ...plan.course, mix: {}, lasting: [] },
  };
}
