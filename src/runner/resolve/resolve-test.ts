/** Validates the options of a test and fills in defaults, so that every mistake is found before anything starts. */

import { testsWorkload } from '../../core/tests-workload.ts';
import { resolve } from 'node:path';
import type { FaultKind } from '../../../nemesis/fault.ts';
import { isModelFree } from '../../definitions/operations/promises.ts';
import type { Mutant } from '../../definitions/protocol.ts';
import { countOf, rolesOf } from '../../definitions/roles.ts';
import { machinesWithoutClients, nodeNames } from '../../definitions/server.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { NamedHosts } from '../../cluster/ssh/hosts.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { packageVersion } from '../../core/package.ts';
import { acceptedFor, parseAcceptances, type Acceptance } from '../../store/acceptance.ts';
import { planLimits } from '../../store/read-plan.ts';
import { ownWorkload } from '../../workloads/service/workload.ts';
import type { Workload } from '../../workloads/workload.ts';
import { checkModels } from './checkable-models.ts';
import { chooseFaults, checkSettingNames, loadSystemAndWorkload } from './extensions.ts';
import { defaultFaults, isScripted, withTimeForScript } from './scripts.ts';
import type { FaultRequest } from './fault-selection.ts';
import { namedPods, onPods, resolvePods, withDeletion, withPodDefaults } from './kubernetes.ts';
import type { PodSelection } from '../../cluster/kubernetes/selection.ts';
import { isModulePath, moduleRecords } from './modules.ts';
import { isRemote, namedHosts } from './remote-clusters.ts';
import { clusterFor, clusterKinds, type WantedCluster } from './select-cluster.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import {
  defaults,
  partsOf,
  defaultNodes,
  within,
  type CommonPlan,
  type TestOptions,
  type SeriesOptions,
} from './test-options.ts';
import { currentPlanVersion } from '../../store/plan-version.ts';

/** The options of a test, with their defaults, and with the code that they name. */
export interface ResolvedOptions extends SeriesOptions {
  /** What all runs of the test have in common. Planning adds the cluster and the faults. */
  readonly plan: CommonPlan;
  /** The system under test, with the user's settings. */
  readonly system: Definition;
  /** The module from which nodes load that system. */
  readonly module: string;
  /** The planted bug; null for the correct system. */
  readonly mutant: Mutant | null;
  /** The operations of the clients, and their checkers. */
  readonly workload: Workload;
  /** The user's definition has chosen that workload by its order. One who names a workload leaves the others out on purpose. */
  readonly listsOtherWorkloads: boolean;
  /** The kinds of fault that the test wants, whether or not the cluster can inject them. */
  readonly faults: readonly FaultKind[];
  /** Who has chosen those kinds. A kind that the cluster can't inject is an error only if the user has named it. */
  readonly faultSource: FaultRequest['faultSource'];
  /** The module path of each fault that is not bundled. */
  readonly faultModules: Readonly<Record<string, string>>;
  /** The kind of cluster, which may still be `auto`. */
  readonly cluster: WantedCluster;
  /** The hosts of a cluster on other machines. */
  readonly hosts: NamedHosts | undefined;
  /** @internal The pods of the cluster `kubernetes`. */
  readonly pods: PodSelection | undefined;
  /** The known failures of this system. */
  readonly accept: readonly Acceptance[];
  /** The absolute path of the directory for the files of runs. */
  readonly storeDirectory: string;
}

/** The node names. A compose project defines its own. */
function nodesOf(system: Definition, { nodes: requested, hosts, settings = {} }: TestOptions): readonly string[] {
  const services = system.compose?.nodes;
  if (services !== undefined) {
    if (requested === undefined || requested === services.length) return services;
    throw new UsageError(`${system.name} has ${services.length} nodes, which it names`);
  }
  const counts = Object.entries(rolesOf(system)).map(
    ([name, role]) => [name, countOf(system, role, settings)] as const,
  );
  for (const [name, own] of counts) {
    if (own !== undefined && !(Number.isInteger(own) && own >= 1 && own <= planLimits.nodes))
      throw new UsageError(`the role ${name} needs from 1 to ${planLimits.nodes} nodes, not ${own}`);
  }
  if (requested !== undefined && counts.length > 0 && counts.every(([, own]) => own !== undefined))
    throw new UsageError(`--nodes does not apply to ${system.name}: each of its roles has a "count"`);
  const count = within(
    'nodes',
    requested ?? (counts.length === 0 ? hosts?.length : undefined) ?? defaultNodes(system),
    1,
    planLimits.nodes,
    true,
  );
  return nodeNames(system, count, settings);
}

