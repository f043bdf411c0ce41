/**
 * A leader's administrative requests: membership changes and leadership transfer.
 *
 * `change-members` with `{ voters, learners }` makes exactly these servers voters and learners; null only reads the
 * voters. The response lists the voters, once the change is committed and a majority has acknowledged this leader
 * again, since a deposed leader's list may be stale. New servers are learners until they have caught up (Raft thesis
 * 4.2.1), and a change of more than one voter goes through a joint configuration (4.3).
 *
 * `transfer-leadership` names the next leader. The current one stops accepting requests, brings that server up to date,
 * and sends it TimeoutNow (3.10).
 */

import type { Env, Json, NodeId, Request, RequestId } from '../../../src/definitions/protocol.ts';
import { fieldsOf } from '../../parts/fields.ts';
import {
  isVoterOf,
  newcomersOf,
  nextTowards,
  settled,
  votersOf,
  withLearners,
  type Configuration,
  type Wanted,
} from './configuration.ts';
import type { Membership } from './membership.ts';
import type { RaftMessage } from './messages.ts';

/** What these requests need from the leader. */
export interface Led {
  readonly electionTimeoutMs: number;
  readonly term: () => number;
  readonly lastIndex: () => number;
  /** The index up to which the server's durable log is known to match the leader's. */
  readonly matchIndex: (node: NodeId) => number;
  /** Whether the leader may append a configuration now. */
  readonly mayChange: () => boolean;
  readonly append: (configuration: Configuration) => void;
  /**
   * Calls back once this server has confirmed its leadership after the call and knows the commit index; never if
   * deposed.
   */
  readonly whenCurrent: (callback: () => void) => void;
  /** Called just before the leader sends TimeoutNow. */
  readonly handOver: () => void;
}

interface Change {
  /** The latest request for this change, which gets the response. */
  request: RequestId;
  readonly wanted: Wanted;
  readonly since: number;
  /** A new server catches up in rounds. Each round replicates the entries that the log had when the round began. */
  readonly rounds: Map<NodeId, { readonly upTo: number; readonly since: number }>;
  /**
   * Whether this leader has appended an entry for the change. Committing that entry already confirms its leadership.
   */
  hasBegun: boolean;
}

interface Transfer {
  readonly request: RequestId;
  readonly to: NodeId;
  readonly since: number;
  isTimeoutNowSent: boolean;
}

/** New servers that have not caught up after this many election timeouts remain learners. */
const catchUpTimeouts = 10;

export const isAdministrative = ({ f }: Request): boolean => f === 'change-members' || f === 'transfer-leadership';

export class Administration {
  readonly #env: Env<RaftMessage>;
  readonly #nodes: readonly NodeId[];
  protected readonly membership: Membership;
  readonly #led: Led;
  #change: Change | null = null;
  #transfer: Transfer | null = null;
  /** Requests whose response waits for `whenCurrent`. */
  readonly #unconfirmed = new Set<RequestId>();

  constructor(env: Env<RaftMessage>, nodes: readonly NodeId[], membership: Membership, led: Led) {
    this.#env = env;
    this.#nodes = nodes;
    this.membership = membership;
    this.#led = led;
  }

  /** Whether a leadership transfer is in progress, during which the log must not grow. */
  get isTransferring(): boolean {
    return this.#transfer !== null;
  }

  /** Handles a request at the leader. */
  ask(id: RequestId, { f, value = null }: Request): void {
    const problem = f === 'change-members' ? this.#requestChange(id, value) : this.#requestTransfer(id, value);
    if (problem !== null) this.#env.reply(id, { type: 'fail', error: problem });
  }

