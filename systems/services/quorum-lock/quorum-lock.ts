/**
 * A distributed lock based on majority votes, without consensus.
 *
 * Guarantee under any network, clock, pause and crash faults: each holder gets a larger token than all earlier ones. A
 * voter votes once for each token, and only for one above all it has voted for, and any two majorities share a voter.
 *
 * Mutual exclusion depends on timing. Votes must expire, or a crashed holder would keep the lock forever. So holders
 * give up the lock by their own clocks, which must run faster than half the speed of the voters' clocks. A holder may
 * also be paused between checking its clock and acting. That is why the guarded value rejects writes with an older
 * token: the fencing token, not the lock, keeps an earlier holder from overwriting a later one. A consensus-based lock
 * such as `locks` can't guarantee more, though it has a wait queue and this one does not.
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered.
 *
 * Follows Redlock (Sanfilippo, "Distributed locks with Redis", 2014), with the fencing tokens that Kleppmann finds
 * missing there ("How to do distributed locking", 2016). Voters keep the largest token as Paxos acceptors keep a
 * ballot.
 */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  NodeId,
  Protocol,
  Request,
  RequestId,
  Response,
  SyncTicket,
} from '../../../src/definitions/protocol.ts';
import { Durable } from '../../parts/durable.ts';
import { isMajority } from '../../parts/quorum.ts';
import { settingsFrom } from '../../parts/settings.ts';
import type {
  Access,
  Answer,
  Guarded,
  Holder,
  Question,
  QuorumLockMessage,
  Result,
  Token,
  Vote,
  LockRequest,
  Written,
} from './messages.ts';
import { firstNumber } from '../../parts/fresh-numbers.ts';
import { byNode } from '../../parts/explain.ts';

export interface QuorumLockSettings {
  /** The timeout for votes, and for a read or write of the guarded value. */
  readonly patienceMs: number;
  /** How long a node keeps trying to acquire a lock. */
  readonly tryMs: number;
  /** The delay between attempts; with jitter, up to twice as long. */
  readonly retryMs: number;
  /** The longest time that a holder takes from checking its clock to writing. */
  readonly workMs: number;
}

export const quorumLockDefaults: QuorumLockSettings = { patienceMs: 200, tryMs: 450, retryMs: 40, workMs: 50 };

type Answers = ReadonlyMap<NodeId, Answer>;

/** A request that was sent to all voters. */
interface Poll {
  readonly answers: Map<NodeId, Answer>;
  /** Called on every response, and once with `isLate` if the poll times out. Returns whether the poll is finished. */
  readonly look: (answers: Answers, isLate: boolean) => boolean;
}

/** A lock that a client holds through this node. */
interface Held {
  readonly token: Token;
  readonly leaseMs: number;
  /**
   * The end of the lease on this node's monotonic clock, timed from the request, which precedes every voter's timer.
   */
  readonly until: number;
}

/** What invariants see of a node. */
export interface QuorumLockState {
  /** The leases that it holds, and when its own votes for them expire, all on its own clock. */
  readonly leases: () => readonly { readonly key: string; readonly until: number; readonly voteEnds: number }[];
  /** The last write that it has executed since it started. */
  readonly written: () => Written | null;
}

/** The number of responses cached for duplicate requests. */
const maxCachedResponses = 1000;
const unvoted: Vote = { highest: 0, holder: null };
const operations: readonly string[] = ['acquire', 'renew', 'release', 'observe', 'write', 'read'];
const votePrefix = 'vote ';
const valuePrefix = 'value ';
const unclear = 'no majority answers';

