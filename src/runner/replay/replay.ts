/** Repeats a run: exactly in the simulator, and with the same seed and faults on real clusters. */

import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { Settings } from '../../definitions/protocol.ts';
import { machinesWithoutClients } from '../../definitions/server.ts';
import type { NamedHosts } from '../../cluster/ssh/hosts.ts';
import { simulatorDefaults } from '../../sim/engine/knobs.ts';
import { checkLike } from '../../core/checks.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import { hasPlainFile, runFile } from '../../store/layout.ts';
import { withDrawnFields, drawnPart, extensionsOf, machinesOf, type RunPlan } from '../../store/plan.ts';
import { planFrom, readPlan } from '../../store/read-plan.ts';
import { arrayOf } from '../../history/compact-history.ts';
import { readCompactRun, readRun, type CompactRun, type RunData } from '../../store/read.ts';
import { requirementsOf } from '../resolve/requirements.ts';
import { systemUnderTestOf } from '../resolve/extensions.ts';
import { requireInjectable } from '../resolve/fault-selection.ts';
import { isPack } from '../pack/name.ts';
import { changedSettings, describeChanges, settingOptions, withChangedSettings } from './changed-settings.ts';
import { withRecordedListings } from './recorded-listings.ts';
import { compareReplay } from './replay-outcome.ts';
import { trustedExtensions, type NamedExtensions } from '../resolve/modules.ts';
import { refuseChosenCommands } from '../build/native-programs.ts';
import { namedPods, resolvePods, withDeletion } from '../resolve/kubernetes.ts';
import type { NamedPods } from '../../cluster/kubernetes/named-pods.ts';
import { namedHosts } from '../resolve/remote-clusters.ts';
import type { RunObserver } from '../execute/run-events.ts';
import { runAll, type RunResult } from '../run-test.ts';
import { clusterFor, selectCluster } from '../resolve/select-cluster.ts';
import { buildPrograms } from '../build/programs.ts';
import { capabilitiesOn } from '../build/create-cluster.ts';
import { defaults } from '../resolve/test-options.ts';
import type { PlannedRun } from '../plan/test-plan.ts';
import { namedFailure, failuresIn } from '../../store/failures.ts';
import { withFaultModules } from '../../store/proposed-plan.ts';

/** How a stored run is opened. Its modules replace those that the run names. */
export interface OpenOptions extends NamedExtensions {
  /** Allows the code in a pack to run. With `system`, a pack gives only its schedule, and needs no consent. */
  readonly trust?: boolean;
  /** Programs list the project's folders as they are now, and not as the run has recorded them. */
  readonly currentFiles?: boolean;
}

export interface OpenedRun {
  readonly plan: RunPlan;
  /** The folder with the results of the run; null for a schedule without one. */
  readonly directory: string | null;
  /** What the user should know before the plan runs. */
  readonly notes: readonly string[];
}

/** The options of `replay`. Only `run` is required. */
export interface ReplayOptions extends Partial<NamedHosts>, Partial<NamedPods> {
  /** The directory of the run, or its pack. */
  readonly run: string;
  /** Modules to use in place of those that the run names. */
  readonly named?: OpenOptions;
  /** They replace the stored settings of the same names, so the replay is no longer exact. Flag: `--set`. */
  readonly settings?: Settings;
  /** How often; the default is once. */
  readonly runs?: number;
  readonly failFast?: boolean;
  readonly storeDirectory?: string;
}

/** The result of `replay`, with the stored run that it has repeated. */
export interface ReplayResult extends RunResult {
  readonly original: RunData;
}

/** Repeats the run in a directory. Throws a UsageError if there is no run, or if it names a module that may not be loaded. */
export async function replay(
  options: ReplayOptions,
  observer: RunObserver,
  signal: AbortSignal,
): Promise<ReplayResult> {
  const read = isPack(options.run) ? null : await readRun(options.run);
  const replayed = await replayPlan(options, observer, signal, read);
  const { plan: _plan, outcome: _outcome, changed: _changed, original, ...result } = replayed;
  const run = original as RunData | CompactRun;
  return { ...result, original: { ...run, history: arrayOf(run.history) } };
}

