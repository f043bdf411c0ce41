/**
 * The base of the typed clients. Each stands for one named object of a service, such as a lock, and needs only a `ServiceClient`, such as
 * that of `protocolClient`.
 *
 * A method resolves with the service's result. It rejects with `Refused` if nothing has happened and nothing will. It rejects with
 * `InDoubt` if the operation may have happened, or may happen later.
 */

import type { Json, Request } from '../definitions/protocol.ts';
import { Refused } from '../definitions/server.ts';

/** The outcome of a request: `ok`, `fail` or `info`. */
export interface Answer {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value: Json;
  readonly error?: string;
}

/** A client of a service. It has one request under way at a time. */
export interface ServiceClient {
  /** For requests without effect. */
  query(request: Request): Promise<Answer>;
  /** For requests that must take effect once. */
  command(request: Request): Promise<Answer>;
}

/** The outcome is unknown: the operation may have happened, or may happen later. */
export class InDoubt extends Error {
  override readonly name = 'InDoubt';
}

/** The base class of the typed clients: a `ServiceClient`, and the name of the object at the service. */
export abstract class Face {
  readonly #client: ServiceClient;
  readonly name: string;

  constructor(client: ServiceClient, name: string) {
    this.#client = client;
    this.name = name;
  }

  protected async command(f: string, value: Json = null, key = this.name): Promise<Json> {
    return resultOf(await this.#client.command({ f, key, value }));
  }

  protected async query(f: string, value: Json = null, key = this.name): Promise<Json> {
    return resultOf(await this.#client.query({ f, key, value }));
  }
}

/** The result of an `ok`; otherwise it throws. */
export function resultOf({ type, value, error = 'no reason given' }: Answer): Json {
  if (type === 'ok') return value;
  throw type === 'fail' ? new Refused(error) : new InDoubt(error);
}
