/**
 * The watchers of a run. They belong to no client thread, whose client is closed after each timeout. Those that are
 * named after a node stay there, one is slow, and the others move.
 */

import { isMessage } from '../../../checkers/feed/shapes.ts';
import type { FeedMessage, WideFeedPosition } from '../../definitions/feed.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Delivery, FeedCalls } from '../../cluster/servers/feed-calls.ts';
import { formatValue, type Fields } from '../../core/json.ts';
import type { ProtocolClient } from '../protocol-client.ts';
import { serverServiceClient } from '../server-client.ts';
import type { Completion } from '../workload.ts';
import {
  furthest,
  hasRoundedPosition,
  isBeyond,
  positionAdvice,
  type Cursor,
  type KnownPositions,
} from './positions.ts';

const prefixes: Readonly<Record<string, string>> = { moving: '', 'moving-a': 'a', 'moving-b0': 'b0' };
export const movingWatchers = Object.keys(prefixes);
export const slowWatcher = 'slow';
export const futureWatcher = (node: NodeId): string => `future-${node}`;

/** The value of a `watch`: takes what has arrived, and starts a new stream if the old one has ended. */
export interface Poll {
  readonly watcher: string;
  /** Where a new stream starts. A number is an offset from the newest position. */
  readonly from: 'resume' | 'oldest' | 'beginning' | number;
  /** Ends the stream. The new one is at the node of the client that polls. */
  readonly moves?: true;
  /** The new stream is a crowd of equal watches on one client, and lasts until the next poll. */
  readonly copies?: number;
  /** Requests a marker, and periodic ones for a new stream. */
  readonly markers?: true;
  /** The connection then falls silent for this long, and breaks. */
  readonly silenceMs?: number;
  /** Waits until the watcher has caught up, and resumes the streams that end meanwhile. */
  readonly drainsWithinS?: number;
  readonly isFinal?: true;
}

const waitsMs = { usual: 5, backlog: 150, longest: 2000 } as const;
/** A crowd starts at most this many positions back, or else it would fetch the whole log hundreds of times. */
const crowdBacklogMax = 20;

type Header = { readonly stream: string; readonly node: NodeId; readonly after: Cursor; readonly prefix: string };
type Batch = Header & Fields;

interface Subscription {
  readonly header: Header;
  readonly client: ProtocolClient;
  readonly isCrowd: boolean;
}

const call = <Name extends keyof FeedCalls>({ client }: Subscription, f: Name, value: Parameters<FeedCalls[Name]>[0]) =>
  client.command({ f, value });

export class Watcher {
  readonly #name: string;
  readonly #known: KnownPositions;
  readonly #nextStream: () => number;
  #subscription: Subscription | null = null;
  #cursor: Cursor = null;
  /** The watcher then goes on at the boundary, as a real one would. */
  #wasCompacted = false;
  /** The changes up to here were compacted before the watcher got them. */
  #skippedTo: Cursor = null;
  #isBusy = false;

  constructor(name: string, known: KnownPositions, nextStream: () => number) {
    this.#name = name;
    this.#known = known;
    this.#nextStream = nextStream;
  }

