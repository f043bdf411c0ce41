/** How the data of a needed server differs from what it had after the service's start. */

import type { Tables } from '../../definitions/server.ts';
import type { Json } from '../../definitions/protocol.ts';

/** More rows are only counted, since each is paired with the most similar one of another execution. */
const rowsMax = 100;

/** By table, the rows that are new or changed; and how many of its first rows have gone or changed. */
export function dataChanges(before: Tables, after: Tables): Readonly<Record<string, Json>> {
  const changes: Record<string, Json> = {};
  for (const table of Object.keys({ ...before, ...after }).toSorted()) {
    const unmatched = Map.groupBy(before[table] ?? [], (row) => JSON.stringify(row));
    const written = (after[table] ?? []).filter((row) => unmatched.get(JSON.stringify(row))?.pop() === undefined);
    const replaced = [...unmatched.values()].flat().length;
    if (written.length > 0) changes[table] = written.length > rowsMax ? written.length : written;
    if (replaced > 0) changes[`${table} (rows replaced)`] = replaced;
  }
  return changes;
}
