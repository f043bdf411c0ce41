/**
 * Maps a state and a class to a number, or to 0 if absent. Most states meet only the few operations that are open at one
 * time. So each state has a row with a few pairs (class, number), which a search visits nearly in order, and which never
 * need rehashing. What collides there goes into a hash table.
 */

import { doubled } from '../../../src/core/arrays.ts';
import { mixed } from './tries.ts';

export interface StepTable {
  get(state: number, cls: number): number;
  put(state: number, cls: number, next: number): void;
  bytes(): number;
}

const pairsPerRow = 8;

export function stepTable(): StepTable {
  let rows = new Int32Array(2 * pairsPerRow);
  const overflow = hashTable();
  const indexOf = (state: number, cls: number): number => 2 * (state * pairsPerRow + (cls & (pairsPerRow - 1)));
  return {
    get(state, cls) {
      const at = indexOf(state, cls);
      const next = at < rows.length ? (rows[at + 1] as number) : 0;
      return next === 0 || rows[at] === cls ? next : overflow.get(state, cls);
    },
    put(state, cls, next) {
      const at = indexOf(state, cls);
      while (at >= rows.length) rows = doubled(rows);
      if (rows[at + 1] !== 0) overflow.put(state, cls, next);
      else {
        rows[at] = cls;
        rows[at + 1] = next;
      }
    },
    bytes: () => rows.byteLength + overflow.bytes(),
  };
}

/** Linear probing, with four cells per slot: the state, the class, the number, and padding. */
function hashTable(): StepTable {
  let cells = new Int32Array(0);
  let count = 0;
  const slotOf = (state: number, cls: number): number => {
    const mask = cells.length / 4 - 1;
    let slot = mixed(state, cls) & mask;
    while (cells[4 * slot + 2] !== 0 && (cells[4 * slot] !== state || cells[4 * slot + 1] !== cls)) {
      slot = (slot + 1) & mask;
    }
    return 4 * slot;
  };
  const put = (state: number, cls: number, next: number): void => {
    if (8 * count >= cells.length) {
      const old = cells;
      cells = new Int32Array(Math.max(1 << 12, 2 * old.length));
      for (let at = 0; at < old.length; at += 4) {
        if (old[at + 2] === 0) continue;
        const to = slotOf(old[at] as number, old[at + 1] as number);
        cells[to] = old[at] as number;
        cells[to + 1] = old[at + 1] as number;
        cells[to + 2] = old[at + 2] as number;
      }
    }
    const at = slotOf(state, cls);
    cells[at] = state;
    cells[at + 1] = cls;
    cells[at + 2] = next;
    count++;
  };
  return {
    get: (state: number, cls: number): number => (cells.length === 0 ? 0 : (cells[slotOf(state, cls) + 2] as number)),
    put,
    bytes: (): number => cells.byteLength,
  };
}
