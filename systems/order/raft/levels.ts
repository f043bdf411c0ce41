/**
 * Reads with a chosen consistency level (Raft thesis, 6.4): `read` with the value `{ level }`. The response is `{
 * value, level }`, with the level that was actually used.
 *
 * | level | served by | returns |
 * |---|---|---|
 * | `linearizable` | the leader, once a majority has confirmed its leadership | the latest state |
 * | `lease` | the leader alone if it has a lease, else as above | the latest state, if clocks respect `clockRatioMost` |
 * | `follower` | any server, once it has applied up to the leader's commit index | the latest state |
 * | `stale` | any server, immediately | some committed state |
 */

import type { Env, Json, NodeId, Request, RequestId, Response } from '../../../src/definitions/protocol.ts';
import { fieldsOf } from '../../parts/fields.ts';
import type { Lease } from './lease.ts';
import type { RaftMessage, ReadIndexReply, ReadIndexRequest } from './messages.ts';

export const readLevels = ['linearizable', 'lease', 'follower', 'stale'] as const;
export type ReadLevel = (typeof readLevels)[number];

/** What these reads need from the server. */
export interface Serving {
  readonly maxWaiting: number;
  /** A read that has waited this long is dropped, since its client will have retried. */
  readonly timeoutMs: number;
  readonly leader: () => NodeId | null;
  readonly term: () => number;
  readonly applied: () => number;
  /** Whether everything that earlier leaders committed is applied here. */
  readonly knowsCommitIndex: () => boolean;
  /** On the leader: calls back once it has confirmed its leadership after this call. */
  readonly whenCurrent: (callback: () => void) => void;
  readonly query: (request: Request) => Response | null;
  /** A number that no server has used before. */
  readonly fresh: () => number;
}

interface Waiting {
  readonly id: RequestId;
  readonly request: Request;
  readonly since: number;
  /** Whether this server was the leader when the read arrived. */
  readonly atLeader: boolean;
  /** The read index, which must be applied here first; null until the leader has sent it. */
  index: number | null;
}

/** The level that a read requests, or null. */
export function levelOf({ f, value }: Request): Json {
  return f === 'read' && value !== undefined ? (fieldsOf(value)['level'] ?? null) : null;
}

export class LeveledReads {
  readonly #env: Env<RaftMessage>;
  readonly #lease: Lease;
  readonly #serving: Serving;
  /** Longest waiting first. */
  readonly #waiting = new Map<number, Waiting>();

  constructor(env: Env<RaftMessage>, lease: Lease, serving: Serving) {
    this.#env = env;
    this.#lease = lease;
    this.#serving = serving;
  }

  ask(id: RequestId, request: Request): void {
    const level = readLevels.find((known) => known === levelOf(request));
    const leader = this.#serving.leader();
    const leads = leader === this.#env.self;
    if (level === undefined) {
      this.#env.reply(id, { type: 'fail', error: `a read has one of the levels ${readLevels.join(', ')}` });
    } else if (level === 'stale') this.#respond(id, request, level);
    else if (leader === null || (!leads && level !== 'follower')) this.#env.reply(id, { type: 'redirect', leader });
    else if (level === 'lease' && this.#lease.holds && this.#serving.knowsCommitIndex()) {
      this.#respond(id, request, level);
    } else {
      if (level === 'lease') this.#lease.want(this.#serving.term());
      this.#wait(id, request, leader);
    }
  }

  /** Queues a read until `leader`, which may be this server, has confirmed its leadership. */
  #wait(id: RequestId, request: Request, leader: NodeId): void {
    const { whenCurrent, fresh, maxWaiting, timeoutMs } = this.#serving;
    const now = this.#env.monotonicNow();
    this.#dismiss(({ since }) => now - since > timeoutMs);
    if (this.#waiting.size >= maxWaiting) {
      this.#env.reply(id, { type: 'fail', error: 'overloaded' });
      return;
    }
    const number = fresh();
    const atLeader = leader === this.#env.self;
    this.#waiting.set(number, { id, request, since: now, atLeader, index: null });
    if (!atLeader) this.#env.send(leader, { type: 'read-index', number });
    else {
      whenCurrent(() => {
        if (this.#waiting.delete(number)) this.#respond(id, request, 'linearizable');
      });
    }
  }

  /** Handles a follower's request for the read index. */
  onRequest(from: NodeId, { number }: ReadIndexRequest): void {
    const { leader, whenCurrent, applied } = this.#serving;
    if (leader() !== this.#env.self) {
      this.#env.send(from, { type: 'read-index-reply', number, index: null });
      return;
    }
    whenCurrent(() => {
      this.#env.send(from, { type: 'read-index-reply', number, index: applied() });
    });
  }

  onReply({ number, index }: ReadIndexReply): void {
    const waiting = this.#waiting.get(number);
    if (waiting === undefined || waiting.atLeader) return;
    waiting.index = index;
    if (index === null) this.#dismiss((other) => other === waiting);
    else this.advance();
  }

  /** Serves the reads whose read index has now been applied. */
  advance(): void {
    for (const [number, { id, request, index }] of this.#waiting) {
      if (index === null || index > this.#serving.applied()) continue;
      this.#waiting.delete(number);
      this.#respond(id, request, 'follower');
    }
  }

  /** Redirects the leader's pending reads when it steps down. */
  end(): void {
    this.#dismiss(({ atLeader }) => atLeader);
  }

  #dismiss(matches: (waiting: Waiting) => boolean): void {
    for (const [number, waiting] of this.#waiting) {
      if (!matches(waiting)) continue;
      this.#waiting.delete(number);
      this.#env.reply(waiting.id, { type: 'redirect', leader: null });
    }
  }

  #respond(id: RequestId, request: Request, level: ReadLevel): void {
    const response = this.#serving.query(request);
    if (response === null) this.#env.reply(id, { type: 'fail', error: 'this read has to wait, and has no levels' });
    else if (response.type !== 'ok') this.#env.reply(id, response);
    else this.#env.reply(id, { type: 'ok', value: { value: response.value ?? null, level } });
  }
}
