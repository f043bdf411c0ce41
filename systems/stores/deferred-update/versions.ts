/**
 * The multi-version store of every replica: lists, changed only by certified transactions. Certification is
 * deterministic, so replicas that receive the same transactions in the same order commit the same ones.
 */

import type { Env, Json, NodeId, Request, Response } from '../../../src/definitions/protocol.ts';
import { unknownOperation, type Command, type Machine } from '../../machines/machine.ts';

export type List = readonly Json[];

/** A step of a transaction. After execution, the value of an `r` is the list that it read. */
export type Step = readonly [f: 'append' | 'r', key: string, value: Json];

export interface Version {
  /** The list's version number; the initial empty list is version 0. */
  readonly number: number;
  /** The first snapshot that includes it. */
  readonly since: number;
  readonly list: List;
}

/** The command that commits an executed transaction. */
export type Commit = {
  /** The replica that executed it. */
  readonly replica: NodeId;
  readonly steps: readonly Step[];
  /** By list: the number of the version that must still be the latest. */
  readonly current: Readonly<Record<string, number>>;
};

const unwritten: Version = { number: 0, since: 0, list: [] };

const elementsMax = 4;

/** Only the end of a long list is new. */
export const describeVersion = ({ number, list }: Version): string =>
  `version ${number} [${list.length > elementsMax ? '… ' : ''}${list
    .slice(-elementsMax)
    .map((element) => JSON.stringify(element))
    .join(' ')}]`;

export class Versions implements Machine {
  /** By list, oldest first. */
  #versions = new Map<string, Version[]>();
  /** The number of the latest snapshot. It is local to each replica. */
  #snapshot = 0;
  #restoredAt = 0;
  readonly #commitsKept: number;
  explain: Env<never>['explain'];

  /** Versions that were replaced more than `commitsKept` commits ago are dropped. */
  constructor(_self: NodeId, commitsKept: number) {
    this.#commitsKept = commitsKept;
  }

  /** Commands come from replicas, which have already validated the clients' requests. */
  problem(): null {
    return null;
  }

  /** The latest snapshot: all that is committed here. */
  get snapshot(): number {
    return this.#snapshot;
  }

  /** Whether all versions of this snapshot are still here. */
  isKept(snapshot: number): boolean {
    return snapshot >= Math.max(this.#restoredAt, this.#snapshot - this.#commitsKept);
  }

  /** The version of a list that a snapshot has. */
  at(snapshot: number, key: string): Version {
    return this.#versions.get(key)?.findLast(({ since }) => since <= snapshot) ?? unwritten;
  }

  latest(key: string): Version {
    return this.#versions.get(key)?.at(-1) ?? unwritten;
  }

  apply({ f, value }: Command): Response {
    if (f === 'begin') return { type: 'ok' };
    const { replica, steps, current } = value as Commit;
    const isCurrent = Object.entries(current).every(([key, number]) => this.latest(key).number === number);
    if (this.explain !== undefined) {
      const checks = Object.entries(current).map(
        ([key, number]) => `${key} used at version ${number}, now ${this.latest(key).number}`,
      );
      const text = steps.map(([kind, key, element]) =>
        kind === 'r' ? `r ${key}` : `append ${key} ${JSON.stringify(element)}`,
      );
      const outcome = isCurrent ? `commits it as snapshot ${this.#snapshot + 1}` : 'aborts it';
      for (const key of new Set(steps.map((step) => step[1])))
        this.explain(
          key,
          `certifies “${text.join(', ')}” of ${replica} (checked: ${checks.join('; ') || 'nothing'}), and ${outcome}`,
        );
    }
    if (!isCurrent) return { type: 'fail', error: 'conflict' };
    this.#snapshot++;
    const written = new Map<string, List>();
    for (const [f, key, element] of steps) {
      if (f === 'append') written.set(key, [...(written.get(key) ?? this.latest(key).list), element]);
    }
    [...written].forEach(([key, list], index) => {
      this.#install(key, list, this.visibleSince(this.#snapshot, index, replica));
    });
    return { type: 'ok', value: steps };
  }

  /**
   * A transaction becomes visible atomically, in commit order. The second parameter is the index of the written list.
   */
  protected visibleSince(commit: number, _index: number, _replica: NodeId): number {
    return commit;
  }

  #install(key: string, list: List, since: number): void {
    const versions = this.#versions.get(key) ?? [];
    versions.push({ number: this.latest(key).number + 1, since, list });
    while (versions[1] !== undefined && versions[1].since < this.#snapshot - this.#commitsKept) versions.shift();
    this.#versions.set(key, versions);
    this.explain?.(key, `installs ${describeVersion(this.latest(key))} of ${key}, visible from snapshot ${since}`);
  }

  save(): Json {
    return Array.from(this.#versions.keys(), (key) => [key, this.latest(key).number, this.latest(key).list]);
  }

  /** Transactions running on this replica lose their snapshot. */
  restore(saved: Json): void {
    const since = (this.#restoredAt = ++this.#snapshot);
    const lists = saved as readonly (readonly [string, number, List])[];
    this.#versions = new Map(lists.map(([key, number, list]) => [key, [{ number, since, list }]]));
  }
}

/** Validates a client's request: returns the error, or null. */
export function problemIn({ f, value }: Request): string | null {
  if (f !== 'txn') return unknownOperation(f, ['txn']);
  const isGood = Array.isArray(value) && value.every(isStep);
  return isGood ? null : 'txn needs a list of ["append", key, element] and ["r", key, null]';
}

function isStep(step: unknown): boolean {
  if (!Array.isArray(step)) return false;
  const [f, key, element] = step as readonly unknown[];
  return typeof key === 'string' && (f === 'r' || (f === 'append' && element !== undefined && element !== null));
}
