/** Tells a bug from others with the same symptom, by the faults that its minimal run needs. */

import type { Budget, Outcome } from './campaign.ts';

export interface Campaigns {
  /** Runs until a failure matches a signature. */
  run(firstSeed: number, budget: Budget): Promise<Outcome>;
  /** The faults of the failure's minimal run, as JSON; null if shrinking did not finish. */
  minimalFaults(failure: NonNullable<Outcome['bug']>): Promise<string | null>;
}

export interface SearchOptions extends Budget {
  readonly pattern: RegExp;
  readonly firstSeed: number;
  /** Doubt counts against Clew: a failure without a minimal run is the bug only in the fixed version. */
  readonly isFixed: boolean;
}

function joined(first: Outcome, second: Outcome): Outcome {
  const classes = Map.groupBy([...first.others, ...second.others], ({ failure }) => failure);
  const others = [...classes.values()].map((all) => all.reduce((a, b) => ({ ...a, runs: a.runs + b.runs })));
  const [a, b] = [first.undecided, second.undecided];
  return {
    ...second,
    others,
    budgetSeconds: first.budgetSeconds,
    budgetRuns: first.budgetRuns,
    undecided: a !== null && b !== null ? { ...a, runs: a.runs + b.runs } : (a ?? b),
    runs: first.runs + second.runs,
    cpuSeconds: first.cpuSeconds + second.cpuSeconds,
  };
}

/** After a failure that needs other faults, the campaign goes on with the next seed and the rest of its budget. */
export async function searchByFaults(campaigns: Campaigns, options: SearchOptions): Promise<Outcome> {
  const { pattern, firstSeed, budgetSeconds, budgetRuns, isFixed } = options;
  const outcome = await campaigns.run(firstSeed, { budgetSeconds, budgetRuns });
  const { bug, others, cpuSeconds, runs } = outcome;
  if (bug === null) return outcome;
  const faults = await campaigns.minimalFaults(bug);
  if (faults === null ? isFixed : pattern.test(faults)) return outcome;
  const other = { ...bug, failure: `${bug.failure}, with other faults`, runs: 1 };
  const soFar = { ...outcome, bug: null, others: [...others, other] };
  const rest = {
    ...options,
    firstSeed: bug.seed + 1,
    budgetSeconds: budgetSeconds - cpuSeconds,
    budgetRuns: budgetRuns && budgetRuns - runs,
  };
  return rest.budgetSeconds > 0 && rest.budgetRuns !== 0 ? joined(soFar, await searchByFaults(campaigns, rest)) : soFar;
}
