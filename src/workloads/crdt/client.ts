/**
 * Typed clients for CRDTs. Every node responds from its own replica, so a program sees its own updates as long as it
 * stays with one node. An update returns the replica's new state.
 */

import type { Json } from '../../definitions/protocol.ts';
import { Face, type ServiceClient } from '../service-client.ts';

/**
 * The base of these clients. `type` is the system's name for the data type, and `State` is what a program reads.
 *
 * `protocolClient` switches to another node if its own does not respond, and that node may lack the program's updates.
 * After `InDoubt`, a retry of `increment` or `insert` may count twice. Other updates are safe to retry, unless another
 * client has changed the same thing meanwhile.
 */
abstract class Replicated<State extends Json> extends Face {
  readonly #key: string;

  constructor(client: ServiceClient, type: string, name: string) {
    super(client, name);
    this.#key = `${type}:${name}`;
  }

  async read(): Promise<State> {
    return stateIn(await this.query('read', null, this.#key)) as State;
  }

  protected async update(f: string, fields: Readonly<Record<string, Json>>): Promise<State> {
    return stateIn(await this.command(f, fields, this.#key)) as State;
  }
}

/** The response also lists the updates that the replica has seen; only checkers need those. */
const stateIn = (answer: Json): Json => (answer as { readonly state: Json }).state;

/** A grow-only counter. */
export class GCounter extends Replicated<number> {
  constructor(client: ServiceClient, name: string) {
    super(client, 'g-counter', name);
  }

  /** `by` is a non-negative integer. */
  async increment(by = 1): Promise<number> {
    return this.update('increment', { by });
  }
}

/** A counter that can be incremented and decremented. */
export class PnCounter extends Replicated<number> {
  constructor(client: ServiceClient, name: string) {
    super(client, 'pn-counter', name);
  }

  /** `by` is an integer; a negative one decrements. */
  async increment(by = 1): Promise<number> {
    return this.update('increment', { by });
  }
}

/** A grow-only set. */
export class GSet extends Replicated<readonly string[]> {
  constructor(client: ServiceClient, name: string) {
    super(client, 'g-set', name);
  }

  async add(element: string): Promise<readonly string[]> {
    return this.update('add', { element });
  }
}

abstract class ShrinkingSet extends Replicated<readonly string[]> {
  async add(element: string): Promise<readonly string[]> {
    return this.update('add', { element });
  }

  /** Rejects with `Refused` if it is absent. */
  async remove(element: string): Promise<readonly string[]> {
    return this.update('remove', { element });
  }
}

/** A removed element never comes back, even if it is added again. */
export class TwoPhaseSet extends ShrinkingSet {
  constructor(client: ServiceClient, name: string) {
    super(client, '2p-set', name);
  }
}

/** An observed-remove set. An add wins over a concurrent remove. */
export class OrSet extends ShrinkingSet {
  constructor(client: ServiceClient, name: string) {
    super(client, 'or-set', name);
  }
}

/** A last-writer-wins register: of two concurrent writes, one survives. */
export class LwwRegister extends Replicated<Json> {
  constructor(client: ServiceClient, name: string) {
    super(client, 'lww-register', name);
  }

  async write(value: Json): Promise<Json> {
    return this.update('write', { value });
  }
}

/** A multi-value register: concurrent writes all survive until a write that has seen them replaces them. */
export class MvRegister extends Replicated<readonly Json[]> {
  constructor(client: ServiceClient, name: string) {
    super(client, 'mv-register', name);
  }

  async write(value: Json): Promise<readonly Json[]> {
    return this.update('write', { value });
  }
}

/** A replicated map. Each field is a register: the later write wins, and a write wins over a concurrent removal. */
export class ReplicatedMap extends Replicated<Readonly<Record<string, Json>>> {
  constructor(client: ServiceClient, name: string) {
    super(client, 'map', name);
  }

  async put(field: string, value: Json): Promise<Readonly<Record<string, Json>>> {
    return this.update('put', { field, value });
  }

  /** Rejects with `Refused` if it is absent. */
  async remove(field: string): Promise<Readonly<Record<string, Json>>> {
    return this.update('remove', { field });
  }
}

/** A collaboratively edited text, as a list of pieces. Each piece is inserted and deleted as a unit. */
export class ReplicatedText extends Replicated<readonly string[]> {
  constructor(client: ServiceClient, name: string) {
    super(client, 'text', name);
  }

  /** Inserts a piece at index `at`, counted from 0; at the end if the list is shorter. */
  async insert(at: number, text: string): Promise<readonly string[]> {
    return this.update('insert', { at, text });
  }

  /** Rejects with `Refused` if there is no such index. */
  async delete(at: number): Promise<readonly string[]> {
    return this.update('delete', { at });
  }
}
