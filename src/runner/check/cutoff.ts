/** Says why a run was cut short at a limit. That is no failure, and the checkers say whether they had enough to judge. */

import type { Verdict } from '../../../checkers/verdict.ts';
import type { Cutoff } from '../../store/plan.ts';
import type { RunKind } from '../plan/run-kind.ts';

const shortages: Readonly<Record<Cutoff['resource'], string>> = {
  heap: "Node's heap would not hold a longer run and its check. Raise --max-old-space-size in NODE_OPTIONS",
  memory: 'the memory of the machine or container would not hold a longer run and its check. Free or add memory',
  disk: 'the disk would not hold a longer run and its report. Free some space, choose another place with --store',
};

export const describeCutoff = ({ atMs, resource }: Cutoff): string =>
  `The run was cut short after ${(atMs / 1000).toFixed(1)} s: ${shortages[resource]}, or lower --rate.`;

/** The rest of a test's time is listed as not checked. */
export function cutoffVerdict(cutoff: Cutoff, kind: RunKind): Verdict & Cutoff {
  const early = { valid: true, warning: describeCutoff(cutoff), ...cutoff } as const;
  const limit = `near its limit of ${cutoff.resource}`;
  if (kind.name !== 'test') return { ...early, summary: `The run ended early, ${limit}.` };
  const { timeLimitS } = kind;
  const percent = Number((cutoff.atMs / 10 / timeLimitS).toPrecision(2));
  const reason = `it ran for only ${percent} % of its time, ${(cutoff.atMs / 1000).toFixed(1)} of ${timeLimitS} s`;
  return {
    ...early,
    summary: `The run ended ${limit}: ${reason}.`,
    checks: [{ kind: 'checker', name: 'time-limit', isRequired: false, status: 'not-checked', reason }],
  };
}
