/**
 * A leader's replication state for one follower (`nextIndex` and `matchIndex` of figure 2). It sends one message at a
 * time until it finds where the logs match, then pipelines (thesis 10.2.1). It sends a snapshot if the entries that the
 * follower needs are compacted.
 */

import { invariant, type Env, type NodeId } from '../../../src/definitions/protocol.ts';
import type { Hearing } from '../../parts/hearing.ts';
import type { RaftState } from './inspection.ts';
import type { Log } from './log.ts';
import type { AppendEntriesRejected, Entry, InstallSnapshotReply, RaftMessage, Snapshot } from './messages.ts';
import type { RaftSettings } from './settings.ts';

/** A live view of the leader's state. */
export interface Leader {
  readonly env: Env<RaftMessage>;
  readonly log: Log;
  readonly settings: RaftSettings;
  /** Stamps messages with the leader's time, which responses echo. */
  readonly hearing: Hearing;
  readonly state: () => RaftState;
}

/**
 * - `probe`: searching for where the logs match; `isSent` says that a message is in flight.
 * - `replicate`: they match at `nextIndex - 1` unless messages were lost; `inflight` holds the last index of each
 *   message in flight.
 * - `snapshot`: sending `snapshot`; the chunk at `offset` is in flight.
 */
type Sending =
  | { readonly mode: 'probe'; isSent: boolean }
  | { readonly mode: 'replicate'; readonly inflight: number[] }
  | { readonly mode: 'snapshot'; readonly snapshot: Snapshot; offset: number };

const nothing: readonly Entry[] = [];

export class Follower {
  readonly id: NodeId;
  /** The highest index known to be durable on the follower. Never decreases. */
  matchIndex = 0;
  readonly #leader: Leader;
  #nextIndex: number;
  #sending: Sending = { mode: 'probe', isSent: false };

  /** Initially assumes that the follower's log matches the leader's. */
  constructor(id: NodeId, leader: Leader) {
    this.id = id;
    this.#leader = leader;
    this.#nextIndex = leader.log.lastIndex + 1;
  }

  /** The number of messages with entries in flight. */
  get inflight(): number {
    return this.#sending.mode === 'replicate' ? this.#sending.inflight.length : 0;
  }

  /** Sends a heartbeat, which also detects lost entries, because the follower rejects a gap. */
  beat(): void {
    const sending = this.#sending;
    if (sending.mode !== 'snapshot') this.#append(0);
    else if (sending.offset === 0) this.#sendSnapshot();
    else this.#sendChunk(sending.snapshot, sending.offset);
  }

  /** Sends one message even if the follower lacks nothing, because the response shows where the logs match. */
  probe(): void {
    if (this.#nextIndex > this.#leader.log.lastIndex) this.beat();
    else this.replicate();
  }

  /** Sends what the follower lacks, as far as flow control allows. */
  replicate(): void {
    const { log, settings } = this.#leader;
    while (this.#nextIndex <= log.lastIndex) {
      const sending = this.#sending;
      if (sending.mode === 'snapshot' || (sending.mode === 'probe' && sending.isSent)) return;
      if (sending.mode === 'replicate' && sending.inflight.length >= settings.maxInflight) return;
      const sent = this.#append(settings.maxEntriesPerMessage);
      if (sending.mode === 'probe' || sent === 0) return;
      this.#nextIndex += sent;
      sending.inflight.push(this.#nextIndex - 1);
    }
  }

  /** Sends at most `entriesMax` entries, or a snapshot if they are compacted. Returns the number of entries sent. */
  #append(entriesMax: number): number {
    const { env, log, hearing, state } = this.#leader;
    const { term, commitIndex: leaderCommit, snapshot } = state();
    const prevLogIndex = this.#nextIndex - 1;
    if (prevLogIndex < log.first || (snapshot !== null && env.buggify('snapshot-instead'))) {
      this.#sendSnapshot();
      return 0;
    }
    const entries = entriesMax === 0 ? nothing : log.slice(this.#nextIndex, this.#nextIndex + entriesMax);
    const prevLogTerm = log.term(prevLogIndex);
    const sentAt = hearing.stamp();
    env.send(this.id, { type: 'append-entries', term, prevLogIndex, prevLogTerm, entries, leaderCommit, sentAt });
    if (this.#sending.mode === 'probe') this.#sending.isSent = true;
    return entries.length;
  }

  /** Sends the latest snapshot from its beginning. */
  #sendSnapshot(): void {
    const { snapshot } = this.#leader.state();
    invariant(snapshot !== null, 'the log is compacted but there is no snapshot');
    this.#sending = { mode: 'snapshot', snapshot, offset: 0 };
    this.#leader.env.probe('snapshot-sent', this.id);
    this.#sendChunk(snapshot, 0);
  }

  #sendChunk({ lastIndex, lastTerm, data }: Snapshot, offset: number): void {
    const { env, hearing, settings, state } = this.#leader;
    const end = offset + settings.snapshotChunkLength;
    env.send(this.id, {
      type: 'install-snapshot',
      term: state().term,
      lastIncludedIndex: lastIndex,
      lastIncludedTerm: lastTerm,
      offset,
      data: data.slice(offset, end),
      done: end >= data.length,
      sentAt: hearing.stamp(),
    });
  }

  /** Handles a success: the follower's durable log matches the leader's up to `matchIndex`. */
  accepted(matchIndex: number): void {
    this.matchIndex = Math.max(this.matchIndex, matchIndex);
    const sending = this.#sending;
    if (sending.mode === 'replicate') {
      while ((sending.inflight[0] ?? Infinity) <= this.matchIndex) sending.inflight.shift();
      this.#nextIndex = Math.max(this.#nextIndex, this.matchIndex + 1);
    } else if (sending.mode === 'probe' || this.matchIndex >= sending.snapshot.lastIndex) {
      this.#nextIndex = this.matchIndex + 1;
      this.#sending = { mode: 'replicate', inflight: [] };
    }
    this.replicate();
  }

  /**
   * Handles a rejection: backs up `nextIndex`, a whole term at a time (section 5.3). Returns the number of entries it
   * went back; 0 if the rejection is stale.
   */
  rejected({ prevLogIndex, conflictIndex, conflictTerm }: AppendEntriesRejected): number {
    const sending = this.#sending;
    if (sending.mode === 'snapshot' || prevLogIndex <= this.matchIndex) return 0;
    if (sending.mode === 'probe' && prevLogIndex !== this.#nextIndex - 1) return 0;
    const before = this.#nextIndex;
    const sameTerm = conflictTerm === 0 ? null : this.#leader.log.lastIndexOf(conflictTerm);
    const next = sameTerm !== null && sameTerm < prevLogIndex ? sameTerm + 1 : conflictIndex;
    this.#nextIndex = Math.max(this.matchIndex + 1, Math.min(next, prevLogIndex));
    this.#sending = { mode: 'probe', isSent: false };
    this.probe();
    return before - this.#nextIndex;
  }

  /** Handles the acknowledgement of a snapshot chunk. */
  received({ lastIncludedIndex, offset, nextOffset }: InstallSnapshotReply): void {
    const sending = this.#sending;
    if (sending.mode !== 'snapshot' || lastIncludedIndex !== sending.snapshot.lastIndex || offset !== sending.offset) {
      return;
    }
    sending.offset = nextOffset;
    this.#sendChunk(sending.snapshot, nextOffset);
  }
}
