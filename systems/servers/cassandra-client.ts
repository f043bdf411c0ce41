/** The table of the bundled Cassandra, and a client that sends each statement once, to one coordinator. */

import type { Client, types } from 'cassandra-driver';
import { requirePeers } from '../../src/core/peer-packages.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Refused, type ServerClient, type ServerNode } from '../../src/definitions/server.ts';
import { choiceOf } from './settings.ts';
import { untilSuccess } from './until.ts';

export const port = 9042;

const levels = ['serial', 'quorum', 'all', 'one'] as const;
export type Level = (typeof levels)[number];
export const levelOf = (settings: ServerNode['settings']): Level => choiceOf(settings, 'level', levels);

async function library() {
  requirePeers('the system cassandra');
  return (await import('cassandra-driver')).default;
}

/** The driver wraps the error of each host in another, whose message has a stack trace. */
function unwrapped(thrown: unknown): unknown {
  const { innerErrors = {} } = thrown as { readonly innerErrors?: Readonly<Record<string, unknown>> };
  return Object.values(innerErrors).find((inner) => inner instanceof Error) ?? thrown;
}

async function connect({ host }: ServerNode): Promise<Client> {
  const { Client, policies, types } = await library();
  const { AllowListPolicy, RoundRobinPolicy } = policies.loadBalancing;
  const connection = new Client({
    contactPoints: [host],
    protocolOptions: { port, maxVersion: types.protocolVersion.v4 },
    isMetadataSyncEnabled: false,
    policies: {
      loadBalancing: new AllowListPolicy(new RoundRobinPolicy(), [`${host}:${port}`]),
      retry: new policies.retry.FallthroughRetryPolicy(),
      // By default the driver stamps each write. All clients share one clock here, which clock faults do not reach.
      timestampGeneration: null as never,
    },
  });
  await connection.connect().catch(async (thrown: unknown) => {
    await connection.shutdown();
    throw unwrapped(thrown);
  });
  return connection;
}

async function executeAt(node: ServerNode, statement: string): Promise<void> {
  const { consistencies } = (await library()).types;
  const connection = await connect(node);
  await connection.execute(statement, [], { consistency: consistencies.all }).finally(() => connection.shutdown());
}

/** Resolves when each node has the table, and reaches all replicas. */
export async function createTable(nodes: readonly ServerNode[]): Promise<void> {
  const replication = `{'class': 'SimpleStrategy', 'replication_factor': ${nodes.length}}`;
  await untilSuccess(async () => {
    const first = nodes[0] as ServerNode;
    await executeAt(first, `CREATE KEYSPACE IF NOT EXISTS clew WITH replication = ${replication}`);
    await executeAt(first, 'CREATE TABLE IF NOT EXISTS clew.registers (key text PRIMARY KEY, value text)');
    for (const node of nodes) await executeAt(node, "SELECT value FROM clew.registers WHERE key = 'none'");
  });
}

const select = 'SELECT value FROM clew.registers WHERE key = ?';
const update = 'UPDATE clew.registers SET value = ? WHERE key = ?';

const encode = (value: Json): string | null => (value === null ? null : JSON.stringify(value));

export async function client(node: ServerNode): Promise<ServerClient> {
  const { consistencies, responseErrorCodes } = (await library()).types;
  const level = levelOf(node.settings);
  const connection = await connect(node);
  const execute = (statement: string, values: (string | null)[], at: Level): Promise<types.ResultSet> =>
    connection.execute(statement, values, { consistency: consistencies[at] }).catch((thrown: unknown) => {
      throw unwrapped(thrown);
    });
  // The coordinator knew of too few live replicas, and sent nothing. A lightweight transaction can get this error after
  // its proposal was accepted, so its outcome stays unknown.
  const refuseIfUnavailable = (thrown: unknown): never => {
    const { code, message } = thrown as { readonly code?: unknown; readonly message: string };
    throw code === responseErrorCodes.unavailableException ? new Refused(message) : thrown;
  };
  const read = async (key: string, at: Level): Promise<Json> => {
    const { rows } = await execute(select, [key], at).catch(refuseIfUnavailable);
    return JSON.parse((rows[0]?.['value'] as string | null | undefined) ?? 'null') as Json;
  };
  // Paxos runs at SERIAL, and the level of the statement is that of the commit.
  const updateIf = async (condition: string, values: (string | null)[]): Promise<boolean> =>
    (await execute(`${update} IF ${condition}`, values, 'quorum')).wasApplied();
  const common = { read: (key: string) => read(key, level), close: () => connection.shutdown() };
  if (level === 'serial') {
    return {
      ...common,
      // A plain write would bypass Paxos. No value is the empty text, so this condition always holds.
      async write(key, value) {
        if (!(await updateIf("value != ''", [encode(value), key]))) throw new Error('the write was not applied');
      },
      cas: (key, from, to) => updateIf('value = ?', [encode(to), key, encode(from)]),
    };
  }
  return {
    ...common,
    write: (key, value) => execute(update, [encode(value), key], level).catch(refuseIfUnavailable),
    // Hints are best effort, and replicas only have to converge after a repair. A read at ALL repairs its row.
    async final(key) {
      await read(key, 'all');
      return read(key, 'one');
    },
  };
}