/** The kind of cluster, and the hosts or pods that the user has named. */
async function placeOf(loaded: Parameters<typeof clusterFor>[0], options: TestOptions) {
  const cluster = await clusterFor(loaded, options.cluster ?? 'auto', options.settings);
  const { kind } = cluster;
  if (kind !== 'auto' && kind !== 'local' && !isRemote(kind) && !clusterKinds.includes(kind))
    throw unknownName('cluster', kind, ['auto', ...clusterKinds, 'ssh', 'existing', 'kubernetes']);
  const hosts = namedHosts(kind, options);
  const named = namedPods(kind, options);
  if (named === undefined) return { cluster, hosts, pods: undefined };
  const { pods, description } = await resolvePods(named);
  return { cluster: { kind, reason: description }, hosts, pods };
}

/** Checks the options and fills in the defaults. Throws a UsageError that names the mistake, and the nearest valid name. */
export async function resolveOptions(options: TestOptions): Promise<ResolvedOptions> {
  const loaded = await loadSystemAndWorkload({ mutant: null, workload: null, ...options });
  const { module, mutant, workload } = loaded;
  checkSettingNames(loaded.system, options.settings, workload);
  if (isModelFree(loaded.system.promises) && workload === ownWorkload(loaded.system)) {
    throw new UsageError(
      `${loaded.system.name} has no "promise" class, so only the short trials of a campaign can be judged: run "${clewCommand()} fuzz ${quote(options.system)}"`,
    );
  }
  const { cluster, hosts, pods } = await placeOf(loaded, options);
  const system = pods === undefined ? loaded.system : onPods(loaded.system, pods.operator !== null);
  const needed = mutant?.faults ?? [];
  const faultNames = options.faults ?? (needed.length > 0 ? needed : defaultFaults(loaded.system));
  const faultSource: FaultRequest['faultSource'] =
    faultNames[0] === 'all' ? 'all' : options.faults === undefined && needed.length > 0 ? 'mutant' : 'user';
  const { kinds: faults, modules: faultModules } = await chooseFaults(faultNames, system, workload);
  const withDefaults = pods === undefined ? options : withPodDefaults(options, pods, isScripted(options, faults));
  const nodes = nodesOf(system, withDefaults);
  const needs = machinesWithoutClients(system, options.settings ?? {});
  const named = { system: options.system, workload: loaded.workloadArgument, faults: Object.values(faultModules) };
  const test = { system, mutant, workload, nodes, cluster: cluster.kind };
  const plan: CommonPlan = {
    format: 'clew-schedule',
    version: currentPlanVersion,
    clew: packageVersion(),
    system: named.system,
    ...(await moduleRecords(named)),
    mutant: mutant?.name ?? null,
    workload: named.workload,
    nodes,
    ...(needs.length === 0 ? {} : { needs }),
    ...withClientAtEachNode(partsOf('plan', withDefaults, test), options.system, test),
    simulator: {},
    progress: null,
    course: {
      kind: 'drawn',
      nemesis: 'timed',
      ...partsOf('course', withTimeForScript(withDefaults, faults), test),
      asked: [],
      schedule: [],
      lasting: [],
      ...(named.faults.length === 0 ? {} : { faultModules: named.faults }),
    },
  };
  checkModels(plan, system, workload);
  return {
    plan,
    system,
    module,
    workload,
    listsOtherWorkloads: options.workload === undefined && mutant === null && isModulePath(options.system),
    faults,
    faultSource,
    faultModules,
    cluster,
    hosts,
    pods: pods && withDeletion(pods, loaded.system, faultSource === 'all' ? null : faults),
    mutant,
    ...partsOf('around', withDefaults, test),
    accept: acceptedFor(parseAcceptances(options.accept ?? [], 'accept'), system.name),
    storeDirectory: resolve(options.storeDirectory ?? defaults.storeDirectory),
  };
}

/** No checker sees a server that no client calls. A single client stays, since its user wants no concurrent calls. */
function withClientAtEachNode<Parts extends { readonly concurrency: number }>(
  parts: Parts,
  named: string,
  {
    system,
    workload,
    nodes,
  }: { readonly system: Definition; readonly workload: Workload; readonly nodes: readonly string[] },
): Parts {
  const isUsers = system.systemKind === 'servers' && isModulePath(named) && workload.name !== testsWorkload;
  return isUsers && parts.concurrency > 1
    ? { ...parts, concurrency: Math.max(parts.concurrency, nodes.length) }
    : parts;
}
