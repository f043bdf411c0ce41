/**
 * The `ssh` cluster: each machine is a host that the user has named, reached with the user's own `ssh`. One connection to
 * each host carries its agent's commands, and the host cleans up when that connection ends (`guard.ts`).
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeId, SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem } from '../../definitions/server.ts';
import { RunError, UsageError } from '../../core/errors.ts';
import { realClock } from '../clock.ts';
import type { ClusterOptions } from '../cluster.ts';
import { realProcesses } from '../faults.ts';
import type { Platform, ServerMachines } from '../machines/platform.ts';
import { companionProgram, startCompanions } from '../servers/companions.ts';
import { settled } from '../settled.ts';
import { makeWorkspace } from '../workspace.ts';
import { localClients } from './clients.ts';
import { sshHosts, type NamedHosts } from './hosts.ts';
import { noPower, sshMachine, type SshMachine } from './machine.ts';
import { networkCapabilities, sshNetwork, type NetworkHost } from './network.ts';
import { probeHosts, type HostFacts } from './probe.ts';
import { startSession, type Session } from './session.ts';

export interface SshMachines extends ServerMachines {
  readonly all: readonly SshMachine[];
}

/** Throws unless the host has the address, and no other run uses it. */
async function claim({ orders, addresses, name }: Session, { address }: HostFacts): Promise<void> {
  if (!addresses.includes(address))
    throw new UsageError(`${name} does not have the address ${address}, only ${addresses.join(', ')}`);
  if (!(await orders.reserve())) throw new RunError(`another run of Clew is using ${name}: wait until it has ended`);
}

/** Logs in to each host, to find out what it can do. Throws a RunError or a UsageError for one that can't be used. */
export async function sshPlatform(
  { runId, nodes, deployment: { system } }: Pick<ClusterOptions<SystemFace>, 'runId' | 'nodes' | 'deployment'>,
  named: NamedHosts,
): Promise<Platform<SshMachines>> {
  const probed = await probeHosts(sshHosts(named, nodes));
  const install = isServerSystem(system) ? system.install : undefined;
  // Clew's protocol host skews its own clock.
  const clock = isServerSystem(system) ? (probed.find((host) => host.clock !== true)?.clock ?? true) : true;
  const notices = probed
    .filter(({ adoptsOrphans }) => !adoptsOrphans)
    .map(({ host }) => `faults don't reach daemons that detach on ${host.destination}: install perl or python3 there`);
  const machines = new Map<NodeId, SshMachine>();
  let lost: RunError | null = null;
  return {
    kind: 'ssh',
    clock: realClock,
    capabilities: {
      ...realProcesses,
      ...networkCapabilities(probed),
      kill: true,
      shutdown: isServerSystem(system) || realProcesses.shutdown,
      pause: true,
      anew: true,
      clock,
      power: noPower,
      disk: noPower,
      files: noPower,
      records: noPower,
    },
    lost: () => lost,
    hasFailed: () => lost !== null,
    faults: { atEnd: async (node, command) => (machines.get(node) as SshMachine).atEnd({ command }) },
    async open(listener) {
      const home = makeWorkspace(runId);
      const clients = localClients(home);
      const sessions: Session[] = [];
      const stop = async (): Promise<void> => {
        clients.stop();
        await Promise.all(sessions.map((session) => session.end()));
        await rm(home, { recursive: true, force: true });
      };
      const connect = async (facts: HostFacts, i: number): Promise<NetworkHost & { readonly machine: SshMachine }> => {
        const { host, node } = facts;
        const session = await startSession({
          name: host.destination,
          shell: [...host.ssh, 'sh'],
          node,
          onLost: (error) => (lost ??= error),
        });
        sessions.push(session);
        await claim(session, facts);
        const own = { name: nodes[i] ?? '', facts, session };
        return { ...own, machine: await sshMachine({ ...own, socketPath: join(home, `api-${i}`), listener, install }) };
      };
      try {
        const hosts = await settled(probed.map(connect));
        const all = hosts.map(({ machine }) => machine);
        for (const machine of all) machines.set(machine.name, machine);
        const accompany = async (): Promise<void> =>
          startCompanions(
            all.map(({ companion }) => companion),
            await companionProgram(),
          );
        return { all, notices, network: sshNetwork(hosts), startClients: clients.startClients, accompany, stop };
      } catch (thrown) {
        await stop();
        throw thrown;
      }
    },
  };
}