export class QuorumLock implements Protocol<QuorumLockMessage> {
  protected readonly env: Env<QuorumLockMessage>;
  readonly #settings: QuorumLockSettings;
  readonly #disk: Durable;
  protected readonly nodes: readonly NodeId[];
  readonly #votes = new Map<string, Vote>();
  /** When the vote for each lock expires, on this node's monotonic clock. */
  readonly #voteEnds = new Map<string, number>();
  /** Cached responses by node and request id, oldest first. */
  readonly #responses = new Map<string, Answer | Result>();
  /** The largest token that voters have reported for each lock. */
  readonly #highestSeen = new Map<string, Token>();
  readonly #held = new Map<string, Held>();
  readonly #polls = new Map<number, Poll>();
  readonly #values = new Map<string, Written>();
  /** Clients that wait for a value. */
  readonly #accesses = new Map<number, RequestId>();
  /** The callbacks of pending timers, by name. */
  readonly #timers = new Map<string, () => void>();
  #nextId: number;

  constructor(env: Env<QuorumLockMessage>, settings: QuorumLockSettings) {
    this.env = env;
    this.#settings = settings;
    this.#disk = new Durable(env.disk);
    this.nodes = [env.self, ...env.peers].sort();
    this.#nextId = firstNumber(env);
  }

  readonly #state: QuorumLockState = {
    leases: () =>
      [...this.#held].flatMap(([key, { token, until }]) => {
        const isVoted = this.#voteFor(key).holder?.token === token;
        return isVoted ? [{ key, until, voteEnds: this.#voteEnds.get(key) ?? Infinity }] : [];
      }),
    written: () => this.#written,
  };
  #written: Written | null = null;

  inspect(): QuorumLockState {
    return this.#state;
  }

  start({ values }: DiskImage): void {
    for (const [name, value] of values) {
      const key = name.slice(name.indexOf(' ') + 1);
      if (name.startsWith(valuePrefix)) this.#values.set(key, value as Written);
      else {
        const vote = value as Vote;
        this.#votes.set(key, vote);
        // The remaining time is unknown, so the vote gets a full lease again.
        if (vote.holder !== null) this.#voteEnds.set(key, this.endOfVote(vote.holder));
      }
    }
  }

  onRequest(request: RequestId, { f, key = '', value = null }: Request): void {
    switch (f) {
      case 'acquire':
        if (Number.isSafeInteger((value as LockRequest | null)?.leaseMs)) {
          this.#acquire(request, key, value as LockRequest, this.env.monotonicNow() + this.#settings.tryMs);
        } else this.#refuse(request, 'acquire needs a value { leaseMs, as }');
        break;
      case 'renew':
      case 'release':
        this.#keep(request, f, key, Number(value));
        break;
      case 'observe':
        this.#observe(request, key);
        break;
      case 'write':
        this.#write(request, key, value as Guarded);
        break;
      case 'read':
        this.#access(request, { type: 'read', id: this.#nextId++, key });
        break;
      default:
        this.#refuse(request, `unknown operation "${f}" (known: ${operations.join(', ')})`);
    }
  }

