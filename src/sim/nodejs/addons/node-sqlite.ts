/** Implements `node:sqlite` with SQLite compiled to WebAssembly. */

import { isAnyArrayBuffer } from 'node:util/types';
import type { MakeAddon } from './index.ts';
import { Connection, failureOf, refusing, type Failure, type Prepared, type Value } from './sqlite.ts';

const refuse = refusing('node:sqlite');
const failure = (code: string, message: string, Class = Error): Error => Object.assign(new Class(message), { code });

/** The texts of `sqlite3_errstr` for the result codes that programs encounter. */
const texts: Readonly<Record<number, string>> = {
  1: 'SQL logic error',
  5: 'database is locked',
  8: 'attempt to write a readonly database',
  10: 'disk I/O error',
  13: 'database or disk is full',
  14: 'unable to open database file',
  19: 'constraint failed',
};

const errorOf = ({ message, errno, extendedNumber }: Failure): Error =>
  Object.assign(failure('ERR_SQLITE_ERROR', message), { errcode: extendedNumber, errstr: texts[errno] ?? message });

function checked(value: unknown, index: number): unknown {
  if (value === undefined) return null;
  if (isAnyArrayBuffer(value)) return new Uint8Array(value);
  if (value === null || /^(?:number|string|bigint)$/.test(typeof value) || value instanceof Uint8Array) return value;
  if (typeof value === 'boolean') return BigInt(value);
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  throw failure('ERR_INVALID_ARG_TYPE', `Provided value cannot be bound to SQLite parameter ${index + 1}.`, TypeError);
}

interface StatementOptions {
  readBigInts?: boolean;
  returnArrays?: boolean;
  allowBareNamedParameters?: boolean;
  allowUnknownNamedParameters?: boolean;
}

class Statement {
  readonly #prepared: Prepared;
  /** The statements of its database that have not been finalized. */
  readonly #open: Set<Prepared>;
  readonly #statementOptions: StatementOptions;
  readonly sourceSQL: string;

