/**
 * The `netns` cluster: machines are Linux network namespaces joined by a bridge. Any local program can run in them,
 * without root; with root, their disks can lose power. Everything lives inside namespaces that end with this process,
 * however it ends.
 */

import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import type { SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem } from '../../definitions/server.ts';
import { attempt, messageOf, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { modulePath } from '../../core/package.ts';
import { bundleCall } from '../protocol-host/bundle.ts';
import { realClock } from '../clock.ts';
import type { Cluster, ClusterOptions } from '../cluster.ts';
import { diskFaultsOf, powerOf } from '../disks.ts';
import { realProcesses, type Capabilities } from '../faults.ts';
import { machineCluster } from '../machines/cluster.ts';
import type { Platform, ServerMachines } from '../machines/platform.ts';
import { protocolHosts } from '../machines/protocol-hosts.ts';
import { enterNamespaces, features, type Features } from '../namespaces.ts';
import { clockSupportInNamespace } from '../process-clock.ts';
import { companionProgram, startCompanions } from '../servers/companions.ts';
import { startDriver } from '../servers/driver-client.ts';
import { diskDevices, type Devices } from '../storage/devices.ts';
import { makeWorkspace } from '../workspace.ts';
import { startAgent, type AgentClient } from './agent-client.ts';
import { nameHosts } from './host-names.ts';
import { redirectLocalhost } from './localhost.ts';
import { netnsMachine, type NetnsMachine } from './machine.ts';
import { realPaths, type MountNeeds } from './mount-plan.ts';
import { addressesOf, bridgeName, buildNetwork } from './network.ts';
import { readOnlyAdvice } from './private-files.ts';

export interface NetnsMachines extends ServerMachines {
  readonly all: readonly NetnsMachine[];
}

/** `runsServers`: the programs resolve machines by name, and, unlike protocol hosts, can't skew their own clocks. */
export interface NetnsOptions extends Pick<ClusterOptions, 'runId' | 'nodes' | 'losesPower' | 'faultNeeds'> {
  readonly runsServers?: boolean;
  readonly deployment?: { readonly system: SystemFace; readonly module?: string };
}

const noProcNotice =
  "the namespaces can't have their own /proc here, so faults reach only a node's first processes, and not those that they start";

/** `supported` returns what the kernel and the tools support, probed on first use. A test may restrict it. */
export function netnsPlatform(
  { runId, nodes, losesPower, faultNeeds, runsServers = false, deployment }: NetnsOptions,
  supported: () => Features = features,
): Platform<NetnsMachines> {
  const disk = (): true | string => (runsServers ? diskFaultsOf(faultNeeds) : realProcesses.disk);
  const power = (): true | string =>
    supported().network === true ? powerOf(disk() === true || losesPower) : supported().network;
  return {
    kind: 'netns',
    clock: realClock,
    get capabilities() {
      const clock = runsServers ? { clock: clockSupportInNamespace() } : {};
      return {
        ...machineCapabilities(supported()),
        power: power(),
        disk: disk(),
        ...(runsServers
          ? { anew: supported().network, damage: supported().network, shutdown: supported().network }
          : {}),
        ...clock,
      };
    },
    async open(listener) {
      if (supported().network !== true) throw new UsageError(`cluster "netns" can't run here: ${supported().network}`);
      const addresses = addressesOf(nodes);
      const home = makeWorkspace(runId);
      let agent: AgentClient | null = null;
      let devices: Devices | undefined;
      const stop = async (): Promise<void> => {
        await devices?.heal();
        await agent?.end();
        await devices?.close();
        await rm(home, { recursive: true, force: true });
      };
      try {
        const module = modulePath(import.meta.url, './agent');
        const program = await bundleCall('netns-agent', module, 'runAgent(process.argv[2])');
        const started = (agent = await startAgent(program.path, home));
        const network = await buildNetwork(started, addresses, supported());
        const hostNames = runsServers ? await nameHosts(started, home, addresses) : {};
        if (deployment !== undefined) await redirectLocalhost(started, deployment.system, addresses);
        const enter = enterNamespaces(started.pid);
        // The nodes' own mount namespaces follow this one.
        if (runsServers) await started.orders.run({ argv: ['mount', '--make-rshared', '/'], input: '' });
        if (disk() === true) devices = diskDevices([...enter, '--mount']);
        const options = {
          agent: started,
          home,
          addresses,
          hostNames,
          listener,
          power: power(),
          ...omitUndefined({ devices, userFolders: runsServers ? userFoldersOf(deployment, home) : undefined }),
        };
        const all = await Promise.all(nodes.map((name, index) => netnsMachine(name, index, options)));
        return {
          all,
          network,
          notices: (await started.orders.seesProcesses()) ? [] : [noProcNotice],
          adviceOn: (problem) =>
            readOnlyAdvice(
              problem,
              all.flatMap(({ privateFiles }) => privateFiles ?? []),
            ),
          bridge: () => Promise.resolve({ enter: [...enter, '--net'], name: bridgeName }),
          access: `to open a shell in the cluster: ${enter.join(' ')} --net --mount; "ip netns exec ${nodes[0]} sh" there enters a node`,
          startClients: startDriver({
            home,
            runClients: (command, clientListener) => started.spawn(clientListener, 'clients', command),
          }),
          accompany: async () =>
            startCompanions(
              all.map(({ companion }) => companion),
              await companionProgram(),
            ),
          stop,
        };
      } catch (thrown) {
        await stop();
        throw thrown;
      }
    },
  };
}

/** Creates the shared folders that are missing. */
function userFoldersOf(deployment: NetnsOptions['deployment'], home: string): Pick<MountNeeds, 'shared' | 'projects'> {
  const { system, module = '' } = deployment ?? {};
  const definitionFolder = resolve(dirname(module));
  const named = system !== undefined && isServerSystem(system) ? (system.sharedFolders ?? []) : [];
  const shared = named.map((folder) => resolve(definitionFolder, folder));
  for (const folder of shared) {
    try {
      mkdirSync(folder, { recursive: true });
    } catch (thrown) {
      throw new UsageError(`can't make the folder ${folder} of "sharedFolders": ${messageOf(thrown)}`);
    }
  }
  // A user without a passwd entry may have no home.
  const projects = [definitionFolder, process.cwd(), ...attempt(() => [homedir()], [])];
  return { shared: realPaths([home, ...shared]), projects: realPaths(projects) };
}

/** Protocols as processes on such machines. */
export const netnsCluster = (options: ClusterOptions, supported?: () => Features): Cluster =>
  machineCluster(options, netnsPlatform(options, supported), protocolHosts(options));

/** What machines of this kind can do, as far as the kernel and the tools allow. */
export function machineCapabilities(supported: Features): Capabilities {
  const { network, loss, bandwidth, delay, reorder, duplicate } = supported;
  const packets = { loss, bandwidth, delay, reorder, duplicate };
  return { ...realProcesses, ...packets, cut: network, kill: network, pause: network, clock: network };
}
