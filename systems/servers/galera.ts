/**
 * MariaDB with Galera: every node accepts writes, and conflicts are detected at commit. Needs the package `mysql2`.
 *
 * | setting | values |
 * |---|---|
 * | `isolation`, `snapshot` | as for `mariadb` |
 * | `wsrep-sync-wait` | 1: a transaction first waits until its node has applied all earlier commits; 0 by default |
 * | any other | a server option, such as `innodb-flush-log-at-trx-commit=0` |
 *
 * If all nodes stop one after the other, an operator has to bootstrap the cluster again, which `restartGroup` does.
 * Without `log-bin=binlog`, tests of transactions can find a bug of MariaDB itself: docs/findings/galera.md.
 */

import { defineSystem } from '../../src/definitions/define.ts';
import type { ServerNode } from '../../src/definitions/server.ts';
import { client, execute, prepare, promiseOf, serverCommand, setup } from './mariadb-common.ts';
import type { Operator } from '../../src/definitions/operator.ts';
import { untilSuccess } from './until.ts';

const options = ({ name, host, nodes }: ServerNode): readonly string[] => [
  ...['--wsrep-on=ON', '--wsrep-provider=/usr/lib/galera/libgalera_smm.so', '--wsrep-provider-options=gcache.size=16M'],
  ...['--binlog-format=ROW', '--innodb-autoinc-lock-mode=2'],
  `--wsrep-cluster-address=gcomm://${nodes.map((node) => node.host).join()}`,
  ...[`--wsrep-node-name=${name}`, `--wsrep-node-address=${host}`],
];

/** After a crash only InnoDB knows the node's position in the cluster's log. The arguments are the server's command. */
const recover = `position=$("$@" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p')
exec "$@" \${position:+--wsrep-start-position="$position"}`;

async function stateOf(node: ServerNode): Promise<string> {
  const [row] = await execute(node, ["show status like 'wsrep_local_state_comment'"]);
  return row?.['Value'] ?? 'unknown';
}

async function ready(node: ServerNode): Promise<void> {
  const state = await stateOf(node);
  if (state !== 'Synced') throw new Error(`its state is ${state}`);
}

/** Nodes that have crashed together find each other again within this time. */
const selfRecoveryMs = 15_000;

/** The last commit that a stopped node has. Null if a state transfer was interrupted, which leaves unusable data. */
async function positionOf(node: ServerNode, { run }: Operator) {
  const script = '[ -e data/sst_in_progress ] || "$@" --user=root --wsrep-recover 2>&1 || true';
  const output = await run(['sh', '-c', script, 'sh', ...serverCommand(node, options(node))], node);
  const [, uuid, seqno] = /Recovered position: ([\da-f-]+):(\d+)/.exec(output) ?? [];
  return uuid === undefined ? null : { node, uuid, seqno: Number(seqno) };
}

/** Unless the cluster recovers by itself, bootstraps it from the node with the most commits. Any other would lose some. */
async function restartGroup(nodes: readonly ServerNode[], operator: Operator): Promise<void> {
  const hasRecovered = await untilSuccess(() => Promise.any(nodes.map(ready)), selfRecoveryMs).then(
    () => true,
    () => false,
  );
  if (hasRecovered) return;
  await Promise.all(nodes.map(operator.stop));
  const positions = await Promise.all(nodes.map((node) => positionOf(node, operator)));
  const [latest] = positions.filter((position) => position !== null).sort((a, b) => b.seqno - a.seqno);
  if (latest === undefined) throw new Error('no node has recovered its position');
  const state = `version: 2.1\nuuid: ${latest.uuid}\nseqno: -1\nsafe_to_bootstrap: 1`;
  await operator.run(['sh', '-c', 'echo "$1" > data/grastate.dat', 'sh', state], latest.node);
  // With their saved view of the old cluster, the others could restore that beside the new one.
  for (const node of nodes) await operator.run(['rm', '-f', 'data/gvwstate.dat'], node);
  await operator.start(latest.node, ['--wsrep-new-cluster']);
  await untilSuccess(() => ready(latest.node));
}

export const system = defineSystem({
  name: 'galera',
  description: 'MariaDB with Galera, where every node accepts writes; one row for each key',
  consistency(workload, settings) {
    if (workload.startsWith('txn'))
      return promiseOf(settings) === 'snapshot-isolation' ? 'snapshot-isolation' : 'read-committed';
    return Number(settings['wsrep-sync-wait'] ?? 0) % 2 === 1 ? 'linearizable' : 'eventual';
  },
  promise:
    'transactions as on one server, up to snapshot isolation; available while a majority of the nodes are connected',
  paper: 'MariaDB Galera Cluster documentation',
  workloads: ['txn-list-append', 'txn-rw-register', 'append'],
  survives: ['partition', 'packet', 'kill', 'pause', 'power', 'backup-lock'],
  claims: ['replicas-agree'],
  sizes: [3],
  paths: ['/usr/sbin'],
  install: 'apt-get install mariadb-server galera-4 rsync lsof',
  versionCommand: () => ['mariadbd', '--version'],
  startsInOrder: true,
  startsWithinS: 400,
  recoversWithinS: 90,
  prepare,
  run(node, isRestart = false) {
    const founds = node.index === 0 && !isRestart ? ['--wsrep-new-cluster'] : [];
    const command = serverCommand(node, [...options(node), ...founds]);
    return { unprivileged: true, command: isRestart ? ['sh', '-c', recover, 'sh', ...command] : command };
  },
  // A node gives up if it finds no majority within 30 s of its start, or if its state transfer breaks.
  restarts: ({ status, output }) => status === 'code 1' && output.includes('Aborting'),
  ready,
  restartGroup,
  setup,
  client,
  faultCommands: {
    'backup-lock': {
      description: 'locks a node as a backup does, so that it falls behind and catches up',
      shapes: ['one'],
      request: (node) => execute(node, ['flush tables with read lock', 'do sleep(1)', 'unlock tables']),
    },
  },
  replicaDigest: (node) => execute(node, ['checksum table clew.kv, clew.items']),
  // All nodes are primaries, so there is no role or term.
  status: async (node) => ({ state: await stateOf(node) }),
});
