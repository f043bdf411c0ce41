/** The handle below Node's own `node:dgram`, which programs get as it is. */

import { constants } from 'node:os';
import { unguarded } from '../fence.ts';
import { Hold } from '../hold.ts';
import { caller, type Process } from '../process.ts';
import { UdpSocket } from '../udp.ts';

/** What Node calls when something has come: `nread`, the handle, the bytes, and from where. */
type Receive = (length: number, handle: Handle, bytes: Buffer, from: object) => void;
interface Handle {
  readonly onmessage: Receive;
  close(): void;
}

const failure = (name: keyof typeof constants.errno): number => -constants.errno[name];
const resultOf = (code: keyof typeof constants.errno | null): number => (code === null ? 0 : failure(code));

class Datagrams extends Hold {
  readonly socket: UdpSocket;
  readonly #handle: Handle;
  readonly #process: Process;
  readonly #buffers = { send: 212_992, receive: 212_992 };
  readonly close = (): void => {
    this.socket.close();
    this.receive(false);
    this.#process.open.delete(this.close);
    // Node keeps a handle that is not closed for ever.
    unguarded(() => this.#handle.close());
  };

  constructor(handle: Handle, process: Process) {
    super();
    this.#handle = handle;
    this.#process = process;
    this.socket = new UdpSocket(process, (bytes, { address, port }) => {
      handle.onmessage(bytes.length, handle, bytes, { address, family: 'IPv4', port });
    });
    process.open.add(this.close);
  }
  receive(isReceiving: boolean): void {
    this.socket.isReceiving = isReceiving;
    this.setActive(isReceiving);
  }
  /** Sets it, or tells what it is where `size` is 0. */
  bufferSize(which: 'send' | 'receive', size: number): number {
    this.#buffers[which] = size === 0 ? this.#buffers[which] : size;
    return this.#buffers[which];
  }
  tell(which: 'own' | 'peer', out: object): number {
    const address = which === 'own' ? (this.socket.own ?? { address: '0.0.0.0', port: 0 }) : this.socket.peer;
    if (address === null) return failure('ENOTCONN');
    Object.assign(out, { address: address.address, family: 'IPv4', port: address.port });
    return 0;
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
    if (of(this).socket.own === null) return failure('EBADF');
    return value >= least && value <= most ? 0 : failure('EINVAL');
  };
const noIpv6 = (): number => failure('EAFNOSUPPORT');

/** In place of the methods of Node's handle for a socket. What is not here is refused by name. */
export const datagrams: Readonly<Record<string, Method>> = {
  bind(address: string, port: number, flags: number) {
    // Node hands over what it was given, which may be no number.
    return resultOf(of(this).socket.bind({ address, port: port | 0 }, (flags & sharing) !== 0));
  },
  connect(address: string, port: number) {
    return resultOf(of(this).socket.connect({ address, port }));
  },
  disconnect() {
    return resultOf(of(this).socket.connect(null));
  },
  send(_request: object, parts: readonly Uint8Array[], _count: number, port: unknown, address: string) {
    const bytes = Buffer.concat(parts);
    const code = of(this).socket.send(bytes, typeof port === 'number' ? { address, port } : undefined);
    // Its length and one more: it was sent at once.
    return code === null ? bytes.length + 1 : failure(code);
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
    of(this).ref();
  },
  unref() {
    of(this).unref();
  },
  hasRef() {
    return of(this).hasRef();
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
