/**
 * NATS JetStream: a stream with up to five replicas on Raft, in which the last message of a subject is a register's value.
 * Needs the packages `@nats-io/transport-node` and `@nats-io/jetstream`.
 *
 * NATS promises less than a Raft store usually does, in two ways. Servers sync their files only every two minutes,
 * whatever they have acknowledged, so `power` is not a default fault. And only writes are linearizable: a leader that
 * has been replaced answers reads from its own copy until it notices. So a read here writes back what it has found, on
 * the condition that this is still the last message.
 *
 * Campaigns find a bug of NATS itself: docs/findings/nats.md.
 *
 * From NATS 2.10 on, `--set sync=always` syncs each write.
 */

import { createHash } from 'node:crypto';
import type { NatsConnection } from '@nats-io/transport-node';
import { requirePeers } from '../../src/core/peer-packages.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Refused, type ServerNode } from '../../src/definitions/server.ts';
import { choiceOf, largeValues, paddedJson } from './settings.ts';

/** The simulator builds it. */
const source = 'github.com/nats-io/nats-server/v2@v2.14.10';
export const stream = 'data';
export const subject = (key: string): string => `${stream}.${key}`;
/** The server's error codes for a subject that has a later message: a stored one, or one that is being replicated. */
const wrongLastSequence = [10_071, 10_164];
const attemptsMax = 5;
const timeoutMs = 1_500;

interface StreamDetail {
  readonly name: string;
  readonly cluster?: { readonly leader?: string; readonly raft_group?: string; readonly replicas?: readonly object[] };
  readonly state: Readonly<Record<'messages' | 'bytes' | 'last_seq', number>>;
}

/** The server's own view of the stream, from its monitoring endpoint. */
async function streamAt({ host }: ServerNode): Promise<StreamDetail | undefined> {
  const response = await fetch(`http://${host}:8222/jsz?accounts=true&streams=true`);
  const report = (await response.json()) as { account_details?: { stream_detail?: StreamDetail[] }[] };
  return report.account_details?.[0]?.stream_detail?.[0];
}

async function status(node: ServerNode): Promise<Readonly<Record<string, Json>>> {
  const { cluster, state } = (await streamAt(node)) ?? {};
  return { ...(await roleAt(node, cluster)), ...(state && { applied: state.last_seq }) };
}

/** Old servers name no Raft group, and don't report its term. */
async function roleAt(node: ServerNode, { leader, raft_group: group, replicas = [] }: StreamDetail['cluster'] = {}) {
  // A server whose Raft node has not started names itself as the leader, and lists no other replica.
  const role = leader === node.name && replicas.length > 0 ? 'leader' : 'follower';
  if (role !== 'leader' || group === undefined) return { role };
  const response = await fetch(`http://${node.host}:8222/raftz?acc=$G`);
  if (!response.ok) return { role };
  const accounts = (await response.json()) as Record<string, Record<string, { state: string; term: number }>>;
  const raft = accounts['$G']?.[group];
  return raft?.state === 'LEADER' ? { role, term: raft.term } : { role: 'follower' };
}

async function stepDown(node: ServerNode): Promise<void> {
  const name = (await streamAt(node))?.name ?? stream;
  const connection = await open(node);
  const response = await connection
    .request(`$JS.API.STREAM.LEADER.STEPDOWN.${name}`, '', { timeout: timeoutMs })
    .finally(() => connection.close());
  const { error } = response.json<{ error?: { description: string } }>();
  if (error !== undefined) throw new Error(error.description);
}

export async function open({ host }: ServerNode): Promise<NatsConnection> {
  requirePeers('the system nats');
  const { connect } = await import('@nats-io/transport-node');
  // The client stays with its server, and never retries.
  return connect({ servers: `${host}:4222`, timeout: 500, reconnect: false, ignoreClusterUpdates: true });
}

/**
 * With `keeps=last` each write deletes the subject's previous message, as in a key-value bucket. A small limit on the
 * stream gives it small blocks, which then fill up and are removed within a run. A full stream refuses writes.
 */
function limitsOf({ settings }: ServerNode) {
  if (choiceOf(settings, 'keeps', ['all', 'last']) === 'all') return {};
  return {
    max_msgs_per_subject: 1,
    discard: 'new',
    ...(settings['bytes'] === undefined && Number(settings['ballastBytes'] ?? 0) === 0 && { max_bytes: 120_000 }),
  } as const;
}

let ballast: Buffer | undefined;

/**
 * A running server takes a snapshot only after two minutes or 8 MB of compressed log, and no option changes that. So with
 * `ballastBytes`, a write has random bytes behind its value, and a replica that misses a hundred needs a snapshot.
 */
