/** The dependencies between operations on sets or lists. The edges of sessions and reads are not stored a second time. */

import type { Groups } from '../../dependencies/groups.ts';
import type { Collections, Edge } from './history.ts';

/** Every element that was read must have an update. */
export class DependencyGraph {
  readonly #history: Collections;
  readonly #extra: Groups | undefined;

  /** `extra` has, by update, further operations that must come before it. */
  constructor(history: Collections, extra?: Groups) {
    this.#history = history;
    this.#extra = extra;
  }

  /** The first predecessor is that in the session, and -1 if there is none. Undefined after the last. */
  #predecessor(row: number, i: number): number | undefined {
    const history = this.#history;
    if (i === 0) return history.previous[row];
    const extra = history.isUpdate(row) ? this.#extra : undefined;
    const start = extra?.start ?? history.start;
    const at = (start[row] as number) + i - 1;
    return at < (start[row + 1] as number) ? (extra?.items ?? history.elements)[at] : undefined;
  }

  #edge(to: number, i: number): Edge {
    const { isUpdate } = this.#history;
    const from = this.#predecessor(to, i) as number;
    if (i === 0) return { from, to, relation: 'po' };
    if (!isUpdate(to)) return { from, to, relation: 'rf' };
    return { from, to, relation: isUpdate(from) ? 'cf' : 'fr' };
  }

  /** Visits each operation after its predecessors. Returns a cycle if it meets one, and otherwise null. */
  traverse(visit?: (row: number) => void): readonly Edge[] | null {
    const { columns, rows } = this.#history;
    const isDone = new Uint8Array(columns.count);
    const tried = new Int32Array(columns.count);
    const stack: number[] = [];
    for (const root of rows) {
      if (isDone[root] === 0) stack.push(root);
      while (stack.length > 0) {
        const row = stack.at(-1) as number;
        const i = tried[row] as number;
        tried[row] = i + 1;
        const before = this.#predecessor(row, i);
        if (before === undefined) {
          stack.pop();
          isDone[row] = 1;
          visit?.(row);
        } else if (before >= 0 && isDone[before] === 0) {
          if (tried[before] !== 0) return joinSessions([...this.path(row, before), this.#edge(row, i)]);
          stack.push(before);
        }
      }
    }
    return null;
  }

  /** The path that changes sessions least often. There has to be one. */
  path(from: number, to: number): readonly Edge[] {
    const { count } = this.#history.columns;
    const next = new Int32Array(count).fill(-1);
    const nextEdge = new Int32Array(count);
    next[to] = to;
    const reach = (row: number, i: number, reached: number[]): boolean => {
      const before = this.#predecessor(row, i);
      if (before !== undefined && before >= 0 && next[before] === -1) {
        next[before] = row;
        nextEdge[before] = i;
        reached.push(before);
      }
      return before !== undefined;
    };
    for (let level = [to]; level.length > 0 && next[from] === -1;) {
      // The level grows by the earlier operations of its sessions.
      for (const row of level) reach(row, 0, level);
      const further: number[] = [];
      for (const row of level) for (let i = 1; reach(row, i, further);) i++;
      level = further;
    }
    const edges: Edge[] = [];
    for (let row = from; row !== to; row = next[row] as number)
      edges.push(this.#edge(next[row] as number, nextEdge[row] as number));
    return joinSessions(edges);
  }
}

/** Makes one edge of each run of edges within a session. */
function joinSessions(edges: readonly Edge[]): readonly Edge[] {
  const joined: Edge[] = [];
  for (const edge of edges) {
    const last = edge.relation === 'po' && joined.at(-1)?.relation === 'po' ? joined.pop() : undefined;
    joined.push({ ...edge, from: (last ?? edge).from });
  }
  return joined;
}
