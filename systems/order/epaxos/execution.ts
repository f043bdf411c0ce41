/**
 * The execution algorithm (section 4.3.2 of the paper): a committed command executes after its dependencies. A
 * dependency cycle is a strongly connected component of the graph (Tarjan 1972), whose commands execute together, in id
 * order. All replicas have the same graph, so they find the same components.
 *
 * A command executes only once all its transitive dependencies are committed. It is parked on the first uncommitted
 * one, and retried when that commits.
 */

import type { Json, NodeId } from '../../../src/definitions/protocol.ts';
import { idOf, leaderOf, numberOf, type Deps, type Instance, type InstanceId, type Instances } from './instances.ts';

/** The number of instances of each command leader to consider in one catch-up response. */
const catchUpBatch = 64;

interface Visit {
  readonly id: InstanceId;
  readonly index: number;
  /** The dependencies not yet visited. */
  readonly deps: Iterator<InstanceId, void>;
  /** Tarjan's low-link: the lowest index known to be in the same component. */
  low: number;
  isOpen: boolean;
}

export class Execution {
  readonly #instances: Instances;
  readonly #execute: (instance: Instance) => void;
  /** For each replica, the number up to which all its instances are executed. */
  #upTo: Record<NodeId, number> = {};
  /** Instances that were executed before an earlier instance of the same replica. */
  #beyond = new Set<InstanceId>();
  readonly #committed = new Set<InstanceId>();
  /** For each uncommitted instance, the instances that wait for it. */
  readonly #waiting = new Map<InstanceId, InstanceId[]>();
  /** For each blocked instance, an uncommitted transitive dependency. */
  readonly #waitsFor = new Map<InstanceId, InstanceId>();

  constructor(instances: Instances, execute: (instance: Instance) => void) {
    this.#instances = instances;
    this.#execute = execute;
  }

  get upTo(): Deps {
    return this.#upTo;
  }

  isExecuted(id: InstanceId): boolean {
    return numberOf(id) <= (this.#upTo[leaderOf(id)] ?? 0) || this.#beyond.has(id);
  }

  /** Whether `committed` was called for it. */
  isCommitted(id: InstanceId): boolean {
    return this.#committed.has(id) || this.isExecuted(id);
  }

  /** The next committed instances of each command leader, for a replica that has executed those up to `upTo`. */
  committedAfter(upTo: Deps): Instance[] {
    return this.#instances.nodes.flatMap((node) => {
      const next = this.#instances.ledBy(node, (upTo[node] ?? 0) + 1, catchUpBatch);
      // A command leader sets the status first, and calls `committed` once it is durable. Only then may it be sent.
      return next.filter(({ id, status }) => status === 'committed' && this.isCommitted(id));
    });
  }

  /** Marks these instances as committed, and executes all that are no longer blocked. */
  committed(ids: readonly InstanceId[]): void {
    const news = ids.filter((id) => !this.isCommitted(id));
    for (const id of news) this.#committed.add(id);
    const waiting = news.flatMap((id) => this.#waiting.get(id) ?? []);
    for (const id of news) this.#waiting.delete(id);
    for (const next of [...news, ...waiting]) {
      if (this.isExecuted(next)) continue;
      const missing = this.#executeWithDeps(next);
      if (missing === null) continue;
      const others = this.#waiting.get(missing);
      if (others === undefined) this.#waiting.set(missing, [next]);
      else others.push(next);
    }
  }

  /** Executes `root` after its dependencies. If one is uncommitted, executes nothing and returns that instance. */
  #executeWithDeps(root: InstanceId): InstanceId | null {
    const visits = new Map<InstanceId, Visit>();
    const component: Visit[] = [];
    const path: Visit[] = [];
    const ordered: InstanceId[] = [];
    const visit = (id: InstanceId): void => {
      const deps = this.#instances.dependencies(id, this.#upTo);
      const begun = { id, index: visits.size, deps, low: visits.size, isOpen: true };
      visits.set(id, begun);
      component.push(begun);
      path.push(begun);
    };
    visit(root);
    for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
      const { value: dep } = last.deps.next();
      if (dep === undefined) {
        path.pop();
        const before = path.at(-1);
        if (before !== undefined) before.low = Math.min(before.low, last.low);
        if (last.low < last.index) continue;
        const members = component.splice(component.lastIndexOf(last));
        for (const member of members) member.isOpen = false;
        ordered.push(...members.map(({ id }) => id).sort());
        continue;
      }
      if (this.#beyond.has(dep)) continue;
      const seen = visits.get(dep);
      const missing = seen === undefined ? this.#missing(dep) : null;
      if (missing !== null) {
        // Cache the result for other instances that depend on this path.
        for (const { id } of path) this.#waitsFor.set(id, missing);
        return missing;
      }
      if (seen === undefined) visit(dep);
      else if (seen.isOpen) last.low = Math.min(last.low, seen.index);
    }
    for (const id of ordered) {
      this.#done(id);
      this.#execute(this.#instances.get(id));
    }
    return null;
  }

  #missing(id: InstanceId): InstanceId | null {
    if (!this.#committed.has(id)) return id;
    const waitsFor = this.#waitsFor.get(id);
    return waitsFor === undefined || this.#committed.has(waitsFor) || this.isExecuted(waitsFor) ? null : waitsFor;
  }

  #done(id: InstanceId): void {
    this.#committed.delete(id);
    this.#waitsFor.delete(id);
    this.#beyond.add(id);
    const leader = leaderOf(id);
    let upTo = this.#upTo[leader] ?? 0;
    while (this.#beyond.delete(idOf(leader, upTo + 1))) upTo++;
    this.#upTo[leader] = upTo;
  }

  save(): Json {
    return [{ ...this.#upTo }, [...this.#beyond]];
  }

  restore(saved: Json): void {
    const [upTo, beyond] = saved as readonly [Deps, readonly InstanceId[]];
    this.#upTo = { ...upTo };
    this.#beyond = new Set(beyond);
  }
}
