/** An excerpt of a history reads values whose writes are not in it. Each gets a writer of its own, of unknown outcome. */

import { canonical, isList, type Json } from '../../core/json.ts';

export type Micro = readonly [f: Json, key: Json, value: Json];

export interface ListedTransaction {
  readonly micros: readonly Micro[];
  readonly line: number;
}

/** A micro-operation that Clew adds, and the line that made it necessary. */
export interface Added {
  readonly micro: Micro;
  readonly line: number;
}

export function missingWriters(listed: readonly ListedTransaction[]): readonly Added[] {
  const written = new Set(
    listed.flatMap(({ micros }) => micros.flatMap(([f, key, value]) => (f === 'r' ? [] : [canonical([key, value])]))),
  );
  const writers: Added[] = [];
  for (const { micros, line } of listed) {
    for (const [f, key, result] of micros) {
      if (f !== 'r' || result === null) continue;
      for (const value of isList(result) ? result : [result]) {
        if (written.has(canonical([key, value]))) continue;
        written.add(canonical([key, value]));
        writers.push({ micro: [isList(result) ? 'append' : 'w', key, value], line });
      }
    }
  }
  return writers;
}
