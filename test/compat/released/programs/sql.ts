/** `clew/system`: the SQL client, called directly. */

import assert from 'node:assert/strict';
import { mysqlDialect, Refused, sqlClient, type SqlVariant } from 'clew/system';
import { openDatabase } from './transactions/database.ts';
import { clientWithTables } from './transactions/sqlite.ts';

const variants: readonly SqlVariant[] = ['aborts', 'secondary-keys', 'inserts', 'updates', 'savepoints'];

// First with no variant, and then with each that lets a transaction commit.
for (const without of [variants, variants.slice(0, 1)]) {
  const client = await clientWithTables(openDatabase(), { isolation: 'serializable', without, random: () => 0 });
  await client.write('k1', 1);
  assert.deepEqual([await client.cas('k1', 2, 3), await client.cas('k1', 1, 2), await client.read('k1')], [false, true, 2]);
  await client.append('k2', 1);
  assert.deepEqual(await client.txn([['append', 'k2', 2], ['r', 'k2', null]]), [['append', 'k2', 2], ['r', 'k2', [1, 2]]]);
  assert.equal(client.takeStatements().at(-1)?.sql, 'commit');
  await client.close();
}

async function query(sql: string): Promise<unknown> {
  if (sql === 'commit') throw Object.assign(new Error('Deadlock found'), { errno: 1213 });
  return [[], []];
}
const deadlocked = await sqlClient({ query, end: () => undefined }, mysqlDialect);
await assert.rejects(deadlocked.txn([['r', 'k1', null]]), Refused);
