/** The ports from which a pod's agent connects clients to Services. The agent holds them, so faults can spare exactly these. */

/** A port rests after a connection, whose last packets may still be under way. */
const restMs = 2000;
const batch = 64;

export class ClientPorts {
  readonly #hold: (count: number) => Promise<readonly number[]>;
  readonly #all: number[] = [];
  /** The one that has rested longest comes first. */
  readonly #free: { readonly port: number; readonly fromMs: number }[] = [];
  #growing: Promise<void> | null = null;

  constructor(hold: (count: number) => Promise<readonly number[]>) {
    this.#hold = hold;
  }

  get all(): readonly number[] {
    return this.#all;
  }

  /** `spare` has to tell all firewalls about `all`. */
  async take(spare: () => Promise<void>): Promise<number> {
    for (;;) {
      const [first] = this.#free;
      if (first !== undefined && first.fromMs <= performance.now()) {
        this.#free.shift();
        return first.port;
      }
      await (this.#growing ??= this.#grow(spare).finally(() => (this.#growing = null)));
    }
  }

  release(port: number): void {
    this.#free.push({ port, fromMs: performance.now() + restMs });
  }

  async #grow(spare: () => Promise<void>): Promise<void> {
    const ports = await this.#hold(batch);
    if (ports.length === 0) throw new Error('the pod is down');
    this.#all.push(...ports);
    await spare();
    this.#free.unshift(...ports.map((port) => ({ port, fromMs: 0 })));
  }
}
