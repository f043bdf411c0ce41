import type { NodeEvent } from '../../src/cluster/cluster.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import { selectCluster } from '../../src/runner/resolve/select-cluster.ts';
import { capabilitiesOn } from '../../src/runner/build/create-cluster.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { planTest } from '../../src/runner/plan/test-plan.ts';
import { buildPrograms } from '../../src/runner/build/programs.ts';

type Outcome = Awaited<ReturnType<typeof simulate>>;

/**
 * What comes of the runs that `clew test --cluster sim` would do, seed by seed. Nothing is written: the trace and the report of a run
 * take as long as the run itself.
 */
export async function simulated(
  requested: TestOptions,
  onEvent: (event: NodeEvent) => void = () => undefined,
): Promise<readonly (Outcome & { readonly seed: number })[]> {
  const options = await resolveOptions({ ...requested, cluster: 'sim' });
  const selection = await selectCluster(options.cluster);
  await buildPrograms(options, 'sim', requested.settings);
  const machines = await capabilitiesOn({ ...options.plan, cluster: 'sim' }, options, options.faults);
  const outcomes: (Outcome & { readonly seed: number })[] = [];
  for (let i = 0; i < options.runs; i++) {
    const { plan, underTest } = planTest(options, selection, machines, options.plan.seed + i);
    outcomes.push({ ...(await simulate(plan, underTest, { onEvent })), seed: plan.seed });
  }
  return outcomes;
}
