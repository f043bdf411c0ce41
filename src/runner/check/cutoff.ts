/** Says why a run was cut short at a limit. That is no failure, and the checkers say whether they had enough to judge. */

import type { Verdict } from '../../../checkers/verdict.ts';
import type { Cutoff } from '../../store/plan.ts';

const shortages: Readonly<Record<Cutoff['resource'], string>> = {
  heap: "Node's heap would not hold a longer run and its check. Raise --max-old-space-size in NODE_OPTIONS",
  memory: 'the memory of the machine or container would not hold a longer run and its check. Free or add memory',
  disk: 'the disk would not hold a longer run and its report. Free some space, choose another place with --store',
};

export const describeCutoff = ({ atMs, resource }: Cutoff): string =>
  `The run was cut short after ${(atMs / 1000).toFixed(1)} s: ${shortages[resource]}, or lower --rate.`;

export const cutoffVerdict = (cutoff: Cutoff): Verdict & Cutoff => ({
  valid: true,
  summary: `The run ended early, near its limit of ${cutoff.resource}.`,
  warning: describeCutoff(cutoff),
  ...cutoff,
});
