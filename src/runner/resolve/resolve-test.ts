/** Validates the options of a test and fills in defaults, so that every mistake is found before anything starts. */

import { resolve } from 'node:path';
import { isModelFree } from '../../../systems/operations/promises.ts';
import { countOf, rolesOf } from '../../../systems/roles.ts';
import { machinesWithoutClients, nodeNames } from '../../../systems/server.ts';
import type { Definition } from '../../../systems/definition.ts';
import { localCluster } from '../../cluster/cluster.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { packageVersion } from '../../core/package.ts';
import { acceptedFor, parseAcceptances } from '../../store/acceptance.ts';
import { planLimits } from '../../store/read-plan.ts';
import { ownWorkload } from '../../workloads/service/workload.ts';
import { checkModels } from './checkable-models.ts';
import { chooseFaults, checkSettingNames, loadSubject } from './extensions.ts';
import { defaultFaults, withTimeForScript } from './scripts.ts';
import type { FaultRequest } from './fault-selection.ts';
import { moduleRecords } from './modules.ts';
import { isRemote, namedHosts } from './remote-clusters.ts';
import { clusterFor, clusterKinds } from './select-cluster.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import { defaults, partsOf, defaultNodes, within, type CommonPlan, type TestOptions } from './test-options.ts';
import { currentPlanVersion } from '../../store/plan-version.ts';

export type ResolvedOptions = Awaited<ReturnType<typeof resolveOptions>>;

/** The node names. A compose project defines its own. */
function nodesOf(system: Definition, { nodes: asked, hosts, settings = {} }: TestOptions): readonly string[] {
  const services = system.compose?.nodes;
  if (services !== undefined) {
    if (asked === undefined || asked === services.length) return services;
    throw new UsageError(`${system.name} has ${services.length} nodes, which it names`);
  }
  const counts = Object.entries(rolesOf(system)).map(([name, role]) => [name, countOf(role, settings)] as const);
  for (const [name, own] of counts) {
    if (own !== undefined && !(Number.isInteger(own) && own >= 1 && own <= planLimits.nodes))
      throw new UsageError(`the role ${name} needs from 1 to ${planLimits.nodes} nodes, not ${own}`);
  }
  if (asked !== undefined && counts.length > 0 && counts.every(([, own]) => own !== undefined))
    throw new UsageError(`--nodes does not apply to ${system.name}: each of its roles has a "count"`);
  const count = within(
    'nodes',
    asked ?? (counts.length === 0 ? hosts?.length : undefined) ?? defaultNodes(system),
    1,
    planLimits.nodes,
    true,
  );
  return nodeNames(system, count, settings);
}

/** Checks the options and fills in the defaults. Throws a UsageError that names the mistake, and the nearest valid name. */
export async function resolveOptions(asked: TestOptions) {
  const loaded = await loadSubject({ mutant: null, workload: null, ...asked });
  const { system, module, mutant, workload } = loaded;
  checkSettingNames(system, asked.settings, workload);
  if (isModelFree(system.promises) && workload === ownWorkload(system)) {
    throw new UsageError(
      `${system.name} has no "promise" class, so only the short trials of a campaign can be judged: run "${clewCommand()} fuzz ${quote(asked.system)}"`,
    );
  }
  const cluster = await clusterFor(loaded, asked.cluster ?? 'auto', asked.settings);
  if (
    cluster.kind !== 'auto' &&
    cluster.kind !== localCluster &&
    !isRemote(cluster.kind) &&
    !clusterKinds.includes(cluster.kind)
  )
    throw unknownName('cluster', cluster.kind, ['auto', ...clusterKinds, 'ssh', 'existing']);
  const hosts = namedHosts(cluster.kind, asked);
  const nodes = nodesOf(system, asked);
  const needs = machinesWithoutClients(system, asked.settings ?? {});
  const needed = mutant?.faults ?? [];
  const wanted = asked.faults ?? (needed.length > 0 ? needed : defaultFaults(system));
  const faultSource: FaultRequest['faultSource'] =
    wanted[0] === 'all' ? 'all' : asked.faults === undefined && needed.length > 0 ? 'mutant' : 'user';
  const { kinds: faults, modules: faultModules } = await chooseFaults(wanted, system, workload);
  const named = { system: asked.system, workload: loaded.workloadArgument, faults: Object.values(faultModules) };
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
    ...partsOf('plan', asked, test),
    simulator: {},
    progress: null,
    course: {
      kind: 'drawn',
      ...partsOf('course', withTimeForScript(asked, faults), test),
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
    faults,
    faultSource,
    faultModules,
    cluster,
    hosts,
    mutant,
    ...partsOf('around', asked, test),
    accept: acceptedFor(parseAcceptances(asked.accept ?? [], 'accept'), system.name),
    storeDirectory: resolve(asked.storeDirectory ?? defaults.storeDirectory),
  };
}
