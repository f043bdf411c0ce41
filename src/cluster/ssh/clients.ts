/** Runs the process of the user's clients on the control node. */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { RunError } from '../../core/errors.ts';
import type { ServerMachines } from '../machines/platform.ts';
import { lineReader } from '../node-log.ts';
import { offerDetours, type Tunnels } from '../servers/detour.ts';
import { startDriver } from '../servers/driver-client.ts';

/** `home` is a directory for its socket. `tunnels` are asked about each of its connections. */
export function localClients(home: string, tunnels?: Tunnels): Pick<ServerMachines, 'startClients'> & { stop(): void } {
  let child: ChildProcess | null = null;
  let isOver = false;
  return {
    startClients: startDriver({
      home,
      detours: tunnels === undefined ? null : '',
      async runClients([program = '', ...args], { line, exit }) {
        if (isOver) throw new RunError('the cluster was stopped while it started');
        // It exits when the IPC channel closes, and so with this process. A Ctrl-C leaves it to the cluster to end it.
        child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'], detached: true });
        for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', lineReader(line));
        if (tunnels !== undefined) offerDetours(child, tunnels);
        child.once('close', (code, signal) => exit(signal ?? `code ${code}`));
        await once(child, 'spawn');
      },
    }),
    stop() {
      isOver = true;
      if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
      // Its process group has the client programs that it started.
      process.kill(-child.pid, 'SIGKILL');
    },
  };
}
