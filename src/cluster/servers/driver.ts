/**
 * The driver, or client process: it calls the functions of a user's `ServerSystem`. It runs in the servers' network, so
 * that client libraries can reach the addresses that servers advertise. Its crash does not crash the test.
 */

import { createServer } from 'node:net';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { pathToFileURL } from 'node:url';
import type { ServerSystem } from '../../definitions/server.ts';
import type { ClientParts } from '../../definitions/workload-client.ts';
import { messageOf } from '../../core/errors.ts';
import { provideEntries } from '../../core/user-modules.ts';
import { takeDetours } from './detour.ts';
import { answering, type Call, type ClientsConfig, type OperatorStep } from './calls.ts';
import { DriverChannel } from './driver-channel.ts';

export interface DriverConfig extends ClientsConfig {
  readonly socketPath: string;
  /** The prefix of the addresses that only the control process can reach; null if there are none. */
  readonly detours: string | null;
}

/** A call of one of the control process's `Orders`. */
export type Order =
  | { readonly what: 'run'; readonly node: string; readonly command: readonly string[]; readonly isQuiet: boolean }
  | { readonly what: 'operate'; readonly step: OperatorStep };

/** Serves calls until the process is ended. */
export async function runDriver(config: DriverConfig): Promise<void> {
  const { socketPath, detours, module, places, settings, trusts, workloadClient } = config;
  if (detours !== null) takeDetours(detours);
  provideEntries();
  if (trusts !== undefined) setDefaultCACertificates([...getCACertificates(), trusts]);
  // An uncaught error in one client library must not kill the clients of the other nodes.
  process.on('uncaughtException', (thrown) => {
    process.stdout.write(`an error that no client has caught: ${messageOf(thrown)}\n`);
  });
  // With an IPC channel to the control process, exit when that process does.
  process.on('disconnect', () => process.exit());
  if (process.send !== undefined && !process.connected) process.exit();
  const { system } = (await import(pathToFileURL(module).href)) as { readonly system: ServerSystem };
  const { workload } = (
    workloadClient?.module === undefined ? {} : await import(pathToFileURL(workloadClient.module).href)
  ) as { readonly workload?: ClientParts };
  let control: DriverChannel<Order, Call>;
  const answer = answering(
    system,
    { places, settings, module, workload, ...(workloadClient && { workloadClient }) },
    {
      run: async (node, command, isQuiet = false) =>
        (await control.call({ what: 'run', node, command, isQuiet })) as string,
      operate: (step) => control.call({ what: 'operate', step }).then(() => undefined),
    },
  );
  createServer((socket) => {
    control = new DriverChannel(socket, 'the control process', answer);
  }).listen(socketPath);
}
