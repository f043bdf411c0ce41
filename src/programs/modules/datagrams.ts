/** UDP of a simulated machine, below Node's own `node:dgram`, which programs get as it is. A datagram that the network drops is lost. */

import realDgram from 'node:dgram';
import { constants } from 'node:os';
import { adapted } from '../callable.ts';
import { unguarded } from '../fence.ts';
import { caller, contextNow, type Process } from '../process.ts';
import type { Host } from '../world.ts';
import { dns } from './dns.ts';
import type { Module } from './refused.ts';

/** What Node calls when something has come: `nread`, the handle, the bytes, and from where. */
type Receive = (length: number, handle: Handle, bytes: Buffer, from: object) => void;
interface Handle {
  readonly onmessage: Receive;
  close(): void;
}

const failure = (name: keyof typeof constants.errno): number => -constants.errno[name];
/** The most that one datagram can hold over IPv4. */
const bytesMax = 65_507;

interface Address {
  readonly address: string;
  readonly port: number;
}

/** The sockets of a machine by their ports. Of those that share one, the last that reads gets what comes. */
const bound = new WeakMap<Host, Map<number, readonly Datagrams[]>>();
function portsOf(host: Host): Map<number, readonly Datagrams[]> {
  const known = bound.get(host) ?? new Map<number, readonly Datagrams[]>();
  bound.set(host, known);
  return known;
}

