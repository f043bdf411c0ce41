/** The client of any SQL server. It does each operation in one of several ways, since each is another path in the server. */

import { messageOf } from '../../src/core/errors.ts';
import { DUPLICATE_ROWS } from '../../src/history/operation.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Aborted, Refused } from '../../src/definitions/refused.ts';
import type { RowOperation, ServerClient } from '../../src/definitions/server.ts';
import type { SqlDialect } from './sql-dialects.ts';
import { isMicroOperation, itemsSchema, onItems } from './sql-items.ts';
import { kvSchema, KvTable } from './sql-kv.ts';
import { Session, type SqlConnection } from './sql-session.ts';
import { variantsWithout, type SqlVariant } from './sql-variants.ts';

/** The options of `sqlClient`. */
export interface SqlClientOptions {
  /** The level of transactions, as the server's SQL names it. Default: `serializable`. */
  readonly isolation?: string;
  /** Variants to leave out, because the server lacks them or to narrow a failure down. */
  readonly without?: readonly SqlVariant[];
  /** Chooses the variants. Default: `Math.random`, which follows the seed in the simulator. */
  readonly random?: () => number;
}

/** The client that `sqlClient` returns, for registers, lists and transactions. */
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
    const begin = dialect.begin(isolation);
    // Without a statement that begins the transaction, each write may commit by itself.
    let mayHaveCommitted = begin.length === 0;
    try {
      for (const sql of begin) await session.execute(sql);
      const results: Json[] = [];
      for (const one of operations) results.push(await (isMicroOperation(one) ? kv.apply(one) : onItems(session, one)));
      if (operations.some(isWrite) && variants.draw('aborts')) throw new Refused('rolled back on purpose');
      mayHaveCommitted = true;
      await session.execute('commit');
      return results;
    } catch (thrown) {
      const error = classified(thrown);
      const isBug = error instanceof TypeError || error instanceof ReferenceError;
      // The outcome is unknown, and Clew closes the connection.
      if (!(error instanceof Refused) && (mayHaveCommitted || isBug)) throw error;
      try {
        await session.execute('rollback');
      } catch (failure) {
        if (begin.length === 0 && messageOf(error) !== DUPLICATE_ROWS) throw failure;
        // No later operation may commit this transaction.
        await session.close();
        // A checker looks for this very refusal.
        if (messageOf(error) === DUPLICATE_ROWS) throw error;
        throw new Aborted(messageOf(error), error instanceof Refused ? { cause: failure } : {});
      }
      throw error instanceof Refused ? error : new Aborted(messageOf(error));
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