function payloadOf({ settings }: ServerNode, value: unknown): Buffer {
  const length = Number(settings['ballastBytes'] ?? 0);
  if (length === 0) return paddedJson(settings, value);
  if (ballast?.length !== length) ballast = createHash('shake128', { outputLength: length }).digest();
  return Buffer.concat([paddedJson(settings, value), Buffer.of(0), ballast]);
}

function valueIn(payload: Uint8Array): Json {
  const end = payload.indexOf(0);
  return JSON.parse(Buffer.from(end < 0 ? payload : payload.subarray(0, end)).toString()) as Json;
}

export const system = defineSystem({
  name: 'nats',
  description: 'registers in a replicated stream of NATS JetStream',
  promise: 'linearizable; available while a majority of the servers are connected',
  paper: 'JetStream, docs.nats.io/nats-concepts/jetstream (2024)',
  workloads: ['register'],
  settingNames: ['bytes', 'sync'],
  sizes: [3, 5],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'step-down'],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'one-leader-per-term'],
  variations: { keeps: ['all', 'last'], ballastBytes: [0, 100_000] },
  image: 'nats:2.10-alpine',
  // Streams wait for a cluster leader, and then for their own. Each election starts only after 4 to 9 s without a
  // leader.
  recoversWithinS: 20,
  // The manual's "Disaster Recovery" promises that a stream recovers from a quorum of intact servers.
  badDisk: { survives: ['errors', 'hangs', 'corruption', 'loss'], settings: largeValues, onRequest: true },
  install: 'apt-get install nats-server',
  versionCommand: () => ['nats-server', '--version'],
  files: ({ name, host, nodes, settings: { sync } }) => ({
    'nats.conf': [
      ...[`server_name: ${name}`, `listen: "${host}:4222"`, `http: "${host}:8222"`],
      `jetstream { store_dir: js${sync === undefined ? '' : `, sync_interval: ${sync as string}`} }`,
      `cluster { name: clew, listen: "${host}:6222", routes: [${nodes.map((node) => `"nats://${node.host}:6222"`).join(', ')}] }`,
    ].join('\n'),
  }),
  run: () => ({
    command: ['nats-server', '-c', 'nats.conf'],
    simulated: { command: ['go', 'run', source, '-c', 'nats.conf'] },
  }),
  async ready({ host }) {
    const answer = await fetch(`http://${host}:8222/healthz`);
    if (!answer.ok) throw new Error(await answer.text());
  },
  async setup(nodes) {
    requirePeers('the system nats');
    const { jetstreamManager } = await import('@nats-io/jetstream');
    const connection = await open(nodes[0] as ServerNode);
    const limits = limitsOf(nodes[0] as ServerNode);
    // There may be no leader yet.
    for (let left = 40; ; left--) {
      try {
        const manager = await jetstreamManager(connection, { timeout: 2_000 });
        await manager.streams.add({
          name: stream,
          subjects: [subject('>')],
          num_replicas: Math.min(nodes.length, 5),
          ...limits,
        });
        break;
      } catch (thrown) {
        if (left === 0) throw thrown;
        await new Promise((resolve) => setTimeout(resolve, 250));
      }
    }
    await connection.close();
  },
  async client(node) {
    requirePeers('the system nats');
    const { jetstream, jetstreamManager, JetStreamApiError } = await import('@nats-io/jetstream');
    const connection = await open(node);
    const manager = await jetstreamManager(connection, { timeout: timeoutMs, checkAPI: false });
    const publisher = jetstream(connection, { timeout: timeoutMs });
    /** Replaces the value atomically, and returns the one before. */
    async function update(key: string, next: (value: Json) => Json): Promise<Json> {
      for (let attempt = 0; attempt < attemptsMax; attempt++) {
        const found = await manager.streams.getMessage(stream, { last_by_subj: subject(key) });
        const value = found === null ? null : valueIn(found.data);
        try {
          const expect = { lastSubjectSequence: found?.seq ?? 0 };
          await publisher.publish(subject(key), JSON.stringify(next(value)), { retries: 0, expect });
          return value;
        } catch (thrown) {
          if (!(thrown instanceof JetStreamApiError && wrongLastSequence.includes(thrown.code))) throw thrown;
        }
      }
      throw new Refused(`the subject had a later message ${attemptsMax} times`);
    }
    return {
      read: (key) => update(key, (value) => value),
      write: (key, value) => publisher.publish(subject(key), payloadOf(node, value), { retries: 0 }),
      cas: async (key, from, to) => (await update(key, (value) => (value === from ? to : value))) === from,
      close: () => connection.close(),
    };
  },
  faultCommands: {
    'step-down': { description: "makes the stream's leader hand over", shapes: ['leader'], request: stepDown },
  },
  async replicaDigest(node) {
    const { state } = (await streamAt(node)) ?? {};
    if (state === undefined) return 'it does not have the stream';
    return { messages: state.messages, bytes: state.bytes, last: state.last_seq };
  },
  status,
});
