/** Coverage points that are hit often: each is probed only once in each incarnation of a node. */

import type { Env, Json } from '../../src/definitions/protocol.ts';

export class Coverage {
  readonly #env: Pick<Env<never>, 'probe'>;
  readonly #passed = new Set<string>();

  constructor(env: Pick<Env<never>, 'probe'>) {
    this.#env = env;
  }

  pass(name: string, detail?: Json): void {
    if (this.#passed.has(name)) return;
    this.#passed.add(name);
    this.#env.probe(name, detail);
  }
}
