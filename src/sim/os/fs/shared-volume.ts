/**
 * A volume that several containers mount. With one writer it is on that writer's disk. With more it is on no machine's,
 * since a power cut would take data away under a program that keeps running.
 */

import { PageCache } from './durability.ts';

export class SharedVolume {
  /** The page caches of the machines that have written, synced or mapped its files. */
  readonly #writers = new Set<PageCache>();
  /** No fault reaches it. */
  readonly #commonCache: PageCache;
  #cache: PageCache;

  constructor(nowUs: () => number) {
    this.#cache = this.#commonCache = new PageCache(nowUs, 'journal');
  }

  get hasSeveralWriters(): boolean {
    return this.#writers.size > 1;
  }
  /** Returns the page cache that records the volume's changes from now on. */
  addWriter(writer: PageCache): PageCache {
    this.#writers.add(writer);
    this.#chooseCache();
    return this.#cache;
  }
  removeWriter(writer: PageCache): void {
    this.#writers.delete(writer);
    this.#chooseCache();
  }

  #chooseCache(): void {
    const [cache = this.#commonCache] = this.hasSeveralWriters ? [] : this.#writers;
    if (cache !== this.#cache) this.#cache.syncAll();
    this.#cache = cache;
  }
}
