/**
 * State machine replication: the layer between clients and a protocol that orders commands.
 *
 *     client ──request──▶ Clients ──propose──▶ Order ──deliver──▶ Sessions ──apply──▶ Machine
 *            ◀─response── (pending          (the protocol)      (exactly once)     (the replicated state)
 *                         requests)◀──────────response, now or on a later command────────┘
 *
 * A protocol extends `Order`. It puts proposed commands into the same order on all replicas (total order broadcast;
 * Défago, Schiper, Urbán 2004), or at least those commands that don't commute (generic broadcast; Pedone and Schiper
 * 1999). The rules of its paper are protected methods, so that a mutant can override one. The protocol has no access to
 * clients, sessions or the machine, nor they to it.
 *
 * Rules for protocols:
 * - Only the protocol makes safety decisions: votes, quorums, what is committed. Shared parts decide only when to try.
 * - Every proposed command is either delivered or followed by `doubt`. Until then a client's retry is not proposed
 *   again.
 */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  Json,
  NodeId,
  Protocol,
  Request,
  RequestId,
  Response,
  SyncTicket,
} from '../../src/definitions/protocol.ts';
import type { Command, CommandId, Machine } from '../machines/machine.ts';
import { Clients } from './clients.ts';
import { Coverage } from './coverage.ts';
import { Durable } from './durable.ts';
import { isMajority, type SomeNodes } from './quorum.ts';
import { Deliveries, type ReplicaState } from './same-order.ts';
import { sessionDefaults, Sessions, type SessionSettings } from './sessions.ts';
import { settingsFrom } from './settings.ts';
import { lookBefore, type ThingsObserver } from './things.ts';

export interface OrderSettings extends SessionSettings {
  /** The maximum number of pending requests at a replica; more are rejected as `overloaded`. */
  readonly maxWaiting: number;
}

/** Every protocol adds its own settings to these. */
export const orderDefaults: OrderSettings = { ...sessionDefaults, maxWaiting: 1000 };

const inOneSequence: readonly string[] = [''];

export abstract class Order<Message, Settings extends OrderSettings = OrderSettings> implements Protocol<Message> {
  protected readonly env: Env<Message>;
  protected readonly settings: Settings;
  protected readonly disk: Durable;
  /** All replicas, in name order. */
  protected readonly nodes: readonly NodeId[];
  readonly #clients: Clients;
  readonly #sessions: Sessions;
  readonly #deliveries = new Deliveries();
  /** Local queries that cannot be answered yet. */
  readonly #local = new Set<Command>();
  readonly #coverage: Coverage;
  readonly #observer: ThingsObserver = { onThings: null };
  readonly #state: ReplicaState;

