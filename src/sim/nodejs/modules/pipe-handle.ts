/**
 * Unix sockets, and the pipes between a process and its children. Both are simulated as loopback connections on ports
 * beyond the TCP range.
 */

import type { Entry } from '../../os/fs/entries.ts';
import { pathOf } from '../../os/fs/lookup.ts';
import { asCaller } from '../../os/fs/process-files.ts';
import { bindName, isAbstract, socketNamed } from '../../os/net/unix-names.ts';
import { caller } from '../../os/process.ts';
import { errnoOf, type SystemError } from '../../os/system-error.ts';
import type { Connection } from '../../os/world.ts';
import { absolute, locate } from './file-paths.ts';
import type { Request } from './stream-handle.ts';
import { TcpHandle } from './tcp-handle.ts';

const firstPort = 100_000;
/** `sun_path` of Linux. */
const pathBytesMax = 108;

/** The port behind a name. */
class NamedPort {
  readonly #host = caller().host;
  readonly port = firstPort + this.#host.next('unixSocket');

  isOpen(): boolean {
    return this.#host.ports.isTaken(this.port);
  }
}

const fullName = (name: string): string => (isAbstract(name) ? name : absolute(name));

/** Creates the copy of a passed handle. It is called in the receiving process. */
type Passed = () => unknown;
/** How a handle is passed to another process. */
export type Passing = (handle: unknown) => Passed;

/** The handles in transit on an IPC channel, shared by its two ends. */
export interface Channel {
  readonly passing: Passing;
  readonly sent: Passed[];
  readonly coming: Passed[];
}

export class PipeHandle extends TcpHandle {
  #path: string | null = null;
  #file: Entry | null = null;
  #failure = 0;
  channel: Channel | null = null;
  /** Node reads this field for a handle that arrived with a message. */
  pendingHandle: unknown = null;

  constructor() {
    super();
    // Node checks for these methods to see whether a handle has addresses.
    Object.assign(this, { getsockname: undefined, getpeername: undefined });
  }
  /** Wraps a connection for the running process, which may have inherited it. */
  static over(connection: Connection): PipeHandle {
    const handle = new PipeHandle();
    if (connection.owner !== caller()) connection.moveTo(caller(), handle.context);
    handle.use(connection);
    connection.pause();
    return handle;
  }
  protected override another(): TcpHandle {
    return new PipeHandle();
  }

  override bind(name: string): number {
    this.#failure = this.#bind(name);
    return this.#failure;
  }
  #bind(name: string): number {
    const { host } = caller();
    if (Buffer.byteLength(name) > pathBytesMax) return errnoOf('EINVAL');
    const named = new NamedPort();
    try {
      this.#file = bindName(asCaller(caller()), host.disk.root, fullName(name), named);
    } catch (thrown) {
      const { code } = thrown as SystemError;
      // libuv changes this error to that of Windows.
      return errnoOf(code === 'ENOENT' ? 'EACCES' : code);
    }
    this.#path = this.#file && pathOf(locate(name));
    return super.bind('127.0.0.1', named.port);
  }
  override listen(): number {
    return this.#failure === 0 ? super.listen() : this.#failure;
  }
  /** `UV_READABLE` is 1, `UV_WRITABLE` is 2. */
  fchmod(mode: number): number {
    if (this.#file !== null) this.#file.mode |= (mode & 1 ? 0o444 : 0) | (mode & 2 ? 0o222 : 0);
    return 0;
  }
  override connect(request: Request, name: string): number {
    const { host, world } = caller();
    if (Buffer.byteLength(name) > pathBytesMax) return errnoOf('EINVAL');
    try {
      const { port } = socketNamed({ ...asCaller(caller()), world }, host.disk.root, fullName(name), NamedPort);
      return super.connect(request, '127.0.0.1', port);
    } catch (thrown) {
      return this.refuse(request, (thrown as SystemError).code);
    }
  }
  override close(closed?: () => void): void {
    const { disk } = caller().host;
    if (this.#path !== null && disk.exists(this.#path, false)) disk.remove(this.#path, 'unlink');
    this.#path = null;
    super.close(closed);
  }

  override write(request: Request, chunk: Buffer, passed?: unknown): number {
    if (passed !== undefined && passed !== null) this.channel?.sent.push(this.channel.passing(passed));
    return super.write(request, chunk);
  }
  /**
   * Node sends the next handle only after the previous one was acknowledged, and keeps a handle that arrives before its
   * message.
   */
  protected override say(count: number, chunk?: Buffer): unknown {
    if (count > 0) this.pendingHandle = this.channel?.coming.shift()?.() ?? null;
    return super.say(count, chunk);
  }
}
