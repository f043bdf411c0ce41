/** UDP of a simulated machine. A datagram that the network drops is lost. Methods return the name of an error, or null. */

import { contextNow, type Process } from './process.ts';
import { onceEach } from './remembered.ts';
import type { Host } from './world.ts';

/** The most that one datagram can hold over IPv4. */
const bytesMax = 65_507;

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

type Failure = 'EINVAL' | 'EADDRNOTAVAIL' | 'EADDRINUSE' | 'ENOTCONN' | 'EMSGSIZE' | 'EDESTADDRREQ' | null;

/** The sockets of a machine by their ports. Of those that share one, the last that reads gets what comes. */
const portsOf = onceEach((_host: Host) => new Map<number, readonly UdpSocket[]>());

function socketAt(host: Host, port: number): UdpSocket | undefined {
  const all = portsOf(host).get(port);
  return all?.findLast((one) => one.isReceiving) ?? all?.at(-1);
}

const anyPort: Endpoint = { address: '0.0.0.0', port: 0 };

export class UdpSocket {
  own: Endpoint | null = null;
  peer: Endpoint | null = null;
  /** Otherwise what comes is dropped. */
  isReceiving = false;
  readonly #process: Process;
  readonly #context = contextNow('UDPWRAP');
  readonly #hear: (bytes: Buffer, from: Endpoint) => void;

  /** `hear` is called on the turn of the process. */
  constructor(process: Process, hear: (bytes: Buffer, from: Endpoint) => void) {
    this.#process = process;
    this.#hear = hear;
  }
  close(): void {
    const [ports, port] = [portsOf(this.#process.host), this.own?.port ?? 0];
    const others = ports.get(port)?.filter((one) => one !== this) ?? [];
    if (others.length === 0) ports.delete(port);
    else ports.set(port, others);
    this.isReceiving = false;
    this.own = null;
  }
  bind({ address, port: asked }: Endpoint, isShared = false): Failure {
    const { host } = this.#process;
    if (this.own !== null) return 'EINVAL';
    if (this.#process.find(address) !== host) return 'EADDRNOTAVAIL';
    const port = asked === 0 ? 49_152 + host.next('port') : asked;
    const ports = portsOf(host);
    if (ports.has(port) && !isShared) return 'EADDRINUSE';
    ports.set(port, [...(ports.get(port) ?? []), this]);
    this.own = { address, port };
    return null;
  }
  connect(peer: Endpoint | null): Failure {
    if (peer === null && this.peer === null) return 'ENOTCONN';
    this.peer = peer;
    return this.own === null ? this.bind(anyPort) : null;
  }
  send(bytes: Buffer, to = this.peer): Failure {
    if (bytes.length > bytesMax) return 'EMSGSIZE';
    if (to === null) return 'EDESTADDRREQ';
    if (this.own === null) this.bind(anyPort);
    const { host, world } = this.#process;
    const there = this.#process.find(to.address);
    const from = { address: there === host ? '127.0.0.1' : host.address, port: this.own?.port ?? 0 };
    if (there !== undefined) this.#carry(bytes, there, to.port, from);
    world.causes.next();
    return null;
  }
  #carry(bytes: Buffer, to: Host, port: number, from: Endpoint): void {
    const { host, world } = this.#process;
    const cause = world.causes.next();
    const talk = world.ear?.listen(host, to, this.#process.user()) ?? null;
    const words = talk?.says(host, bytes) ?? [];
    const ends = (isLost: boolean): void => {
      for (const one of words) talk?.came(one, isLost);
    };
    host.later(() => {
      world.wires.pass(host, to, cause, 0, (latencyUs) => {
        if (latencyUs < 0) {
          ends(true);
          return;
        }
        world.time.control(latencyUs, () => {
          const socket = to.isOn ? socketAt(to, port) : undefined;
          ends(socket === undefined);
          world.causes.during(cause, () => {
            if (socket !== undefined) socket.#take(bytes, from);
          });
        });
      });
    });
  }
  #take(bytes: Buffer, from: Endpoint): void {
    if (this.peer !== null && this.peer.port !== from.port) return;
    const port = this.own?.port ?? 0;
    const hear = (): void => {
      // It was closed meanwhile, and another one may share its port.
      const heir = this.own === null ? socketAt(this.#process.host, port) : undefined;
      if (this.isReceiving) this.#hear(bytes, from);
      else if (heir !== undefined) heir.#take(bytes, from);
    };
    this.#process.after(0, 'datagram', hear, bytes.length, this.#context);
  }
}
