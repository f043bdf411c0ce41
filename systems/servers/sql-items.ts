/** The statements of the workload `txn-predicate`, whose rows are in the table `items`. */

import type { Json } from '../../src/definitions/protocol.ts';
import type { MicroOperation, RowOperation } from '../../src/definitions/server.ts';
import { parseInteger, type Session } from './sql-session.ts';

export const itemsSchema = [
  'create table items (k varchar(40) primary key, v integer)',
  'create index by_v on items (v)',
];

/** Whether the operation is of another workload. Their keys begin with `k`, and have a table of their own. */
export const isMicroOperation = (operation: RowOperation): operation is MicroOperation =>
  typeof operation[1] === 'string' && operation[1].startsWith('k');

/** Returns the operation with its result. */
export async function onItems(session: Session, operation: RowOperation): Promise<Json> {
  const select = async (where: string, ...parameters: readonly (string | number)[]) =>
    Object.fromEntries(
      Array.from(await session.select('items', where, ...parameters), ([k, v]) => [k, parseInteger(v)]),
    );
  switch (operation[0]) {
    case 'scan':
      return ['scan', operation[1], await select('k between ? and ?', ...operation[1])];
    case 'rp': {
      const [, [, from], [, to]] = operation[1];
      return ['rp', operation[1], await select('v >= ? and v < ?', from, to)];
    }
    case 'insert':
      await session.execute('insert into items values (?, ?)', operation[1], operation[2]);
      return operation;
    case 'delete':
      return ['delete', operation[1], await session.change('delete from items where k = ?', operation[1])];
    case 'r':
      return ['r', operation[1], (await select('k = ?', operation[1]))[operation[1]] ?? null];
    case 'w':
    case 'append':
      throw new TypeError(`txn-predicate has no operation ${operation[0]}`);
  }
}
