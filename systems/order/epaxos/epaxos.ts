/**
 * Egalitarian Paxos (Moraru, Andersen, Kaminsky, There Is More Consensus in Egalitarian Parliaments, SOSP 2013): the
 * basic protocol of figure 2 and its recovery, figure 3. Every replica is the command leader for its own clients'
 * requests. The replicas agree on the dependencies of each command; commands that don't interfere are never ordered.
 *
 * Guarantees: all replicas execute interfering commands in the same order, which is linearizable since clients get
 * their responses after execution. It makes progress while a majority of the replicas are connected; a replica that
 * accepts commands over a bad network delays all commands that interfere with them. A command commits in one round trip
 * if all replicas but one, including the command leader, report the same dependencies (with three replicas, all).
 *
 * Assumptions: replicas crash and restart with their disks. The network loses, duplicates, delays and reorders
 * messages. Safety does not depend on clocks.
 *
 * The paper omits the following, or gets it wrong.
 * - An instance has two ballots: the one that a replica has promised, and the one in which it voted (Sutra, On the
 *   correctness of Egalitarian Paxos, 2019).
 * - Recovery trusts a command leader that reports no fast-path commit (figure 3, line 32). So the leader persists a
 *   command before it sends it, and a fast-path commit before it announces it; and a leader that has promised a later
 *   ballot no longer takes the fast path.
 * - A replica that receives a request again repeats its first response, which may have been counted.
 *
 * The paper's sequence numbers break dependency cycles so that a client can get its response at commit time. Here
 * responses wait for execution, so any fixed order within a cycle will do.
 */

