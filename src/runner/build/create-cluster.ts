/** Creates the cluster that a plan names. Nothing is started, and only the code for that kind of cluster is loaded. */

import type { FaultKind } from '../../../nemesis/fault.ts';
import type { Cluster, ClusterKind, ClusterOptions } from '../../cluster/cluster.ts';
import { packetCapabilitiesBy, type Capabilities } from '../../cluster/faults.ts';
import type { RealFiles } from '../../cluster/real-files/view.ts';
import type { SimulatedCluster, SimulatedClusterOptions } from '../../sim/engine/cluster.ts';
import type { SimulatorKnobs } from '../../sim/engine/knobs.ts';
import { machinesOf, type RunPlan } from '../../store/plan.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { isRemote, namedHosts } from '../resolve/remote-clusters.ts';
import type { NamedHosts } from '../../cluster/ssh/hosts.ts';
import { buildPrograms } from './programs.ts';

/** The fields of a plan that describe its cluster. */
type ClusterPlan = Pick<RunPlan, 'cluster' | 'mutant' | 'settings' | 'nodes' | 'needs' | 'seed' | 'simulator'> &
  Partial<Pick<RunPlan, 'course' | 'without' | 'startSeed' | 'installation' | 'pack' | 'rules'>>;

/** Pings are off unless the plan enables them: they only measure whether faults take effect. */
export const simulatorOf = (
  { simulator }: Pick<ClusterPlan, 'simulator'>,
  trace: 'state' | 'full',
): SimulatorKnobs => ({
  pingEveryUs: null,
  ...simulator,
  trace,
});

type LoadedSystem = Pick<SystemUnderTest, 'system' | 'module' | 'hosts' | 'pods'> &
  Partial<Pick<SystemUnderTest, 'workload'>>;

const workloadClientOf = ({ workload }: LoadedSystem) => workload?.ownClient && { workloadClient: workload.ownClient };

async function engineFor({ faultNeeds }: Pick<ClusterOptions, 'faultNeeds'>) {
  const inNodes: readonly string[] = packetCapabilitiesBy('node');
  const { probeEngine } = await import('../../cluster/docker/probe.ts');
  return probeEngine({ triesPackets: faultNeeds?.some((need) => inNodes.includes(need)) ?? true });
}

/** The plan's cluster; nothing is started yet. `trace` is for the simulator. */
export async function clusterOf(
  plan: ClusterPlan,
  underTest: LoadedSystem,
  {
    trace = 'state',
    ...own
  }: Pick<ClusterOptions, 'runId' | 'directory' | 'losesPower' | 'faultNeeds' | 'capturesPackets'> &
    Pick<SimulatorKnobs, 'trace'>,
): Promise<Cluster> {
  const { cluster: kind = 'sim', mutant, settings, seed } = plan;
  if (kind === 'sim') return exactCluster(plan, underTest, { ...own, simulator: simulatorOf(plan, trace) });
  const { system, module = '' } = underTest;
  const rest = {
    ...own,
    nodes: machinesOf(plan),
    seed,
    recordsInputs: plan.without?.includes('invariants') !== true,
  };
  if (isRemote(kind))
    return remoteCluster(
      kind,
      { ...rest, deployment: { system, module, mutant, settings, ...workloadClientOf(underTest) } },
      underTest,
    );
  if (system.systemKind === 'servers') {
    const { serverCluster } = await import('../../cluster/servers/cluster.ts');
    const options = { ...rest, deployment: { system, module, mutant, settings, ...workloadClientOf(underTest) } };
    const platform =
      kind === 'docker'
        ? (await import('../../cluster/servers/containers.ts')).containerPlatform(options, await engineFor(own))
        : kind === 'local'
          ? (await import('../../cluster/local/platform.ts')).localPlatform(options)
          : (await import('../../cluster/netns/platform.ts')).netnsPlatform({ ...options, runsServers: true });
    return serverCluster(options, platform);
  }
  const options: ClusterOptions = { ...rest, deployment: { system, module, mutant, settings } };
  return kind === 'docker'
    ? (await import('../../cluster/docker/platform.ts')).dockerCluster(options, await engineFor(own))
    : (await import('../../cluster/netns/platform.ts')).netnsCluster(options);
}

