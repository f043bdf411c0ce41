/** Polls Kafka, either assigned partitions or as a member of a consumer group. The group has the protocol of Kafka 4 (KIP-848). */

// oxlint-disable typescript/no-deprecated -- users may have version 2.15 of the library, which lacks the entry `apis`

import { randomUUID } from 'node:crypto';
import type { fetchV12, offsetFetchV8 } from '@platformatic/kafka';
import { errorNames, group, partitionOf, topic, type Router } from './kafka-cluster.ts';

type Message = readonly [offset: number, value: number];

export interface Member {
  readonly id: string;
  readonly epoch: number;
  readonly assignment: { topicId: string; partitions: number[] }[];
}

const bytesMax = 1_000_000;
const rebalanceTimeoutMs = 6_000;
const epochs = { join: 0, leave: -1 } as const;
/** The coordinator has removed the member, which has to join again. */
const evictionErrors = ['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH'];

const logsOf = ({ assignment }: Member): readonly string[] =>
  assignment.flatMap(({ partitions }) => partitions.map((partition) => `log${partition}`));

export class Consumer {
  member: Member | null = null;
  readonly #router: Router;
  readonly #readsCommitted: boolean;
  /** By log: the offset of the next message. */
  #positions = new Map<string, number>();

  constructor(router: Router, readsCommitted: boolean) {
    this.#router = router;
    this.#readsCommitted = readsCommitted;
  }

  assign(logs: readonly string[]): void {
    this.#positions = new Map(logs.map((log) => [log, this.#positions.get(log) ?? 0]));
  }

  /** The next poll joins the group. */
  subscribe(): void {
    this.member = { id: randomUUID(), epoch: epochs.join, assignment: [] };
    this.rewind();
  }

  /** The next poll starts at the group's committed offsets. */
  rewind(): void {
    this.#positions.clear();
  }

  async leave(): Promise<void> {
    if (this.member !== null) await this.#heartbeat({ ...this.member, epoch: epochs.leave });
  }

  async poll(): Promise<Readonly<Record<string, readonly Message[]>>> {
    if (this.member !== null) await this.#rebalance(this.member);
    const polled: Record<string, readonly Message[]> = {};
    for (const [log, from] of this.#positions) {
      const messages = await this.#fetch(log, from);
      if (messages.length > 0) polled[log] = messages;
    }
    return polled;
  }

  /** Only polls send heartbeats, so a member never gives up a partition between a poll and its commit. */
  async #rebalance(before: Member): Promise<void> {
    try {
      this.member = await this.#heartbeat(before);
    } catch (thrown) {
      if (!errorNames(thrown).some((name) => evictionErrors.includes(name))) throw thrown;
      this.subscribe();
      return;
    }
    const logs = logsOf(this.member);
    const revoked = logsOf(before).filter((log) => !logs.includes(log));
    for (const log of revoked) this.#positions.delete(log);
    // The next heartbeat releases the revoked partitions to their new owners.
    if (revoked.length > 0) await this.#rebalance(this.member);
    else await this.#seekToCommitted(logs.filter((log) => !this.#positions.has(log)));
  }

  async #heartbeat({ id, epoch, assignment }: Member): Promise<Member> {
    const { api, toCoordinator } = this.#router;
    const coordinator = await toCoordinator('group', group);
    const response = await api.consumerGroupHeartbeatV0.api.async(
      coordinator,
      group,
      id,
      epoch,
      null,
      null,
      rebalanceTimeoutMs,
      [topic],
      null,
      null,
      assignment,
    );
    return { id, epoch: response.memberEpoch, assignment: response.assignment?.topicPartitions ?? assignment };
  }

  /** A log stays without a position while an open transaction has an offset for it. */
  async #seekToCommitted(logs: readonly string[]): Promise<void> {
    if (logs.length === 0) return;
    const { api, toCoordinator } = this.#router;
    const request = {
      groupId: group,
      memberEpoch: -1,
      topics: [{ name: topic, partitionIndexes: logs.map(partitionOf) }],
    };
    const { groups } = await api.offsetFetchV8.api
      .async(await toCoordinator('group', group), [request], true)
      .catch((thrown: unknown) => {
        if (errorNames(thrown).join() !== 'UNSTABLE_OFFSET_COMMIT') throw thrown;
        return (thrown as { readonly response: offsetFetchV8.OffsetFetchResponse }).response;
      });
    for (const { partitionIndex, committedOffset, errorCode } of groups[0]?.topics[0]?.partitions ?? [])
      if (errorCode === 0) this.#positions.set(`log${partitionIndex}`, Math.max(0, Number(committedOffset)));
  }

  async #fetch(log: string, from: number): Promise<readonly Message[]> {
    const { api, toLeader } = this.#router;
    const position = { fetchOffset: BigInt(from), currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
    const topics = [
      { topicId: topic, partitions: [{ partition: partitionOf(log), partitionMaxBytes: bytesMax, ...position }] },
    ];
    const isolationLevel = this.#readsCommitted ? 1 : 0;
    // It does not wait, and has no fetch session.
    const { responses } = await api.fetchV12.api.async(
      await toLeader(log),
      0,
      0,
      bytesMax,
      isolationLevel,
      0,
      -1,
      topics,
      [],
      '',
    );
    const partition = responses[0]?.partitions[0];
    const last = partition?.records?.at(-1);
    if (partition === undefined || last === undefined) return [];
    this.#positions.set(log, Number(last.firstOffset) + last.lastOffsetDelta + 1);
    return visibleMessages(partition).filter(([offset]) => offset >= from);
  }
}

/** The attribute of a batch that marks the end of a transaction. */
const controlBatch = 0x20;

/** A broker also returns the messages of aborted transactions, and says where each of those transactions begins. */
function visibleMessages({
  records: batches,
  abortedTransactions,
}: fetchV12.FetchResponsePartition): readonly Message[] {
  const aborted = (abortedTransactions ?? []).toSorted((a, b) => Number(a.firstOffset - b.firstOffset));
  const abortedProducers = new Set<bigint>();
  return (batches ?? []).flatMap(({ firstOffset, attributes, producerId, records }) => {
    for (; aborted[0] !== undefined && aborted[0].firstOffset <= firstOffset; aborted.shift())
      abortedProducers.add(aborted[0].producerId);
    const isMarker = (attributes & controlBatch) !== 0;
    if (isMarker) abortedProducers.delete(producerId);
    if (isMarker || abortedProducers.has(producerId)) return [];
    return records.map(({ offsetDelta, value }): Message => [Number(firstOffset) + offsetDelta, Number(String(value))]);
  });
}
