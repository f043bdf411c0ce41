/** Unix domain sockets, between the Linux programs of one machine. */

import { bindName, isAbstract, socketNamed } from '../../os/net/unix-names.ts';
import { decodeName, E, fail, ints, noBytes, POLL, shorts, struct } from '../abi.ts';
import { callerOf } from '../fs/lookup.ts';
import { naming } from '../fs/path-calls.ts';
import type { Kernel, Thread } from '../kernel.ts';
import { SO, SOL } from './options.ts';
import { AF, bufferBytes, SHUT, SOCK, Socket, type Message } from './socket.ts';

const SCM_CREDENTIALS = 2;
const unnamed = shorts(AF.UNIX);
/** What a message costs in its buffer besides its bytes. It limits the number of small ones. */
const overheadBytes = 768;

/** `struct ucred`. */
const credentialsOf = ({ process: { pid, credentials } }: Thread): Buffer =>
  ints(pid, credentials.uids[1], credentials.gids[1]);

function nameIn(address: Buffer): string {
  if (address.length <= 2 || address.length > 110 || address.readUInt16LE() !== AF.UNIX) fail('EINVAL');
  const name = decodeName(address.subarray(2));
  return isAbstract(name) ? name : (name.split('\0')[0] as string);
}

export class UnixSocket extends Socket {
  #address = unnamed;
  #isBound = false;
  #peer: UnixSocket | null = null;
  #credentials = ints(0, -1, -1);
  readonly #acceptQueue: UnixSocket[] = [];
  readonly #queue: Message[] = [];
  #queuedBytes = 0;
  /** The sockets that wait for room in its queue, or may. */
  readonly #blockedSenders = new Set<UnixSocket>();
  #isReadShut = false;
  #isWriteShut = false;
  #isGone = false;
  #error = 0;