  constructor(open: Set<Prepared>, prepared: Prepared, sql: string, statementOptions: StatementOptions) {
    this.#open = open;
    this.#prepared = prepared;
    this.#statementOptions = statementOptions;
    this.sourceSQL = sql;
  }
  #checkOpen(): void {
    if (!this.#open.has(this.#prepared)) throw failure('ERR_INVALID_STATE', 'statement has been finalized');
  }
  #bind(given: readonly unknown[]): void {
    this.#checkOpen();
    const { parameters } = this.#prepared;
    const { allowBareNamedParameters = true, allowUnknownNamedParameters = false } = this.#statementOptions;
    const [first] = given;
    const hasNames =
      typeof first === 'object' && first !== null && !ArrayBuffer.isView(first) && !isAnyArrayBuffer(first);
    const values: unknown[] = parameters.map(() => null);
    for (const [name, value] of Object.entries(hasNames ? first : {})) {
      const index = parameters.indexOf(/^[:@$]/.test(name) ? name.slice(1) : allowBareNamedParameters ? name : '');
      if (index >= 0) values[index] = checked(value, index);
      else if (!allowUnknownNamedParameters) throw failure('ERR_INVALID_STATE', `Unknown named parameter '${name}'`);
    }
    const free = parameters.flatMap((name, index) => (name === null || /^\d/.test(name) ? [index] : []));
    given.slice(hasNames ? 1 : 0).forEach((value, i) => {
      if (free[i] === undefined) throw errorOf(failureOf('column index out of range', 25));
      values[free[i]] = checked(value, free[i]);
    });
    this.#prepared.bind(values, false);
  }
  #shown(value: Value): unknown {
    if (value instanceof Uint8Array) return new Uint8Array(value);
    if (typeof value !== 'bigint' || this.#statementOptions.readBigInts === true) return value;
    if (Number.isSafeInteger(Number(value))) return Number(value);
    throw failure(
      'ERR_OUT_OF_RANGE',
      `Value is too large to be represented as a JavaScript number: ${value}`,
      RangeError,
    );
  }
  *#rows(): Generator<object> {
    for (const row of this.#prepared.rows(true)) {
      const values = row.map((value) => this.#shown(value));
      yield this.#statementOptions.returnArrays
        ? values
        : (Object.setPrototypeOf(this.#prepared.recordOf(values), null) as object);
    }
  }
  iterate(...given: readonly unknown[]): Generator<object> {
    this.#bind(given);
    return this.#rows();
  }
  all(...given: readonly unknown[]): readonly object[] {
    return [...this.iterate(...given)];
  }
  get(...given: readonly unknown[]): object | undefined {
    const [first] = this.iterate(...given);
    return first;
  }
  run(...given: readonly unknown[]): object {
    this.#bind(given);
    const { changes, lastId } = this.#prepared.run();
    return { changes: this.#shown(BigInt(changes)), lastInsertRowid: this.#shown(lastId) };
  }
  setReadBigInts(isWanted: boolean): void {
    this.#statementOptions.readBigInts = isWanted;
  }
  setReturnArrays(isWanted: boolean): void {
    this.#statementOptions.returnArrays = isWanted;
  }
  setAllowBareNamedParameters(isWanted: boolean): void {
    this.#statementOptions.allowBareNamedParameters = isWanted;
  }
  setAllowUnknownNamedParameters(isWanted: boolean): void {
    this.#statementOptions.allowUnknownNamedParameters = isWanted;
  }
  close(): void {
    this.#checkOpen();
    this[Symbol.dispose]();
  }
  [Symbol.dispose](): void {
    if (this.#open.delete(this.#prepared)) this.#prepared.finalize();
  }
  get expandedSQL(): string {
    return refuse('expandedSQL')();
  }
}

interface Options extends StatementOptions {
  readonly open?: boolean;
  readonly readOnly?: boolean;
  readonly enableForeignKeyConstraints?: boolean;
}

/** Per-process state: each simulated process evaluates this module separately. */
const own = { wasm: (): unknown => null };

class Database {
  readonly #path: string;
  readonly #options: Options;
  #connection: Connection | null = null;
  readonly #statements = new Set<Prepared>();

  constructor(path: string | Buffer | URL, options: Options = {}) {
    if (typeof path !== 'string' && !(path instanceof Uint8Array) && !((path as unknown) instanceof URL)) {
      throw failure(
        'ERR_INVALID_ARG_TYPE',
        'The "path" argument must be a string, Uint8Array, or URL without null bytes.',
        TypeError,
      );
    }
    this.#path = path instanceof URL ? decodeURIComponent(path.pathname) : path.toString();
    this.#options = options;
    if (options.open !== false) this.open();
  }
  get #open(): Connection {
    if (this.#connection === null) throw failure('ERR_INVALID_STATE', 'database is not open');
    return this.#connection;
  }
  open(): void {
    if (this.isOpen) throw failure('ERR_INVALID_STATE', 'database is already open');
    const { readOnly = false, enableForeignKeyConstraints = true } = this.#options;
    this.#connection = new Connection(own.wasm(), this.#path, { readOnly }, errorOf);
    this.exec(`pragma foreign_keys = ${enableForeignKeyConstraints ? 'on' : 'off'}`);
  }
  get isOpen(): boolean {
    return this.#connection !== null;
  }
  get limits(): object {
    return refuse('limits')();
  }
  get isTransaction(): boolean {
    return this.#open.inTransaction;
  }
  location(name = 'main'): Value {
    const path = this.#open.query('pragma database_list').find(([, its]) => its === name)?.[2] ?? '';
    return path === '' ? null : path;
  }
  exec(sql: string): void {
    this.#open.exec(sql);
  }
  prepare(sql: string, statementOptions: StatementOptions = {}): Statement {
    const prepared = this.#open.prepare(sql);
    this.#statements.add(prepared);
    return new Statement(this.#statements, prepared, sql, { ...this.#options, ...statementOptions });
  }
  function(name: string, ...given: readonly unknown[]): void {
    const action = given.at(-1) as (...values: readonly Value[]) => unknown;
    const { varargs = false, deterministic = false } = (given.length > 1 ? given[0] : {}) as Readonly<
      Record<string, boolean>
    >;
    this.#open.function(name, varargs ? -1 : action.length, action, { deterministic });
  }
  close(): void {
    for (const prepared of this.#statements) prepared.finalize();
    this.#statements.clear();
    this.#open.close();
    this.#connection = null;
  }
  [Symbol.dispose](): void {
    if (this.isOpen) this.close();
  }
}

export const makeAddon: MakeAddon = (load) => {
  let wasm: unknown;
  own.wasm = () => (wasm ??= load('node-sqlite3-wasm'));
  return { Database, Statement, DatabaseSync: Database, StatementSync: Statement };
};
