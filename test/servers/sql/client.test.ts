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

it('any other error leaves the outcome unknown, and is among the statements', async () => {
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
