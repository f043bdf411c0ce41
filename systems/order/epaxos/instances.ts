/**
 * The instances that a replica knows: `cmds` in figure 2 of the paper. Replica L is the command leader of the instances L.1,
 * L.2, …; each decides one command and the instances on which it depends.
 *
 * Dependencies are a number for each replica, as in the authors' implementation: an instance depends on all instances up to that
 * number whose commands interfere with its own. So they stay small however many commands there are.
 */

import type { NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';

/** `n1.7`: the seventh instance of replica n1. */
export type InstanceId = string;

export const idOf = (leader: NodeId, number: number): InstanceId => `${leader}.${number}`;
export const leaderOf = (id: InstanceId): NodeId => id.slice(0, id.lastIndexOf('.'));
export const numberOf = (id: InstanceId): number => Number(id.slice(id.lastIndexOf('.') + 1));

/** Ballot 0 of an instance is its command leader's, and needs no prepare phase. */
export type Ballot = readonly [round: number, by: NodeId];

const noBallot = [-1, ''] as const;

export const compare = (a: Ballot, b: Ballot): number => a[0] - b[0] || (a[1] < b[1] ? -1 : a[1] > b[1] ? 1 : 0);

/** For each replica, the highest of its instances that may be a dependency; 0 if it has no entry. */
export type Deps = Readonly<Record<NodeId, number>>;

export type Instance = {
  readonly id: InstanceId;
  readonly status: 'unknown' | 'pre-accepted' | 'accepted' | 'committed';
  /** Null: a no-op, or not known. */
  readonly command: Command | null;
  readonly deps: Deps;
  /** The replica takes part in no earlier ballot. */
  readonly promised: Ballot;
  /** The ballot in which the replica pre-accepted or accepted. It must be kept apart from `promised` (Sutra 2019). */
  readonly voted: Ballot;
};

/** A known instance, and the names that its command touches. */
interface Known {
  readonly instance: Instance;
  readonly names: readonly string[];
}

export class Instances {
  readonly nodes: readonly NodeId[];
  readonly #touches: (command: Command) => readonly string[];
  readonly #known = new Map<InstanceId, Known>();
  /** The same, indexed by command leader and number, since one command may require thousands of lookups. */
  readonly #led: ReadonlyMap<NodeId, Map<number, Known>>;
  /** For each name, the last instance of each replica that touches it. */
  readonly #latest = new Map<string, Map<NodeId, number>>();
  #forgotten: Deps = {};

  /** Two commands interfere if they touch a common name. */
  constructor(nodes: readonly NodeId[], touches: (command: Command) => readonly string[]) {
    this.nodes = nodes;
    this.#touches = touches;
    this.#led = new Map(nodes.map((node) => [node, new Map<number, Known>()]));
  }

  get size(): number {
    return this.#known.size;
  }

  get(id: InstanceId): Instance {
    return (
      this.#known.get(id)?.instance ?? {
        id,
        status: 'unknown',
        command: null,
        deps: {},
        promised: noBallot,
        voted: noBallot,
      }
    );
  }

  all(): readonly Instance[] {
    return Array.from(this.#known.values(), ({ instance }) => instance);
  }

  /** The known instances among the `count` instances of `leader` from number `first` on. */
  ledBy(leader: NodeId, first: number, count: number): Instance[] {
    const led = this.#led.get(leader);
    const found: Instance[] = [];
    for (let number = first; number < first + count; number++) {
      const known = led?.get(number);
      if (known !== undefined) found.push(known.instance);
    }
    return found;
  }

  set(instance: Instance): void {
    const { id, command } = instance;
    const [leader, number] = [leaderOf(id), numberOf(id)];
    const before = this.#known.get(id);
    const isNews = command !== null && before?.instance.command !== command;
    const names = isNews ? this.#touches(command) : (before?.names ?? []);
    const known: Known = { instance, names };
    this.#known.set(id, known);
    this.#led.get(leader)?.set(number, known);
    if (!isNews) return;
    for (const name of names) {
      let latest = this.#latest.get(name);
      if (latest === undefined) this.#latest.set(name, (latest = new Map<NodeId, number>()));
      if (number > (latest.get(leader) ?? 0)) latest.set(leader, number);
    }
  }

  /** The dependencies of `command`, as far as this replica knows. */
  interfering(command: Command): Deps {
    const latest = this.#touches(command).map((name) => this.#latest.get(name));
    return this.#each((node) => Math.max(...latest.map((numbers) => numbers?.get(node) ?? 0)));
  }

  union(all: readonly Deps[]): Deps {
    return this.#each((node) => Math.max(...all.map((deps) => deps[node] ?? 0)));
  }

  areEqual(a: Deps, b: Deps): boolean {
    return this.nodes.every((node) => (a[node] ?? 0) === (b[node] ?? 0));
  }

  #each(count: (node: NodeId) => number): Deps {
    return Object.fromEntries(
      this.nodes.map((node) => [node, count(node)] as const).filter(([, number]) => number > 0),
    );
  }

  /**
   * The unexecuted instances on which `id` depends. An instance whose command is unknown here is included, since it may
   * turn out to interfere. Lazy, so that a caller that is blocked on the first of thousands skips the rest.
   */
  *dependencies(id: InstanceId, carriedOut: Deps): Generator<InstanceId, void> {
    const { instance: { command = null, deps = {} } = {}, names = [] } = this.#known.get(id) ?? {};
    if (command === null) return;
    for (const node of this.nodes) {
      const led = this.#led.get(node);
      for (let number = (carriedOut[node] ?? 0) + 1; number <= (deps[node] ?? 0); number++) {
        const other = led?.get(number);
        if (other !== undefined && !interferes(other, names)) continue;
        const dependency = idOf(node, number);
        if (dependency !== id) yield dependency;
      }
    }
  }

  isForgotten(id: InstanceId): boolean {
    return numberOf(id) <= (this.#forgotten[leaderOf(id)] ?? 0);
  }

  /** For each replica, the number up to which its instances have been dropped. */
  get forgotten(): Deps {
    return this.#forgotten;
  }

  /** Drops instances that every replica has executed: anything committed from now on executes after them anyway. */
  forget(upTo: Deps): void {
    for (const node of this.nodes) {
      for (let number = (this.#forgotten[node] ?? 0) + 1; number <= (upTo[node] ?? 0); number++) {
        this.#known.delete(idOf(node, number));
        this.#led.get(node)?.delete(number);
      }
    }
    this.#forgotten = this.union([this.#forgotten, upTo]);
  }
}

/** Whether the instance touches one of these names, or may turn out to. */
const interferes = ({ instance: { command, status }, names }: Known, touched: readonly string[]): boolean =>
  command === null ? status !== 'committed' : names.some((name) => touched.includes(name));
