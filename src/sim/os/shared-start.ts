/**
 * The beginning of a run whose plan has a `startSeed`. Until the system is ready, that seed makes all random choices, and
 * the network, disks and clocks have their default timing. So the runs of many seeds begin alike, and their native
 * programs need to start only once (`linux/warm-start.ts`).
 */

import { key } from '../../core/random.ts';
import { prngOf, type Prng } from '../../core/prng.ts';
import { withDefaults, type SimulatorOptions } from '../engine/knobs.ts';

interface SharedStartOptions {
  readonly seed: number;
  readonly startSeed: number;
  readonly knobs: SimulatorOptions;
  /** Whatever else decides the start, as JSON. */
  readonly configuration: unknown;
}

export class SharedStart {
  /** Runs with the same id are expected to start alike. */
  readonly id: string;
  /** The knobs that apply from the beginning. They make a difference to few programs. */
  readonly variant: string;
  readonly rng: Prng;
  /** Their records change at the end of the start, so read a knob when it is used. */
  readonly knobs: SimulatorOptions;
  readonly #options: SharedStartOptions;
  readonly #listeners: (() => void)[] = [];
  #isOver = false;

  constructor(options: SharedStartOptions) {
    const { startSeed, knobs, configuration } = options;
    // These select the file system and the build and environment of the programs, which can't change in mid-run.
    const os = {
      syncScope: knobs.os.syncScope,
      nativeGo: knobs.os.nativeGo === true,
      rareGoCollections: knobs.os.rareGoCollections === true,
      oneGoProcessor: knobs.os.oneGoProcessor === true,
    };
    const lasting = { os, trace: knobs.trace, pingEveryUs: knobs.pingEveryUs };
    this.#options = options;
    this.id = JSON.stringify([startSeed, configuration]);
    this.variant = JSON.stringify(lasting);
    this.rng = prngOf(startSeed);
    this.knobs = withDefaults(lasting);
  }

  get isOver(): boolean {
    return this.#isOver;
  }
  /** The listener sees the run's own seed and knobs. One that comes too late is never called. */
  onEnd(listener: () => void): void {
    if (!this.#isOver) this.#listeners.push(listener);
  }
  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const { seed, startSeed, knobs } = this.#options;
    if (seed !== startSeed) this.rng.reseed(key(seed, 'after the start'));
    for (const part of ['network', 'client', 'disk', 'process', 'clock', 'os'] as const)
      Object.assign(this.knobs[part], knobs[part]);
    for (const listener of this.#listeners.splice(0)) listener();
  }
}
