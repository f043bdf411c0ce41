/** Takes scenarios and kinds of fault out of a plan, as long as its run still has faults. */

import { isScenarioName, scenarios, type Scenario } from '../../../../nemesis/scenarios/library.ts';
import { isRemoval } from '../../../../nemesis/scenarios/context.ts';
import { scenariosOf } from '../../../runner/plan/resolve-scenarios.ts';
import { machinesOf, plannedFaults, type RunPlan } from '../../../store/plan.ts';

/** Null if the plan would lose its last fault, its last scenario, or its last way to take a node out. */
export function avoiding(plan: RunPlan, avoid: readonly string[]): RunPlan | null {
  const { course } = plan;
  const isKept = (kind: string): boolean => !avoid.includes(kind);
  const planned = plannedFaults(plan).filter((kind) => kind !== 'partition' || machinesOf(plan).length > 1);
  const kept = planned.filter(isKept);
  if (course.kind !== 'drawn' || kept.length === 0 || (planned.some(isRemoval) && !kept.some(isRemoval))) return null;
  // Scenarios read `avoid` themselves.
  if (scenariosOf(plan) !== null) return hasScenario({ ...plan, avoid }, kept) ? { ...plan, avoid } : null;
  if (!avoid.every((name) => planned.includes(name))) return null;
  const schedule = course.schedule.filter(({ kind }) => isKept(kind));
  if (course.nemesis !== 'trials') return { ...plan, avoid, course: { ...course, schedule } };
  const byMachine = Object.entries(course.trials.faults).map(([node, kinds]) => [node, kinds.filter(isKept)] as const);
  return { ...plan, avoid, course: { ...course, trials: { ...course.trials, faults: Object.fromEntries(byMachine) } } };
}

/** Whether some scenario can be played with these kinds. A need that only the running cluster can show counts as unmet. */
function hasScenario(plan: RunPlan, kinds: readonly string[]): boolean {
  const { first = [], random = [], triedSites } = scenariosOf(plan) ?? {};
  const has = (...names: readonly string[]): boolean => names.some((name) => kinds.includes(name));
  const met: Partial<Record<Scenario['needs'][number], boolean>> = {
    ...Object.fromEntries([...kinds, ...(plan.badDisk ?? [])].map((name) => [name, true])),
    remove: kinds.some(isRemoval),
    crash: has('kill', 'power'),
    suspend: has('pause', 'partition'),
    isolate: has('partition'),
    sites: triedSites !== undefined,
  };
  return [...first, ...random].filter(isScenarioName).some((name) => {
    const { needs, minNodes }: Scenario = scenarios[name];
    return plan.nodes.length >= minNodes && needs.every((need) => met[need] === true);
  });
}
