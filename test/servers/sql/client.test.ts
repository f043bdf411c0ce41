import { expect, it } from 'vitest';
import { mysqlDialect, postgresDialect, Refused, sqlClient, type SqlDialect } from '../../../src/public/system.ts';

/** A client that draws no variant. `responses` has a result or an error for the first word of a statement. */
async function clientWith(responses: Readonly<Record<string, unknown>>, dialect: SqlDialect = postgresDialect) {
  const sent: string[] = [];
  const query = (sql: string) => {
    sent.push(sql);
    const response = responses[sql.split(' ')[0] ?? ''];
    return response instanceof Error ? Promise.reject(response) : Promise.resolve(response);
  };
  return { sent, client: await sqlClient({ query, end: () => sent.push('end') }, dialect, { random: () => 0.99 }) };
}

it('a conflict at the commit is a definite failure', async () => {
  const { client, sent } = await clientWith({ commit: Object.assign(new Error('conflict'), { code: '40001' }) });
  await expect(client.txn([['append', 'k1', 5]])).rejects.toBeInstanceOf(Refused);
  expect(sent).toEqual([
    'begin isolation level serializable',
    'insert into kv (k, sk, v) values ($1, $2, $3) on conflict (k) do update set v = kv.v || $4',
    'commit',
    'rollback',
  ]);
});

const errorOf = (code: string | number): Error => Object.assign(new Error(String(code)), { code, errno: code });

it.each([
  [{ insert: errorOf('25006') }, postgresDialect],
  [{ insert: errorOf('ECONNRESET'), rollback: errorOf('EPIPE') }, postgresDialect],
  [{ commit: errorOf('40001'), rollback: errorOf('25P01') }, postgresDialect],
  [{ begin: errorOf(1047) }, mysqlDialect],
])('after %j a transaction has failed, and its client is replaced', async (responses, dialect) => {
  const { client, sent } = await clientWith(responses, dialect);
  await expect(client.txn([['w', 'k1', 5]])).rejects.toMatchObject({ isRefused: true, replacesClient: true });
  expect(sent.at(-1)).toBe('rollback' in responses ? 'end' : 'rollback');
});

it.each([
  [{ commit: errorOf('40003') }, postgresDialect],
  [{ commit: errorOf('57014') }, postgresDialect],
  [{ commit: errorOf(1180) }, mysqlDialect],
  [{ insert: errorOf('ECONNRESET') }, { ...postgresDialect, begin: () => [] }],
])('after %j a transaction may have committed', async (responses, dialect) => {
  const { client } = await clientWith(responses, dialect);
  await expect(client.txn([['w', 'k1', 5]])).rejects.not.toBeInstanceOf(Refused);
});

it.each([
  [9007, true],
  [2013, false],
])('whether error %d fails a write outside a transaction is %s', async (code, isDefinite) => {
  const { client } = await clientWith({ insert: errorOf(code) }, mysqlDialect);
  const thrown = await Promise.resolve(client.write('k1', 5)).catch((error: unknown) => error);
  expect(thrown instanceof Refused).toBe(isDefinite);
});

it.each([
  ['90', 90],
  [90n, 90],
  ['', ''],
  [9007199254740993n, '9007199254740993'],
])('the integer %o is read as %o', async (v, expected) => {
  const { client } = await clientWith({ select: { rows: [{ k: 'r1', v }] } });
  expect(await client.txn([['scan', ['r0', 'r9'], null]])).toEqual([['scan', ['r0', 'r9'], { r1: expected }]]);
});

it.each(['0', '1', 0n, 1n])('a count of rows may be %o', async (rowCount) => {
  const { client } = await clientWith({ update: { rowCount } });
  expect(await client.cas('k1', 1, 2)).toBe(Number(rowCount) === 1);
});

it('any other error of the commit leaves the outcome unknown, and is among the statements', async () => {
  const { client } = await clientWith({ commit: new Error('reset') });
  await expect(client.txn([['w', 'k1', 5]])).rejects.not.toBeInstanceOf(Refused);
  expect(client.takeStatements().at(-1)).toMatchObject({ sql: 'commit', response: { text: 'error: reset' } });
  expect(client.takeStatements()).toEqual([]);
});

it('duplicate rows are reported even if the rollback fails', async () => {
  const row = { k: 'r1', v: 1 };
  const { client, sent } = await clientWith({ select: { rows: [row, row] }, rollback: new Error('reset') });
  await expect(client.txn([['scan', ['r0', 'r9'], null]])).rejects.toThrow('duplicate rows');
  expect(sent.at(-1)).toBe('end');
});

it('a server without upserts gets an update, and an insert if that found no row', async () => {
  const { upsert: _upsert, ...dialect } = postgresDialect;
  const { client, sent } = await clientWith({ update: { rowCount: 0 } }, dialect);
  await client.write('k1', 5);
  expect(sent).toEqual(['update kv set v = $1 where k = $2', 'insert into kv (k, sk, v) values ($1, $2, $3)']);
});

it('the results of mysql2 are read as they are', async () => {
  const responses = { select: [[{ k: 'k1', v: ',1,2' }], []], update: [{ affectedRows: 1 }, undefined] };
  const { client } = await clientWith(responses, mysqlDialect);
  expect([await client.read('k1'), await client.cas('k2', 1, 2)]).toEqual([[1, 2], true]);
});

it('a result of another shape is a bug in the connection, not an absent row', async () => {
  const { client } = await clientWith({ select: [{ k: 'k1', v: '1' }], update: { changes: 1 } });
  await expect(client.read('k1')).rejects.toBeInstanceOf(TypeError);
  await expect(client.cas('k1', 1, 2)).rejects.toBeInstanceOf(TypeError);
});
