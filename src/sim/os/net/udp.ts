/** UDP sockets of a simulated machine. A datagram that the network drops is lost. Methods return an error code, or null. */

import type { Cause } from '../causes.ts';
import { anyAddress, ipv6Loopback, isLoopback, PortTable, type Bound } from './ports.ts';
import { contextNow, type Process } from '../process.ts';
import type { Host } from '../world.ts';

/** The largest payload over IPv4. */
const payloadMaxBytes = 65_507;

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

type ErrorCode = 'EINVAL' | 'EADDRNOTAVAIL' | 'EADDRINUSE' | 'ENOTCONN' | 'EMSGSIZE' | 'EDESTADDRREQ' | 'ECONNREFUSED';

interface Binding extends Bound {
  readonly socket: UdpSocket;
}

const tables = new WeakMap<Host, PortTable<Binding>>();

const wildcard: Endpoint = { address: anyAddress, port: 0 };

export class UdpSocket {
  peer: Endpoint | null = null;
  /** While false, datagrams that arrive are dropped. */
  isReceiving = false;
  /** `SO_ERROR`: set by an ICMP "port unreachable", and cleared by `takeError`. */
  error: 'ECONNREFUSED' | null = null;
  #binding: Binding | null = null;
  readonly #process: Process;
  readonly #context = contextNow('UDPWRAP');
  readonly #onDatagram: (bytes: Buffer, from: Endpoint, to: Endpoint) => void;
  readonly #onError: (() => void) | undefined;

  /** Both callbacks run in a task of the process. `onError` signals that `error` was set. */
  constructor(
    process: Process,
    onDatagram: (bytes: Buffer, from: Endpoint, to: Endpoint) => void,
    onError?: () => void,
  ) {
    this.#process = process;
    this.#onDatagram = onDatagram;
    this.#onError = onError;
  }
  /** Null until it is bound. */
  get own(): Endpoint | null {
    return this.#binding;
  }
  close(): void {
    if (this.#binding !== null) this.#tableOf(this.#process.host).delete(this.#binding);
    this.isReceiving = false;
    this.#binding = null;
  }
  /** `reusesPort`: `SO_REUSEADDR` or `SO_REUSEPORT` is set. */
  bind({ address, port: requested }: Endpoint, reusesPort = false): ErrorCode | null {
    const { host } = this.#process;
    if (this.#binding !== null) return 'EINVAL';
    if (this.#process.find(address) !== host) return 'EADDRNOTAVAIL';
    const table = this.#tableOf(host);
    const port = requested || table.allocate();
    if (port === null || (table.isTaken(port, address) && !reusesPort)) return 'EADDRINUSE';
    this.#binding = { address, port, socket: this };
    table.add(this.#binding);
    return null;
  }
  connect(peer: Endpoint | null): ErrorCode | null {
    if (peer === null && this.peer === null) return 'ENOTCONN';
    this.peer = peer;
    return this.#binding === null ? this.bind(wildcard) : null;
  }
  takeError(): ErrorCode | null {
    const { error } = this;
    this.error = null;
    return error;
  }
  send(bytes: Buffer, to = this.peer): ErrorCode | null {
    if (bytes.length > payloadMaxBytes) return 'EMSGSIZE';
    if (to === null) return 'EDESTADDRREQ';
    if (this.error !== null) return this.takeError();
    if (this.#binding === null) this.bind(wildcard);
    const remote = this.#process.find(to.address);
    if (remote !== undefined) this.#transmit(bytes, remote, to);
    this.#process.world.causes.next();
    return null;
  }

  #tableOf(host: Host): PortTable<Binding> {
    return tables.getOrInsertComputed(host, () => new PortTable<Binding>());
  }
  /** Among sockets that share a port, the newest one that reads gets the datagram. */
  #receiverAt(host: Host, { address, port }: Endpoint): UdpSocket | undefined {
    const bindings = this.#tableOf(host).matching(port, address);
    return (bindings.findLast(({ socket }) => socket.isReceiving) ?? bindings.at(-1))?.socket;
  }
  #sourceAddress(remote: Host, to: Endpoint): string {
    const { host } = this.#process;
    if (remote !== host) return host.address;
    if (to.address === ipv6Loopback) return ipv6Loopback;
    const bound = this.#binding?.address ?? anyAddress;
    if (bound !== anyAddress) return bound;
    return isLoopback(to.address) || to.address === anyAddress ? '127.0.0.1' : host.address;
  }
  #transmit(bytes: Buffer, remote: Host, to: Endpoint): void {
    const { host, world } = this.#process;
    const from = { address: this.#sourceAddress(remote, to), port: this.#binding?.port ?? 0 };
    const cause = world.causes.next();
    host.observer?.transferred('send', remote, bytes);
    const tracer = world.tracer?.listen(host, remote, this.#process.user()) ?? null;
    const messages = tracer === null ? [] : [...tracer.wrote(host, bytes), ...tracer.ended(host)];
    const trace = (fate: 'delivered' | 'lost'): void => {
      for (const message of messages) tracer?.[fate](message);
    };
    const arrive = (): void => {
      const receiver = remote.isOn ? this.#receiverAt(remote, to) : undefined;
      trace(receiver === undefined ? 'lost' : 'delivered');
      world.causes.during(cause, () => {
        if (receiver !== undefined) receiver.#receive(bytes, from, to);
        else if (remote.isOn) this.#returnPortUnreachable(remote, to, cause);
      });
    };
    host.later(() => {
      world.wires.pass(host, remote, cause, 0, (latencyUs) => {
        if (latencyUs < 0) trace('lost');
        else world.time.control(latencyUs, arrive);
      });
    });
  }
  /** Linux reports the ICMP error only to a socket that is connected to that port. */
  #returnPortUnreachable(remote: Host, to: Endpoint, cause: Cause): void {
    const { host, world } = this.#process;
    const isConnected = (): boolean =>
      this.#binding !== null && this.peer?.port === to.port && this.peer.address === to.address;
    if (!isConnected()) return;
    const arrive = (): void => {
      if (!isConnected()) return;
      this.error = 'ECONNREFUSED';
      this.#process.after(0, 'port unreachable', () => this.#onError?.(), 0, this.#context);
    };
    world.wires.pass(remote, host, cause, 1, (latencyUs) => {
      if (latencyUs >= 0) world.time.control(latencyUs, () => world.causes.during(cause, arrive));
    });
  }
  #deliver(bytes: Buffer, from: Endpoint, to: Endpoint): void {
    const { host, world } = this.#process;
    host.observer?.transferred('receive', world.find(from.address) ?? host, bytes);
    this.#onDatagram(bytes, from, to);
  }
  #receive(bytes: Buffer, from: Endpoint, to: Endpoint): void {
    if (this.peer !== null && this.peer.port !== from.port) return;
    const { container } = this.#process.host;
    if (container !== undefined && !isLoopback(from.address)) container.hasTraffic = true;
    const read = (): void => {
      // If this socket was closed meanwhile, another one may share its port.
      const successor = this.#binding === null ? this.#receiverAt(this.#process.host, to) : undefined;
      if (this.isReceiving) this.#deliver(bytes, from, to);
      else if (successor !== undefined) successor.#receive(bytes, from, to);
    };
    this.#process.after(0, 'datagram', read, bytes.length, this.#context);
  }
}