class Datagrams {
  readonly #handle: Handle;
  readonly #process: Process;
  readonly #context = contextNow('UDPWRAP');
  #own: Address | null = null;
  #peer: Address | null = null;
  #isReceiving = false;
  readonly #buffers = { send: 212_992, receive: 212_992 };
  isRef = true;
  /** Whether it keeps the process alive. */
  #isHolding = false;
  readonly close = (): void => {
    const [ports, port] = [portsOf(this.#process.host), this.#own?.port ?? 0];
    const others = ports.get(port)?.filter((one) => one !== this) ?? [];
    if (others.length === 0) ports.delete(port);
    else ports.set(port, others);
    this.#own = null;
    this.receive(false);
    this.#process.open.delete(this.close);
    // Node keeps a handle that is not closed for ever.
    unguarded(() => this.#handle.close());
  };

  constructor(handle: Handle, process: Process) {
    this.#handle = handle;
    this.#process = process;
    process.open.add(this.close);
  }
  hold(isRef = this.isRef): void {
    this.isRef = isRef;
    const isHolding = isRef && this.#isReceiving;
    if (isHolding === this.#isHolding) return;
    this.#isHolding = isHolding;
    if (isHolding) this.#process.ref();
    else this.#process.unref();
  }
  receive(isReceiving: boolean): void {
    this.#isReceiving = isReceiving;
    this.hold();
  }
  get isBound(): boolean {
    return this.#own !== null;
  }
  bind(address: string, asked: number, isShared = false): number {
    const { host } = this.#process;
    if (this.#own !== null) return failure('EINVAL');
    if (address !== '0.0.0.0' && this.#process.find(address) !== host) return failure('EADDRNOTAVAIL');
    const port = asked === 0 ? 49_152 + host.next('port') : asked;
    const ports = portsOf(host);
    if (ports.has(port) && !isShared) return failure('EADDRINUSE');
    ports.set(port, [...(ports.get(port) ?? []), this]);
    this.#own = { address, port };
    return 0;
  }
  connect(peer: Address | null): number {
    if (peer === null && this.#peer === null) return failure('ENOTCONN');
    this.#peer = peer;
    return this.#own === null ? this.bind('0.0.0.0', 0) : 0;
  }
  /** Sets it, or tells what it is where `size` is 0. */
  bufferSize(which: 'send' | 'receive', size: number): number {
    this.#buffers[which] = size === 0 ? this.#buffers[which] : size;
    return this.#buffers[which];
  }
  tell(which: 'own' | 'peer', out: object): number {
    const address = which === 'own' ? (this.#own ?? { address: '0.0.0.0', port: 0 }) : this.#peer;
    if (address === null) return failure('ENOTCONN');
    Object.assign(out, { address: address.address, family: 'IPv4', port: address.port });
    return 0;
  }
  /** Returns its length and one more: it was sent at once. */
  send(bytes: Buffer, to: Address | null = this.#peer): number {
    if (bytes.length > bytesMax) return failure('EMSGSIZE');
    if (to === null) return failure('EDESTADDRREQ');
    if (this.#own === null) this.bind('0.0.0.0', 0);
    const { host, world } = this.#process;
    const there = this.#process.find(to.address);
    const from = { address: there === host ? '127.0.0.1' : host.address, port: this.#own?.port ?? 0 };
    if (there !== undefined) this.#carry(bytes, there, to.port, from);
    world.causes.next();
    return bytes.length + 1;
  }
  #carry(bytes: Buffer, to: Host, port: number, from: Address): void {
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
          const socket = to.isOn ? Datagrams.#at(to, port) : undefined;
          ends(socket === undefined);
          world.causes.during(cause, () => socket?.take(bytes, from));
        });
      });
    });
  }
  static #at(host: Host, port: number): Datagrams | undefined {
    const all = portsOf(host).get(port);
    return all?.findLast((one) => one.#isReceiving) ?? all?.at(-1);
  }
  take(bytes: Buffer, { address, port }: Address): void {
    const ownPort = this.#own?.port ?? 0;
    if (this.#peer !== null && this.#peer.port !== port) return;
    const hear = (): void => {
      if (this.#isReceiving)
        this.#handle.onmessage(bytes.length, this.#handle, bytes, { address, family: 'IPv4', port });
      else if (this.#own === null) Datagrams.#at(this.#process.host, ownPort)?.take(bytes, { address, port });
    };
    this.#process.after(0, 'datagram', hear, bytes.length, this.#context);
  }
}

const known = new WeakMap<object, Datagrams>();
function of(handle: Handle): Datagrams {
  const socket = known.get(handle) ?? new Datagrams(handle, caller());
  known.set(handle, socket);
  return socket;
}

type Method = (this: Handle, ...given: never[]) => unknown;
/** `UV_UDP_REUSEADDR` and `UV_UDP_REUSEPORT`: the last socket at a port gets what comes. */
const sharing = 4 | 64;
/** For settings that change nothing here. */
const upTo = (most: number, least = 0): Method =>
  function (this: Handle, value: number) {
    if (!of(this).isBound) return failure('EBADF');
    return value >= least && value <= most ? 0 : failure('EINVAL');
  };
const noIpv6 = (): number => failure('EAFNOSUPPORT');

/** In place of the methods of Node's handle for a socket. What is not here is refused by name. */
export const datagrams: Readonly<Record<string, Method>> = {
  bind(address: string, port: number, flags: number) {
    // Node hands over what it was given, which may be no number.
    return of(this).bind(address, port | 0, (flags & sharing) !== 0);
  },
  connect(address: string, port: number) {
    return of(this).connect({ address, port });
  },
  disconnect() {
    return of(this).connect(null);
  },
  send(_request: object, parts: readonly Uint8Array[], _count: number, port: unknown, address: string) {
    const bytes = Buffer.concat(parts);
    return typeof port === 'number' ? of(this).send(bytes, { address, port }) : of(this).send(bytes);
  },
  recvStart() {
    of(this).receive(true);
    return 0;
  },
  recvStop() {
    of(this).receive(false);
    return 0;
  },
  getsockname(out: object) {
    return of(this).tell('own', out);
  },
  getpeername(out: object) {
    return of(this).tell('peer', out);
  },
  ref() {
    of(this).hold(true);
  },
  unref() {
    of(this).hold(false);
  },
  hasRef() {
    return of(this).isRef;
  },
  close() {
    of(this).close();
  },
  ...{ bind6: noIpv6, connect6: noIpv6, send6: noIpv6 },
  ...{ setBroadcast: upTo(1), setTTL: upTo(255, 1), setMulticastTTL: upTo(255), setMulticastLoopback: upTo(255) },
  ...{ getSendQueueSize: () => 0, getSendQueueCount: () => 0 },
  bufferSize(size: number, isForReceiving: boolean) {
    return of(this).bufferSize(isForReceiving ? 'receive' : 'send', size);
  },
};

type Options = { readonly type?: string; readonly lookup?: unknown } | string | undefined;

/** Names are those of the simulated network. */
const withLookup = ([given, listener]: readonly unknown[]): readonly unknown[] => {
  const options = typeof given === 'string' ? { type: given } : (given as Exclude<Options, string>);
  return [typeof options === 'object' ? { lookup: dns.lookup, ...options } : options, listener];
};
const Socket = adapted(realDgram.Socket as never, withLookup);

export const dgram = (): Module => ({
  ...realDgram,
  Socket,
  createSocket: (...given: readonly unknown[]): unknown => new Socket(...given),
});
