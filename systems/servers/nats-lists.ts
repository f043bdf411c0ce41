/**
 * Lists in a replicated stream of NATS JetStream: an append publishes a message, and a read consumes a subject. Unlike
 * the registers of `nats`, they show every message that is lost, also from the middle of one server's copy. Needs NATS
 * 2.10 or later, and the packages of `nats`.
 *
 * | setting | values |
 * |---|---|
 * | `sync` | as for `nats` |
 * | `bytes` | the size of each message; with thousands of bytes a short run fills several files |
 */

import { defineSystem } from '../../src/definitions/define.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { system as nats, open, stream, subject } from './nats.ts';

const timeoutMs = 3_000;
/** Values travel in a header, so that reads need not fetch the padding. */
const header = 'Value';
/** A consumer lands on a random replica. */
const placementsMax = 30;

export const system = defineSystem({
  ...nats,
  settingNames: ['sync', 'bytes'],
  name: 'nats-lists',
  // A list needs all of its messages.
  variations: {},
  description: 'lists in a replicated stream of NATS JetStream',
  // Any replica may serve a consumer.
  consistency: 'eventual',
  promise: 'every replica gets every acknowledged message, in the same order',
  workloads: ['append'],
  damage: { files: [`js/jetstream/*/streams/${stream}/msgs/*.blk`], mayRefuse: true },
  answersWithinS: 10,
  settlesWithinS: 20,
  async client(node) {
    const connection = await open(node);
    const { jetstream, jetstreamManager, AckPolicy } = await import('@nats-io/jetstream');
    const { headers, nanos } = await import('@nats-io/transport-node');
    const manager = await jetstreamManager(connection, { timeout: timeoutMs, checkAPI: false });
    const client = jetstream(connection, { timeout: timeoutMs });
    const padding = Buffer.alloc(Number(node.settings['bytes'] ?? 0), ' ');
    const consumerOf = (key: string) =>
      manager.consumers.add(stream, {
        filter_subject: subject(key),
        ack_policy: AckPolicy.None,
        headers_only: true,
        num_replicas: 1,
        mem_storage: true,
        inactive_threshold: nanos(2 * timeoutMs),
      });
    const consume = async (info: Awaited<ReturnType<typeof consumerOf>>): Promise<Json> => {
      const elements: Json[] = [];
      if (info.num_pending === 0) return elements;
      const consumer = client.consumers.getConsumerFromInfo(info);
      for await (const message of await consumer.fetch({ max_messages: info.num_pending, expires: timeoutMs }))
        elements.push(JSON.parse(message.headers?.get(header) ?? '') as Json);
      // A fetch that times out ends like a complete one.
      if (elements.length < info.num_pending) {
        const { num_pending: pending, delivered } = await consumer.info();
        if (pending > 0 || delivered.consumer_seq !== elements.length) throw new Error('the read is incomplete');
      }
      return elements;
    };
    return {
      append(key, element) {
        const fields = headers();
        fields.set(header, JSON.stringify(element));
        return client.publish(subject(key), padding, { retries: 0, headers: fields });
      },
      read: async (key) => consume(await consumerOf(key)),
      async final(key) {
        for (let attempt = 0; attempt < placementsMax; attempt++) {
          const info = await consumerOf(key);
          if (info.cluster?.leader === node.name) return consume(info);
        }
        throw new Error(`no consumer was placed on ${node.name}`);
      },
      close: () => connection.close(),
    };
  },
});