  #requestChange(id: RequestId, value: Json): string | null {
    if (value === null) {
      this.#confirm(id, () => this.voters());
      return null;
    }
    const wanted = this.#wantedIn(value);
    if (typeof wanted === 'string') return wanted;
    if (this.#change !== null && JSON.stringify(this.#change.wanted) !== JSON.stringify(wanted)) {
      return 'another membership change is in progress';
    }
    if (this.#change === null) {
      this.#change = { request: id, wanted, since: this.#env.monotonicNow(), rounds: new Map(), hasBegun: false };
    } else this.#change.request = id;
    this.advance();
    return null;
  }

  #wantedIn(value: Json): Wanted | string {
    const { voters = null, learners = [] } = fieldsOf(value);
    const known = (list: Json): list is readonly NodeId[] =>
      Array.isArray(list) &&
      new Set(list).size === list.length &&
      list.every((node) => this.#nodes.some((each) => each === node));
    if (!known(voters) || !known(learners)) return 'voters and learners must be lists of distinct nodes of the cluster';
    if (voters.length === 0) return 'at least one node has to vote';
    if (voters.some((node) => learners.includes(node))) return 'a node cannot be both a voter and a learner';
    // Sorted, so that equal configurations have equal JSON.
    return { voters: voters.toSorted(), learners: learners.toSorted() };
  }

  #requestTransfer(id: RequestId, to: Json): string | null {
    const { self } = this.#env;
    if (typeof to !== 'string' || !isVoterOf(this.membership.current, to)) return 'only a voter can become leader';
    if (to === self) {
      this.#confirm(id, () => self);
      return null;
    }
    if (this.#transfer !== null) return 'another leadership transfer is in progress';
    this.#transfer = { request: id, to, since: this.#env.monotonicNow(), isTimeoutNowSent: false };
    this.advance();
    return null;
  }

  /**
   * Takes the next step of a change or transfer, if it is due. Called after each member's response, commit and
   * heartbeat.
   */
  advance(): void {
    if (this.#transfer !== null) this.#advanceTransfer(this.#transfer);
    const { current, isSettled } = this.membership;
    if (this.#change === null && current.outgoing === undefined) return;
    if (!this.mayFollow(isSettled) || !this.#led.mayChange()) return;
    // A leader completes a joint configuration even if an earlier leader started it.
    if (current.outgoing !== undefined) this.#led.append(settled(current));
    else if (this.#change !== null) this.#advanceChange(this.#change, current);
  }

  /** One configuration at a time: the next one follows when the last one is committed (4.1). */
  protected mayFollow(isSettled: boolean): boolean {
    return isSettled;
  }

  #advanceChange(change: Change, current: Configuration): void {
    const { wanted, request } = change;
    const learning = withLearners(current, wanted);
    if (learning !== null) {
      change.hasBegun = true;
      this.#led.append(learning);
      return;
    }
    const late = newcomersOf(current, wanted).filter((node) => !this.hasCaughtUp(node, change));
    if (late.length > 0) {
      if (this.#env.monotonicNow() - change.since < catchUpTimeouts * this.#led.electionTimeoutMs) return;
      this.#change = null;
      this.#env.reply(request, { type: 'fail', error: `not caught up: ${late.join(', ')}` });
      return;
    }
    const next = this.next(current, wanted);
    if (next !== null) {
      change.hasBegun = true;
      this.#led.append(next);
      return;
    }
    this.#change = null;
    if (change.hasBegun) this.#env.reply(request, { type: 'ok', value: wanted.voters });
    else this.#confirm(request, () => wanted.voters);
  }

  protected next(current: Configuration, wanted: Wanted): Configuration | null {
    return nextTowards(current, wanted);
  }

  /** Once a round takes less than an election timeout, the new server can keep up (4.2.1). */
  protected hasCaughtUp(node: NodeId, { rounds }: Pick<Change, 'rounds'>): boolean {
    const now = this.#env.monotonicNow();
    const round = rounds.get(node);
    if (round !== undefined && this.#led.matchIndex(node) < round.upTo) return false;
    if (round !== undefined && now - round.since <= this.#led.electionTimeoutMs) return true;
    rounds.set(node, { upTo: this.#led.lastIndex(), since: now });
    return false;
  }

  #confirm(id: RequestId, answer: () => Json): void {
    this.#unconfirmed.add(id);
    this.whenCurrent(() => {
      if (this.#unconfirmed.delete(id)) this.#env.reply(id, { type: 'ok', value: answer() });
    });
  }

  protected whenCurrent(callback: () => void): void {
    this.#led.whenCurrent(callback);
  }

  /** The voters of the committed configuration; of both sets, if it is joint. */
  protected voters(): readonly NodeId[] {
    return votersOf(this.membership.committed);
  }

  #advanceTransfer(transfer: Transfer): void {
    const { to, request, since } = transfer;
    if (this.#led.matchIndex(to) === this.#led.lastIndex()) {
      if (!transfer.isTimeoutNowSent) this.#led.handOver();
      transfer.isTimeoutNowSent = true;
      // Sent repeatedly, since messages get lost. A server that is already a candidate is in a later term and ignores
      // it.
      this.#env.send(to, { type: 'timeout-now', term: this.#led.term() });
    }
    if (this.#env.monotonicNow() - since < this.#led.electionTimeoutMs) return;
    this.#transfer = null;
    this.#env.reply(request, { type: 'info', error: `${to} has not taken over` });
  }

  /** Ends the pending requests when this server steps down. */
  end(): void {
    if (this.#change !== null) {
      this.#env.reply(this.#change.request, {
        type: 'info',
        error: 'the leader stepped down before the change was done',
      });
    }
    this.#change = null;
    for (const id of this.#unconfirmed) this.#env.reply(id, { type: 'redirect', leader: null });
    this.#unconfirmed.clear();
  }

  /** Ends a pending transfer once another server is known to be leader. */
  succeeded(leader: NodeId): void {
    if (this.#transfer === null) return;
    const { request, to } = this.#transfer;
    this.#transfer = null;
    this.#env.reply(
      request,
      leader === to ? { type: 'ok', value: to } : { type: 'info', error: `${leader} leads instead` },
    );
  }
}
