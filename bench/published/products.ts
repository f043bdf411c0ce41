/**
 * Products of different shapes, each with a setting that its documents call unsafe and one that they call safe. Their
 * commands name no faults and no time limit: they measure the default test.
 */

import type { Case } from './cases.ts';

const definition = (name: string): string => `./bench/published/products/${name}.ts`;
const set = (...settings: readonly string[]): readonly string[] => settings.flatMap((setting) => ['--set', setting]);

export const products: readonly Case[] = [
  {
    name: 'patroni',
    title: 'Patroni: supervised standbys and a separate coordinator',
    source: 'https://github.com/patroni/patroni/blob/master/docs/replication_modes.rst',
    common: ['patroni'],
    unsafe: set('replication=async'),
    expected: ['lost'],
    safe: set('replication=sync'),
  },
  {
    name: 'mariadb-proxy',
    title: 'MariaDB: a fixed primary and its replicas behind HAProxy',
    source: 'https://mariadb.com/kb/en/group-commit-for-the-binary-log',
    common: [definition('mariadb-proxy')],
    unsafe: set('innodb_flush_log_at_trx_commit=2', 'sync_binlog=0'),
    expected: ['lost'],
    safe: set('innodb_flush_log_at_trx_commit=1', 'sync_binlog=1'),
  },
  {
    name: 'consul',
    title: 'Consul: agents that find a Raft group by gossip',
    source: 'https://developer.hashicorp.com/consul/api-docs/v1.9.x/features/consistency',
    common: [definition('consul')],
    unsafe: set('reads=stale'),
    expected: ['not linearizable'],
    safe: set('reads=consistent'),
  },
  {
    name: 'garage',
    title: 'Garage: a leaderless object store behind gateways',
    source: 'https://garagehq.deuxfleurs.fr/documentation/reference-manual/configuration/',
    common: [definition('garage')],
    unsafe: set('consistency_mode=dangerous'),
    expected: ['stale-read', 'lost'],
    safe: set('consistency_mode=consistent'),
  },
  {
    name: 'mongodb-sharded',
    title: 'MongoDB: routers, a config server and two replicated shards',
    source: 'https://www.mongodb.com/docs/manual/core/replica-set-rollbacks/',
    common: [definition('mongodb-sharded')],
    unsafe: set('w=1'),
    expected: ['lost'],
    safe: set('w=majority'),
  },
  {
    name: 'kafka',
    title: 'Kafka: a partitioned log with a separate controller',
    source:
      'https://github.com/apache/kafka/blob/trunk/clients/src/main/java/org/apache/kafka/clients/producer/ProducerConfig.java',
    common: ['kafka', ...set('controllers=1')],
    unsafe: set('acks=1'),
    expected: ['lost-write', 'inconsistent-offsets'],
    safe: set('acks=all'),
  },
];
