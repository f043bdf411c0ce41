/** Serves the pages of a store to this user of this machine. */

import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import type { Server } from 'node:http';
import { createAdaptorServer } from '@hono/node-server';
import { UsageError } from '../../core/errors.ts';
import { isFromOtherUser } from '../../core/other-users.ts';
import { codeOf } from '../../store/layout.ts';
import { uiApp } from './app.ts';

export interface Serving {
  readonly address: string;
  readonly end: () => void;
}

/** Port 0 picks a free port. Throws a UsageError if the port is unavailable. */
export async function serveStore(store: string, port: number): Promise<Serving> {
  const server = createAdaptorServer({ fetch: uiApp(store).fetch, overrideGlobalObjects: false }) as Server;
  // A store has unmasked secrets, and files that only this user may read.
  server.on('connection', (socket: Socket) => isFromOtherUser(socket) && socket.destroy());
  try {
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
  } catch (thrown) {
    const why = { EADDRINUSE: 'is in use', EACCES: 'needs root privileges' }[codeOf(thrown)];
    if (why === undefined) throw thrown;
    throw new UsageError(`port ${port} ${why}: choose another with --port`, { cause: thrown });
  }
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    end() {
      server.close();
      server.closeAllConnections();
    },
  };
}
