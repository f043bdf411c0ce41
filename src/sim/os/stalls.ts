/** The active `stall` faults of each machine, and what they have done. Go programs act on them: `wasm/stalls.ts`. */

import type { Stall } from '../../cluster/faults.ts';

export class MachineStalls {
  #active: readonly Stall[] = [];
  #count = 0;
  readonly #lines = new Map<number, Set<string>>();
  /** Called when the faults change. */
  readonly listeners = new Set<() => void>();

  get active(): readonly Stall[] {
    return this.#active;
  }
  /** Applies exactly these faults. Returns how many stalls there were so far. */
  set(stalls: readonly Stall[]): number {
    const isSame = stalls.length === this.#active.length && stalls.every((one, i) => one === this.#active[i]);
    this.#active = stalls;
    if (!isSame) for (const listener of this.listeners) listener();
    return this.#count;
  }
  record({ seed }: Stall, line: string): void {
    this.#count++;
    this.#lines.set(seed, (this.#lines.get(seed) ?? new Set<string>()).add(line));
  }
  /** The lines at which the fault with this seed has stalled a goroutine, in the order of their first stalls. */
  linesOf(seed: number): readonly string[] {
    return [...(this.#lines.get(seed) ?? [])];
  }
}

const machines = new WeakMap<object, MachineStalls>();

export function stallsOf(host: object): MachineStalls {
  return machines.getOrInsertComputed(host, () => new MachineStalls());
}
