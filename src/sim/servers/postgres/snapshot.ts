/** Saves the rows and sequences of all databases, and restores them while the service stays connected. */

import type { Tables } from '../../../definitions/server.ts';
import { parseExact } from '../../../core/json.ts';
import { literal, open, type Address, type Connection } from './connection.ts';

const userRelations = `
  pg_class c join pg_namespace n on n.oid = c.relnamespace
  where n.nspname !~ '^pg_' and n.nspname <> 'information_schema'`;
const qualified = `format('%I.%I', n.nspname, c.relname)`;

/** A table of an extension, such as the reference systems of PostGIS, is large and does not change. */
const usedTables = `${userRelations} and c.relkind = 'r' and pg_relation_size(c.oid) > 0
  and not exists (select from pg_depend where objid = c.oid and deptype = 'e')`;

const tablesQuery = `
  select ${qualified}, (
    select string_agg(quote_ident(attname), ', ' order by attnum) from pg_attribute
    where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = ''
  ) from ${usedTables}`;

/**
 * Without those that hand out blocks of ids, which count in steps and fill no column. The service keeps its block across
 * a restore, and Hibernate makes negative ids from a sequence that has gone back.
 */
const sequencesQuery = `
  select ${qualified} from ${userRelations} and c.relkind = 'S' and (
    exists (select from pg_sequence where seqrelid = c.oid and seqincrement <= 1)
    or exists (select from pg_depend where refobjid = c.oid and classid = 'pg_attrdef'::regclass)
    or exists (select from pg_depend where objid = c.oid and deptype = 'i')
  )`;

/** Unlike `delete`, `truncate` also gives later rows the physical order that they would have after a fresh start. */
const truncate = `
  do $$ declare tables text := (select string_agg(${qualified}, ', ') from ${usedTables});
  begin if tables is not null then execute 'truncate ' || tables || ' cascade'; end if; end $$`;

const preamble = [
  // Turns off triggers and foreign keys.
  'set local session_replication_role = replica',
  'set local client_min_messages = warning',
  // A service that has left a transaction open has to be restarted.
  `set local lock_timeout = '2s'`,
];

/** The statements that restore the database as it is now. */
async function scriptOf(connection: Connection): Promise<string> {
  const statements = [...preamble, truncate];
  for (const [table, columns] of await connection.query(tablesQuery)) {
    const [[rows = null] = []] = await connection.query(
      `select array_agg((clew_row.*)::text) from only ${table} clew_row`,
    );
    if (rows === null || columns === null) continue;
    const source = `unnest(${literal(rows)}::${table}[])`;
    statements.push(`insert into ${table} (${columns}) overriding system value select ${columns} from ${source}`);
  }
  for (const [name] of await connection.query(sequencesQuery)) {
    const [[value, isCalled] = []] = await connection.query(`select last_value, is_called from ${name}`);
    statements.push(`select setval(${literal(name ?? '')}, ${value}, ${isCalled === 't'})`);
  }
  return statements.join(';\n');
}

/** By host and database. They stay open, because a new session costs more than a restore. */
const sessions = new Map<string, Connection>();

async function inSession<Value>(address: Address, database: string, work: (session: Connection) => Promise<Value>) {
  const key = `${address.host} ${database}`;
  const session = sessions.get(key) ?? (await open(address, database));
  // After a failure or a timeout the session is in an unknown state, so the next use opens another.
  sessions.delete(key);
  const value = await work(session).catch((thrown: unknown) => {
    session.close();
    throw thrown;
  });
  sessions.set(key, session);
  return value;
}

async function databasesOf(address: Address): Promise<readonly string[]> {
  const query = 'select datname from pg_database where not datistemplate order by 1';
  return (await inSession(address, 'postgres', (session) => session.query(query))).map(([name]) => name ?? '');
}

export async function snapshot(address: Address): Promise<() => Promise<void>> {
  const scripts = new Map<string, string>();
  for (const database of await databasesOf(address))
    scripts.set(database, await inSession(address, database, scriptOf));
  return async () => {
    for (const [database, script] of scripts) await inSession(address, database, (session) => session.query(script));
  };
}

/** For each table, its counters and the numbers that refer to other rows: overlapping calls may draw those in any order. */
const countersQuery = `
  select ${qualified}, array(
    select attname from pg_attribute where attrelid = c.oid and attnum > 0 and (
      attidentity <> ''
      or exists (select from pg_attrdef where adrelid = c.oid and adnum = attnum and pg_get_expr(adbin, adrelid) ~ 'nextval')
      or atttypid in ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)
        and exists (select from pg_constraint where conrelid = c.oid and contype = 'f' and attnum = any(conkey))
    )
  ) from ${usedTables}`;

async function rowsOf(session: Connection) {
  const selects = (await session.query(countersQuery)).map(
    ([table, counters]) =>
      `select ${literal(table ?? '')}, jsonb_agg(to_jsonb(clew_row.*) - ${literal(counters ?? '{}')}::text[])
       from only ${table} clew_row`,
  );
  return session.query(selects.join(';'));
}

export async function tables(address: Address): Promise<Tables> {
  const all: Record<string, Tables[string]> = {};
  for (const database of await databasesOf(address)) {
    const prefix = database === 'postgres' ? '' : `${database}.`;
    for (const [table, rows] of await inSession(address, database, rowsOf))
      all[prefix + (table ?? '').replace(/^public\./, '')] = parseExact(rows ?? '[]', String) as Tables[string];
  }
  return all;
}

/** A sequence that would come near its end stays as it is. */
export async function advanceCounters(address: Address, count: number): Promise<void> {
  const next = 'coalesce(last_value, start_value)';
  const query = `
    select setval(format('%I.%I', schemaname, sequencename), ${next} + ${count} * increment_by) from pg_sequences
    where schemaname !~ '^pg_' and ${next} + 2.0 * ${count} * increment_by between min_value and max_value`;
  for (const database of await databasesOf(address))
    await inSession(address, database, (session) => session.query(query));
}
