/** Shrinks a failing run: first to the fewest calls, then the fewest processes, then the fewest context switches. */

import type { Choice, Execution } from './execution.ts';
import type { ExecutionVerdict } from './verdict.ts';
import { compacted, type Call, type Scenario } from './scenario.ts';
import { deviating, guided, type Deviation, type Strategy } from './strategy.ts';

export interface Failing {
  readonly scenario: Scenario;
  readonly execution: Execution;
  readonly verdict: Extract<ExecutionVerdict, { kind: 'fails' }>;
}

/** Runs `scenario`. Returns its scheduling choices, and its failure if that is of the kind being shrunk. */
export type TryRun = (
  scenario: Scenario,
  strategy: Strategy,
) => Promise<{ readonly failing: Failing | null; readonly choices: readonly Choice[] }>;

/** How many more runs may be spent. */
export interface RunBudget {
  left: number;
}

/** The budget for checking whether one smaller scenario fails too. */
const perScenario = { deviations: 3, runs: 120 };

/** The names of the released tasks, in order. */
export function orderOf({ choices }: Execution): readonly string[] {
  return choices.map(({ taken }) => taken);
}

/** The number of context switches. */
export function switchesOf({ choices }: Execution): number {
  return choices.filter(({ process }, step) => step > 0 && choices[step - 1]?.process !== process).length;
}

/**
 * Checks whether `scenario`, a smaller version of `known`, fails too. It tries the order of `known` first, and then
 * orders with a few deviations from sequential execution.
 */
export async function stillFails(
  scenario: Scenario,
  known: Failing,
  budget: RunBudget,
  tryRun: TryRun,
): Promise<Failing | null> {
  if (budget.left-- <= 0) return null;
  const { failing } = await tryRun(scenario, guided(orderOf(known.execution)));
  if (failing !== null) return failing;
  const share: RunBudget = { left: Math.min(perScenario.runs, budget.left) };
  budget.left -= share.left;
  const found = await explore(scenario, perScenario.deviations, share, tryRun);
  budget.left += share.left;
  return found;
}

/** Shrinks until nothing more can be removed within the budget, then looks for the simplest interleaving. */
export async function minimized(found: Failing, budget: RunBudget, tryRun: TryRun): Promise<Failing> {
  let best = found;
  for (;;) {
    const smaller = (await fewerCalls(best, budget, tryRun)) ?? (await fewerProcesses(best, budget, tryRun));
    if (smaller === null) break;
    best = smaller;
  }
  best = await fewerSwitches(best, budget, tryRun);
  const simplest = await explore(best.scenario, perScenario.deviations, budget, tryRun);
  return simplest !== null && switchesOf(simplest.execution) < switchesOf(best.execution) ? simplest : best;
}

/**
 * A failing run of `scenario` with the fewest deviations, at most `deviationsMax`, or null if none is found within the
 * budget. Runs are tried in the order of their deviations, so the first that fails is one of the smallest.
 */
async function explore(
  scenario: Scenario,
  deviationsMax: number,
  budget: RunBudget,
  tryRun: TryRun,
): Promise<Failing | null> {
  const waiting: (readonly Deviation[])[] = [[]];
  for (const deviations of waiting) {
    if (budget.left <= 0) return null;
    budget.left--;
    const { failing, choices } = await tryRun(scenario, deviating(deviations));
    if (failing !== null) return failing;
    if (deviations.length >= deviationsMax) continue;
    // Every run is reached in one way only: by adding its deviations from first to last.
    const first = (deviations.at(-1)?.step ?? -1) + 1;
    for (let step = first; step < choices.length && waiting.length <= budget.left; step++) {
      for (const task of choices[step]?.options.slice(1) ?? []) waiting.push([...deviations, { step, task }]);
    }
  }
  return null;
}

async function fewerCalls(best: Failing, budget: RunBudget, tryRun: TryRun): Promise<Failing | null> {
  const { scenario } = best;
  for (const [p, calls] of scenario.entries()) {
    for (const i of calls.keys()) {
      const failing = await stillFails(compacted(scenario.with(p, calls.toSpliced(i, 1))), best, budget, tryRun);
      if (failing !== null) return failing;
    }
  }
  return null;
}

/** Tries to merge the calls of one process into another, after or before that one's own. */
async function fewerProcesses(best: Failing, budget: RunBudget, tryRun: TryRun): Promise<Failing | null> {
  const { scenario } = best;
  const without = (from: number, to: number, calls: readonly Call[]): Scenario =>
    compacted(scenario.with(to, calls).with(from, []));
  for (const [from, calls] of [...scenario.entries()].reverse()) {
    for (const [to, own] of scenario.entries()) {
      if (to === from) continue;
      for (const together of [own.concat(calls), calls.concat(own)]) {
        const failing = await stillFails(without(from, to, together), best, budget, tryRun);
        if (failing !== null) return failing;
      }
    }
  }
  return null;
}

/**
 * Removes context switches one at a time, by joining two stretches of the same process, as long as the run still fails.
 */
async function fewerSwitches(found: Failing, budget: RunBudget, tryRun: TryRun): Promise<Failing> {
  let best = found;
  for (let joined = true; joined;) {
    joined = false;
    for (const order of joinedOrders(best.execution)) {
      if (budget.left-- <= 0) return best;
      const { failing } = await tryRun(best.scenario, guided(order));
      if (failing === null || switchesOf(failing.execution) >= switchesOf(best.execution)) continue;
      best = failing;
      joined = true;
      break;
    }
  }
  return best;
}

/** Orders in which two stretches of one process are moved together, the later to the earlier and the other way round. */
function joinedOrders({ choices }: Execution): readonly (readonly string[])[] {
  const stretches: { readonly process: number | null; readonly names: string[] }[] = [];
  for (const { process, taken } of choices) {
    const open = stretches.at(-1);
    if (open?.process === process) open.names.push(taken);
    else stretches.push({ process, names: [taken] });
  }
  return stretches.flatMap((stretch, i) => {
    const next = stretches.findIndex(({ process }, j) => j > i && process === stretch.process);
    const other = stretches[next];
    if (other === undefined) return [];
    const earlier = stretches.toSpliced(next, 1).toSpliced(i + 1, 0, other);
    const later = stretches.toSpliced(next, 0, stretch).toSpliced(i, 1);
    return [earlier, later].map((all) => all.flatMap(({ names }) => names));
  });
}
