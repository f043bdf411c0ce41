/**
 * A MariaDB primary with two asynchronous replicas, behind HAProxy. There is no failover, so the proxies send every
 * client to the primary. The settings are server options, and both are 1 by default.
 */

import { defineSystem, type ServerNode } from 'clew/system';
import { createConnection, type RowDataPacket } from 'mysql2/promise';

const primaryOf = ({ nodes }: ServerNode) => nodes[0] as ServerNode;

async function connect({ host }: ServerNode) {
  const connection = await createConnection({ host, user: 'clew', database: 'clew', connectTimeout: 2000 });
  return connection.on('error', () => undefined);
}

async function queryRow(node: ServerNode, sql: string) {
  const connection = await connect(node);
  const [rows] = await connection.query<RowDataPacket[]>(sql).finally(() => connection.end());
  return rows[0];
}

function serverOptions({ index, directory, settings }: ServerNode): string {
  const options = {
    datadir: `${directory}/data`,
    tmpdir: directory,
    socket: 'socket',
    skip_name_resolve: 1,
    innodb_log_file_size: '8M',
    server_id: index + 1,
    log_basename: 'db',
    log_bin: 'binlog',
    read_only: index === 0 ? 0 : 1,
    slave_net_timeout: 5,
    // Without these three, a replica may not resume replication after a power cut.
    sync_master_info: 1,
    sync_relay_log_info: 1,
    relay_log_recovery: 1,
    innodb_flush_log_at_trx_commit: 1,
    sync_binlog: 1,
    ...settings,
  };
  return ['[mariadbd]', ...Object.entries(options).map(([name, value]) => `${name}=${value}`), ''].join('\n');
}

/** Each server runs this itself, so it stays out of the binary log. */
const account = `set sql_log_bin = 0;
create database if not exists clew;
create user if not exists clew;
grant all on *.* to clew;
`;

const proxyOptions = (node: ServerNode): string => `global
  maxconn 200
listen mariadb
  bind :3306
  mode tcp
  timeout connect 2s
  timeout client 5m
  timeout server 5m
  server primary ${primaryOf(node).host}:3306
`;

export const system = defineSystem({
  name: 'mariadb-proxy',
  sizes: [2],
  workloads: ['append'],
  claims: ['replicas-agree'],
  settingNames: ['innodb_flush_log_at_trx_commit', 'sync_binlog'],
  paths: ['/usr/sbin'],
  recoversWithinS: 20,
  ready: (node) => queryRow(node, 'select 1'),
  roles: {
    db: {
      count: 3,
      hasClients: false,
      files: (node) => ({ 'my.cnf': serverOptions(node), 'account.sql': account }),
      prepare: ({ directory }) => [
        {
          unprivileged: true,
          command: ['mariadb-install-db', `--defaults-file=${directory}/my.cnf`, '--skip-test-db', '--skip-log-bin'],
        },
      ],
      run: ({ directory }) => ({
        unprivileged: true,
        command: ['mariadbd', '--defaults-file=my.cnf', `--init-file=${directory}/account.sql`],
      }),
      async status(node) {
        const row = await queryRow(node, 'select @@read_only as isReplica');
        return { role: row?.['isReplica'] === 0 ? 'leader' : 'follower' };
      },
    },
    proxy: {
      files: (node) => ({ 'haproxy.cfg': proxyOptions(node) }),
      run: () => ({ command: ['haproxy', '-f', 'haproxy.cfg'] }),
    },
  },
  async setup(nodes) {
    const [primary, ...replicas] = nodes.filter(({ role }) => role === 'db') as [ServerNode, ...ServerNode[]];
    const source = `master_host = '${primary.host}', master_user = 'clew'`;
    for (const replica of replicas) {
      await queryRow(replica, `change master to ${source}, master_use_gtid = slave_pos, master_connect_retry = 1`);
      await queryRow(replica, 'start slave');
    }
    await queryRow(primary, 'create table lists (k varchar(50) primary key, v text)');
  },
  async client(node) {
    const connection = await connect(node);
    const upsert = "insert into lists values (?, ?) on duplicate key update v = concat(v, ',', values(v))";
    return {
      async read(key) {
        const [[row]] = await connection.query<RowDataPacket[]>('select v from lists where k = ?', [key]);
        return JSON.parse(`[${String(row?.['v'] ?? '')}]`) as number[];
      },
      append: (key, element) => connection.query(upsert, [key, JSON.stringify(element)]),
      close: () => connection.destroy(),
    };
  },
  replicaDigest: async (node) =>
    node.role === 'db' ? String((await queryRow(node, 'checksum table lists'))?.['Checksum']) : null,
});
