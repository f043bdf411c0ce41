/**
 * One MariaDB server with InnoDB. Needs the package `mysql2`.
 *
 * | setting | values |
 * |---|---|
 * | `isolation` | of transactions: `read uncommitted`, `read committed`, `repeatable read` (the default), `serializable` |
 * | `snapshot` | `ON` or `OFF` (the default): `innodb_snapshot_isolation`, since 10.6.18, 10.11.8 and 11.4.2 |
 * | `sql` | `varied` (the default), or `plain`: only upserts, and selects by primary key |
 * | any other | a server option, such as `innodb-flush-log-at-trx-commit=0` |
 */

import { defineSystem } from '../../src/definitions/define.ts';
import { client, execute, prepare, promiseOf, serverCommand, setup } from './mariadb-common.ts';

export const system = defineSystem({
  name: 'mariadb',
  description: 'one MariaDB server with InnoDB; one row for each key',
  consistency: (_workload, settings) => promiseOf(settings),
  promise: 'transactions as their isolation level says',
  paper: 'MariaDB Server documentation, SET TRANSACTION',
  workloads: ['txn-list-append', 'txn-rw-register', 'txn-repeated-values', 'txn-predicate'],
  sizes: [1],
  paths: ['/usr/sbin'],
  install: 'apt-get install mariadb-server',
  versionCommand: () => ['mariadbd', '--version'],
  prepare,
  run: (node) => ({ unprivileged: true, command: serverCommand(node) }),
  ready: (node) => execute(node, ['select 1']),
  setup,
  client,
});
