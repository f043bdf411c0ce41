/**
 * Routes clients' connections to nodes that only the control process can reach (`docker/relay.ts`,
 * `kubernetes/tunnels.ts`). Clients connect to the nodes' real addresses, including those that servers advertise. The client process then asks the control process
 * for a local port that is tunnelled there.
 */

import type { ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';

import type { TcpAddress } from '../local-ports.ts';

export interface Tunnels {
  /** Resolves to the address to use in place of `to`. Rejects if the connection is refused. */
  readonly reach: (to: TcpAddress) => Promise<TcpAddress>;
}

type Question = TcpAddress & { readonly id: number };
/** No port means that the connection was refused. */
type Answer = Partial<TcpAddress> & { readonly id: number };

interface Options {
  readonly host?: unknown;
  /** Node.js takes both. */
  readonly port: number | string;
}

/** In the control process: serves the client process's requests for tunnels. */
export function offerDetours(clients: ChildProcess, tunnels: Tunnels): void {
  clients.on('message', ({ id, host, port }: Question) => {
    const answer = (door?: TcpAddress): void => {
      if (clients.connected) clients.send({ id, ...door } satisfies Answer);
    };
    tunnels.reach({ host, port }).then(answer, () => {
      answer();
    });
  });
}

/** In the client process: redirects all connections to addresses with the prefix `network`, which may be empty. */
export function takeDetours(network: string): void {
  const waiting = new Map<number, (answer: Answer) => void>();
  let questions = 0;
  process.on('message', (answer: Answer) => {
    waiting.get(answer.id)?.(answer);
    waiting.delete(answer.id);
  });
  const { connect } = Socket.prototype;
  const direct = connect as (this: Socket, ...args: unknown[]) => Socket;

  Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    // `net.connect` passes the arguments as one array.
    const [first, ...rest] = (Array.isArray(args[0]) ? args[0] : args) as readonly unknown[];
    const options = (typeof first === 'object' ? first : { port: first, host: rest[0] }) as Options;
    const { host, port } = options;
    if (typeof host !== 'string' || !host.startsWith(network)) return direct.apply(this, args);
    const id = questions++;
    // Makes the socket buffer writes until it is connected.
    Object.assign(this, { connecting: true });
    waiting.set(id, (door) => {
      if (this.destroyed) return;
      if (door.port === undefined) {
        const message = `connect ECONNREFUSED ${host}:${port}`;
        this.destroy(Object.assign(new Error(message), { code: 'ECONNREFUSED', syscall: 'connect' }));
        return;
      }
      Object.defineProperty(this, 'remoteAddress', { value: host });
      direct.call(this, { ...options, ...door }, rest.at(-1));
    });
    process.send?.({ id, host, port: Number(port) } satisfies Question);
    return this;
  };
}
