/**
 * The `existing` cluster: servers that already run, and of which Clew knows only the addresses. Clew starts and stops
 * nothing. The commands of faults run on the control node, under an agent, so that they are undone if Clew dies.
 */

import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { NodeId } from '../../definitions/protocol.ts';
import { UsageError, type RunError } from '../../core/errors.ts';
import { realClock } from '../clock.ts';
import type { ServerOptions } from '../cluster.ts';
import { noDisk } from '../disks.ts';
import { realProcesses, type Observation } from '../faults.ts';
import type { Platform, ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Driver } from '../servers/calls.ts';
import { makeWorkspace } from '../workspace.ts';
import { localClients } from './clients.ts';
import { ControlNodeCommands } from './control-node.ts';
import { checkedHosts, type NamedHosts } from './hosts.ts';

const notOurs =
  'Clew does not control servers that it has not started, except by the "faultCommands" of the definition';

/** Clew sees neither processes nor links. The cluster adds what the definition's `status` reports. */
const unobserved: Observation = { incarnation: '', skewMs: 0, heardMs: {}, rttMs: {}, probes: {} };

const nothing = (): Promise<void> => Promise.resolve();
const refuse = (): Promise<never> => Promise.reject(new UsageError(notOurs));
const onlyHeals = (changes: readonly unknown[]): Promise<void> => (changes.length === 0 ? nothing() : refuse());

function machineAt(name: NodeId, host: string, directory: string, execute: ServerMachine['execute']): ServerMachine {
  return {
    name,
    host,
    directory,
    execute,
    ...noDisk(notOurs),
    write: nothing,
    run: nothing,
    skew: nothing,
    resume: nothing,
    kill: refuse,
    pause: refuse,
    runs: () => true,
    hears: () => Promise.resolve(unobserved),
    skewMs: () => Promise.resolve(0),
  };
}

/** The calls of a definition for servers that were running before the test. */
export const forRunningServers = (driver: Driver): Driver => ({
  close: () => driver.close(),
  call(call, timeoutMs) {
    // The cluster has been formed already.
    if (call.what === 'role-setup') return Promise.resolve(null);
    // What earlier runs have left would look like values that nobody wrote.
    return driver.call(call.what === 'setup' ? { ...call, resets: true } : call, timeoutMs);
  },
});

export function existingPlatform(
  { runId, nodes, deployment }: ServerOptions,
  named: NamedHosts,
): Platform<ServerMachines> {
  const hosts = checkedHosts(named.hosts, nodes);
  if (hosts.some((host) => host.includes('=')))
    throw new UsageError('--cluster existing takes plain addresses in --hosts');
  const cwd = dirname(deployment.module);
  const impossible = [
    'cut',
    'kill',
    'pause',
    'slow',
    'clock',
    'timers',
    'power',
    'disk',
    'files',
    'records',
    'damage',
    'anew',
    'clog',
    'loss',
    'bandwidth',
    'delay',
    'reorder',
    'duplicate',
  ] as const;
  const capabilities = Object.fromEntries(impossible.map((name) => [name, notOurs])) as Record<
    (typeof impossible)[number],
    string
  >;
  let lost: RunError | null = null;
  const commands = new ControlNodeCommands(cwd, (error) => (lost ??= error));
  return {
    kind: 'existing',
    clock: realClock,
    capabilities: { ...realProcesses, ...capabilities },
    lost: () => lost,
    faults: { atEnd: (_node, command) => commands.atEnd(command) },
    async open(listener) {
      await commands.start();
      const home = makeWorkspace(runId);
      const clients = localClients(home);
      return {
        all: nodes.map((name, i) =>
          machineAt(name, hosts[i] ?? '', cwd, ({ command }) =>
            commands.execute(command, (text) => listener.line(name, text)),
          ),
        ),
        network: { cut: onlyHeals, shape: onlyHeals, dropped: () => Promise.resolve(null) },
        startClients: async (...given) => forRunningServers(await clients.startClients(...given)),
        async stop() {
          clients.stop();
          await commands.stop();
          await rm(home, { recursive: true, force: true });
        },
      };
    },
  };
}