  constructor(kernel: Kernel, type: number) {
    super(kernel, AF.UNIX, type);
  }
  static pair(thread: Thread, type: number): readonly [UnixSocket, UnixSocket] {
    const [first, second] = [new UnixSocket(thread.kernel, type), new UnixSocket(thread.kernel, type)];
    [first.#peer, second.#peer] = [second, first];
    first.#credentials = second.#credentials = credentialsOf(thread);
    return [first, second];
  }

  isOpen(): boolean {
    return !this.#isGone && this.kernel.owner.isAlive;
  }
  bind(address: Buffer, thread: Thread): number {
    if (this.#isBound) return E.EINVAL;
    const name = address.equals(unnamed) ? `\0${this.entry.id.toString(16).padStart(5, '0')}` : nameIn(address);
    naming(thread, (caller) => bindName(caller, thread.process.directory, name, this));
    this.#isBound = true;
    if (isAbstract(name)) {
      this.#address = address.length > 2 ? address : struct(unnamed, Buffer.from(name));
    } else {
      const path = struct(address.subarray(2), Buffer.of(0));
      this.#address = struct(unnamed, path.subarray(0, path.indexOf(0) + 1));
    }
    return 0;
  }
  #find(address: Buffer, thread: Thread): UnixSocket {
    const caller = { ...callerOf(thread), world: this.kernel.owner.world };
    const socket = socketNamed(caller, thread.process.directory, nameIn(address), UnixSocket);
    return socket.type === this.type ? socket : fail('EPROTOTYPE');
  }
  override listen(backlog: number, thread: Thread): number {
    if (this.type === SOCK.DGRAM) return E.EOPNOTSUPP;
    if (!this.#isBound || this.#peer !== null) return E.EINVAL;
    [this.backlog, this.#credentials] = [backlog >>> 0, credentialsOf(thread)];
    return 0;
  }
  connect(address: Buffer, thread: Thread): number {
    if (this.type === SOCK.DGRAM && address.length >= 2 && address.readUInt16LE() === AF.UNSPEC) {
      this.#peer = null;
      return 0;
    }
    const target = this.#find(address, thread);
    if (this.type === SOCK.DGRAM) {
      if (target.#peer !== null && target.#peer !== this) return E.EPERM;
      this.#peer = target;
      return 0;
    }
    if (target.backlog === null || target.#isReadShut) return E.ECONNREFUSED;
    if (this.#peer !== null || this.isListening) return this.isListening ? E.EINVAL : E.EISCONN;
    if (target.#acceptQueue.length > target.backlog) return this.#waitFor(target);
    const accepted = new UnixSocket(this.kernel, this.type);
    [accepted.#address, accepted.#credentials, accepted.#peer] = [target.#address, target.#credentials, this];
    [this.#peer, this.#credentials] = [accepted, credentialsOf(thread)];
    accepted.options = new Map(target.isSet(SOL.SOCKET, SO.PASSCRED) ? target.options : []);
    this.notify(POLL.OUT);
    target.#acceptQueue.push(accepted);
    target.notify(POLL.IN);
    return 0;
  }
  override accept(): Socket | number {
    if (this.type === SOCK.DGRAM) return E.EOPNOTSUPP;
    if (!this.isListening) return E.EINVAL;
    this.#wakeSenders();
    return this.#acceptQueue.shift() ?? (this.#isReadShut ? E.EINVAL : E.EAGAIN);
  }
  #waitFor(target: UnixSocket): number {
    target.#blockedSenders.add(this);
    return E.EAGAIN;
  }
  #wakeSenders(): void {
    for (const sender of this.#blockedSenders) sender.notify(POLL.OUT);
    this.#blockedSenders.clear();
  }

  ownAddress(): Buffer {
    return this.#address;
  }
  peerAddress(): Buffer | null {
    return this.#peer && this.#peer.#address;
  }
  override option(level: number, name: number): Buffer {
    if (level !== SOL.SOCKET || name !== SO.PEERCRED) return super.option(level, name);
    return (this.#peer ?? this).#credentials;
  }
  override takeError(): number {
    const error = this.#error;
    this.#error = 0;
    return error;
  }

  get #isFull(): boolean {
    return this.#queuedBytes + overheadBytes * this.#queue.length >= bufferBytes;
  }
  override poll(): number {
    const isReadable = this.#queue.length + this.#acceptQueue.length > 0;
    const isUnconnected = this.type !== SOCK.DGRAM && this.#peer === null && !this.isListening;
    return (
      (isReadable ? POLL.IN : 0) |
      (this.isListening || (this.#peer !== null && this.#peer.#isFull) ? 0 : POLL.OUT) |
      (this.#isReadShut ? POLL.IN | POLL.RDHUP : 0) |
      ((this.#isReadShut && this.#isWriteShut) || isUnconnected ? POLL.HUP : 0) |
      (this.#error === 0 ? 0 : POLL.ERR)
    );
  }
  override readableBytes(): number {
    if (this.isListening) fail('EINVAL');
    return this.type === SOCK.DGRAM ? (this.#queue[0]?.bytes.length ?? 0) : this.#queuedBytes;
  }
  send({ bytes, address, files = [] }: Message, thread?: Thread): number {
    if (address !== undefined && this.type === SOCK.STREAM) return this.#peer === null ? E.EOPNOTSUPP : E.EISCONN;
    const isAddressed = this.type === SOCK.DGRAM && address !== undefined && thread !== undefined;
    const target = isAddressed ? this.#find(address, thread) : this.#peer;
    if (target === null) return E.ENOTCONN;
    if (this.#isWriteShut || target.#isReadShut) return E.EPIPE;
    if (target.#isGone) {
      this.#peer = null;
      return E.ECONNREFUSED;
    }
    if (target.#peer !== null && target.#peer !== this) return E.EPERM;
    const isStream = this.type === SOCK.STREAM;
    if (isStream && bytes.length === 0) return 0;
    if (!isStream && bytes.length > bufferBytes) return E.EMSGSIZE;
    if (target.#isFull) return this.#waitFor(target);
    const taken = isStream ? bytes.subarray(0, bufferBytes - target.#queuedBytes) : bytes;
    const from = this.#address === unnamed ? undefined : this.#address;
    const data = thread === undefined ? this.#credentials : credentialsOf(thread);
    const controls = [{ level: SOL.SOCKET, type: SCM_CREDENTIALS, data }];
    target.#queue.push({ bytes: taken, address: from, files: files.map((file) => file.retain()), controls });
    target.#queuedBytes += taken.length;
    target.notify(POLL.IN);
    // It may be full now, and then its next read is an edge for this socket.
    this.#waitFor(target);
    return taken.length;
  }
  receive(length: number, peeks: boolean): Message | number {
    const [first] = this.#queue;
    if (first === undefined) {
      if (this.type !== SOCK.DGRAM && this.#peer === null) return this.type === SOCK.STREAM ? E.EINVAL : E.ENOTCONN;
      return this.takeError() || (this.#isReadShut ? { bytes: noBytes } : E.EAGAIN);
    }
    // A read of a stream joins messages, up to the first that carries descriptors.
    const parts: Message[] = [];
    let size = 0;
    for (const message of this.#queue) {
      parts.push(message);
      size += message.bytes.length;
      if (this.type !== SOCK.STREAM || size >= length || (message.files?.length ?? 0) > 0) break;
    }
    const all = Buffer.concat(parts.map(({ bytes }) => bytes));
    const bytes = this.type === SOCK.STREAM ? all.subarray(0, length) : all;
    const { address } = first;
    const [files, controls] = [
      parts.at(-1)?.files ?? [],
      this.isSet(SOL.SOCKET, SO.PASSCRED) ? (first.controls ?? []) : [],
    ];
    if (peeks) return { bytes, address, controls, files: files.map((file) => file.retain()) };
    const rest = bytes.length < size ? [{ ...parts.at(-1), bytes: all.subarray(length), files: [] }] : [];
    this.#queue.splice(0, parts.length, ...rest);
    this.#queuedBytes -= bytes.length;
    this.#wakeSenders();
    return { bytes, address, controls, files };
  }
  override shutdown(how: number): number {
    const peer = this.type === SOCK.DGRAM ? null : this.#peer;
    this.#isReadShut ||= how !== SHUT.WR;
    this.#isWriteShut ||= how !== SHUT.RD;
    this.notify();
    if (peer === null) return 0;
    peer.#isReadShut ||= how !== SHUT.RD;
    peer.#isWriteShut ||= how !== SHUT.WR;
    peer.notify();
    return 0;
  }
  protected override close(): void {
    if (this.type !== SOCK.DGRAM) {
      if (this.#peer !== null && this.#queue.length > 0) this.#peer.#error = E.ECONNRESET;
      this.shutdown(SHUT.RDWR);
    }
    [this.#isGone, this.#queuedBytes] = [true, 0];
    for (const socket of this.#acceptQueue.splice(0)) socket.close();
    for (const { files = [] } of this.#queue.splice(0)) for (const file of files) file.release();
    this.#wakeSenders();
  }
}