  constructor(env: Env<Message>, sessions: Sessions, settings: Settings) {
    this.env = env;
    this.#coverage = new Coverage(env);
    this.settings = settings;
    this.disk = new Durable(env.disk);
    this.nodes = [env.self, ...env.peers].sort();
    this.#clients = new Clients(env);
    this.#sessions = sessions;
    this.#state = {
      deliveries: this.#deliveries,
      machine: sessions.machine,
      saved: () => sessions.save(),
      isOpen: (session) => sessions.isOpen(session),
      known: (id) => sessions.known(id),
      observer: this.#observer,
    };
    sessions.connect(this.#clients.answer, (probe) => {
      this.cover(probe);
    });
  }

  // Methods that a protocol implements.

  abstract start(recovered: DiskImage): void;
  abstract onMessage(from: NodeId, message: Message): void;
  abstract onTimer(name: string): void;

  /** Submits the command for ordering; `deliver` or `doubt` must follow. Called only while `leader` is this node. */
  protected abstract propose(command: Command): void;

  /**
   * The node that accepts requests; null while none is known. By default every node does, as in a leaderless protocol.
   */
  protected get leader(): NodeId | null {
    return this.env.self;
  }

  /**
   * Calls `callback` once this replica has applied everything that any replica had acknowledged before this call, so
   * that a query need not be ordered. If absent, queries are ordered like commands.
   */
  protected whenCurrent?(callback: () => void): void;

  /** Validates a request, independently of state: returns the error, or null. */
  protected problem(request: Request): string | null {
    return this.#sessions.problem(request);
  }

  // Methods that a protocol calls.

  /**
   * Applies the next ordered command; null is a no-op. In a partial order, `names` are the sequences that it belongs
   * to.
   */
  protected deliver(command: Command | null, names: readonly string[] = inOneSequence): void {
    this.#deliveries.add(command, names);
    if (command === null) return;
    const { onThings } = this.#observer;
    const changes = onThings === null ? null : lookBefore(command, this.#state);
    this.#sessions.apply(command, this.env.monotonicNow());
    for (const changed of changes?.() ?? []) onThings?.(changed);
    if (this.#local.size > 0) this.#answerLocal();
  }

  /** Commands delivered so far, no-ops included: in a total order, the position of the last one. */
  protected get delivered(): number {
    return this.#deliveries.count;
  }

  /** Tells pending clients to retry: commands proposed here but not yet delivered may be delivered later, or never. */
  protected doubt(why: string): void {
    this.#clients.dismiss(this.inDoubt(why), this.leader === this.env.self ? null : this.leader);
  }

  protected inDoubt(why: string): Response {
    return { type: 'info', error: why };
  }

  /**
   * A snapshot of the delivered state. In a total order it is equal on all replicas that have delivered as many
   * commands.
   */
  protected save(): Json {
    return [this.#deliveries.save(), this.#sessions.save()];
  }

  protected restore(saved: Json): void {
    const [deliveries = null, sessions = null] = saved as readonly Json[];
    this.#deliveries.restore(deliveries);
    this.#sessions.restore(sessions, this.env.monotonicNow());
    this.env.explain?.(
      'snapshot',
      `restores the state after ${this.delivered} commands from a snapshot${this.#describeState()}`,
    );
    this.#clients.answerKnown((id) => this.#sessions.known(id));
    this.#answerLocal();
  }

  #describeState(): string {
    const { machine } = this.#sessions;
    const keys = machine.describe === undefined ? [] : [...(machine.things?.().keys() ?? [])];
    return keys
      .slice(0, 2)
      .map((key) => ` (${key === '' ? '' : `${key}: `}${machine.describe?.(key)})`)
      .join('');
  }

  /** Whether the request changes no state. */
  protected isQuery(request: Request): boolean {
    return this.#sessions.isQuery(request);
  }

  /** Evaluates a query on the current state; null if the query has to wait. */
  protected query(request: Request): Response | null {
    return this.#sessions.machine.apply({ ...request, session: 0, sequence: 0 }, () => undefined);
  }

  /** Names of what a command touches. Two commands without a common name commute. */
  protected touches(command: Command): readonly string[] {
    return this.#sessions.touches(command);
  }

  /** Whether the command was applied, even if it is still blocked and has no response yet. */
  protected isApplied(id: CommandId): boolean {
    return this.#sessions.known(id) !== undefined;
  }

  /** Whether a client of this replica waits for the command. */
  protected isAwaited(command: Command): boolean {
    return this.#clients.isWaiting(command);
  }

  /** A number that no replica has used before, even before a crash. */
  protected fresh(): number {
    return this.#clients.fresh();
  }

  /** Whether `nodes` are a quorum. Only this method knows which nodes vote. */
  protected isQuorum(nodes: SomeNodes): boolean {
    return isMajority(this.nodes, nodes);
  }

  /** The highest number that a quorum has reached; `known` if that is not higher. */
  protected reachedByQuorum(reached: (node: NodeId) => number, known = 0): number {
    let highest = known;
    for (const node of this.nodes) {
      const number = reached(node);
      if (number > highest && this.isQuorum({ has: (other) => reached(other) >= number })) highest = number;
    }
    return highest;
  }

  /** A coverage point that is hit often: probed only once after each start. */
  protected cover(name: string, detail?: Json): void {
    this.#coverage.pass(name, detail);
  }

  // The `Protocol` handlers.

  /** Whether this replica accepts requests: the leader, or any replica of a leaderless protocol. */
  get takesRequests(): boolean {
    return this.leader === this.env.self;
  }

  onRequest(id: RequestId, request: Request): void {
    const { leader } = this;
    const isLocal = this.#sessions.isLocal(request);
    if (leader !== this.env.self && !isLocal) {
      this.env.reply(id, { type: 'redirect', leader });
      return;
    }
    const now = this.env.monotonicNow();
    const isFull = this.#clients.count >= this.settings.maxWaiting && !this.#clients.forgetOldest(now);
    const problem = isFull ? 'overloaded' : this.problem(request);
    if (problem !== null) {
      this.env.reply(id, { type: 'fail', error: problem });
      return;
    }
    const command = this.#clients.identified(request);
    if (isLocal) {
      this.#clients.wait(id, command, 'local', now);
      if (!this.#sessions.query(command)) this.#local.add(command);
      // Drop queries whose clients have given up, so that they don't pile up while nothing changes.
      for (const oldest of this.#local) {
        if (this.#clients.isWaiting(oldest)) break;
        this.#local.delete(oldest);
      }
      return;
    }
    const known = this.#sessions.known(command);
    if (known !== undefined && known !== null) {
      this.env.explain?.(
        request.key ?? 'retry',
        `takes the ${request.f} of session ${command.session} for a retry, and repeats its stored response`,
      );
      this.env.reply(id, known);
      return;
    }
    const isQuery = this.#sessions.isQuery(request);
    // A retry of an applied but blocked command is proposed again, because it keeps the session alive.
    const isProposed = known === undefined && this.#clients.isWaiting(command);
    this.#clients.wait(id, command, isQuery ? 'query' : 'command', now);
    if (isProposed) return;
    if (isQuery && this.whenCurrent !== undefined) {
      this.whenCurrent(() => {
        this.#sessions.query(command);
      });
    } else this.propose(command);
    // Expiry is checked on requests: a client that waits for an expired holder keeps retrying.
    this.endOverdue(command.session);
  }

  /** Expires all sessions and leases that have timed out. The session `active` has just sent a request. */
  protected endOverdue(active: number | null): void {
    const now = this.env.monotonicNow();
    for (const end of [...this.#sessions.expired(now, active), ...this.#sessions.lapsed(now)]) {
      this.env.explain?.(end.key ?? 'sessions', this.#describeEnding(end));
      this.end(end);
    }
  }

  #describeEnding({ key, value }: Request): string {
    const lease = this.#sessions.machine.leases?.().find((one) => one.key === key && one.number === value);
    if (lease === undefined) return 'also proposes, by itself, to close an idle session';
    return `finds that the ${lease.forMs} ms of lease ${lease.number} of ${lease.key} have run out, and proposes its expiry`;
  }

  /** Whether the machine has sessions or leases that can time out. */
  protected get isTimed(): boolean {
    const { endSession, leases } = this.#sessions.machine;
    return endSession !== undefined || leases !== undefined;
  }

  /** Proposes the expiry of a session or lease that has timed out on this replica's clock. */
  protected end(ending: Request): void {
    this.propose(this.#clients.identified(ending));
  }

  /** Responds to the local queries that the current state can answer. */
  #answerLocal(): void {
    for (const query of this.#local) {
      if (!this.#clients.isWaiting(query) || this.#sessions.query(query)) this.#local.delete(query);
    }
  }

  onSynced(ticket: SyncTicket): void {
    this.disk.synced(ticket);
  }

  inspect(): ReplicaState {
    return this.#state;
  }
}

/** A protocol with its default settings. */
interface OrderClass<Message, Settings extends OrderSettings> {
  new (env: Env<Message>, sessions: Sessions, settings: Settings): Order<Message, Settings>;
  readonly defaults: Settings;
  /** Settings that may be 0. */
  readonly mayBeZero?: readonly (keyof Settings)[];
}

/** Returns a factory for replicas of `MachineClass`, ordered by `Protocol`. Invalid settings throw a RangeError. */
export function replicated<Message, Settings extends OrderSettings>(
  Protocol: OrderClass<Message, Settings>,
  MachineClass: new () => Machine,
  SessionsClass: new (machine: Machine, settings: SessionSettings) => Sessions = Sessions,
): (...how: Parameters<CreateProtocol<Message>>) => Order<Message, Settings> {
  return (env, overrides = {}) => {
    const settings = settingsFrom(Protocol.defaults, overrides, Protocol.mayBeZero);
    return new Protocol(env, new SessionsClass(new MachineClass(), settings), settings);
  };
}
