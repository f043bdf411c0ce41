/**
 * Apache Cassandra 5, with a row for each key and a replica on each node. `CASSANDRA_HOME` names the folder that has
 * Cassandra's jars in `lib`. Needs Java 17 and the package `cassandra-driver`. Remote nodes need the jars and Java in
 * the same places as this machine.
 *
 * | setting | values |
 * |---|---|
 * | `level` | `serial` (the default): lightweight transactions. `quorum`, `all` or `one`: plain reads and writes at that level |
 * | any other | an option of cassandra.yaml, such as `paxos_variant` |
 *
 * A run is checked against the guarantee of its level. `--consistency` shows what a level gives up.
 */

import { existsSync, globSync, readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../../src/core/errors.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import type { ServerNode } from '../../src/definitions/server.ts';
import { client, createTable, levelOf, port, type Level } from './cassandra-client.ts';
import { quickStartFlags } from './java.ts';

/** If the replicas of reads and writes overlap, "all acknowledged writes" are "visible to subsequent reads". */
const overlapping = ['read-after-write', 'read-your-writes', 'eventual'];

const guarantees: Readonly<Record<Level, readonly string[]>> = {
  serial: ['linearizable'],
  quorum: overlapping,
  all: overlapping,
  one: ['eventual'],
};

/** The parts of the JDK that Cassandra reaches by reflection. */
const openedPackages = [
  ...['java.io', 'java.nio', 'java.lang', 'java.lang.reflect'],
  ...['java.util', 'java.util.concurrent', 'java.util.concurrent.atomic'],
  ...['sun.nio.ch', 'jdk.internal.ref', 'jdk.internal.misc'],
];

/** The folder of the jars, and the agent among them with which Cassandra measures its objects. */
function installation(): { readonly jars: string; readonly agent: string } {
  const advice =
    "set it to the folder that has Cassandra's jars in lib; examples/cassandra/pom.xml in Clew's package says how to fetch them";
  const home = process.env['CASSANDRA_HOME'];
  if (home === undefined) throw new UsageError(`cassandra needs the variable CASSANDRA_HOME: ${advice}`);
  const jars = resolve(home, 'lib');
  const agent = (existsSync(jars) ? readdirSync(jars) : []).find((name) => /^jamm-.*\.jar$/.test(name));
  if (agent === undefined) throw new UsageError(`CASSANDRA_HOME is ${home}, which has no lib/jamm-*.jar: ${advice}`);
  return { jars, agent: `${jars}/${agent}` };
}

/** Cassandra 5.0 supports no later Java, which may be the machine's default. */
const java = (): string => globSync('/usr/lib/jvm/java-17-*/bin/java')[0] ?? 'java';

function server(): readonly string[] {
  const { jars, agent } = installation();
  return [
    ...[java(), '-Xmx512m', ...quickStartFlags, `-javaagent:${agent}`],
    // Much of a start goes into loading classes.
    ...['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote'],
    ...openedPackages.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
    ...['-Dcassandra.config=cassandra.yaml', '-Dcassandra.storagedir=data', '-Dcassandra-foreground=yes'],
    // By default, each start waits at least 8 s for gossip to settle, and up to 30 s for its peers' state.
    ...['-Dcassandra.skip_wait_for_gossip_to_settle=0', '-Dcassandra.ring_delay_ms=5000'],
    ...['-cp', `.:${jars}/*`, 'org.apache.cassandra.service.CassandraDaemon'],
  ];
}

/** JSON is a subset of YAML. */
function configuration({ index, host, nodes, settings }: ServerNode): string {
  // An error in a client would look like an outage.
  levelOf(settings);
  const seeds = nodes.map((node) => node.host).join();
  return JSON.stringify({
    cluster_name: 'clew',
    listen_address: host,
    rpc_address: host,
    seed_provider: [{ class_name: 'org.apache.cassandra.locator.SimpleSeedProvider', parameters: [{ seeds }] }],
    // With fixed tokens and nothing to stream, all nodes can start at once.
    partitioner: 'Murmur3Partitioner',
    num_tokens: 1,
    initial_token: String((2n ** 63n / BigInt(nodes.length)) * BigInt(index)),
    auto_bootstrap: false,
    // A coordinator then prefers its own replica, so a read at ONE shows that node's copy.
    endpoint_snitch: 'GossipingPropertyFileSnitch',
    dynamic_snitch: false,
    // The default acknowledges a write up to 10 s before it is synced.
    commitlog_sync: 'batch',
    ...Object.fromEntries(Object.entries(settings).filter(([name]) => name !== 'level')),
  });
}

/** Without this file, Logback prints everything down to the level DEBUG. */
const logging = `<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %msg%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="console"/></root>
  <logger name="org.apache.cassandra.gms.Gossiper" level="INFO"/>
</configuration>
`;

export const system = defineSystem({
  name: 'cassandra',
  description: 'Apache Cassandra; one row for each key',
  consistency: (_workload, settings) => guarantees[levelOf(settings)],
  promise: 'lightweight transactions are linearizable; at QUORUM and ALL reads see acknowledged writes; ONE converges',
  paper: 'Apache Cassandra documentation, Architecture: Guarantees, and Dynamo',
  family: 'leaderless',
  workloads: ['register', 'register-sessions'],
  // The last write wins by its timestamp, so "Cassandra's correctness does depend on these clocks".
  excludedFaults: ['clock'],
  sizes: [3],
  install: 'apt-get install openjdk-17-jre-headless',
  versionCommand: () => [java(), '-cp', `${installation().jars}/*`, 'org.apache.cassandra.tools.GetVersion'],
  startsWithinS: 400,
  recoversWithinS: 60,
  port,
  files: (node) => ({
    'cassandra.yaml': configuration(node),
    'cassandra-rackdc.properties': 'dc=dc1\nrack=rack1\n',
    'logback.xml': logging,
  }),
  run: () => ({ command: server() }),
  setup: createTable,
  client,
});
