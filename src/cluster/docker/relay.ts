/**
 * Tunnels TCP connections to the nodes where their addresses are unreachable, such as from macOS or from inside a
 * container. It needs only the engine's API: a container on the nodes' network (`relay-host.ts`) opens the connections,
 * and multiplexes them over its stdin and stdout.
 */

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:http2';
import type { Duplex } from 'node:stream';

import { modulePath } from '../../core/package.ts';
import { joinStreams, localPorts, type TcpAddress } from '../local-ports.ts';
import { bundleCall } from '../protocol-host/bundle.ts';
import { startHelper } from './helper.ts';
import type { NodeImage } from './image.ts';
import type { EngineRun } from './owner.ts';

export type Relay = Awaited<ReturnType<typeof startRelay>>;

/** `address` is the relay's own address on the network, which no node uses. */
export async function startRelay(run: EngineRun, { image, node }: NodeImage, address: string) {
  const program = await bundleCall('relay', modulePath(import.meta.url, './relay-host'), 'runRelay()');
  const line = await startHelper(run, 'relay', {
    Image: image,
    Entrypoint: [node, '-e', await readFile(program.path, 'utf8')],
    HostConfig: { NetworkMode: run.name },
    NetworkingConfig: { EndpointsConfig: { [run.name]: { IPAMConfig: { IPv4Address: address } } } },
  });
  const session = connect('http://relay', { createConnection: () => line });
  // Each tunnelled connection reports the error itself.
  session.on('error', () => undefined);
  const ports = localPorts();
  const tunnelTo = ({ host, port }: TcpAddress): Duplex =>
    session.request({ ':method': 'CONNECT', ':authority': `${host}:${port}` });
  return {
    /** Opens a local port that forwards any number of connections to an address on the nodes' network. */
    forwardPort: (to: TcpAddress): Promise<TcpAddress> =>
      ports.forAnyConnections((socket) => {
        if (session.destroyed) socket.destroy();
        else joinStreams(socket, tunnelTo(to));
      }),
    /**
     * Connects to such an address, and resolves to a local port for this one connection. Rejects if nothing listens
     * there.
     */
    async reach(to: TcpAddress): Promise<TcpAddress> {
      const tunnel = tunnelTo(to);
      await once(tunnel, 'response');
      return ports.forOneConnection(tunnel);
    },
    close(): void {
      ports.close();
      session.destroy();
      line.destroy();
    },
  };
}