  /** The result lists what each stream has delivered. It is empty while another client polls this watcher. */
  async poll(cluster: Cluster, home: NodeId, poll: Poll): Promise<Completion> {
    if (this.#isBusy) return { type: 'ok', value: [] };
    this.#isBusy = true;
    const node = this.#subscription?.header.node ?? home;
    try {
      const batches = await this.#receive(cluster, poll);
      if (poll.drainsWithinS !== undefined)
        return { type: 'ok', value: [...batches, ...(await this.#drain(cluster, home, poll.drainsWithinS))], node };
      if (poll.moves) this.close();
      // Before the first update, no position is known from which to count.
      const hasStart = typeof poll.from !== 'number' || poll.from <= 0 || this.#known.fromNewest(0) !== null;
      if (this.#subscription === null && hasStart) batches.push(await this.#subscribe(cluster, home, poll));
      else if (this.#subscription !== null && poll.silenceMs !== undefined) {
        const { header } = this.#subscription;
        const { type, value } = await call(this.#subscription, 'feed:disconnect', { ms: poll.silenceMs });
        if (type === 'ok') batches.push({ ...header, messages: [], brokenConnections: value });
        else this.close();
      }
      return { type: 'ok', value: batches, node };
    } finally {
      this.#isBusy = false;
    }
  }

  close(): void {
    this.#subscription?.client.close();
    this.#subscription = null;
  }

  async #subscribe(
    cluster: Cluster,
    home: NodeId,
    { from, copies = 1, markers }: Omit<Poll, 'watcher'>,
  ): Promise<Batch> {
    const known = this.#known;
    const named = { resume: this.#cursor, oldest: known.oldest, beginning: null };
    const isCrowd = copies > 1;
    const start = this.#wasCompacted && !isCrowd ? 'resume' : from;
    const wanted = typeof start === 'number' ? known.fromNewest(start) : named[start];
    this.#wasCompacted = false;
    const after =
      isCrowd && !isBeyond(known.oldest, wanted) ? furthest(wanted, known.fromNewest(-crowdBacklogMax)) : wanted;
    const node = cluster.nodes.find((one) => [one, futureWatcher(one)].includes(this.#name)) ?? home;
    const prefix = prefixes[this.#name] ?? '';
    const header = { stream: String(this.#nextStream()), node, after, prefix };
    this.#subscription = { header, client: serverServiceClient(cluster, node), isCrowd };
    this.#cursor = after;
    const options = { after, prefix, copies, markers: markers === true, isSlow: this.#name === slowWatcher };
    const { error } = await call(this.#subscription, 'feed:subscribe', options);
    if (error === undefined) return { ...header, messages: [] };
    this.close();
    return { ...header, messages: [], ended: error };
  }

  async #receive(cluster: Cluster, { markers, drainsWithinS }: Poll): Promise<Fields[]> {
    const subscription = this.#subscription;
    if (subscription === null) return [];
    const hasBacklog = subscription.isCrowd || this.#name === slowWatcher || drainsWithinS !== undefined;
    return this.#take(cluster, subscription, hasBacklog ? waitsMs.backlog : waitsMs.usual, markers);
  }

  /** Unless the watcher catches up, the last batch says what it still lacks, or why that proves nothing. */
  async #drain(cluster: Cluster, home: NodeId, withinS: number): Promise<Fields[]> {
    const { clock } = cluster;
    const batches: Fields[] = [];
    const resume = async (at: NodeId): Promise<Header> => {
      const batch = await this.#subscribe(cluster, at, { from: 'resume' });
      batches.push(batch);
      return { stream: batch.stream, node: batch.node, after: batch.after, prefix: batch.prefix };
    };
    let header = this.#subscription?.header ?? (await resume(home));
    const { node, prefix } = header;
    const endWith = (fields: Fields): Fields[] => [...batches, { ...header, messages: [], ...fields }];
    const notServing = {
      unchecked: `${node} served no read after the faults, so its watchers did not have to catch up`,
    };
    if (this.#lags(prefix) && !(await serves(cluster, node))) return endWith(notServing);

    const first = header;
    let endMs = clock.now() + 1000 * withinS;
    for (let ms: number = waitsMs.backlog; this.#lags(prefix); ms = Math.min(2 * ms, waitsMs.longest)) {
      // The first stream may take long to notice a dead connection, and a server may end each stream after a few changes.
      const hasAdvanced =
        isBeyond(this.#cursor, header.after) && isBeyond(this.#known.newestUnder(prefix), header.after);
      if (this.#subscription === null && (header === first || hasAdvanced))
        [endMs, ms] = [clock.now() + 1000 * withinS, waitsMs.backlog];
      if (clock.now() >= endMs) break;
      if (this.#subscription === null) header = await resume(node);
      if (this.#subscription === null) await clock.sleep(ms);
      else batches.push(...(await this.#take(cluster, this.#subscription, ms)));
    }
    const { ended, isRefused } = batches.at(-1) ?? {};
    const [mustReach, write] = [this.#known.newestUnder(prefix), this.#known.undeliveredUnder(prefix)];
    const wasSkipped = this.#skippedTo !== null && !isBeyond(mustReach, this.#skippedTo);
    const skipped = wasSkipped && { unchecked: `${node} compacted the last changes before a watcher got them` };
    if (!this.#lags(prefix)) return skipped ? endWith(skipped) : batches;
    this.close();
    if (isRefused === true) return endWith({ unchecked: `${node} refused watches after the faults` });
    if (!(await serves(cluster, node))) return endWith(notServing);
    return endWith({
      mustReach,
      ...(write !== null && { mustReceive: [write] }),
      ...(ended !== undefined && { ended }),
      ...skipped,
    });
  }

  #lags(prefix: string): boolean {
    return isBeyond(this.#known.newestUnder(prefix), this.#cursor) || this.#known.undeliveredUnder(prefix) !== null;
  }

  async #take(
    { clients }: Cluster,
    subscription: Subscription,
    wantedMs: number,
    requestsMarker = false,
  ): Promise<Fields[]> {
    const { header, isCrowd } = subscription;
    const ms = Math.min(wantedMs, (clients?.answersWithinMs ?? Infinity) / 2);
    const { value, error } = await call(subscription, 'feed:take', { ms, requestsMarker });
    const deliveries =
      error === undefined ? (value as unknown as readonly Delivery[]) : [{ messages: [], ended: error }];
    const messages = deliveries.flatMap((delivery) => delivery.messages);
    const malformed = messages.find((message) => !isMessage(message) || hasRoundedPosition(message));
    if (isCrowd || malformed !== undefined || deliveries.some(({ ended }) => ended !== undefined)) this.close();
    if (malformed !== undefined) {
      const expected = '{ changes: [[position, key, value], …] }, { upTo: position } or { compacted: position }';
      clients?.mistakes?.report(
        `"watch" yielded ${formatValue(malformed)}, and has to yield ${expected} (${positionAdvice})`,
      );
      return [];
    }
    for (const message of messages) this.#advance(message);
    return deliveries
      .filter((delivery) => delivery.messages.length > 0 || delivery.ended !== undefined)
      .map((delivery, i) => ({ ...header, ...(i > 0 && { stream: `${header.stream}.${i}` }), ...delivery }));
  }

  #advance(message: FeedMessage<WideFeedPosition>): void {
    const { changes, upTo, compacted } = { changes: [], upTo: null, compacted: null, ...message };
    this.#known.add(changes);
    this.#known.onCompacted(compacted);
    this.#wasCompacted = compacted !== null;
    this.#skippedTo = furthest(this.#skippedTo, compacted);
    this.#cursor = furthest(this.#cursor, compacted ?? upTo ?? changes.at(-1)?.[0] ?? null);
  }
}

/** A node that has left the cluster, or refuses to start on damaged data, owes its watchers nothing. */
async function serves(cluster: Cluster, node: NodeId): Promise<boolean> {
  const client = serverServiceClient(cluster, node);
  const { type } = await client.query({ f: 'read', key: 'a0', value: null });
  client.close();
  return type === 'ok';
}
