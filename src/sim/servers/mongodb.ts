/** MongoDB for a system's `needs`: the installed `mongod`, and in the simulator by default a small stand-in. */

import type { NeededServer, Runs } from '../../definitions/server.ts';
import { modulePath } from '../../core/package.ts';
import { requirePeers } from '../../core/peer-packages.ts';
import type { ServerDescription } from './description.ts';
import { findNative, installedOrStandIn } from './native.ts';

function checkPackages(): Promise<unknown> {
  requirePeers('a simulated MongoDB');
  return Promise.resolve();
}

const program = 'mongod';

/**
 * For a system's `needs`: `{ mongo: mongodb() }`. It listens on port 27017, is standalone (not a replica set), and
 * needs no password.
 */
export function mongodb(): NeededServer {
  const script = modulePath(import.meta.url, './mongodb/server');
  const installed: Runs = {
    prepare: () => [{ command: ['mkdir', 'data'] }],
    run: () => ({ command: [program, '--dbpath', 'data', '--bind_ip_all', '--nounixsocket'] }),
  };
  return {
    port: 27017,
    ...installed,
    snapshot: async ({ host }) => (await import('./mongodb/snapshot.ts')).snapshot(host, 27017),
    tables: async ({ host }) => (await import('./mongodb/snapshot.ts')).tables(host, 27017),
    simulated: installedOrStandIn({
      setting: 'mongodb',
      program,
      installed,
      standIn: { load: checkPackages, run: () => ({ command: [process.execPath, script] }) },
    }),
  };
}

export const mongodbServer: ServerDescription = {
  doctor: () => ({
    name: 'mongodb',
    ...findNative(program),
    neededFor: '--set mongodb=installed, which runs the real server behind mongodb() in the simulator',
    get: 'Linux on x86-64, and mongod in PATH: https://www.mongodb.com/try/download/community',
  }),
};
