/** Plans `clew test-all`: a test for each combination of workloads, faults and settings. */

import type { Json, Settings } from '../definitions/protocol.ts';
import { UsageError } from '../core/errors.ts';
import type { Combination } from '../store/test-all.ts';
import { loadAnySystem } from './resolve/extensions.ts';
import { scriptsOfSystem } from './resolve/scripts.ts';
import { prepareTest, type PreparedTest } from './run-test.ts';
import { settingArg } from '../core/shell.ts';
import { randomSeed, type TestOptions } from './resolve/test-options.ts';
import { drawnPart } from '../store/plan.ts';

export interface TestAllOptions extends Omit<TestOptions, 'workload' | 'faults' | 'settings'> {
  /** The default is all that the system serves. */
  readonly workloads?: readonly string[];
  /** The faults of each test. `['each']` stands for one test for each fault of `all`. The default is that of `test`. */
  readonly faultSets?: readonly (readonly string[])[];
  /** The values that each setting takes. */
  readonly settings?: Readonly<Record<string, readonly Json[]>>;
}

export interface PlannedTest {
  readonly combination: Combination;
  readonly test: PreparedTest;
}

const combinationsMax = 1000;

const unique = <Item>(items: readonly Item[]): readonly Item[] => [
  ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
];

const product = (values: NonNullable<TestAllOptions['settings']>): readonly Settings[] =>
  Object.entries(values).reduce<readonly Settings[]>(
    (all, [name, some]) => all.flatMap((settings) => unique(some).map((value) => ({ ...settings, [name]: value }))),
    [{}],
  );

/** Replaces `each` with the faults of `all` that this cluster can inject. */
async function faultSetsOf(
  test: TestOptions,
  requested: TestAllOptions['faultSets'],
): Promise<readonly (readonly string[] | null)[]> {
  if (requested === undefined) return [null];
  const isEach = (faults: readonly string[]): boolean => faults.includes('each');
  if (requested.some((faults) => isEach(faults) && faults.length > 1))
    throw new UsageError('--faults: "each" stands alone');
  if (!requested.some(isEach)) return unique(requested);
  const { course } = (await prepareTest({ ...test, faults: ['all'] })).next(0).plan;
  const scripts = scriptsOfSystem((await loadAnySystem(test.system)).system);
  const each = [...(drawnPart({ course }).asked ?? []), ...scripts].map((name) => [name]);
  if (each.length === 0)
    throw new UsageError(`--faults each: this cluster can inject no fault that ${test.system} survives`);
  return unique(requested.flatMap((faults) => (isEach(faults) ? each : [faults])));
}

/** Plans every test before the first one starts, so that a mistake in the last does not show hours later. */
export async function planAll({
  workloads: named,
  faultSets,
  settings = {},
  ...common
}: TestAllOptions): Promise<readonly PlannedTest[]> {
  const workloads = unique(named ?? (await loadAnySystem(common.system)).system.workloads);
  const size = Object.values(settings).reduce(
    (all, { length }) => all * length,
    workloads.length * (faultSets?.length ?? 1),
  );
  if (size > combinationsMax)
    throw new UsageError(`these are ${size} combinations, and the limit is ${combinationsMax}`);
  const seed = common.seed ?? randomSeed();
  const planned: PlannedTest[] = [];
  for (const workload of workloads) {
    for (const chosen of product(settings)) {
      const varied = Object.fromEntries(
        Object.entries(chosen).filter(([name]) => unique(settings[name] ?? []).length > 1),
      );
      const options = { ...common, seed, workload, settings: chosen };
      try {
        for (const faults of await faultSetsOf(options, faultSets)) {
          const test = await prepareTest(faults === null ? options : { ...options, faults });
          const byDefault = common.mutant === undefined ? undefined : drawnPart(test.next(0).plan).asked;
          planned.push({
            combination: { workload, faults: (faults ?? byDefault ?? ['all']).join(',') || 'none', settings: varied },
            test,
          });
        }
      } catch (thrown) {
        if (!(thrown instanceof UsageError)) throw thrown;
        throw new UsageError(`${[workload, ...Object.entries(varied).map(settingArg)].join(', ')}: ${thrown.message}`, {
          cause: thrown,
        });
      }
    }
  }
  return planned;
}
