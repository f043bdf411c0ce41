/** Machines as containers of Clew's own image on a private network: real TCP and a real kernel. */

import { realClock } from '../clock.ts';
import type { Cluster, ClusterOptions } from '../cluster.ts';
import { powerOf } from '../disks.ts';
import { machineCluster } from '../machines/cluster.ts';
import type { HostMachines, Platform } from '../machines/platform.ts';
import { protocolHosts } from '../machines/protocol-hosts.ts';
import { dockerMachine } from './machine.ts';
import { startMachines } from './machines.ts';
import { both, dockerCapabilities, type ProbedEngine } from './features.ts';

export function dockerPlatform(
  { runId, nodes, losesPower }: Pick<ClusterOptions, 'runId' | 'nodes' | 'losesPower'>,
  engine: ProbedEngine,
): Platform<HostMachines> {
  const power = (): true | string => both(engine.features.mounts, () => powerOf(losesPower));
  return {
    kind: 'docker',
    clock: realClock,
    get capabilities() {
      return { ...dockerCapabilities(engine), power: power() };
    },
    async open(listener) {
      const machines = await startMachines({ engine, runId, nodes, power: power(), isInternal: true });
      const all = nodes.map((name) => dockerMachine({ name, machines, listener, disk: machines.diskOf(name) }));
      const { network, bridge, access, stop } = machines;
      return { all, network, bridge, access, stop };
    },
  };
}

/** Runs a protocol in such containers, with disks that outlive the process. */
export const dockerCluster = (options: ClusterOptions, engine: ProbedEngine): Cluster =>
  machineCluster(options, dockerPlatform(options, engine), protocolHosts(options));
