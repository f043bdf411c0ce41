/** Follows the bytes of some values through the sockets and files of machines. It never affects a run. */

import {
  StreamSearch,
  type RawObservation,
  type RawObservations,
  type ValueSearch,
} from '../../../core/value-search.ts';
import type { SimulatedHost } from '../host.ts';
import type { Host, HostObserver } from '../world.ts';
import { FileCopies, type OnObservation } from './file-copies.ts';

/** Of the observations that repeat between two starts, this many first ones stay, and as many last ones. */
const repeatsKept = 3;
const groupsMax = 2000;

interface Entry {
  readonly observation: RawObservation;
  readonly ordinal: number;
  ns: number;
}

class ValueFollower implements HostObserver {
  readonly #host: SimulatedHost;
  readonly #search: ValueSearch;
  readonly #files: FileCopies;
  readonly #streams = { send: new WeakMap<object, StreamSearch>(), receive: new WeakMap<object, StreamSearch>() };
  readonly #groups = new Map<string, Entry[]>();
  /** What a killed process had done ahead of time, after a blocking sync. A power cut undoes that. */
  #ahead = new Set<Entry>();
  #starts = 0;
  #ordinal = 0;
  #omitted = 0;

  /** Starts to observe the host. Files are named relative to `directory`. */
  constructor(host: SimulatedHost, directory: string, search: ValueSearch) {
    this.#host = host;
    this.#search = search;
    this.#files = new FileCopies(host.disk, directory, search, this.#record);
    host.observer = this;
    host.disk.observe(this.#files);
  }

  transferred(action: 'send' | 'receive', peer: Host, bytes: Buffer, connection?: object): void {
    if (peer === this.#host) return;
    const streams = this.#streams[action];
    const stream = (connection && streams.get(connection)) ?? new StreamSearch(this.#search);
    if (connection !== undefined) streams.set(connection, stream);
    // What follows a blocking call happens only if the process survives that call.
    for (const found of stream.next(bytes)) this.#host.later(() => this.#record({ action, peer: peer.name, ...found }));
  }
  killed(): void {
    const nowNs = 1000 * this.#host.processUs();
    for (const entry of this.#entries().filter(({ ns }) => ns > nowNs)) {
      entry.ns = nowNs;
      this.#ahead.add(entry);
    }
  }
  lostPower(): void {
    for (const [name, group] of this.#groups)
      this.#groups.set(
        name,
        group.filter((entry) => !this.#ahead.has(entry)),
      );
    const undone = [...this.#ahead].sort((a, b) => b.ordinal - a.ordinal);
    this.#ahead = new Set();
    this.#files.lostPower(undone.map(({ observation }) => observation));
  }
  booted(): void {
    this.#starts++;
    this.#ahead = new Set();
    this.#files.restarted();
  }

  /** In order, with times on the simulation's clock. */
  result(): RawObservations {
    const entries = this.#entries().sort((a, b) => a.ns - b.ns || a.ordinal - b.ordinal);
    return { observations: entries.map(({ ns, observation }) => ({ ns, ...observation })), omitted: this.#omitted };
  }

  #entries(): Entry[] {
    return [...this.#groups.values()].flat();
  }
  readonly #record: OnObservation = (seen, doneUs) => {
    const name = JSON.stringify([this.#starts, seen.action, seen.peer, seen.value, seen.isLastCopy]);
    const group = this.#groups.get(name) ?? [];
    if (group.length === 0 && this.#groups.size >= groupsMax) {
      this.#omitted++;
      return;
    }
    this.#groups.set(name, group);
    // A blocking sync is reported after the calls that follow it, which have the time of its end.
    const ns = doneUs === undefined ? 1000 * this.#host.processUs() : 1000 * doneUs - 1;
    group.push({ observation: { node: this.#host.name, ...seen }, ordinal: this.#ordinal++, ns });
    if (group.length > 2 * repeatsKept) this.#omitted += group.splice(repeatsKept, 1).length;
  };
}

/** Call it before the hosts start. The returned function gives the observations of all of them, in order. */
export function followOn(
  hosts: readonly SimulatedHost[],
  directoryOf: (name: string) => string,
  search: ValueSearch,
): () => RawObservations {
  const followers = hosts.map((host) => new ValueFollower(host, directoryOf(host.name), search));
  return () => {
    const results = followers.map((follower) => follower.result());
    return {
      observations: results.flatMap(({ observations }) => observations).sort((a, b) => (a.ns ?? 0) - (b.ns ?? 0)),
      omitted: results.reduce((sum, { omitted }) => sum + omitted, 0),
    };
  };
}
