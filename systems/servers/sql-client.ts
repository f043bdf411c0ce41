/** The client of any SQL server. It does each operation in one of several ways, since each is another path in the server. */

import { messageOf } from '../../src/core/errors.ts';
import { DUPLICATE_ROWS } from '../../src/history/operation.ts';
import type { Json } from '../protocol.ts';
import { Refused } from '../refused.ts';
import type { RowOperation, ServerClient } from '../server.ts';
import type { SqlDialect } from './sql-dialects.ts';
import { isMicroOperation, itemsSchema, onItems } from './sql-items.ts';
import { kvSchema, KvTable } from './sql-kv.ts';
import { Session, type SqlConnection } from './sql-session.ts';
import { variantsWithout, type SqlVariant } from './sql-variants.ts';

export interface SqlClientOptions {
  /** The level of transactions, as the server's SQL names it. Default: `serializable`. */
  readonly isolation?: string;
  /** Variants to leave out, because the server lacks them or to narrow a failure down. */
  readonly without?: readonly SqlVariant[];
  /** Chooses the variants. Default: `Math.random`, which follows the seed in the simulator. */
  readonly random?: () => number;
}

export type SqlClient = Required<Pick<ServerClient, SqlMethod>> & {
  txn(operations: readonly RowOperation[]): Promise<Json>;
};
type SqlMethod = 'read' | 'write' | 'cas' | 'append' | 'takeStatements' | 'close';

/** For `setup`: creates the tables `kv` and `items` that `sqlClient` uses, and closes the connection. */
export async function createSqlTables(connection: SqlConnection, dialect: SqlDialect): Promise<void> {
  const session = new Session(connection, dialect);
  try {
    for (const sql of [...kvSchema(dialect), ...itemsSchema]) await session.execute(sql);
  } finally {
    await session.close();
  }
}

const isWrite = ([f]: RowOperation): boolean => f !== 'r' && f !== 'scan' && f !== 'rp';

/**
 * A client for the workloads `register`, `append`, `long-fork` and `txn-*`, which owns the connection from now on.
 * Reports show the statements of the operations in a violation. A result with two rows of one key makes the run invalid.
 */
export async function sqlClient(
  connection: SqlConnection,
  dialect: SqlDialect,
  { isolation = 'serializable', without = [], random = Math.random }: SqlClientOptions = {},
): Promise<SqlClient> {
  const variants = variantsWithout(without, random);
  const session = new Session(connection, dialect);
  const kv = new KvTable(session, variants);
  try {
    for (const sql of dialect.session?.(isolation) ?? []) await session.execute(sql);
  } catch (thrown) {
    await session.close();
    throw thrown;
  }
  // These belong to no operation.
  session.takeStatements();

  const classified = (thrown: unknown): unknown =>
    !(thrown instanceof Refused) && dialect.isDefiniteFailure(thrown) ? new Refused(messageOf(thrown)) : thrown;
  const rethrow = (thrown: unknown): never => {
    throw classified(thrown);
  };

  async function txn(operations: readonly RowOperation[]): Promise<Json> {
    try {
      for (const sql of dialect.begin(isolation)) await session.execute(sql);
      const results: Json[] = [];
      for (const one of operations) results.push(await (isMicroOperation(one) ? kv.apply(one) : onItems(session, one)));
      if (operations.some(isWrite) && variants.draw('aborts')) throw new Refused('rolled back on purpose');
      await session.execute('commit');
      return results;
    } catch (thrown) {
      const error = classified(thrown);
      // After any other error, Clew closes the connection.
      if (!(error instanceof Refused)) throw error;
      await session.execute('rollback').catch(async (failure: unknown) => {
        if (error.message !== DUPLICATE_ROWS) throw failure;
        // The violation must not get lost, and no later operation may commit this transaction.
        await session.close();
      });
      throw error;
    }
  }

  return {
    read: (key) => kv.read(key).catch(rethrow),
    write: (key, value) => kv.write(['w', key, value], false).catch(rethrow),
    append: (key, value) => kv.write(['append', key, value], false).catch(rethrow),
    cas: (key, from, to) => kv.cas(key, from, to).catch(rethrow),
    txn,
    takeStatements: () => session.takeStatements(),
    close: () => session.close(),
  };
}