import type { DiskImage, Env, Json, NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import { Hearing } from '../../parts/hearing.ts';
import { Order, orderDefaults, type OrderSettings } from '../../parts/order.ts';
import type { Sessions } from '../../parts/sessions.ts';
import { Execution } from './execution.ts';
import {
  compare,
  idOf,
  Instances,
  leaderOf,
  numberOf,
  type Ballot,
  type Deps,
  type Instance,
  type InstanceId,
} from './instances.ts';
import { InstanceLog } from './log.ts';
import type { Answer, Decision, EPaxosMessage, Heartbeat, Prepare, Proposal, Question } from './messages.ts';
import { RoundTrip } from './round-trip.ts';
import { byNode, formatVector } from '../../parts/explain.ts';

export interface EPaxosSettings extends OrderSettings {
  /** How often a replica sends heartbeats, retransmits unanswered requests, and asks one peer for missing commits. */
  readonly heartbeatMs: number;
  /**
   * The recovery timeout: an uncommitted instance is recovered after this long without activity. Longer on slow
   * networks.
   */
  readonly patienceMs: number;
  /** The number of log records that triggers a compaction. */
  readonly compactEvery: number;
}

/** A phase that this replica leads. */
interface Phase {
  readonly question: Question;
  readonly answers: Map<NodeId, Instance>;
  readonly begunAt: number;
  /** When to retransmit the request to replicas that have not responded, and the backoff after that. */
  againAt: number;
  waitMs: number;
}

/** The states in which the report draws commands (`idiom.ts`). */
type CommitPath = 'fast path' | 'slow path' | 'recovered';

/**
 * The most retransmissions in one heartbeat, and the most concurrent recoveries, so that a slow replica is not flooded.
 */
const maxInFlight = 8;
/** Timeouts grow after failed attempts and on slow networks, up to this factor. */
const maxBackoffFactor = 4;

export class EPaxos extends Order<EPaxosMessage, EPaxosSettings> {
  static readonly defaults: EPaxosSettings = {
    ...orderDefaults,
    heartbeatMs: 100,
    patienceMs: 500,
    compactEvery: 10_000,
  };

  readonly #instances = new Instances(this.nodes, (command) => this.touches(command));
  readonly #execution = new Execution(this.#instances, ({ id, command }) => {
    this.#waiting.delete(id);
    if (command === null) return;
    this.deliver(command, this.touches(command));
    this.env.probe('commit', this.delivered);
  });
  /** The executed instances that survive a crash. */
  #executed: Deps = {};
  readonly #phases = new Map<InstanceId, Phase>();
  /** Commands that this replica leads and that are not committed. */
  readonly #led = new Map<InstanceId, Command>();
  /** Instances that are committed but not executed, oldest first, with the time at which they began to wait. */
  readonly #waiting = new Map<InstanceId, number>();
  /** Commands that wait for some of these before they are proposed. */
  readonly #postponed: Command[] = [];
  readonly #hearing: Hearing;
  /**
   * Estimates of the age of the latest heartbeat that a peer has acknowledged, and of a phase's wait for a majority.
   */
  readonly #heartbeatTrip = new RoundTrip();
  readonly #phaseTrip = new RoundTrip();
  /** The highest known instance number of each replica. */
  readonly #highestKnown: Record<NodeId, number> = {};
  /** Instances that are known to exist but not committed here, with the time of their last activity. */
  readonly #open = new Map<InstanceId, number>();
  readonly #heartbeats = new Map<NodeId, { readonly at: number; readonly carriedOut: Deps }>();
  readonly #log = new InstanceLog(this.disk);

  constructor(env: Env<EPaxosMessage>, sessions: Sessions, settings: EPaxosSettings) {
    super(env, sessions, settings);
    this.#hearing = new Hearing(env, (nodes) => this.isQuorum(nodes));
  }

  start(found: DiskImage): void {
    const { snapshot, records } = this.#log.open(found);
    if (snapshot !== null) {
      const [forgotten, execution, state] = snapshot as readonly [Deps, Json, Json];
      this.#instances.forget(forgotten);
      this.#execution.restore(execution);
      this.restore(state);
      this.#noteInstances(this.#execution.upTo);
    }
    for (const instance of records) this.#know(instance);
    const committed = this.#instances.all().filter(({ status }) => status === 'committed');
    this.#execution.committed(committed.map(({ id }) => id));
    this.#beat();
  }

  // Phase 1: establish ordering constraints (figure 2).

  /**
   * An unfinished instance blocks all commands that interfere with it, so a replica without a quorum accepts no
   * commands.
   */
  protected override get leader(): NodeId | null {
    return this.#hearing.isHeardWithin(this.#aliveMs) ? this.env.self : null;
  }

  protected propose(command: Command): void {
    if (this.#isHeldUp(command)) {
      this.#postponed.push(command);
      return;
    }
    const id = idOf(this.env.self, (this.#highestKnown[this.env.self] ?? 0) + 1);
    this.#led.set(id, command);
    this.#preAccept(id, [0, this.env.self], command);
  }

  /**
   * Whether an interfering command is committed and has long been waiting to execute. A new command would become a
   * dependency of the uncommitted ones, and so on forever (livelock). The paper's remedy is to finish old commands
   * first.
   */
  #isHeldUp(command: Command): boolean {
    const names = this.touches(command);
    for (const [id, since] of this.#waiting) {
      if (this.env.monotonicNow() - since < this.settings.patienceMs / 2) return false;
      const { command: other } = this.#instances.get(id);
      if (other !== null && this.touches(other).some((name) => names.includes(name))) return true;
    }
    return false;
  }

  #preAccept(id: InstanceId, ballot: Ballot, command: Command): void {
    this.#ask({ type: 'pre-accept', id, ballot, command, deps: this.#instances.interfering(command) });
  }

  #ask(question: Question): void {
    const [begunAt, waitMs] = [
      this.env.monotonicNow(),
      this.#phaseTrip.within(this.settings.heartbeatMs, this.#waitMaxMs),
    ];
    this.#phases.set(question.id, { question, answers: new Map(), begunAt, againAt: begunAt + waitMs, waitMs });
    this.onMessage(this.env.self, question);
    const toPeers = (): void => {
      for (const peer of this.env.peers) this.env.send(peer, question);
    };
    // A replica must never forget a command that it led, or reuse a ballot.
    if (question.type === 'accept') toPeers();
    else this.disk.whenDurable(toPeers);
  }

  #onPreAccept(from: NodeId, proposal: Proposal): void {
    const { id, ballot, command, deps } = proposal;
    if (command === null || !this.#mayVote(from, proposal)) return;
    const known = this.#instances.get(id);
    if (compare(ballot, known.voted) > 0) {
      const all = this.#instances.union([deps, this.#instances.interfering(command)]);
      this.#record({ id, status: 'pre-accepted', command, deps: all, promised: ballot, voted: ballot });
    } else if (known.status !== 'pre-accepted') return;
    this.#respond(from, { type: 'pre-accept-ok', ballot, instance: this.#instances.get(id) });
  }

  /** Takes the fast path if a fast quorum reports the same dependencies. If none will, runs Accept with their union. */
  #endPreAccept({ question, answers }: Phase, isLate = false): void {
    const { id, ballot } = question;
    if (question.type !== 'pre-accept' || !answers.has(this.env.self) || !this.isQuorum(answers)) return;
    if (compare(this.#instances.get(id).promised, ballot) > 0) return;
    const others = [...answers].flatMap(([node, answer]) => (node === this.env.self ? [] : [answer.deps]));
    const [deps = {}] = others;
    const isSame = ballot[0] === 0 && others.every((other) => this.#instances.areEqual(other, deps));
    const silent = this.nodes.filter((node) => !answers.has(node) && this.#isAlive(node));
    if (isSame && this.isFastQuorum(answers.size)) {
      this.env.explain?.(id, `takes the fast path for ${id} with ${answers.size} of ${this.nodes.length} responses`);
      this.cover('fast-path');
      const decision = { id, command: question.command, deps };
      this.#record({ ...this.#instances.get(id), ...decision, status: 'committed' });
      this.#phases.delete(id);
      this.whenSafe(() => {
        this.#decide(decision, 'fast path');
      });
    } else if (isLate || !isSame || !this.isFastQuorum(answers.size + silent.length)) {
      this.cover('slow-path');
      const all = this.#instances.union([...answers.values()].map((answer) => answer.deps));
      this.#ask({ ...question, type: 'accept', deps: all });
    }
  }

  /**
   * Whether this many replicas, including the command leader, form a fast quorum. If any one of the others fails, a
   * majority must still show what they agreed on. With three replicas only one would remain, and recovery could not
   * tell which of two responses was counted.
   */
  protected isFastQuorum(count: number): boolean {
    return count >= Math.max(3, this.nodes.length - 1);
  }

  /** Calls `commit` once the fast-path commit is durable at this replica, the only one that knows of it. */
  protected whenSafe(commit: () => void): void {
    this.disk.whenDurable(commit);
  }

  // Phase 2: Paxos-Accept (figure 2).

  #onAccept(from: NodeId, proposal: Proposal): void {
    const { id, ballot, command, deps } = proposal;
    if (!this.#mayVote(from, proposal)) return;
    const known = this.#instances.get(id);
    if (known.status !== 'accepted' || compare(ballot, known.voted) > 0) {
      this.#record({ id, status: 'accepted', command, deps, promised: ballot, voted: ballot });
    }
    this.#respond(from, { type: 'accept-ok', ballot, instance: this.#instances.get(id) });
  }

  // Commit (figure 2).

  /** Commits a decision that this replica has made, and records its path for the report. */
  #decide(decision: Decision, state: CommitPath): void {
    const { id: name, command, deps: after } = decision;
    const touches = command === null ? [] : this.touches(command);
    this.env.probe('comes-after', { name, command, touches, after, state });
    this.#commit(decision);
  }

  #commit(decision: Decision): void {
    this.#onCommit(decision);
    for (const peer of this.env.peers) this.env.send(peer, { type: 'commit', decisions: [decision] });
  }

  #onCommit({ id, command, deps }: Decision): void {
    if (this.#instances.isForgotten(id)) return;
    const known = this.#instances.get(id);
    if (known.status !== 'committed') this.#record({ ...known, status: 'committed', command, deps });
    this.#phases.delete(id);
    this.#execution.committed([id]);
    if (!this.#execution.isExecuted(id) && !this.#waiting.has(id)) this.#waiting.set(id, this.env.monotonicNow());
    const led = this.#led.get(id);
    this.#led.delete(id);
    // Another replica recovered the instance and committed a no-op.
    if (led !== undefined && command === null && this.isAwaited(led)) this.propose(led);
  }

  // Recovery (figure 3).

  /** A replica without a quorum could not finish a recovery, and would only disrupt others. */
  protected mayRecover(): boolean {
    return this.leader !== null;
  }

  #recover(id: InstanceId): void {
    const [round] = this.#instances.get(id).promised;
    this.#ask({ type: 'prepare', id, ballot: [Math.max(0, round) + 1, this.env.self] });
  }

  #onPrepare(from: NodeId, { id, ballot }: Prepare): void {
    if (this.#replyIfCommitted(from, id)) return;
    const known = this.#instances.get(id);
    if (from !== known.promised[1] && this.#isUnderWay(known)) return;
    if (compare(ballot, known.promised) > 0) this.#record(this.promise(known, ballot));
    this.#respond(from, { type: 'prepare-ok', ballot, instance: this.#instances.get(id) });
  }

  /**
   * Whether the instance had recent activity in some ballot. A new ballot would only disrupt it and delay its
   * dependents.
   */
  #isUnderWay({ id, promised }: Instance): boolean {
    const activeAt = this.#open.get(id) ?? -Infinity;
    return promised[0] >= 0 && this.env.monotonicNow() - activeAt < this.settings.patienceMs / 2;
  }

  protected promise(known: Instance, ballot: Ballot): Instance {
    return { ...known, promised: ballot };
  }

  #endPrepare({ question: { id, ballot }, answers }: Phase): void {
    if (!this.isQuorum(answers)) return;
    const { command, deps } = this.recovered(id, answers);
    this.env.explain?.(
      id,
      `recovers ${id} from ${byNode(answers, (one) => `${one.status} in ballot ${one.voted[0]} after ${formatVector(one.deps)}`)}`,
    );
    if (deps === null && command !== null) this.#preAccept(id, ballot, command);
    else this.#ask({ type: 'accept', id, ballot, command, deps: deps ?? {} });
  }

  /**
   * Chooses what to accept, from the responses of a majority in which no replica has committed: whatever may have been
   * committed. If nothing can have been, the dependencies are null and phase 1 must collect them again.
   */
  protected recovered(
    id: InstanceId,
    answers: ReadonlyMap<NodeId, Instance>,
  ): { readonly command: Command | null; readonly deps: Deps | null } {
    const votes = [...answers].filter(([, { status }]) => status !== 'unknown');
    const latest = votes.map(([, { voted }]) => voted).reduce((a, b) => (compare(a, b) < 0 ? b : a), [0, leaderOf(id)]);
    const counted = new Map(votes.filter(([, { voted }]) => compare(voted, latest) === 0));
    const accepted = [...counted.values()].find(({ status }) => status === 'accepted');
    if (accepted !== undefined) {
      this.cover('recovered-accepted');
      return accepted;
    }
    // The command leader has not committed it, or its response would say so.
    if (latest[0] === 0 && !counted.has(leaderOf(id))) {
      for (const { command, deps } of counted.values()) {
        const isSame = (node: NodeId): boolean => this.#instances.areEqual(counted.get(node)?.deps ?? {}, deps);
        const has = (node: NodeId): boolean => node === leaderOf(id) || (counted.has(node) && isSame(node));
        if (this.isQuorum({ has })) {
          this.cover('recovered-fast-path');
          return { command, deps };
        }
      }
    }
    const [some] = counted.values();
    this.cover(some === undefined ? 'recovered-nothing' : 'recovered-command');
    return { command: some?.command ?? null, deps: null };
  }

  // What all phases share.

  onMessage(from: NodeId, message: EPaxosMessage): void {
    switch (message.type) {
      case 'pre-accept':
        this.#onPreAccept(from, message);
        return;
      case 'accept':
        this.#onAccept(from, message);
        return;
      case 'prepare':
        this.#onPrepare(from, message);
        return;
      case 'commit':
        for (const decision of message.decisions) {
          // A replica that recovers an instance broadcasts the outcome (figure 3).
          if ((this.#phases.get(decision.id)?.question.ballot[0] ?? 0) > 0) this.#commit(decision);
          else this.#onCommit(decision);
        }
        return;
      case 'heartbeat':
        this.#onHeartbeat(from, message);
        return;
      default:
        this.#onAnswer(from, message);
    }
  }

  #mayVote(from: NodeId, { id, ballot }: Question): boolean {
    return !this.#replyIfCommitted(from, id) && compare(ballot, this.#instances.get(id).promised) >= 0;
  }

  /**
   * Whether the instance is committed. If so, sends the decision to `to`, unless all replicas have already executed it.
   */
  #replyIfCommitted(to: NodeId, id: InstanceId): boolean {
    if (this.#instances.isForgotten(id)) return true;
    const { status, command, deps } = this.#instances.get(id);
    if (status === 'committed') this.#respond(to, { type: 'commit', decisions: [{ id, command, deps }] });
    return status === 'committed';
  }

  #respond(to: NodeId, answer: EPaxosMessage): void {
    this.whenKept(() => {
      if (to === this.env.self) this.onMessage(to, answer);
      else this.env.send(to, answer);
    });
  }

  /** A replica votes only after the vote is durable. */
  protected whenKept(answer: () => void): void {
    this.disk.whenDurable(answer);
  }

  #onAnswer(from: NodeId, { type, ballot, instance }: Answer): void {
    const phase = this.#phases.get(instance.id);
    if (phase === undefined || type !== `${phase.question.type}-ok`) return;
    if (compare(ballot, phase.question.ballot) !== 0) return;
    const known = this.#instances.get(instance.id);
    if (compare(instance.promised, ballot) > 0) {
      // Rejected. The next attempt needs a higher ballot.
      if (compare(instance.promised, known.promised) > 0) this.#record(this.promise(known, instance.promised));
      return;
    }
    const wasQuorum = this.isQuorum(phase.answers);
    phase.answers.set(from, instance);
    if (!wasQuorum && this.isQuorum(phase.answers)) this.#phaseTrip.took(this.env.monotonicNow() - phase.begunAt);
    if (type === 'pre-accept-ok') this.#endPreAccept(phase);
    else if (type === 'prepare-ok') this.#endPrepare(phase);
    else if (phase.question.type === 'accept' && this.isQuorum(phase.answers)) {
      const { id, command, deps } = phase.question;
      this.#decide({ id, command, deps }, ballot[0] === 0 ? 'slow path' : 'recovered');
    }
  }

  // Records.

  #record(instance: Instance): void {
    this.#know(instance);
    this.#log.append(instance);
  }

  #know(instance: Instance): void {
    const { id, status, deps } = instance;
    this.#instances.set(instance);
    this.#noteInstances({ [leaderOf(id)]: numberOf(id) });
    this.#noteInstances(deps);
    if (status === 'committed') this.#open.delete(id);
    else this.#open.set(id, this.env.monotonicNow());
  }

  #noteInstances(numbers: Deps): void {
    for (const [node, number] of Object.entries(numbers)) {
      for (let next = (this.#highestKnown[node] ?? 0) + 1; next <= number; next++) {
        this.#highestKnown[node] = next;
        if (!this.#execution.isExecuted(idOf(node, next))) this.#open.set(idOf(node, next), this.env.monotonicNow());
      }
    }
  }

  // At every heartbeat.

  onTimer(): void {
    this.#beat();
    for (const command of this.#postponed.splice(0)) if (this.isAwaited(command)) this.propose(command);
    this.#repeat();
    this.#recoverSilent();
    this.#forget();
  }

  #beat(): void {
    const { peers } = this.env;
    const polled = peers[Math.floor(this.env.random() * peers.length)];
    const upTo = { ...this.#execution.upTo };
    this.disk.whenDurable(() => {
      this.#executed = upTo;
    });
    const [at, carriedOut] = [this.env.monotonicNow(), this.#executed];
    for (const peer of peers) {
      const heard = this.#heartbeats.get(peer)?.at ?? null;
      this.env.send(peer, { type: 'heartbeat', at, heard, carriedOut, isAsking: peer === polled });
    }
    this.env.setTimer('heartbeat', this.settings.heartbeatMs);
  }

  #onHeartbeat(from: NodeId, { at, heard, carriedOut, isAsking }: Heartbeat): void {
    this.#heartbeats.set(from, { at, carriedOut });
    // A timestamp in the future comes from before a restart.
    const now = this.env.monotonicNow();
    if (heard !== null && heard <= now) {
      this.#hearing.answered(from, heard);
      // Allow for the wait until the next heartbeat, and for one lost heartbeat.
      this.#heartbeatTrip.took(now - heard + 2 * this.settings.heartbeatMs);
    }
    if (!isAsking) return;
    const decisions = this.#execution.committedAfter(carriedOut);
    if (decisions.length > 0) this.env.send(from, { type: 'commit', decisions });
  }

  get #aliveMs(): number {
    const { heartbeatMs } = this.settings;
    return this.#heartbeatTrip.within(5 * heartbeatMs, maxBackoffFactor * 5 * heartbeatMs);
  }

  /** The upper bound of the retransmission backoff. */
  get #waitMaxMs(): number {
    return maxBackoffFactor * this.settings.patienceMs;
  }

  #isAlive(node: NodeId): boolean {
    return node === this.env.self || this.#hearing.isHeardBy(node, this.#aliveMs);
  }

  #repeat(): void {
    const now = this.env.monotonicNow();
    let left = maxInFlight;
    for (const [id, phase] of this.#phases) {
      if (left === 0) return;
      if (compare(this.#instances.get(id).promised, phase.question.ballot) > 0) {
        this.#phases.delete(id);
        continue;
      }
      // Nothing may be sent that is not on this replica's disk yet.
      if (now < phase.againAt || !phase.answers.has(this.env.self)) continue;
      left--;
      phase.waitMs = Math.min(2 * phase.waitMs, this.#waitMaxMs);
      phase.againAt = now + phase.waitMs;
      this.#endPreAccept(phase, true);
      if (this.#phases.get(id) !== phase) continue;
      for (const peer of this.env.peers) if (!phase.answers.has(peer)) this.env.send(peer, phase.question);
    }
  }

  /** Recovers instances that have been inactive for too long. Replicas take turns, since two at once would duel. */
  #recoverSilent(): void {
    if (!this.mayRecover()) return;
    const now = this.env.monotonicNow();
    const timeoutMs = this.#phaseTrip.within(this.settings.patienceMs, maxBackoffFactor * this.settings.patienceMs);
    let left = maxInFlight;
    for (const [id, { question }] of this.#phases) if (question.ballot[0] > 0 && this.#open.has(id)) left--;
    for (const [id, activeAt] of this.#open) {
      if (left <= 0) return;
      if (this.#phases.has(id)) continue;
      const round = Math.min(this.#instances.get(id).promised[0], maxBackoffFactor);
      if (now - activeAt < timeoutMs * (Math.max(1, round) + this.#turn(leaderOf(id)) / 2)) continue;
      left--;
      this.#recover(id);
    }
  }

  /** The number of live replicas that recover instances of `leader` before this one does. `leader` itself is first. */
  #turn(leader: NodeId): number {
    const first = this.nodes.indexOf(leader);
    const inTurn = [...this.nodes.slice(first), ...this.nodes.slice(0, first)];
    return inTurn.slice(0, inTurn.indexOf(this.env.self)).filter((node) => this.#isAlive(node)).length;
  }

  /**
   * Drops instances that all replicas have executed, and periodically compacts the log into a snapshot and the rest.
   */
  #forget(): void {
    const all = [this.#executed, ...this.env.peers.map((peer) => this.#heartbeats.get(peer)?.carriedOut ?? {})];
    const byAll = this.nodes.map((node) => [node, Math.min(...all.map((numbers) => numbers[node] ?? 0))] as const);
    this.#instances.forget(Object.fromEntries(byAll));
    if (this.#log.length < this.settings.compactEvery + 2 * this.#instances.size) return;
    this.cover('compacted');
    this.#log.rewrite([this.#instances.forgotten, this.#execution.save(), this.save()], this.#instances.all());
  }
}
