/**
 * Sends messages to Kafka, with or without transactions. The library has only the first version of the transaction
 * protocol, in which all transactions of a producer have the same epoch.
 */

// oxlint-disable typescript/no-deprecated -- users may have version 2.15 of the library, which lacks the entry `apis`

import type { CreateRecordsBatchOptions, NumericMap } from '@platformatic/kafka';
import { messageOf } from '../../src/core/errors.ts';
import { Refused } from '../../src/definitions/refused.ts';
import { errorNames, group, partitionOf, timeoutMs, topic, type Router } from './kafka-cluster.ts';
import type { Member } from './kafka-consumer.ts';

type ProduceOptions = Partial<CreateRecordsBatchOptions> & { readonly acks: number };

/** Returns the offset of the message. */
export async function produce(
  { api, toLeader }: Router,
  log: string,
  value: number,
  { acks, ...batch }: ProduceOptions,
): Promise<number> {
  const message = { topic, partition: partitionOf(log), value: Buffer.from(String(value)) };
  const response = await api.produceV11.api.async(await toLeader(log), acks, timeoutMs, [message], batch);
  const offset = typeof response === 'boolean' ? undefined : response.responses[0]?.partitionResponses[0]?.baseOffset;
  if (offset === undefined) throw new Error('the response has no offset');
  return Number(offset);
}

/** The coordinator is still ending the previous transaction, or waits for its data. */
const busyErrors = ['CONCURRENT_TRANSACTIONS', 'COORDINATOR_LOAD_IN_PROGRESS'];
const busyRetryMs = 30;
const endTxnRetryMs = 1_000;

async function retryWhileBusy<Result>(request: () => Promise<Result>): Promise<Result> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await request();
    } catch (thrown) {
      if (performance.now() > deadline || !errorNames(thrown).some((name) => busyErrors.includes(name))) throw thrown;
    }
    await new Promise((resolve) => setTimeout(resolve, busyRetryMs));
  }
}

export class TransactionalProducer {
  readonly #router: Router;
  readonly #retriesEndTxn: boolean;
  /** By `topic:partition`: the sequence number of the next message. */
  readonly #sequences: NumericMap;
  /** The logs that the coordinator knows to be in the current transaction. */
  readonly #logs = new Set<string>();
  #identity = { transactionalId: '', producerId: -1n, producerEpoch: -1 };

  constructor(router: Router, retriesEndTxn: boolean) {
    this.#router = router;
    this.#retriesEndTxn = retriesEndTxn;
    this.#sequences = new router.api.NumericMap();
  }

  /** Fences earlier producers with this id, and aborts their open transaction. */
  async init(transactionalId: string, transactionTimeoutMs: number): Promise<void> {
    const coordinator = await this.#router.toCoordinator('transaction', transactionalId);
    const { producerId, producerEpoch } = await retryWhileBusy(() =>
      this.#router.api.initProducerIdV4.api.async(coordinator, transactionalId, transactionTimeoutMs, -1n, -1),
    );
    this.#identity = { transactionalId, producerId, producerEpoch };
  }

  begin(): void {
    this.#logs.clear();
  }

  async send(log: string, value: number): Promise<number> {
    const partition = partitionOf(log);
    if (!this.#logs.has(log)) {
      const coordinator = await this.#toCoordinator();
      const transaction = { ...this.#identity, verifyOnly: false, topics: [{ name: topic, partitions: [partition] }] };
      await retryWhileBusy(() => this.#router.api.addPartitionsToTxnV3.api.async(coordinator, [transaction]));
      this.#logs.add(log);
    }
    const offset = await produce(this.#router, log, value, { ...this.#identity, acks: -1, sequences: this.#sequences });
    this.#sequences.postIncrement(`${topic}:${partition}`, 1, 0);
    return offset;
  }

  async commit(offsets: Readonly<Record<string, number>>, member: Member | null): Promise<void> {
    if (member !== null && Object.keys(offsets).length > 0)
      await this.#sendOffsets(offsets, member).catch((thrown: unknown) => {
        throw new Refused(`the offsets were not accepted: ${errorNames(thrown).join(', ') || messageOf(thrown)}`);
      });
    await this.#end(true);
  }

  abort(): Promise<void> {
    return this.#end(false);
  }

  #toCoordinator() {
    return this.#router.toCoordinator('transaction', this.#identity.transactionalId);
  }

  async #sendOffsets(offsets: Readonly<Record<string, number>>, { id, epoch }: Member): Promise<void> {
    const { api, toCoordinator } = this.#router;
    const { transactionalId, producerId, producerEpoch } = this.#identity;
    const coordinator = await this.#toCoordinator();
    await retryWhileBusy(() =>
      api.addOffsetsToTxnV3.api.async(coordinator, transactionalId, producerId, producerEpoch, group),
    );
    const partitions = Object.entries(offsets).map(([log, offset]) => ({
      partitionIndex: partitionOf(log),
      committedOffset: BigInt(offset),
      committedLeaderEpoch: -1,
    }));
    const groupCoordinator = await toCoordinator('group', group);
    await api.txnOffsetCommitV3.api.async(
      groupCoordinator,
      transactionalId,
      group,
      producerId,
      producerEpoch,
      epoch,
      id,
      null,
      [{ name: topic, partitions }],
    );
  }

  async #end(isCommit: boolean, mayRetry = this.#retriesEndTxn): Promise<void> {
    const { transactionalId, producerId, producerEpoch } = this.#identity;
    const coordinator = await this.#toCoordinator();
    // Closing the connection fails the call, but does not recall a request that is on its way.
    const timer = mayRetry ? setTimeout(() => coordinator.socket.destroy(), endTxnRetryMs) : undefined;
    try {
      await retryWhileBusy(() =>
        this.#router.api.endTxnV3.api.async(coordinator, transactionalId, producerId, producerEpoch, isCommit),
      );
    } catch (thrown) {
      if (!mayRetry || !coordinator.socket.destroyed) throw thrown;
      await this.#end(isCommit, false);
    } finally {
      clearTimeout(timer);
    }
  }
}