/** Like `replay`, but `run` may also be a bare schedule file. */
export async function replayPlan(
  {
    run,
    named = {},
    settings = {},
    runs: total = 1,
    failFast = false,
    storeDirectory = defaults.storeDirectory,
    ...remote
  }: ReplayOptions,
  observer: RunObserver,
  signal: AbortSignal,
  read: RunData | null = null,
) {
  const opened = await openRun(run, named, signal);
  const original = read ?? (opened.directory === null ? null : await readCompactRun(opened.directory));
  const changed = changedSettings(opened.plan, settings);
  const plan = toItsEnd(await withSettings(opened.plan, changed, run));
  const changes = Object.keys(changed).length === 0 ? null : describeChanges(opened.plan, changed);
  const notes = [...opened.notes];
  if (changes !== null) notes.push(`this is not an exact replay: it has ${changes}`);
  else if (Object.keys(settings).length > 0) notes.push('--set changes nothing: the stored run has these values');
  for (const text of notes) observer.onEvent({ kind: 'message', level: 'info', text });
  const { description, hosts, pods } = await placeOf(plan, remote);
  const loaded = await systemUnderTestOf(plan);
  const source = original === null ? 'as in the schedule' : `as in ${isPack(run) ? run : original.directory}`;
  const clusterReason = description === undefined ? source : `${source}; ${description}`;
  const { kind } = await selectCluster({ kind: plan.cluster ?? 'sim', reason: clusterReason });
  observer.onEvent({ kind: 'phase', phase: 'cluster', detail: `${kind} (${clusterReason})` });
  const { asked: requested = [] } = drawnPart(plan);
  const faults = loaded.faults.filter(({ name }) => requested.includes(name));
  const underTest = { ...loaded, hosts, pods: pods && withDeletion(pods, loaded.system, faults) };
  const machines = await capabilitiesOn(plan, underTest, faults);
  requireInjectable(faults, { kind, machines: machinesOf(plan), capabilities: machines });
  const about = { clusterReason, ...(plan.pack && aboutPack(run, changed)) };
  const next = (): PlannedRun => ({ plan, underTest, about });
  const result = await runAll(next, { total, store: resolve(storeDirectory), failFast }, observer, signal);
  /** The failure recorded with the plan, if any. */
  const found = omitUndefined({ found: plan.found });
  const outcome = await compareReplay(original, plan, result.runs, changes);
  return { ...result, ...found, original, plan, changed, outcome };
}

/** The hosts or the pods that the user has named for the plan's cluster. */
async function placeOf(plan: RunPlan, remote: Partial<NamedHosts & NamedPods>) {
  const { cluster = 'sim', nodes } = plan;
  const hosts = namedHosts(cluster, remote);
  const named = namedPods(cluster, remote);
  if (named === undefined) return { hosts, description: undefined };
  const { pods, description } = await resolvePods(named);
  const { length } = pods.servers.pods;
  if (length !== nodes.length)
    throw new UsageError(`the run had ${nodes.length} nodes, and the selector matches ${length}`);
  return { pods, description };
}

/** The opened plan with the user's settings. Throws a UsageError if it can't run with them. */
export async function withSettings(opened: RunPlan, settings: Settings, path: string): Promise<RunPlan> {
  if (Object.keys(settings).length === 0) return opened;
  const plan = await withChangedSettings(opened, settings);
  await checkPlan(plan, path);
  return plan;
}

/** The unpacked files are removed when this process ends, so later commands need the pack. */
export const aboutPack = (pack: string, settings: Settings = {}) => ({
  pack,
  command: `${clewCommand()} replay ${quote(pack)} --trust${settingOptions(settings)}`,
});

/** An interrupted run is replayed to its planned end. */
export function toItsEnd(plan: RunPlan): RunPlan {
  if (plan.course.kind !== 'drawn') return plan;
  const { lastCallMs: _, ...course } = plan.course;
  return { ...plan, course };
}

/**
 * Opens `path`: a run's directory, a schedule file or a pack. The plan is all that `clusterOf` and `executePlan` need,
 * in any thread. Throws a UsageError if the plan is missing or invalid, or names code that may not be loaded.
 */
