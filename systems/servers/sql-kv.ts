/**
 * Registers and lists as rows of the table `kv`. The column `sk` repeats the primary key `k`, and has a secondary index.
 * `v` holds a register as JSON, and a list as its elements with a comma before each, so that an append needs no read.
 */

import type { Json } from '../../src/definitions/protocol.ts';
import { Refused } from '../../src/definitions/refused.ts';
import type { MicroOperation } from '../../src/definitions/server.ts';
import type { SqlDialect } from './sql-dialects.ts';
import type { Session } from './sql-session.ts';
import type { Variants } from './sql-variants.ts';

export const kvSchema = ({ textType = 'text', tableOptions = '' }: SqlDialect): readonly string[] => [
  `create table kv (k varchar(40) primary key, sk varchar(40), v ${textType}) ${tableOptions}`.trim(),
  // A unique index would hide the duplicate rows that a broken primary key lets in.
  'create index by_sk on kv (sk)',
];

/** No workload writes this value, so every checker objects to a read of it. */
const rolledBackValue = -1;

const insertRow = 'insert into kv (k, sk, v) values (?, ?, ?)';

function parseValue(text: Json): Json {
  if (typeof text !== 'string') return text;
  try {
    return JSON.parse(text.startsWith(',') ? `[${text.slice(1)}]` : text) as Json;
  } catch {
    // A damaged value has to reach the checkers. An error would only fail this read.
    return text;
  }
}

export class KvTable {
  readonly #session: Session;
  readonly #variants: Variants;

  constructor(session: Session, variants: Variants) {
    this.#session = session;
    this.#variants = variants;
  }

  async read(key: string): Promise<Json> {
    const [text = null] = (await this.#session.select('kv', this.#byKey(), key)).values();
    return parseValue(text);
  }

  cas(key: string, from: Json, to: Json): Promise<boolean> {
    const sql = `update kv set v = ? where ${this.#byKey()} and v = ?`;
    return this.#session.change(sql, JSON.stringify(to), key, JSON.stringify(from));
  }

  /** Executes a part of a transaction, and returns it with its result. */
  async apply([f, key, value]: MicroOperation): Promise<MicroOperation> {
    if (f === 'r') return [f, key, await this.read(key)];
    if (this.#variants.draw('savepoints')) {
      await this.#session.execute('savepoint before_write');
      await this.write([f, key, rolledBackValue], true);
      await this.#session.execute('rollback to savepoint before_write');
    }
    await this.write([f, key, value], true);
    return [f, key, value];
  }

  /** At most one of the statements has an effect, so a write is atomic outside a transaction too. */
  async write([f, key, value]: MicroOperation, isInTransaction: boolean): Promise<void> {
    const [session, variants] = [this.#session, this.#variants];
    const text = `${f === 'append' ? ',' : ''}${JSON.stringify(value)}`;
    const assignment = `v = ${f === 'append' ? session.dialect.concat('kv.v', '?') : '?'}`;
    const update = () => session.change(`update kv set ${assignment} where ${this.#byKey()}`, text, key);
    if (!variants.draw('inserts')) {
      const upsert = variants.draw('updates') ? undefined : session.dialect.upsert?.(assignment);
      if (upsert !== undefined) return session.execute(`${insertRow} ${upsert}`, key, key, text, text);
      if (await update()) return;
    }
    if ((await this.#insert(key, text, isInTransaction)) || (await update())) return;
    throw new Refused('the row exists, but this transaction does not see it');
  }

  /** False if the key exists. */
  async #insert(key: string, text: string, isInTransaction: boolean): Promise<boolean> {
    const session = this.#session;
    // In PostgreSQL, only a savepoint lets a transaction go on after an error.
    const hasSavepoint = isInTransaction && this.#variants.allows('savepoints');
    if (hasSavepoint) await session.execute('savepoint before_insert');
    try {
      await session.execute(insertRow, key, key, text);
      return true;
    } catch (thrown) {
      if (!session.dialect.isDuplicateKey(thrown)) throw thrown;
      if (hasSavepoint) await session.execute('rollback to savepoint before_insert');
      else if (isInTransaction) throw new Refused('the row exists');
      return false;
    }
  }

  #byKey(): string {
    return this.#variants.draw('secondary-keys') ? 'sk = ?' : 'k = ?';
  }
}
