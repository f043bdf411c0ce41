/** Builds `test.json`: a run's plan in the fields that reports and other programs read, plus its host and time. */

import { isModelFree } from '../../definitions/operations/promises.ts';
import { cpus } from 'node:os';
import type { SystemFace } from '../../definitions/protocol.ts';
import { traitsOf } from '../../sim/engine/draw-knobs.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { packageVersion } from '../../core/package.ts';
import { runFile } from '../../store/layout.ts';
import { drawnPart, extensionsOf, machinesOf, type RunPlan } from '../../store/plan.ts';
import type { TestRecord, World } from '../../store/run.ts';
import { runKindOf } from '../plan/run-kind.ts';
import type { AboutPlan } from '../plan/test-plan.ts';
import { promisedBy } from '../resolve/requirements.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { extensionOptions } from '../resolve/modules.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import { isUsersWorkload } from '../../workloads/declared.ts';

export function recordOf(
  plan: RunPlan,
  underTest: SystemUnderTest,
  run: { readonly runId: string; readonly startedAt: Date; readonly directory: string },
  { omittedFaults: _omittedFaults, ...about }: AboutPlan,
): TestRecord {
  const { cluster = 'sim', modules, failFast, consistency } = plan;
  const { rate = 0, mix = {}, schedule = [] } = drawnPart(plan);
  const faults = faultsOf(plan);
  const kinds = underTest.faults.filter(({ name }) => faults.includes(name));
  const { faultModules = {} } = underTest;
  const { pack: _, ...stored } = plan;
  return {
    version: 1,
    clew: packageVersion(),
    runId: run.runId,
    startedAt: run.startedAt.toISOString(),
    system: plan.system,
    ...omitUndefined({ modules }),
    mutant: plan.mutant,
    workload: plan.workload,
    ...ownWorkloadOf(underTest),
    cluster,
    clusterReason: 'as the plan says',
    nodes: machinesOf(plan),
    concurrency: plan.concurrency,
    rate,
    ...(Object.keys(mix).length === 0 ? {} : { mix }),
    timeLimitS: timeLimitOf(plan),
    seed: plan.seed,
    ...(cluster === 'sim' ? { world: worldOf(plan) } : {}),
    faults,
    faultIntervalS: 0,
    schedule,
    settings: plan.settings,
    colours: Object.fromEntries(kinds.map(({ name, colour }) => [name, colour])),
    descriptions: Object.fromEntries(kinds.map(({ name, description }) => [name, description])),
    ...(Object.keys(faultModules).length === 0 ? {} : { faultModules }),
    ...idiomOf(underTest.system),
    ...(failFast === true ? { failFast } : {}),
    ...omitUndefined({ consistency }),
    ...promiseOf(plan, underTest),
    ...invariantsOf(underTest),
    plan: stored,
    command: `${clewCommand()} replay ${quote(runFile(run.directory, 'schedule'))}${extensionOptions(extensionsOf(plan))}`,
    host: { node: process.version, platform: `${process.platform} ${process.arch}`, cpus: cpus().length },
    ...about,
  };
}

/** What reports need of a user's workload, since they load no module. */
function ownWorkloadOf({ workload }: SystemUnderTest): Pick<TestRecord, 'ownWorkload'> {
  if (!isUsersWorkload(workload)) return {};
  const { updates, conditionalUpdates = [], declaredOperations, extended } = workload;
  const isDeclared = (updates ?? declaredOperations) !== undefined;
  return {
    ownWorkload: omitUndefined({
      updates: isDeclared ? [...(updates ?? []), ...conditionalUpdates] : undefined,
      extends: extended,
    }),
  };
}

/** The system's terms and legends for displaying its trace. */
function idiomOf({ idiom: { legend, term, holdings, activities, blocks, dependencies } = {} }: SystemFace) {
  const held =
    holdings === undefined
      ? undefined
      : { place: holdings.place, legend: holdings.legend, ...omitUndefined({ labels: holdings.labels }) };
  return omitUndefined({ legend, term, holdings: held, activities, blocks, dependencies });
}

/** The requested fault kinds, or those in the plan if none were requested. */
function faultsOf({ course }: RunPlan): readonly string[] {
  if (course.kind === 'drawn' && course.asked !== undefined) return course.asked;
  if (course.kind === 'steps')
    return course.steps.some(({ what, disk }) => what === 'crash' || disk === 'lost') ? ['kill'] : [];
  const all: readonly { readonly kind: string }[] = course.kind === 'drawn' ? course.schedule : course.faults;
  return [...new Set(all.map(({ kind }) => kind))];
}

/** The plan's time limit; without one, the start of the liveness phase or the time of the last operation. */
function timeLimitOf({ course, progress }: RunPlan): number {
  const kind = runKindOf({ course });
  if (kind.name === 'test') return kind.timeLimitS;
  const lastMs = course.kind === 'listed' ? course.operations.reduce((last, { atMs }) => Math.max(last, atMs), 0) : 0;
  return Math.ceil((progress?.fromMs ?? lastMs) / 1000);
}

/** Shrinking removes the traits that a failure does not need, which may leave a plain world. */
function worldOf({ simulator }: RunPlan): World {
  const traits = traitsOf(simulator);
  return { kind: traits.length === 0 ? 'plain' : 'drawn', traits };
}

function promiseOf({ settings }: RunPlan, { system, workload }: SystemUnderTest): Pick<TestRecord, 'promise'> {
  if (system.systemKind === 'protocol') return {};
  const { promise: words = null, paper: source = null, promises } = system;
  if (workload.name === testsWorkload) return { promise: { model: 'its tests', words, source } };
  if (workload.ignoresConsistency === true)
    return { promise: { model: `the checks of ${workload.name}`, words, source } };
  const model =
    promises === undefined
      ? promisedBy(system, workload, settings).join(', ') || 'linearizable'
      : (promises.promise as unknown) === undefined
        ? isModelFree(promises)
          ? 'its own responses, one call at a time'
          : 'the statements of its definition'
        : `its class, ${promises.holds ?? 'one at a time'}`;
  return { promise: { model, words, source } };
}

/** The invariants by which the run is judged. */
function invariantsOf({ system }: SystemUnderTest): Pick<TestRecord, 'rules'> {
  const { promise = null, invariants } = system;
  if (invariants.length === 0) return {};
  const losses = invariants.flatMap(({ name, otherwise }) => (otherwise === undefined ? [] : [[name, otherwise]]));
  return {
    rules: {
      clients: promise,
      promises: Object.fromEntries(invariants.map((each) => [each.name, each.promise])),
      otherwise: Object.fromEntries(losses) as Readonly<Record<string, string>>,
    },
  };
}
