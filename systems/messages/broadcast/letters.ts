/** The messages of a broadcast as a replicated state machine: all replicas deliver them in the same order. */

import { unknownOperation, type Command, type Machine } from '../../machines/machine.ts';
import type { Json, Request, Response } from '../../../src/definitions/protocol.ts';
import type { Letter } from './broadcast.ts';

const operations: readonly string[] = ['deliver', 'count'];

export class Letters implements Machine {
  /** In the order of delivery. */
  #delivered: Letter[] = [];
  readonly #names = new Set<string>();

  problem({ f }: Request): string | null {
    return operations.includes(f) ? null : unknownOperation(f, operations);
  }

  /**
   * `deliver` carries letters, possibly duplicated by retries. Both operations return the number of delivered letters.
   */
  apply({ f, value = null }: Command): Response {
    for (const letter of f === 'deliver' ? (value as readonly Letter[]) : []) {
      if (!this.isDelivered(letter)) this.#deliver(letter);
    }
    return { type: 'ok', value: this.count };
  }

  protected isDelivered({ name }: Letter): boolean {
    return this.#names.has(name);
  }

  #deliver(letter: Letter): void {
    this.#delivered.push(letter);
    this.#names.add(letter.name);
  }

  get count(): number {
    return this.#delivered.length;
  }

  /** In the order of delivery. */
  get all(): readonly Letter[] {
    return this.#delivered;
  }

  of(topic: string): readonly Json[] {
    return this.#delivered.filter((letter) => letter.topic === topic).map(({ id }) => id);
  }

  save(): Json {
    return [...this.#delivered];
  }

  restore(saved: Json): void {
    this.#delivered = [];
    this.#names.clear();
    for (const letter of saved as readonly Letter[]) this.#deliver(letter);
  }
}
