/** Loads and validates the systems, workloads and faults that users name, by bundled name or by module path. */

import { existsSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { FaultKind } from '../../../nemesis/fault.ts';
import { restrictedTo } from '../../../nemesis/selection/restrict.ts';
import { bundledFault, faultKindsOf, sparing, survivedFaults, type FaultBearer } from '../../../nemesis/index.ts';
import { membershipRequests } from '../../../nemesis/faults/membership.ts';
import { SettingError } from '../../../systems/parts/settings.ts';
import type { Mutant, Settings, System, SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem, runsGo, settingsHere, watchSettingsOf, type ServerSystem } from '../../definitions/server.ts';
import { normalize, type Definition } from '../../definitions/definition.ts';
import { podFaults } from '../../../nemesis/faults/pods.ts';
import type { PodSelection } from '../../cluster/kubernetes/selection.ts';
import { onPods } from './kubernetes.ts';
import type { NamedHosts } from '../../cluster/ssh/hosts.ts';
import { unknownName, UsageError, nearestName } from '../../core/errors.ts';
import { unknownSynonym } from '../../core/synonyms.ts';
import { onceEach } from '../../core/memoize.ts';
import { isObject } from '../../core/json.ts';
import { modulePath } from '../../core/package.ts';
import type { RequestedCampaign } from '../../store/campaign.ts';
import { scheduledFaults, extensionsOf, type RunPlan } from '../../store/plan.ts';
import { listedWorkloads, workloadOf, workloads } from '../../workloads/index.ts';
import { isWorkloadDefinition } from '../../workloads/definition.ts';
import type { Workload } from '../../workloads/workload.ts';
import { exportOf, moduleAt } from './export-of.ts';
import { checkFault, checkWorkload, loadOwnParts, ownPartsOf, withOwnParts, type OwnParts } from './own-parts.ts';
import { withScriptedKinds } from '../../../nemesis/scripts/bind.ts';
import { isModulePath } from './modules.ts';
import { isComposeFile } from '../../definitions/test-suite.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { settingsWatcher } from '../../core/inputs/setting-reads.ts';
import { withDefaultSettings } from '../../definitions/settings.ts';

/** Each run loads its modules, and what runs share is kept by the identity of their exports. */
const checkedExports = new WeakMap<object, unknown>();

/** The export as `check` returns it. Throws a UsageError if it is missing or wrong. */
async function checkedExport<Value>(
  path: string,
  name: 'system' | 'workload',
  check: (module: string, value: unknown) => Value,
): Promise<{ readonly module: string; readonly value: Value }> {
  const { module, value } = await exportOf(path, name);
  // A definition of a workload may depend on the system.
  if (!isObject(value) || isWorkloadDefinition(value)) return { module, value: check(module, value) };
  return { module, value: checkedExports.getOrInsertComputed(value, () => check(module, value)) as Value };
}

/** A system, and the path of the module that exports it. */
export interface LoadedSystem<Kind extends SystemFace = System & Definition> {
  readonly system: Kind;
  readonly module: string;
}

/** Each run loads its system, and what runs share, such as migrations, is kept by the identity of that object. */
const normalizedServers = onceEach((system: ServerSystem) => normalize(system));

const loadedParts = new WeakMap<object, Promise<OwnParts | null>>();

/** A bundled protocol or server by name, or one from a module of the user's. */
export async function loadAnySystem(argument: string): Promise<LoadedSystem<Definition>> {
  const loaded = await findSystem(argument);
  if (loaded.system.systemKind === 'servers') watchSettingsOf(loaded.system, settingsWatcher(loaded.system.name));
  return loaded;
}

async function findSystem(argument: string): Promise<LoadedSystem<Definition>> {
  if (isComposeFile(argument)) {
    const module = await moduleAt(argument, 'compose');
    const { definitionOfFile } = await import('../../cluster/servers/compose/definition.ts');
    return { module, system: await definitionOfFile(module) };
  }
  if (isModulePath(argument)) {
    // It loads the servers for `needs`, which a bundled system can do without.
    const { checkDefinition } = await import('./definition.ts');
    const { module, value: system } = await checkedExport(argument, 'system', checkDefinition);
    const parts = await loadedParts.getOrInsertComputed(system, () => loadOwnParts(normalize(system), module));
    const complete = async (loaded: Definition) => ({
      module,
      system: await withRequestedWorkloads(withOwnParts(loaded, parts)),
    });
    if (!isServerSystem(system)) return complete(normalize(system));
    if (system.compose === undefined) return complete(normalizedServers(system));
    const { withProject } = await import('../../cluster/servers/compose/definition.ts');
    return complete(await withProject(system, system.compose, module));
  }
  const module = protocolModule(argument);
  if (module !== null) {
    const { system } = (await import(pathToFileURL(module).href)) as { readonly system: System };
    // Some file systems ignore case.
    if (system.name === argument) return { system: normalize(system), module };
  }
  const { servers, systems } = await import('../../../systems/index.ts');
  const bundled = named('system', argument, [...systems, ...servers]);
  // The check also lets Clew see which settings its callbacks read.
  const options = { subject: bundled.name, watchSettings: settingsWatcher(bundled.name) };
  const system = normalize(isServerSystem(bundled) ? checkInput('ServerSystem', bundled, options) : bundled);
  return { system, module: modulePath(import.meta.url, `../../../systems/servers/${system.name}`) };
}

/**
 * A user lists the workloads that are to be tested. A bundled system lists all that it can serve, and so does a definition
 * that has inherited that list. So only a user's own list also asks for the workloads that run on request.
 */
async function withRequestedWorkloads(system: Definition): Promise<Definition> {
  const listed = system.workloads.length > 1 ? listedWorkloads(system) : [];
  const onRequest = listed.filter((workload) => workload.onRequest === true);
  if (onRequest.length === 0 || onRequest.length === listed.length) return system;
  const { servers, systems } = await import('../../../systems/index.ts');
  const isInherited = [...systems, ...servers].some((bundled) => bundled.workloads === system.workloads);
  return isInherited ? system : Object.assign(system, { requestsAllWorkloads: true } as const);
}

const protocolModules = new Map<string, string | null>();

/** The module of a bundled protocol, found by its folder: the index of all systems would load hundreds of files. */
function protocolModule(name: string): string | null {
  const known = protocolModules.get(name);
  if (known !== undefined) return known;
  const chapters = /^[a-z0-9-]+$/.test(name)
    ? readdirSync(dirname(modulePath(import.meta.url, '../../../systems/index')))
    : [];
  const modules = chapters.map((chapter) => modulePath(import.meta.url, `../../../systems/${chapter}/${name}/system`));
  const module = modules.find((one) => existsSync(one)) ?? null;
  protocolModules.set(name, module);
  return module;
}

/** Like `loadAnySystem`, for features that need a protocol. Throws a UsageError for a server. */
export async function loadSystem(argument: string): Promise<LoadedSystem> {
  const { system, module } = await loadAnySystem(argument);
  if (system.systemKind === 'protocol') return { system, module };
  throw new UsageError(`${system.name} runs servers, but only protocols are supported here`);
}

/** Loads a system for simulation, with `settings` applied. It builds no program. Throws a UsageError for a server that can't be simulated. */
export async function loadSimulated(argument: string, settings: Settings = {}) {
  const { system, module } = await loadAnySystem(argument);
  if (system.systemKind === 'servers') {
    const { checkPlatform, loadNeeds, scriptsOf, whyNotSimulated } = await import('../../sim/programs/index.ts');
    checkPlatform();
    const why = whyNotSimulated(system, module, settings);
    if (why !== null)
      throw new UsageError(`${system.name} can't be simulated: ${why}; the command test starts real processes`);
    const scripts = scriptsOf(system, module, settings);
    if (scripts.length > 0 && !scripts.some(existsSync))
      throw new UsageError(
        `${system.name} runs ${scripts[0] ?? ''}, and there is no such file: see "run" in ${module}`,
      );
    await loadNeeds(system, settingsHere(system, settings));
  }
  return { system: systemUnder(system, settings), module };
}

/** The absolute path of a system's module, which need not load. */
export async function systemModule(argument: string): Promise<string> {
  return isModulePath(argument) ? moduleAt(argument, 'system') : (await loadAnySystem(argument)).module;
}

/** Refuses a bundled workload that relies on requests or timing which only protocols have. */
function forServer(workload: Workload, system: ServerSystem): Workload {
  const suitsServers = ({ needs }: Workload): boolean => needs !== undefined;
  if (suitsServers(workload) || !workloads.includes(workload)) return workload;
  const possible = workloads.filter(suitsServers).map(({ name }) => name);
  throw new UsageError(
    `the workload ${workload.name} is for protocols, and ${system.name} runs servers: choose one of ${possible.join(', ')}`,
  );
}

/** Loads a bundled workload, which `system` must support, or a user's module, which is assumed to fit. */
export async function loadWorkload(argument: string, system: SystemFace): Promise<Workload> {
  if (isModulePath(argument))
    return (await checkedExport(argument, 'workload', (module, value) => checkWorkload(value, system, module, module)))
      .value;
  if (system.workloads.includes(argument)) {
    const served = workloadOf(system, argument);
    if (served !== undefined) return isServerSystem(system) ? forServer(served, system) : served;
    const near = nearestName(
      argument,
      workloads.map(({ name }) => name),
    );
    const typo = near === undefined ? '' : `; or did you mean "${near}"?`;
    throw new UsageError(
      `the workload ${argument} of ${system.name} does not come with Clew: name its module, as in --workload ./${argument}.ts${typo}`,
    );
  }
  named('workload', argument, [...workloads, ...(ownPartsOf(system).ownWorkloads ?? [])]);
  throw new UsageError(`${system.name} has no workload ${argument} (it has: ${system.workloads.join(', ')})`);
}

function named<T extends { readonly name: string }>(what: string, name: string, known: readonly T[]): T {
  const names = known.map((one) => one.name);
  const found = known[names.indexOf(name)];
  if (found === undefined) throw what === 'system' ? unknownSynonym(what, name, names) : unknownName(what, name, names);
  return found;
}

type Naming = Pick<RequestedCampaign, 'system' | 'mutant' | 'workload'> & Partial<Pick<RequestedCampaign, 'settings'>>;

/**
 * Loads the system with its settings applied, the mutant, and the workload. The default workload is the mutant's, or
 * the system's first.
 */
export async function loadSystemAndWorkload(options: Naming & { readonly hints?: boolean }) {
  const { system: loaded, module } = await loadAnySystem(options.system);
  const system = systemUnder(loaded, options.settings ?? {});
  const planted = options.mutant === null ? null : named(`mutant of ${system.name}`, options.mutant, system.mutants);
  if (planted === null && options.hints === false) throw new UsageError('--no-hints has no effect without --mutant');
  const mutant = planted !== null && options.hints === false ? withoutHints(planted) : planted;
  const workloadArgument = options.workload ?? mutant?.workload ?? system.workloads[0];
  if (workloadArgument === undefined)
    throw new UsageError(`${system.name} names no workload: choose one by --workload`);
  return { system, module, mutant, workload: await loadWorkload(workloadArgument, system), workloadArgument };
}

function withoutHints(mutant: Mutant): Mutant {
  const { workload: _workload, world: _world, variations: _variations, ...rest } = mutant;
  return { ...rest, faults: [] };
}

/** The settings that a definition lists, or that Clew itself reads. */
export const declaredSettings = (system: Definition, workload?: Workload): readonly string[] => [
  ...[workload, ...(ownPartsOf(system).ownWorkloads ?? [])].flatMap((one) => one?.settingNames ?? []),
  ...(system.settingNames ?? []),
  ...Object.keys(system.variations),
  ...(system.mayLose === undefined ? [] : ['mayLose']),
];

/** Throws a UsageError for a setting that the definition does not list. Stored plans may have such settings, and are not checked. */
export function checkSettingNames(system: Definition, settings: Settings = {}, workload?: Workload): void {
  // This checks the values of the workload's own settings.
  if (workload?.settingNames !== undefined) workload.checkers(0, undefined, settings);
  if (system.settingNames === undefined) return;
  // A needed server is chosen by a setting of its name, such as `postgres`.
  const known = [...declaredSettings(system, workload), ...Object.keys(settingsHere(system, {}))];
  const unknown = Object.keys(settings).find((name) => !known.includes(name));
  if (unknown !== undefined) throw unknownName('setting', unknown, known);
}

/** Applies `settings` to the system. Throws a UsageError for an invalid setting. */
export function systemUnder(system: Definition, settings: Settings): Definition {
  if (system.systemKind === 'servers') {
    const isGo = runsGo(system, settings);
    if (isGo !== (system.runsGo ?? runsGo(system)))
      return systemUnder(Object.assign(normalize(system), { runsGo: isGo }), settings);
  }
  // Makes the lost updates of a server violations, so that a campaign finds and shrinks them.
  if (system.mayLose === true && withDefaultSettings(system, settings)['mayLose'] === false)
    return { ...system, mayLose: false };
  try {
    return system.systemKind === 'protocol' && system.under !== undefined
      ? withOwnParts(normalize(system.under(settingsWatcher(system.name)(settings))), ownPartsOf(system))
      : system;
  } catch (thrown) {
    throw thrown instanceof SettingError ? new UsageError(thrown.message) : thrown;
  }
}

type Bearer = SystemFace & FaultBearer;

/** Loads a bundled fault, adapted to the system, or a user's module. `kill:redis` targets one host, and `kill:all` has one shape. */
async function loadFault(argument: string, system: Bearer): Promise<FaultKind> {
  const [name = '', ...targets] = isModulePath(argument) ? [argument] : argument.split(':');
  if (targets.length > 0) return restrictedTo(await loadFault(name, system), targets, system);
  const others = ['all', 'none'];
  const bundled = faultKindsOf(system);
  if (podFaults.some((kind) => kind.name === argument) && bundled.every((kind) => kind.name !== argument))
    throw new UsageError(`the fault ${argument} needs --cluster kubernetes`);
  if (argument === 'byzantine' && system.traitors === undefined) {
    throw new UsageError(
      `${system.name} defines no Byzantine behaviours ("traitors"), which the fault byzantine needs: it is for systems such as pbft`,
    );
  }
  if (argument === 'membership' && membershipRequests(system) === undefined) {
    throw new UsageError(
      isServerSystem(system)
        ? `the fault membership needs "join" and "leave" in the definition of ${system.name}: how to add a node to its cluster, and how to remove one`
        : `the members of ${system.name} can't change, so it does not support the fault membership, which is for systems such as raft`,
    );
  }
  if (argument === 'damage' && (system.damage ?? system.badDisk) === undefined) {
    throw new UsageError(
      isServerSystem(system)
        ? `the fault damage needs to know what ${system.name} survives: add "badDisk: { survives: ['corruption'] }" to its definition`
        : 'the fault damage is for the files of servers; the fault disk damages the records of a protocol',
    );
  }
  if (argument === 'upgrade' && !bundled.some(({ name }) => name === argument))
    throw new UsageError(
      `the fault upgrade needs "upgrade" in the definition of a server, and ${system.name} has none`,
    );
  if (argument === 'stall' && !bundled.some(({ name }) => name === argument))
    throw new UsageError(`the fault stall is for programs that start with "go run", and ${system.name} has none`);
  if (!isModulePath(argument)) return bundledFault(argument, bundled, others);
  const { module, value } = await exportOf(argument, 'fault');
  return sparing(checkFault(value, system, module), system);
}

/** The chosen faults, and the module path of each that is not bundled. */
export interface ChosenFaults {
  readonly kinds: readonly FaultKind[];
  readonly modules: Readonly<Record<string, string>>;
}

/** Loads faults by their names and paths. `['all']`: every fault that the system survives, with this workload. `['none']`: none. */
export async function chooseFaults(
  requested: readonly string[],
  system: Bearer,
  workload?: Workload,
): Promise<ChosenFaults> {
  if (requested.length === 1 && requested[0] === 'all') return { kinds: survivedFaults(system, workload), modules: {} };
  if (requested.length === 1 && requested[0] === 'none') return { kinds: [], modules: {} };
  const loaded = await Promise.all(
    [...new Set(requested)].map(async (argument) => ({ argument, kind: await loadFault(argument, system) })),
  );
  const twice = loaded.find(({ kind }, i) => loaded.findIndex((other) => other.kind.name === kind.name) < i);
  if (twice !== undefined) throw new UsageError(`two of the faults have the name ${twice.kind.name}`);
  const byPath = loaded.filter(({ argument }) => isModulePath(argument));
  return {
    kinds: loaded.map(({ kind }) => kind),
    modules: Object.fromEntries(byPath.map(({ argument, kind }) => [kind.name, argument])),
  };
}

/** The system under test, workload and faults of a plan, loaded. */
export interface SystemUnderTest {
  readonly system: Definition;
  /** The module from which nodes load the system. Simulated protocols do not need it. */
  readonly module?: string;
  readonly workload: Workload;
  /** All fault kinds that the plan's schedule may have. */
  readonly faults: readonly FaultKind[];
  /** The module path of each fault that is not bundled. */
  readonly faultModules?: Readonly<Record<string, string>>;
  /** The hosts of a cluster on other machines. They are no part of the plan, which may come from anybody. */
  readonly hosts?: NamedHosts | undefined;
  /** @internal The same for the pods of the cluster `kubernetes`. */
  readonly pods?: PodSelection | undefined;
}

/** A UsageError where there is no such system, mutant, workload or fault. */
export async function systemUnderTestOf(plan: RunPlan) {
  const { system: defined, module, workload } = await loadSystemAndWorkload(plan);
  const system = plan.cluster === 'kubernetes' ? onPods(defined, true) : defined;
  // Faults for a single host are loaded only for the runs that schedule them.
  const scheduled = scheduledFaults(plan).map(({ kind }) => kind);
  const atHosts = scheduled.filter((kind) => kind.includes(':'));
  const { kinds, modules } = await chooseFaults([...extensionsOf(plan).faults, ...atHosts], system);
  return withPlannedInvariants(plan, {
    system,
    module,
    workload,
    faults: withScriptedKinds([...faultKindsOf(system), ...kinds]),
    faultModules: modules,
  } satisfies SystemUnderTest);
}

/** Removes the system's invariants if the plan turns them off. */
export const withPlannedInvariants = <Loaded extends SystemUnderTest>(
  { without }: Pick<RunPlan, 'without'>,
  underTest: Loaded,
): Loaded =>
  without?.includes('invariants') !== true
    ? underTest
    : { ...underTest, system: { ...underTest.system, invariants: [] } };