  #refuse(request: RequestId, error: string): void {
    this.env.reply(request, { type: 'fail', error });
  }

  #after(ms: number, action: () => void): void {
    const name = String(this.#nextId++);
    this.#timers.set(name, action);
    this.env.setTimer(name, ms);
  }

  onTimer(name: string): void {
    const action = this.#timers.get(name);
    this.#timers.delete(name);
    action?.();
  }

  // Coordinating a client's request: every lock operation polls all voters.

  #ask(question: Question, look: Poll['look']): void {
    const { id } = question;
    const answers = new Map<NodeId, Answer>();
    this.#polls.set(id, { answers, look });
    this.#after(this.#settings.patienceMs, () => {
      if (this.#polls.delete(id)) look(answers, true);
    });
    this.#toAll(question);
  }

  #onAnswer(from: NodeId, answer: Answer): void {
    const { id, key, highest } = answer;
    this.#highestSeen.set(key, Math.max(highest, this.#highestSeen.get(key) ?? 0));
    const poll = this.#polls.get(id);
    if (poll === undefined) return;
    poll.answers.set(from, answer);
    if (poll.look(poll.answers, false)) this.#polls.delete(id);
  }

  /** Whether a majority of the responses satisfy `says`; null while the missing responses could still decide it. */
  protected majority(nodes: readonly NodeId[], answers: Answers, says: (answer: Answer) => boolean): boolean | null {
    const saying = (silent: boolean) => ({
      has(node: NodeId) {
        const answer = answers.get(node);
        return answer === undefined ? silent : says(answer);
      },
    });
    if (isMajority(nodes, saying(false))) return true;
    return isMajority(nodes, saying(true)) ? null : false;
  }

  #describePoll(isWon: boolean | null, answers: Answers): string {
    const outcome = isWon === null ? 'times out' : `takes the vote as ${isWon ? 'won' : 'lost'}`;
    return `${outcome} with responses from ${answers.size} of ${this.nodes.length} nodes (${byNode(answers, ({ isYes }) => (isYes ? 'yes' : 'no'))})`;
  }

  /** Retries until `tryUntil`. */
  #acquire(request: RequestId, key: string, lockRequest: LockRequest, tryUntil: number): void {
    const requestedAt = this.env.monotonicNow();
    const token = this.#nextToken(key);
    const question: Question = { type: 'lock', id: this.#nextId++, key, holder: { ...lockRequest, token } };
    const lose = (error: string): void => {
      const retryMs = this.#settings.retryMs * (1 + this.env.random());
      if (this.env.monotonicNow() + retryMs >= tryUntil) this.#refuse(request, error);
      else {
        this.#after(retryMs, () => {
          this.#acquire(request, key, lockRequest, tryUntil);
        });
      }
    };
    // This node votes first, so that the token is on its disk before others see it and no two attempts share a token.
    if (!this.#vote(question).isYes) {
      lose('held');
      return;
    }
    this.whenKept(() => {
      this.#ask(question, (answers, isLate) => {
        const isWon = this.majority(this.nodes, answers, ({ isYes }) => isYes);
        if (isWon === null && !isLate) return false;
        this.env.explain?.(key, `asked to lock ${key} with token ${token}, and ${this.#describePoll(isWon, answers)}`);
        const until = this.heldFrom(requestedAt) + lockRequest.leaseMs;
        if (isWon === true && this.env.monotonicNow() < until) {
          this.#held.set(key, { token, leaseMs: lockRequest.leaseMs, until });
          this.env.explain?.(
            key,
            `counts on its lease of ${lockRequest.leaseMs} ms until ${Math.round(until - requestedAt)} ms after it asked for the votes`,
          );
          this.env.reply(request, { type: 'ok', value: token });
        } else {
          // Also release at voters that have not responded: their votes may be in flight.
          this.#toAll({ type: 'release', id: this.#nextId++, key, token });
          lose(isWon === false ? 'held' : unclear);
        }
        return true;
      });
    });
  }

  /** The lease starts at the request, since voters start timing when it arrives, not when their response does. */
  protected heldFrom(requestedAt: number): number {
    return requestedAt;
  }

  /**
   * A token unique to this node, above all it knows of. If a voter reports a larger one, the next attempt exceeds that.
   */
  #nextToken(key: string): Token {
    return this.tokenAbove(Math.max(this.#highestSeen.get(key) ?? 0, this.#voteFor(key).highest));
  }

  protected tokenAbove(token: Token): Token {
    const { length } = this.nodes;
    return (Math.floor(token / length) + 1) * length + this.nodes.indexOf(this.env.self);
  }

  /** Renews or releases a lock, whichever node it was acquired at. */
  #keep(request: RequestId, type: 'renew' | 'release', key: string, token: Token): void {
    const requestedAt = this.env.monotonicNow();
    this.#ask({ type, id: this.#nextId++, key, token }, (answers, isLate) => {
      const isHeld = this.majority(this.nodes, answers, ({ isYes }) => isYes);
      if (isHeld === null && !isLate) return false;
      this.env.explain?.(key, `asked to ${type} token ${token} of ${key}, and ${this.#describePoll(isHeld, answers)}`);
      const held = this.#held.get(key);
      if (held?.token === token) {
        if (type === 'renew' && isHeld === true)
          this.#held.set(key, { ...held, until: this.heldFrom(requestedAt) + held.leaseMs });
        else this.#held.delete(key);
      }
      if (isHeld === true) this.env.reply(request, { type: 'ok', value: token });
      else if (isHeld === false) this.#refuse(request, 'not held');
      else this.env.reply(request, { type: 'info', error: unclear });
      return true;
    });
  }

  /** Returns the holder that has the votes of a majority, or null if none can have. */
  #observe(request: RequestId, key: string): void {
    this.#ask({ type: 'observe', id: this.#nextId++, key }, (answers, isLate) => {
      const holders = [...answers.values()].map(({ holder }) => holder);
      const isIt = (one: Holder | null): boolean | null =>
        this.majority(this.nodes, answers, ({ holder }) => holder !== null && holder.token === one?.token);
      const holder = holders.find((one) => isIt(one) === true) ?? null;
      const isFree = [null, ...holders].every((one) => isIt(one) === false);
      if (holder !== null) this.env.reply(request, { type: 'ok', value: { token: holder.token, as: holder.as } });
      else if (isFree) this.env.reply(request, { type: 'ok', value: null });
      else if (isLate) this.#refuse(request, unclear);
      return holder !== null || isFree;
    });
  }

  // Voters.

  #voteFor(key: string): Vote {
    return this.#votes.get(key) ?? unvoted;
  }

  /** When a vote that is granted now expires. */
  protected endOfVote({ leaseMs }: Holder): number {
    return this.env.monotonicNow() + leaseMs;
  }

  /**
   * A duplicate request gets the cached response and is not executed again: the lock or value may have changed hands.
   */
  protected once<Reply extends Answer | Result>(from: NodeId, { id }: Question | Access, act: () => Reply): Reply {
    const name = `${from} ${id}`;
    const answer = (this.#responses.get(name) as Reply | undefined) ?? act();
    const [oldest = ''] = this.#responses.keys();
    if (this.#responses.size === maxCachedResponses) this.#responses.delete(oldest);
    this.#responses.set(name, answer);
    return answer;
  }

  #onQuestion(from: NodeId, question: Question): void {
    const answer = this.once(from, question, () => this.#vote(question));
    this.whenKept(() => {
      this.#send(from, answer);
    });
  }

  #vote(question: Question): Answer {
    const { type, id, key } = question;
    // Persist the expiry, so that a restart cannot revive the vote.
    if (this.env.monotonicNow() >= (this.#voteEnds.get(key) ?? Infinity))
      this.#store(key, { ...this.#voteFor(key), holder: null });
    const { highest, holder } = this.#voteFor(key);
    let isYes = false;
    if (type === 'lock') {
      const { token } = question.holder;
      isYes = holder === null ? this.mayVote(token, highest) : holder.token === token;
      if (isYes && holder === null) this.#store(key, { highest: token, holder: question.holder });
    } else if (type !== 'observe') {
      isYes = holder?.token === question.token;
      if (isYes) this.#store(key, { highest, holder: type === 'renew' ? holder : null });
    }
    return { type: 'vote', id, key, isYes, holder, highest };
  }

  /** Votes at most once for each token, in increasing order. */
  protected mayVote(token: Token, highest: Token): boolean {
    return token > highest;
  }

  #store(key: string, vote: Vote): void {
    this.#votes.set(key, vote);
    if (vote.holder === null) this.#voteEnds.delete(key);
    else this.#voteEnds.set(key, this.endOfVote(vote.holder));
    this.#disk.put(`${votePrefix}${key}`, this.record(vote));
  }

  /** The part of a vote that must survive a crash. */
  protected record(vote: Vote): Vote {
    return vote;
  }

  /** A vote counts once it is on disk. */
  protected whenKept(callback: () => void): void {
    this.#disk.whenDurable(callback);
  }

  // The guarded values, which the first node stores.

  /**
   * A holder checks its clock, works, and writes. It starts only if it can finish within its lease, barring a pause.
   */
  #write(request: RequestId, key: string, { token, value }: Guarded): void {
    const { workMs, patienceMs } = this.#settings;
    const held = this.#held.get(key);
    if (held?.token !== token || this.env.monotonicNow() + workMs + patienceMs >= held.until) {
      this.#refuse(request, 'this node does not hold the lock, or not for long enough');
      return;
    }
    // A process that is paused here notices nothing, and resumes after the lock has had other holders.
    const pausedMs = this.env.buggify('paused-at-work') ? 4 * held.leaseMs : 0;
    this.#after(pausedMs + this.env.random() * workMs, () => {
      this.#access(request, { type: 'write', id: this.#nextId++, key, guarded: { token, value } });
    });
  }

  #access(request: RequestId, access: Access): void {
    this.#accesses.set(access.id, request);
    this.#after(this.#settings.patienceMs, () => {
      this.#onResult(access.id, { type: 'info', error: 'the value does not answer' });
    });
    this.#send(this.nodes[0] ?? this.env.self, access);
  }

  #onResult(id: number, response: Response): void {
    const request = this.#accesses.get(id);
    this.#accesses.delete(id);
    if (request !== undefined) this.env.reply(request, response);
  }

  #onAccess(from: NodeId, access: Access): void {
    const { id } = access;
    const result = this.once(from, access, () => ({ type: 'result', id, response: this.#execute(access) }));
    this.#disk.whenDurable(() => {
      this.#send(from, result);
    });
  }

  #execute(access: Access): Response {
    const { id, key } = access;
    const last = this.#values.get(key) ?? null;
    if (access.type === 'read') return { type: 'ok', value: last?.guarded ?? null };
    const { guarded } = access;
    if (last !== null && !this.mayWrite(guarded.token, last.guarded.token)) return { type: 'fail', error: 'old token' };
    // It may have been executed before this node restarted.
    if (last !== null && this.isOvertaken(access, last)) return { type: 'info', error: 'the holder has written since' };
    this.env.explain?.(
      key,
      `stores ${JSON.stringify(guarded)} of request ${id} in ${key}${last === null ? '' : `, over ${JSON.stringify(last.guarded)} of request ${last.id}`}`,
    );
    this.#written = { id, guarded };
    this.#values.set(key, this.#written);
    this.#disk.put(`${valuePrefix}${key}`, this.#written);
    return { type: 'ok', value: guarded };
  }

  /** The holder of a token numbers its writes. */
  protected isOvertaken({ id, guarded }: Written, last: Written): boolean {
    return guarded.token === last.guarded.token && id < last.id;
  }

  /** Whether a write with `token` may overwrite one with the token `last`. */
  protected mayWrite(token: Token, last: Token): boolean {
    return token >= last;
  }

  // Messaging. A node delivers messages to itself directly.

  #toAll(question: Question): void {
    for (const node of this.nodes) this.#send(node, question);
  }

  #send(to: NodeId, message: QuorumLockMessage): void {
    if (to === this.env.self) this.onMessage(to, message);
    else this.env.send(to, message);
  }

  onMessage(from: NodeId, message: QuorumLockMessage): void {
    switch (message.type) {
      case 'vote':
        this.#onAnswer(from, message);
        break;
      case 'write':
      case 'read':
        this.#onAccess(from, message);
        break;
      case 'result':
        this.#onResult(message.id, message.response);
        break;
      default:
        this.#onQuestion(from, message);
    }
  }

  onSynced(ticket: SyncTicket): void {
    this.#disk.synced(ticket);
  }
}

/** Returns a factory for nodes of this class or of a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<QuorumLockMessage>, settings: QuorumLockSettings) => QuorumLock,
): CreateProtocol<QuorumLockMessage> {
  return (env, overrides = {}) => new Kind(env, settingsFrom(quorumLockDefaults, overrides, ['workMs']));
}
