/** Collects the micro-operations that prove a violation, and reads that show the order of their appends. */

import { outcomes } from '../../src/history/columns.ts';
import { APPEND } from '../../src/history/list-columns.ts';
import type { CycleStep } from './levels.ts';
import type { ListGraph } from './list-graph.ts';
import { proofOf } from './list-proofs.ts';

/** Of a read that agrees with the others, the appends of this many last elements are kept. */
const lastElements = 3;

export class Evidence {
  readonly #graph: ListGraph;
  readonly #kept = new Set<number>();
  /** By key: the last position in its list that some read has to show. */
  readonly #positions = new Map<number, number>();

  constructor(graph: ListGraph) {
    this.#graph = graph;
  }

  addEdge(step: CycleStep): void {
    const { place } = this.#graph;
    const proof = proofOf(this.#graph, step);
    const ends = [step.from, step.to];
    if (proof === null) {
      // An edge of a session or of real time only needs both transactions to exist.
      for (const row of ends) this.#keep(this.#microOperations(row).slice(0, 1));
      return;
    }
    const { key, first, second } = proof;
    this.#keep([first, second]);
    // Two writers of unread appends must each have missed something of the other.
    if (step.kind === 'first' || step.kind === 'unread') for (const row of ends) this.#keep(this.#microOperations(row));
    // Unread appends follow those that were read.
    if (step.kind === 'ww') this.#needRead(key, Math.max(place[first] as number, place[second] as number));
  }

  /** For an anomaly without a cycle: what these transactions did with the key. */
  addReads(rows: readonly number[], key: number): void {
    const { lists, place } = this.#graph;
    const own = rows.flatMap((row) => this.#microOperations(row)).filter((m) => lists.key[m] === key);
    this.#keep(own);
    for (const m of own) if ((lists.length[m] as number) >= 0) this.#addAppendsOf(m, key);
    for (const m of this.#kept)
      if (lists.length[m] === APPEND && (place[m] as number) >= 0) this.#needRead(key, place[m] as number);
  }

  addTransactions(rows: readonly number[]): void {
    const { lists, place } = this.#graph;
    for (const row of rows) this.#keep(this.#microOperations(row));
    for (const m of this.#kept)
      if (lists.length[m] === APPEND) this.#needRead(lists.key[m] as number, place[m] as number);
  }

  /** In ascending order, with the first successful read of each key that is long enough. */
  pieces(): readonly number[] {
    const { lists, columns, rowOf } = this.#graph;
    const { key, length, others } = lists;
    const pieces = new Set(this.#kept);
    const missing = new Map(this.#positions);
    for (let m = 0; m < key.length && missing.size > 0; m++) {
      const position = missing.get(key[m] as number);
      if (position === undefined || (length[m] as number) <= position || others.has(m)) continue;
      if (columns.outcome[rowOf[m] as number] !== outcomes.ok) continue;
      pieces.add(m);
      missing.delete(key[m] as number);
    }
    return [...pieces].sort((a, b) => a - b);
  }

  /** Keeps the appends of a read's last elements. If it contradicts other reads, it keeps those at the first difference. */
  #addAppendsOf(read: number, key: number): void {
    const { lists, version, firstVersion } = this.#graph;
    const agreed = lists.versions[key]?.elements ?? [];
    const seen = lists.others.get(read)?.elements ?? [];
    const appendAt = (position: number): number =>
      position >= 0 && position < agreed.length ? (version[(firstVersion[key] as number) + position] ?? -1) : -1;
    const difference = seen.findIndex((element, i) => element !== agreed[i]);
    if (difference < 0) {
      const appends = Array.from({ length: lastElements }, (_, i) => appendAt((lists.length[read] as number) - 1 - i));
      this.#keep(appends.filter((append) => append >= 0));
      return;
    }
    if (appendAt(difference) >= 0) {
      this.#kept.add(appendAt(difference));
      this.#needRead(key, difference);
    }
    for (let m = 0; m < lists.key.length; m++)
      if (lists.length[m] === APPEND && lists.key[m] === key && lists.element[m] === seen[difference])
        this.#kept.add(m);
  }

  #microOperations(row: number): readonly number[] {
    const { start } = this.#graph.lists;
    const first = start[row] as number;
    return Array.from({ length: (start[row + 1] as number) - first }, (_, i) => first + i);
  }

  #keep(pieces: readonly number[]): void {
    for (const piece of pieces) this.#kept.add(piece);
  }

  #needRead(key: number, position: number): void {
    this.#positions.set(key, Math.max(position, this.#positions.get(key) ?? -1));
  }
}
