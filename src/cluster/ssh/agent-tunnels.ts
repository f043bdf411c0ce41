/** The control node's ends of the connections that an agent opens for it. */

import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { Duplex } from 'node:stream';
import { joinStreams } from '../local-ports.ts';
import type { Endpoint } from './agent.ts';

/** Bytes travel as base64, and null closes a connection. */
interface TunnelOrders {
  open(connection: number, to: Endpoint): Promise<unknown>;
  carry(connection: number, bytes: string | null): Promise<unknown>;
}

export class AgentTunnels {
  readonly #orders: () => TunnelOrders;
  readonly #open = new Map<number, Duplex>();
  readonly #servers: Server[] = [];
  #connections = 0;

  constructor(orders: () => TunnelOrders) {
    this.#orders = orders;
  }

  /** Rejects with the error of the agent's attempt. */
  async connect(to: Endpoint): Promise<Duplex> {
    const connection = this.#connections++;
    const send = (bytes: string | null, done: () => void): void => {
      this.#orders()
        .carry(connection, bytes)
        .catch(() => undefined);
      done();
    };
    const tunnel = new Duplex({
      allowHalfOpen: false,
      read: () => undefined,
      write: (bytes: Buffer, _encoding, done) => send(bytes.toString('base64'), done),
      final: (done) => send(null, done),
      destroy: (_error, done) => send(null, () => done(null)),
    });
    this.#open.set(connection, tunnel);
    tunnel.on('close', () => this.#open.delete(connection));
    try {
      await this.#orders().open(connection, to);
      return tunnel;
    } catch (thrown) {
      tunnel.destroy();
      throw thrown;
    }
  }

  receive(connection: number, bytes: string | null): void {
    this.#open.get(connection)?.push(bytes === null ? null : Buffer.from(bytes, 'base64'));
  }

  /** Both are paths of Unix sockets. */
  async forward(here: string, there: string): Promise<void> {
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      this.connect(there).then(
        (tunnel) => joinStreams(socket, tunnel),
        () => socket.destroy(),
      );
    });
    this.#servers.push(server);
    await once(server.listen(here), 'listening');
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const tunnel of this.#open.values()) tunnel.destroy();
  }
}
