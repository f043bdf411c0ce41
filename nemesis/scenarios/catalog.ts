/** The sites that a run has seen: how often, under which circumstances, and how many trials each has had. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Site } from '../../src/cluster/sites.ts';
import { hashString, type Random } from '../../src/core/random.ts';

/** What the run was doing when a function was first entered. A command has its name after the colon. */
export type Activity = 'idle' | 'read' | 'update' | 'failover' | 'recovery' | `command:${string}`;

export interface SeenSite extends Site {
  readonly id: number;
  readonly activity: Activity;
  /** Those that reached it during that activity. */
  readonly nodes: Set<NodeId>;
  /** On each of those nodes, an update had led to a sync before. */
  isAfterSync: boolean;
  /** By node, the periods in which it was reached. So a loop that writes a large file is still rare. */
  readonly periods: Map<NodeId, Set<number>>;
}

const periodMs = 100;
/** A site is rare if the most common one of files, or of messages, was reached in this many times as many periods. */
const rarity = 3;

const idOf = (name: string): number => hashString(name) >>> 0;
const groupOf = ({ kind }: Site): Site['kind'] => (kind === 'sync' ? 'write' : kind);

export class Catalog {
  activity: Activity = 'idle';
  hasFunctions = false;
  readonly #synced = new Set<NodeId>();
  readonly #seen = new Map<string, SeenSite>();
  readonly #mostPeriods = new Map<Site['kind'], number>();
  readonly #misses = new Map<string, number>();
  readonly #trials = new Map<number, number>();
  readonly #triedEarlier: ReadonlySet<number>;

  /** `triedEarlier`: the ids of the sites that other runs of the campaign have tried. */
  constructor(triedEarlier: readonly number[]) {
    this.#triedEarlier = new Set(triedEarlier);
  }

  get size(): number {
    return this.#seen.size;
  }
  add(node: NodeId, site: Site, nowMs: number): void {
    const { activity } = this;
    const period = Math.floor(nowMs / periodMs);
    const known = this.#seen.get(site.name);
    const seen: SeenSite = known ?? {
      id: idOf(site.name),
      activity,
      nodes: new Set(),
      isAfterSync: true,
      periods: new Map(),
      ...site,
    };
    if (known === undefined) this.#seen.set(site.name, seen);
    if (activity === 'update' && site.kind === 'sync') this.#synced.add(node);
    if (seen.activity === activity) {
      seen.nodes.add(node);
      seen.isAfterSync &&= this.#synced.has(node);
    }
    this.hasFunctions ||= site.kind === 'function';
    if (seen.periods.get(node)?.has(period) === true) return;
    const periods = (seen.periods.get(node) ?? new Set<number>()).add(period);
    seen.periods.set(node, periods);
    this.#mostPeriods.set(groupOf(site), Math.max(periods.size, this.#mostPeriods.get(groupOf(site)) ?? 0));
  }
  noteTrial(name: string): void {
    this.#trials.set(idOf(name), (this.#trials.get(idOf(name)) ?? 0) + 1);
  }
  /** In this run. */
  hasTried(name: string): boolean {
    return this.#trials.has(idOf(name));
  }
  /** A trial has waited for the site in vain. A function that runs only once would otherwise stay first forever. */
  noteMiss(name: string): void {
    this.#misses.set(name, (this.#misses.get(name) ?? 0) + 1);
  }
  isRare(site: Site): boolean {
    const limit = Math.max(1, (this.#mostPeriods.get(groupOf(site)) ?? 0) / rarity);
    return [...(this.#seen.get(site.name)?.periods.values() ?? [])].every(({ size }) => size <= limit);
  }
  /** 1 for an untried site, and never 0: a bug may also need a state that earlier trials there have lacked. */
  novelty({ name }: Pick<Site, 'name'>): number {
    const id = idOf(name);
    const attempts = (this.#trials.get(id) ?? 0) + (this.#misses.get(name) ?? 0);
    return 1 / (1 + attempts + Number(this.#triedEarlier.has(id))) ** 2;
  }
  /** One of the least tried among these functions. */
  drawFunction(prng: Random, isWanted: (site: SeenSite) => boolean): SeenSite | undefined {
    const wanted = [...this.#seen.values()].filter((site) => site.kind === 'function' && isWanted(site));
    const byNovelty = Map.groupBy(wanted, (site) => this.novelty(site));
    const best = byNovelty.get(Math.max(...byNovelty.keys()));
    return best && prng.pick(best);
  }
  coverage() {
    const ids = (isFunction: boolean): readonly number[] =>
      [...this.#seen.values()].filter(({ kind }) => (kind === 'function') === isFunction).map(({ id }) => id);
    return { calls: ids(false), functions: ids(true), tried: [...this.#trials.keys()] };
  }
}
