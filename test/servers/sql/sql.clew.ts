/**
 * A SQL server as a user defines it: with a connection and a dialect. The setting `without` lists variants to leave out.
 * With `breaksAfter`, each connection executes only that many statements.
 */

import {
  createSqlTables,
  defineSystem,
  sqlClient,
  type ServerNode,
  type SqlConnection,
  type SqlDialect,
  type SqlVariant,
} from '../../../src/public/system.ts';
import { open } from '../switches/client.ts';
import { port } from '../switches/wire.ts';

const dialect: SqlDialect = {
  begin: () => ['begin'],
  concat: (left, right) => `${left} || ${right}`,
  upsert: (assignment) => `on conflict (k) do update set ${assignment}`,
  isDuplicateKey: (error) => String(error).includes('UNIQUE constraint failed'),
  isDefiniteFailure: () => false,
};

async function connect(node: ServerNode): Promise<SqlConnection> {
  const { call, close } = await open(node);
  let left = Number(node.settings['breaksAfter'] ?? Infinity);
  const query: SqlConnection['query'] = (sql, parameters) =>
    sql !== 'commit' && left-- <= 0 ? Promise.reject(new Error('broken')) : call(sql, ...parameters);
  return { query, end: close };
}

export const system = defineSystem({
  name: 'sql',
  workloads: [
    'txn-list-append',
    'txn-rw-register',
    'txn-repeated-values',
    'txn-predicate',
    'long-fork',
    'register',
    'append',
  ],
  consistency: (workload) => (workload.startsWith('txn') ? 'serializable' : 'linearizable'),
  survives: ['pause'],
  sizes: [1],
  port,
  run: ({ settings: { bug = 'none' } }) => ({
    command: ['node', `${import.meta.dirname}/server.ts`],
    env: { BUG: bug as string },
  }),
  setup: async ([node]) => createSqlTables(await connect(node as ServerNode), dialect),
  client: async (node) =>
    sqlClient(await connect(node), dialect, { without: (node.settings['without'] ?? []) as readonly SqlVariant[] }),
});
