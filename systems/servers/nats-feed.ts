/**
 * A key-value bucket of NATS, watched through its own library. Needs NATS 2.10 or later, the packages of `nats`, and
 * `@nats-io/kv`. Campaigns find two bugs of that library: docs/guides/feeds.md.
 */

import type { KvEntry } from '@nats-io/kv';
import { requirePeers } from '../../src/core/peer-packages.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import type { FeedClient } from '../../src/definitions/feed.ts';
import type { ServerNode } from '../../src/definitions/server.ts';
import { system as nats } from './nats.ts';
import { untilSuccess } from './until.ts';

const bucketName = 'data';

/** A wildcard matches whole tokens, so each character of a key is one. */
const subjectOf = (prefix: string): string => prefix.padEnd(2, '*').split('').join('.');
const valueOf = (entry: KvEntry): number | null => (entry.operation === 'PUT' ? Number(entry.string()) : null);

/** The library reconnects to the same server, and resumes its watches. It sends no request twice. */
async function open({ host }: ServerNode) {
  requirePeers('the system nats-feed');
  const { connect } = await import('@nats-io/transport-node');
  const { jetstream } = await import('@nats-io/jetstream');
  const { Kvm } = await import('@nats-io/kv');
  const connection = await connect({
    servers: `${host}:4222`,
    timeout: 500,
    pingInterval: 5000,
    ignoreClusterUpdates: true,
  });
  return { connection, buckets: new Kvm(jetstream(connection, { timeout: 1500 })) };
}

export const system = defineSystem({
  ...nats,
  name: 'nats-feed',
  description: 'the watches of a key-value bucket of NATS',
  promise: 'a watch gets changes once and in order, and the last one of each key',
  workloads: ['feed'],
  variations: {},
  // The bucket keeps one value of each key, and any replica serves reads. Each watch takes a round of consensus.
  feed: { singleKey: true, coalesces: true, staleReads: true, crowdSize: 5 },
  // The library replaces a consumer after it has missed two heartbeats, which may be 30 s apart.
  settlesWithinS: 120,
  async setup(nodes) {
    const { connection, buckets } = await open(nodes[0] as ServerNode);
    await untilSuccess(() => buckets.create(bucketName, { replicas: Math.min(nodes.length, 5) }));
    await connection.close();
  },
  async client(node): Promise<FeedClient<number>> {
    const { connection, buckets } = await open(node);
    const bucket = await buckets.open(bucketName);
    return {
      async change({ changes: [[key, value] = ['', null]], bytes }) {
        if (value !== null) return [[await bucket.put(subjectOf(key), String(value).padEnd(bytes)), key, value]];
        await bucket.delete(subjectOf(key));
        return null;
      },
      async read(key) {
        const entry = await bucket.get(subjectOf(key));
        return entry && { value: valueOf(entry), position: entry.revision };
      },
      async *watch({ after, prefix }) {
        const entries = await bucket.watch({ key: subjectOf(prefix), resumeFromRevision: (after ?? 0) + 1 });
        void connection.closed().then(() => entries.stop());
        for await (const entry of entries)
          yield { changes: [[entry.revision, entry.key.replace('.', ''), valueOf(entry)]] };
      },
      close: () => connection.close(),
    };
  },
});
