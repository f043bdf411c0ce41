/**
 * The connection to a debugger. A breakpoint stops Clew's thread in the middle of an event, where its event loop can't
 * run. So another thread has the socket (`connection-thread.ts`), and this side blocks until it has a packet.
 */

import { once } from 'node:events';
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import { messageOf, UsageError } from '../../../core/errors.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { modulePath } from '../../../core/package.ts';
import { aside } from '../../os/process.ts';

export interface ThreadData {
  readonly port: number;
  /** Carries the contents of packets as Latin-1, in both directions. Null is the end of the connection. */
  readonly packets: MessagePort;
  /** The number of packets that the thread has received. */
  readonly received: Int32Array;
}

export class Connection {
  /** The port on 127.0.0.1. */
  readonly port: number;
  /** Resolves when a debugger has connected. No second one can. */
  readonly accepted: Promise<unknown>;
  readonly #thread: Worker;
  readonly #packets: MessagePort;
  readonly #received: Int32Array;
  #taken = 0;

  private constructor(thread: Worker, { port, packets, received }: ThreadData) {
    this.port = port;
    this.accepted = once(thread, 'message');
    this.#thread = thread;
    this.#packets = packets;
    this.#received = received;
  }
  /** Port 0 is any free one. Throws a UsageError if the port can't be used. */
  static async listen(port: number): Promise<Connection> {
    const { port1, port2 } = new MessageChannel();
    const received = new Int32Array(new SharedArrayBuffer(4));
    const thread = new Worker(modulePath(import.meta.url, './connection-thread'), {
      workerData: { port, packets: port2, received } satisfies ThreadData,
      transferList: [port2],
      execArgv: [],
      env: omitUndefined({ NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] }),
    });
    try {
      const [bound] = (await once(thread, 'message')) as [number];
      return new Connection(thread, { port: bound, packets: port1, received });
    } catch (thrown) {
      throw new UsageError(`can't wait for a debugger: ${messageOf(thrown)}`);
    }
  }

  get hasPacket(): boolean {
    return this.#received[0] !== this.#taken;
  }
  /** Blocks until the next packet. Null if the debugger has gone. */
  receive(): string | null {
    // In a program's turn, `Atomics.wait` would wait in virtual time.
    return aside(() => {
      while (!this.hasPacket) Atomics.wait(this.#received, 0, this.#taken);
      this.#taken++;
      return receiveMessageOnPort(this.#packets)?.message as string | null;
    });
  }
  send(packet: string): void {
    aside(() => this.#packets.postMessage(packet));
  }
  /** The packets that were sent still arrive. */
  close(): void {
    aside(() => this.#packets.postMessage(null));
    this.#thread.unref();
  }
}