export async function openRun(path: string, options: OpenOptions = {}, signal?: AbortSignal): Promise<OpenedRun> {
  if (!isPack(path)) return openStored(path, options);
  const { unpack } = await import('../pack/unpack.ts');
  const { directory, plan } = await unpack(path, options, signal);
  if (plan === null) return openStored(directory, options);
  await checkPlan(plan, path);
  return { plan, directory, notes: [] };
}

/** The plan of `openRun`. */
export const planAt = async (path: string, options: OpenOptions = {}): Promise<RunPlan> =>
  (await openRun(path, options)).plan;

async function openStored(path: string, named: OpenOptions): Promise<OpenedRun> {
  const { modules, ...read } = await storedPlan(path);
  const { system, workload, faults } = await trustedExtensions({ ...extensionsOf(read), modules }, path, named);
  const { course } = read;
  const plan: RunPlan = {
    ...read,
    system,
    workload: workload ?? read.workload,
    course: faults.length > 0 ? withFaultModules(course, faults) : course,
  };
  if (named.system === undefined) await refuseChosenCommands(plan, await systemUnderTestOf(plan), path);
  await checkPlan(plan, path);
  const folder = resolve(runFile(dirname(path), 'schedule')) === resolve(path) ? dirname(path) : path;
  const directory = existsSync(runFile(folder, 'test')) ? folder : null;
  return { ...(await withRecordedListings(plan, modules, named.currentFiles === true)), directory };
}

/** The plan as its file has it. The modules that it names are not yet known to be trusted. */
export async function storedPlan(path: string): Promise<RunPlan> {
  const found = await stat(path).catch(() => null);
  if (found?.isDirectory() !== true && (found !== null || path.endsWith('.json'))) {
    if (found?.isFile() === false) throw new UsageError(`cannot read ${path}: expected a plain file or a directory`);
    return readPlan(path);
  }
  const file = runFile(path, 'schedule');
  if (found !== null && (await hasPlainFile(path, file))) return readPlan(file);
  return planFrom(planWithOutcome(await readRun(path, { keepTrace: () => false })), path);
}

/**
 * Checks that everything the plan names exists, so that a run does not start only to break later. Throws a UsageError.
 */
export async function checkPlan(plan: RunPlan, path: string): Promise<void> {
  const { course, cluster = 'sim', nodes, needs = [] } = plan;
  const underTest = await systemUnderTestOf(plan);
  // A pack has its programs, built already.
  if (plan.pack === undefined) {
    await clusterFor(underTest, cluster, plan.settings);
    await buildPrograms(underTest, cluster, plan.settings);
  }
  const services = underTest.system.compose?.nodes ?? nodes;
  if (services.join() !== nodes.join()) throw new UsageError(`the nodes of ${plan.system} are ${services.join(', ')}`);
  const needed = machinesWithoutClients(underTest.system, plan.settings);
  if (needed.join() !== needs.join()) {
    throw new UsageError(
      `the servers that ${plan.system} needs have changed: it now needs ${needed.join(', ') || 'nothing'}, but the run was recorded with ${needs.join(', ') || 'nothing'}`,
    );
  }
  requirementsOf(plan, underTest, 0);
  checkLike(simulatorDefaults, plan.simulator, path, 'simulator');
  if (course.kind !== 'drawn') return;
  const known = underTest.faults.map(({ name }) => name);
  const unknown = [...course.schedule.map(({ kind }) => kind), ...(course.asked ?? [])].find(
    (kind) => !known.includes(kind),
  );
  if (unknown !== undefined) throw unknownName('fault', unknown, known);
}

/** For a run without `schedule.json`: adds its failure, and the time of an interrupt, as that file would have them. */
function planWithOutcome({ test: { plan }, results, history }: RunData): RunPlan {
  const [failure] = failuresIn(results?.checkers ?? {});
  const last = results?.checkers['interrupted'] && history.findLast(({ type }) => type === 'invoke');
  return {
    ...(last === undefined ? plan : withDrawnFields(plan, { lastCallMs: last.time / 1e6 })),
    ...(failure && { found: namedFailure(failure) }),
  };
}
