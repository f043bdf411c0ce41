// MariaDB 10.11.19 with Galera 26.4.23. Mended in: none.
// Needs Debian's mariadb-server, galera-4, rsync and lsof. With `--control` the servers write a binary log.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chownSync } from 'node:fs';
import { promisify } from 'node:util';
import { newFolder, start } from '../programs.mjs';
import { freePort, host, until, verdict } from '../servers.mjs';

const run = promisify(execFile);
const isRoot = process.getuid() === 0;
const firstPort = await freePort();

async function startNode(groupPort) {
  const folder = newFolder();
  const port = await freePort();
  const socket = `--socket=${folder}/socket`;
  const common = ['--no-defaults', `--datadir=${folder}/data`, `--tmpdir=${folder}`, '--innodb-log-file-size=8M'];
  // MariaDB refuses to run as root.
  const asUser = isRoot ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : [];
  if (isRoot) chownSync(folder, 65534, 65534);
  await run('env', [...asUser, 'mariadb-install-db', ...common], { cwd: folder });
  const options = [
    ...[socket, `--bind-address=${host}`, `--port=${port}`, '--binlog-format=ROW', '--wsrep-sync-wait=1'],
    ...['--wsrep-on=ON', '--wsrep-provider=/usr/lib/galera/libgalera_smm.so'],
    `--wsrep-provider-options=gcache.size=16M;gmcast.listen_addr=tcp://${host}:${groupPort}`,
    `--wsrep-cluster-address=gcomm://${groupPort === firstPort ? '' : `${host}:${firstPort}`}`,
    `--wsrep-node-address=${host}:${groupPort}`,
    `--wsrep-sst-receive-address=${host}:${await freePort()}`,
    ...(process.argv.includes('--control') ? ['--log-bin=binlog'] : []),
  ];
  const { error, kill } = await start([...asUser, '/usr/sbin/mariadbd', ...common, ...options], folder, port);
  assert.equal(error, null);
  const sql = async (text) =>
    (await run('mariadb', ['--no-defaults', socket, '--skip-column-names', `--execute=${text}`])).stdout.trim();
  await until(async () => (await sql("show status like 'wsrep_ready'")).endsWith('ON'));
  return { sql, kill };
}

const nodes = [await startNode(firstPort), await startNode(await freePort())];
await nodes[0].sql('create table test.t (k int primary key)');
// Each call opens a new connection. One that has already written does not show the bug.
await nodes[0].sql(`
  begin;
  select * from test.t;
  savepoint s;
  insert into test.t values (1);
  rollback to savepoint s;
  insert into test.t values (2);
  commit;`);
const [first, second] = await Promise.all(nodes.map(({ sql }) => sql('select group_concat(k) from test.t')));
await Promise.all(nodes.map(({ kill }) => kill()));
verdict(first !== second, `the first node has the rows [${first}], and the second has [${second}]`);
