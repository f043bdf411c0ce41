/** Collects which callbacks, methods and disks of a definition one run uses, in this process and in the client process. */

import type { ServerSystem } from '../../definitions/server.ts';
import { watchCallbacks } from '../../core/inputs/callback-calls.ts';
import type { DefinitionUse } from '../cluster.ts';
import type { ServerMachine } from '../machines/platform.ts';
import { DiskUse } from './disk-use.ts';
import { nothingUsed } from './remarks.ts';

export class UseRecord {
  /** `takeRemarks` adds to it. */
  readonly ofClientProcess = nothingUsed();
  readonly disks = new DiskUse();
  readonly #callbacksHere: () => ReadonlyMap<string, boolean>;
  #methods: readonly string[] = [];

  constructor(system: ServerSystem) {
    this.#callbacksHere = watchCallbacks(system);
  }

  /** Call it when the nodes are ready. `methods` are those that the clients offer. */
  start(machines: readonly ServerMachine[], methods: readonly string[]): void {
    this.#methods = methods;
    this.disks.start(machines);
  }

  soFar(): DefinitionUse {
    const { callbacks, methods } = this.ofClientProcess;
    return {
      callbacks: new Map([...this.#callbacksHere()].map(([path, isUsed]) => [path, isUsed || callbacks.has(path)])),
      methods: new Map(this.#methods.map((name) => [name, methods.has(name)])),
      disks: this.disks.written,
    };
  }
}
