/** The methods of the workloads `kafka` and `kafka-txn`, for Apache Kafka. */

import { messageOf } from '../../src/core/errors.ts';
import type { ServerNode } from '../../src/definitions/server.ts';
import { errorNames, openRouter } from './kafka-cluster.ts';
import { Consumer } from './kafka-consumer.ts';
import { produce, TransactionalProducer } from './kafka-producer.ts';
import { choiceOf } from './settings.ts';

export const clientSettings = (settings: ServerNode['settings']) => ({
  acks: Number(choiceOf(settings, 'acks', ['all', -1, 1, '-1', '1'])) === 1 ? 1 : -1,
  isolation: choiceOf(settings, 'isolation', ['read_committed', 'read_uncommitted']),
  retryEndTxn: choiceOf(settings, 'retryEndTxn', [false, true]),
});

/** The library's message names only the request. */
function throwWithNames(thrown: unknown): never {
  const names = errorNames(thrown);
  throw names.length === 0 ? thrown : new Error(`${names.join(', ')}: ${messageOf(thrown)}`);
}

export async function client(node: ServerNode) {
  const { acks, isolation, retryEndTxn } = clientSettings(node.settings);
  const router = await openRouter(node);
  const consumer = new Consumer(router, isolation === 'read_committed');
  const producer = new TransactionalProducer(router, retryEndTxn);
  let isTransactional = false;
  return {
    async send([[, log, value]]: readonly [readonly ['send', string, number]]) {
      const sending = isTransactional ? producer.send(log, value) : produce(router, log, value, { acks });
      return [['send', log, [await sending.catch(throwWithNames), value]]];
    },
    assign(logs: readonly string[]) {
      consumer.assign(logs);
      return Promise.resolve(logs);
    },
    poll: async () => [['poll', await consumer.poll().catch(throwWithNames)]],
    async init({ id, timeoutMs }: { readonly id: string; readonly timeoutMs: number }) {
      isTransactional = true;
      await producer.init(id, timeoutMs).catch(throwWithNames);
    },
    subscribe: () => consumer.subscribe(),
    begin: () => producer.begin(),
    commit: (offsets: Readonly<Record<string, number>>) =>
      producer.commit(offsets, consumer.member).catch(throwWithNames),
    async abort() {
      consumer.rewind();
      await producer.abort().catch(throwWithNames);
    },
    async close() {
      // If this fails, the member's session expires.
      await consumer.leave().catch(() => undefined);
      router.close();
    },
  };
}
