/**
 * A client for optimistic transactions: the program reads, computes and writes without locks. At commit the store
 * applies the writes if everything that was read is unchanged; otherwise the program runs again (Kung and Robinson, "On
 * Optimistic Methods for Concurrency Control", 1981).
 */

import type { Json } from '../../definitions/protocol.ts';
import { Refused } from '../../definitions/server.ts';
import { resultOf, type ServiceClient } from '../service-client.ts';

type Step = readonly [f: 'r' | 'is' | 'w', key: string, value: Json];

/** What a program may do in a transaction. */
export interface Scope {
  /** The value of the key as this transaction sees it; null if it was never written. */
  read(key: string): Promise<Json>;
  /** Buffers a write. Others see it at the commit, together with all other writes. */
  write(key: string, value: Json): void;
}

/** Errors after which a retry may succeed. */
const passing: readonly string[] = ['mismatch', 'conflict', 'moved'];

/** A client for transactions over several keys. */
export class Transactions {
  readonly #client: ServiceClient;
  readonly #attempts: number;

  /** `attempts`: the maximum number of runs of a program whose reads conflict with other transactions. */
  constructor(client: ServiceClient, { attempts = 10 }: { readonly attempts?: number } = {}) {
    this.#client = client;
    this.#attempts = attempts;
  }

  /**
   * Runs `program` as one transaction, and resolves with its result. It may run several times, so it should do nothing
   * but read, write and compute. If it throws, nothing is written. Rejects with `Refused` if every attempt conflicted,
   * or the store can't execute it. After `InDoubt`, either all writes have happened or none.
   */
  async run<Result>(program: (scope: Scope) => Promise<Result>): Promise<Result> {
    for (let left = this.#attempts; ; left--) {
      const read = new Map<string, Json>();
      const written = new Map<string, Json>();
      const scope: Scope = {
        read: async (key) => {
          for (const known of [written, read]) if (known.has(key)) return known.get(key) ?? null;
          const value = await this.#read(key);
          read.set(key, value);
          return value;
        },
        write: (key, value) => void written.set(key, value),
      };
      try {
        const outcome = await program(scope).then(
          (result) => ({ result }),
          (thrown: unknown) => ({ thrown }),
        );
        // A program may throw because it read an inconsistent snapshot. Its error counts only if its reads validate.
        const writes = 'thrown' in outcome ? [] : [...written];
        await this.#commit([
          ...Array.from(read, ([key, value]): Step => ['is', key, value]),
          ...writes.map(([key, value]): Step => ['w', key, value]),
        ]);
        if ('thrown' in outcome) throw outcome.thrown;
        return outcome.result;
      } catch (thrown) {
        if (left <= 1 || !(thrown instanceof Refused) || !passing.includes(thrown.message)) throw thrown;
      }
    }
  }

  async #read(key: string): Promise<Json> {
    const steps = resultOf(await this.#client.query({ f: 'txn', value: [['r', key, null]] })) as readonly Step[];
    return steps[0]?.[2] ?? null;
  }

  async #commit(steps: readonly Step[]): Promise<void> {
    if (steps.length > 0) resultOf(await this.#client.command({ f: 'txn', value: steps }));
  }
}
