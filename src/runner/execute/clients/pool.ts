/** The open client of each thread. */

import { messageOf, RunError } from '../../../core/errors.ts';
import { isInputError } from '../../../core/inputs/place.ts';
import { messageWithPlace } from '../../../core/user-code.ts';
import type { Invocation } from '../../../workloads/generator/generator.ts';
import type { Client, Completion } from '../../../workloads/workload.ts';

/** A client and the node that it is bound to. */
export interface BoundClient {
  readonly client: Client;
  readonly node?: string;
}

export interface PoolOptions {
  /** Opens a client for a thread that starts as `process`. If it throws, the operation completes as `fail`. */
  readonly open: (thread: number, process: number) => BoundClient;
  /** Receives the messages of `log` operations, and client errors outside operations. */
  readonly log: (message: string) => void;
}

export interface PreparedCall {
  /** What the history gets. */
  readonly invocation: Invocation;
  readonly node?: string | undefined;
  readonly send: () => Promise<Completion>;
}

/** A client is opened when its thread first needs it. */
export class ClientPool {
  readonly #options: PoolOptions;
  readonly #clients = new Map<number, BoundClient>();

  constructor(options: PoolOptions) {
    this.#options = options;
  }

  /** If no client can be opened, the operation definitely fails. */
  prepare(thread: number, requested: Invocation): PreparedCall {
    try {
      const { client, node } = this.#of(thread, Number(requested.process));
      const invocation = client.asked?.(requested) ?? requested;
      return { invocation, node, send: () => client.invoke(invocation) };
    } catch (error) {
      if (isInputError(error)) throw error;
      const refused: Completion = { type: 'fail', value: requested.value, error: `no client: ${messageOf(error)}` };
      return { invocation: requested, send: () => Promise.resolve(refused) };
    }
  }

  async setUp(): Promise<void> {
    try {
      await this.#of(0, 0).client.setup?.();
    } catch (error) {
      throw new RunError(`the client of thread 0 could not set up: ${messageWithPlace(error)}`, { cause: error });
    }
  }

  async tearDown(thread: number, process: number): Promise<void> {
    try {
      await this.#of(thread, process).client.teardown?.();
    } catch (error) {
      this.#options.log(`the client of thread ${thread} could not tear down: ${messageOf(error)}`);
    }
  }

  close(thread: number): void {
    try {
      this.#clients.get(thread)?.client.close();
    } catch (error) {
      this.#options.log(`the client of thread ${thread} could not be closed: ${messageOf(error)}`);
    }
    this.#clients.delete(thread);
  }

  closeAll(): void {
    for (const thread of [...this.#clients.keys()]) this.close(thread);
  }

  #of(thread: number, process: number): BoundClient {
    const client = this.#clients.get(thread) ?? this.#options.open(thread, process);
    this.#clients.set(thread, client);
    return client;
  }
}