/** For `ssh` it logs in to the hosts, to find out what they can do. Nothing is started. */
async function remoteCluster(
  kind: ClusterKind,
  options: ClusterOptions<SystemUnderTest['system']>,
  { hosts, pods }: LoadedSystem,
): Promise<Cluster> {
  const named = namedHosts(kind, hosts ?? {}) as NamedHosts;
  const { deployment } = options;
  const { system } = deployment;
  const ssh = async () => (await import('../../cluster/ssh/platform.ts')).sshPlatform(options, named);
  if (system.systemKind === 'servers') {
    const own = { ...options, deployment: { ...deployment, system } };
    const { serverCluster } = await import('../../cluster/servers/cluster.ts');
    if (pods !== undefined)
      return serverCluster(own, (await import('../../cluster/kubernetes/platform.ts')).podPlatform(own, pods));
    return serverCluster(
      own,
      kind === 'ssh' ? await ssh() : (await import('../../cluster/ssh/existing.ts')).existingPlatform(own, named),
    );
  }
  const [{ machineCluster }, { protocolHosts }] = await Promise.all([
    import('../../cluster/machines/cluster.ts'),
    import('../../cluster/machines/protocol-hosts.ts'),
  ]);
  return machineCluster(options, await ssh(), protocolHosts({ ...options, deployment: { ...deployment, system } }));
}

/** A deterministic cluster. */
export type ExactCluster = Pick<SimulatedCluster, 'hash' | 'events' | 'rng'> & Cluster;

/** Always the simulator, also where the plan names another cluster. It loads the code for services only if the system needs it: that is slow. */
export async function exactCluster(
  plan: ClusterPlan,
  underTest: LoadedSystem,
  own: Pick<SimulatedClusterOptions, 'runId' | 'directory' | 'simulator' | 'onStep'> & {
    readonly realFiles?: RealFiles;
  },
): Promise<ExactCluster> {
  const { system, module = '' } = underTest;
  const { mutant, settings, seed } = plan;
  const options = { ...own, nodes: machinesOf(plan), seed };
  if (system.systemKind === 'servers') {
    const { loadContainers, loadNeeds, realFilesFor, simulatedServices } = await import('../../sim/programs/index.ts');
    await loadNeeds(system, settings);
    if (own.simulator?.os?.nativeGo === true && plan.pack === undefined)
      await buildPrograms({ system, module }, 'sim', settings, { isNativeGo: true });
    if (system.compose !== undefined) await loadContainers(system.compose, module);
    return simulatedServices({
      ...options,
      startSeed: plan.startSeed,
      realFiles: own.realFiles ?? realFilesFor(plan, { system, module, settings }),
      deployment: { system, module, mutant, settings, ...workloadClientOf(underTest) },
    });
  }
  const simulated =
    plan.course?.kind === 'steps'
      ? (await import('../../sim/engine/scheduled.ts')).scheduledCluster
      : (await import('../../sim/engine/cluster.ts')).simulatedCluster;
  const pollsTogether = plan.rules?.skipsIdleWork === true;
  return simulated({ ...options, pollsTogether, deployment: { system, module, mutant, settings } });
}

/** Which faults the plan's cluster supports on this machine, if `faults` are requested. Nothing is started. */
export async function capabilitiesOn(
  plan: ClusterPlan,
  underTest: LoadedSystem,
  faults: readonly FaultKind[],
): Promise<Capabilities> {
  const options = { runId: 'none', directory: null, ...disksFor(faults) };
  return (await clusterOf(plan, underTest, options)).faults.capabilities;
}

/** What the faults need of the nodes' disks, which is slow to set up and to probe for. */
export function disksFor(faults: readonly FaultKind[]): Required<Pick<ClusterOptions, 'losesPower' | 'faultNeeds'>> {
  const faultNeeds = faults.flatMap(({ needs }) => needs);
  return { losesPower: faultNeeds.includes('power'), faultNeeds };
}
