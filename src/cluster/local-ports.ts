/** Ports on the loopback address that lead into tunnels. */

import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { pipeline, type Duplex } from 'node:stream';

export interface TcpAddress {
  readonly host: string;
  readonly port: number;
}

/** How long a tunnel waits to be used. The client that requested it may have given up. */
const takenWithinMs = 5_000;

const addressOf = (server: Server): TcpAddress => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });

export function joinStreams(socket: Socket, tunnel: Duplex): void {
  pipeline(socket, tunnel, socket, () => undefined);
}

export function localPorts() {
  const servers = new Set<Server>();
  const listen = async (accept: (socket: Socket) => void): Promise<Server> => {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, accept);
    servers.add(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return server;
  };
  return {
    forAnyConnections: async (accept: (socket: Socket) => void): Promise<TcpAddress> => addressOf(await listen(accept)),
    async forOneConnection(tunnel: Duplex): Promise<TcpAddress> {
      const end = (): void => {
        clearTimeout(timer);
        servers.delete(server.close());
      };
      const server = await listen((socket) => {
        end();
        joinStreams(socket, tunnel);
      });
      const timer = setTimeout(() => {
        end();
        tunnel.destroy();
      }, takenWithinMs);
      return addressOf(server);
    },
    close: (): void => {
      for (const server of servers) server.close();
    },
  };
}
