/** In the client process: the clients that a workload of the user's brings, by the names of their callers. */

import { ownValuesOf } from '../../../systems/own-parts.ts';
import type { Json } from '../../../systems/protocol.ts';
import type { ServerNode } from '../../../systems/server-node.ts';
import { settingsOfWorkload, type ClientParts, type WorkloadClient } from '../../../systems/workload-client.ts';
import { ClientMistake } from './answers.ts';

type Methods = Readonly<Record<string, ((call?: object) => unknown) | undefined>>;

interface Invocation {
  readonly client: string;
  readonly f: string;
  readonly key: string;
  readonly value: Json;
}

interface Sources {
  readonly workloadClient?: WorkloadClient;
  readonly workload?: ClientParts | undefined;
}

/** Null unless the run's workload has a client or a setup. */
export function ownClientsOf(system: object, { workloadClient, workload }: Sources): OwnClients | null {
  if (workloadClient === undefined) return null;
  const parts = workload ?? ownValuesOf(system).workloads.find(({ name }) => name === workloadClient.name);
  if (parts === undefined)
    throw new ClientMistake(`the definition has no workload ${workloadClient.name} when the clients load it`);
  return new OwnClients(parts, workloadClient);
}

export class OwnClients {
  readonly replacesClient: boolean;
  readonly #workload: ClientParts;
  readonly #operations: readonly string[];
  readonly #open = new Map<string, Methods>();

  constructor(workload: ClientParts, { operations, replacesClient }: WorkloadClient) {
    this.#workload = workload;
    this.#operations = operations;
    this.replacesClient = replacesClient;
  }

  has(operation: string): boolean {
    return this.#operations.includes(operation);
  }

  async setUp(nodes: readonly ServerNode[]): Promise<void> {
    await this.#workload.setup?.(nodes, settingsOfWorkload(this.#workload.settings, nodes[0]?.settings));
  }

  async open(name: string, node: ServerNode): Promise<void> {
    this.#open.set(name, await this.#connect(node));
  }

  async close(name: string): Promise<void> {
    const client = this.#open.get(name);
    this.#open.delete(name);
    await this.#release(client);
  }

  /** Opens and closes a client, and returns its operations. */
  async inspect(node: ServerNode): Promise<readonly string[]> {
    await this.#release(await this.#connect(node));
    return this.#operations;
  }

  invoke({ client, f, key, value }: Invocation): unknown {
    const methods = this.#open.get(client);
    if (methods === undefined) throw new Error('the client was closed');
    return methods[f]?.({ key, input: value });
  }

  async #connect(node: ServerNode): Promise<Methods> {
    const { name, settings } = this.#workload;
    const client = ((await this.#workload.client?.(node, settingsOfWorkload(settings, node.settings))) ??
      {}) as Methods;
    const missing = this.#operations.find((operation) => typeof client[operation] !== 'function');
    if (missing !== undefined) throw new ClientMistake(`the client of the workload ${name} has no method "${missing}"`);
    return client;
  }

  /** An operation may have the name `close`. */
  async #release(client: Methods | undefined): Promise<void> {
    if (!this.has('close')) await client?.['close']?.();
  }
}
