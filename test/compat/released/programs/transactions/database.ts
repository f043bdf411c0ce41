/** `clew/system`: a connection to a new SQLite database in memory. */

import { DatabaseSync } from 'node:sqlite';
import type { SqlConnection } from 'clew/system';

export function openDatabase(): SqlConnection {
  const database = new DatabaseSync(':memory:');
  return {
    query: async (sql, parameters) =>
      sql.startsWith('select')
        ? { rows: database.prepare(sql).all(...parameters) }
        : { rowCount: database.prepare(sql).run(...parameters).changes },
    end: () => undefined,
    destroy: () => database.close(),
  };
}
