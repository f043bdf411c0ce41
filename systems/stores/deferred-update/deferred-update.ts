/**
 * Deferred update replication: one replica executes a transaction alone, on a snapshot, and only its commit is ordered.
 * All replicas receive its reads and writes in the same order, and each certifies it independently.
 *
 * Guarantees: strict serializability, or the weaker level chosen by the setting `isolation`. Read-only transactions
 * never abort because of other transactions' writes. It makes progress while a majority of the replicas are connected.
 *
 * Assumptions: those of the underlying protocol, Egalitarian Paxos. Replicas crash and restart with their disks, and
 * the network loses, duplicates, delays and reorders messages. Safety does not depend on clocks.
 *
 * Follows Pedone, Guerraoui and Schiper, "The Database State Machine Approach" (2003): execution at one replica, atomic
 * broadcast, certification (section 4). Certification compares a version number for each list, instead of comparing
 * read sets with the write sets of earlier transactions. Snapshot isolation is that of Elnikety, Pedone and Zwaenepoel,
 * "Database Replication Using Generalized Snapshot Isolation" (2005): a snapshot may be older than the transaction. The
 * paper's queries may be stale too; here, at the level `strict-serializable`, they first order a `begin` command, and
 * so see everything that was acknowledged before.
 *
 * Clients send a transaction in one request. The replica pauses between its steps, as it would for an interactive
 * client.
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
import { EPaxos, type EPaxosSettings } from '../../order/epaxos/epaxos.ts';
import type { EPaxosMessage } from '../../order/epaxos/messages.ts';
import { Sessions } from '../../parts/sessions.ts';
import { SettingError, settingsFrom } from '../../parts/settings.ts';
import { describeVersion, problemIn, Versions, type Commit, type List, type Step, type Version } from './versions.ts';

/** The rules of an isolation level. */
export interface Rules {
  /** Read-only transactions first order a `begin` command, so their snapshot includes all acknowledged transactions. */
  readonly isRecent: boolean;
  /** All reads come from one snapshot. */
  readonly hasSnapshot: boolean;
  /** At commit, nothing that was read may have changed. If false, only the written lists are checked. */
  readonly certifiesReads: boolean;
}

const levels: ReadonlyMap<string, Rules> = new Map([
  ['strict-serializable', { isRecent: true, hasSnapshot: true, certifiesReads: true }],
  ['serializable', { isRecent: false, hasSnapshot: true, certifiesReads: true }],
  ['snapshot-isolation', { isRecent: false, hasSnapshot: true, certifiesReads: false }],
  ['read-committed', { isRecent: false, hasSnapshot: false, certifiesReads: false }],
]);

export interface DeferredUpdateSettings extends EPaxosSettings {
  /** `strict-serializable`, `serializable`, `snapshot-isolation` or `read-committed`. */
  readonly isolation: string;
  /** The longest pause between two steps of a transaction. */
  readonly stepMs: number;
  /** Versions that were replaced this many commits ago are dropped, and transactions that need them fail. */
  readonly commitsKept: number;
}

const defaults: DeferredUpdateSettings = {
  ...EPaxos.defaults,
  isolation: 'strict-serializable',
  stepMs: 5,
  commitsKept: 1000,
};

/** A running transaction. */
export interface Transaction {
  readonly request: Request;
  /** Null while it waits for its `begin` command to be ordered. */
  snapshot: number | null;
  /** The steps executed so far. */
  readonly steps: Step[];
  /** The versions that it works on. */
  readonly versions: Map<string, Version>;
  /** The lists with its uncommitted writes. */
  readonly written: Map<string, List>;
}

/** Beyond this many, the oldest transaction is dropped: its client timed out long ago. */
const maxRunning = 1000;
const timerPrefix = 'transaction ';

const stepsOf = ({ value }: Request): readonly Step[] => value as unknown as readonly Step[];

export class DeferredUpdate implements Protocol<EPaxosMessage> {
  protected readonly versions: Versions;
  protected readonly running = new Map<RequestId, Transaction>();
  readonly #rules: Rules;
  readonly #env: Env<EPaxosMessage>;
  readonly #stepMs: number;
  readonly #order: EPaxos;

  constructor(env: Env<EPaxosMessage>, versions: Versions, settings: DeferredUpdateSettings) {
    const rules = levels.get(settings.isolation);
    if (rules === undefined) {
      throw new SettingError(`no isolation "${settings.isolation}" (known: ${[...levels.keys()].join(', ')})`);
    }
    this.#rules = rules;
    this.versions = versions;
    versions.explain = env.explain;
    this.#env = env;
    this.#stepMs = settings.stepMs;
    const reply = (id: RequestId, response: Response): void => {
      this.#onResponse(id, response);
    };
    this.#order = new EPaxos({ ...env, reply }, new Sessions(versions, settings), settings);
  }

  protected get rules(): Rules {
    return this.#rules;
  }

  // Execution, at the replica that the client contacted.

  onRequest(id: RequestId, request: Request): void {
    const problem = problemIn(request);
    if (request.f === 'open-session') this.#order.onRequest(id, request);
    else if (problem === null) this.#begin(id, request);
    else this.#env.reply(id, { type: 'fail', error: problem });
  }

  #begin(id: RequestId, request: Request): void {
    const transaction = { request, snapshot: null, steps: [], versions: new Map(), written: new Map() };
    this.running.set(id, transaction);
    const [oldest = id] = this.running.keys();
    if (this.running.size > maxRunning) this.running.delete(oldest);
    const onlyReads = stepsOf(request).every(([f]) => f === 'r');
    if (onlyReads && this.rules.isRecent) this.#order.onRequest(id, { f: 'begin' });
    else this.#start(id, transaction);
  }

  #start(id: RequestId, transaction: Transaction): void {
    transaction.snapshot = this.versions.snapshot;
    this.#next(id, transaction);
  }

  onTimer(name: string): void {
    if (!name.startsWith(timerPrefix)) {
      this.#order.onTimer();
      return;
    }
    const id = Number(name.slice(timerPrefix.length));
    const transaction = this.running.get(id);
    if (transaction !== undefined) this.#next(id, transaction);
  }

  #next(id: RequestId, transaction: Transaction): void {
    const { request, snapshot, steps } = transaction;
    const step = stepsOf(request)[steps.length];
    if (step === undefined) this.#end(id, transaction);
    else if (!this.versions.isKept(snapshot ?? 0)) this.#respond(id, { type: 'fail', error: 'snapshot too old' });
    else {
      steps.push(this.#execute(transaction, step));
      this.#env.setTimer(`${timerPrefix}${id}`, this.#env.random() * this.#stepMs);
    }
  }

  #execute(transaction: Transaction, step: Step): Step {
    const { versions, written } = transaction;
    const [f, key, element] = step;
    const version = versions.get(key) ?? this.versionFor(transaction, key);
    versions.set(key, version);
    if (f === 'r') return [f, key, this.changed(transaction, key) ?? version.list];
    written.set(key, [...(written.get(key) ?? version.list), element]);
    return step;
  }

  protected versionFor({ snapshot }: Transaction, key: string): Version {
    return this.rules.hasSnapshot ? this.versions.at(snapshot ?? 0, key) : this.versions.latest(key);
  }

  /** The list with the transaction's own writes. Other transactions' writes are visible only once committed. */
  protected changed({ written }: Transaction, key: string): List | undefined {
    return written.get(key);
  }

  // Termination, at all replicas.

  #end(id: RequestId, transaction: Transaction): void {
    const { request, steps, versions, written } = transaction;
    for (const [key, version] of this.#env.explain === undefined ? [] : versions) {
      this.#env.explain?.(
        key,
        `has run a transaction of session ${request.session} at snapshot ${transaction.snapshot}`,
      );
      this.#env.explain?.(
        key,
        `used ${describeVersion(version)} of ${key} (visible from snapshot ${version.since}; its latest is version ${this.versions.latest(key).number})`,
      );
    }
    if (written.size === 0) {
      this.#respond(id, { type: 'ok', value: steps });
      return;
    }
    const certified = [...versions].filter(([key]) => this.isCertified(transaction, key));
    const current = Object.fromEntries(certified.map(([key, { number }]) => [key, number]));
    const commit: Commit = { replica: this.#env.self, steps, current };
    this.#order.onRequest(id, { ...request, f: 'commit', value: commit });
  }

  /** Whether the transaction may commit only if this list is unchanged since it was read. */
  protected isCertified({ written }: Transaction, key: string): boolean {
    return this.rules.certifiesReads || written.has(key);
  }

  /** Handles the ordering protocol's response to a `begin` or a `commit`. */
  #onResponse(id: RequestId, response: Response): void {
    const transaction = this.running.get(id);
    if (transaction?.snapshot === null && response.type === 'ok') this.#start(id, transaction);
    else this.#respond(id, response);
  }

  #respond(id: RequestId, response: Response): void {
    this.running.delete(id);
    this.#env.reply(id, response);
  }

  // Handlers delegated to the ordering protocol.

  start(recovered: DiskImage): void {
    this.#order.start(recovered);
  }

  onMessage(from: NodeId, message: EPaxosMessage): void {
    this.#order.onMessage(from, message);
  }

  onSynced(ticket: SyncTicket): void {
    this.#order.onSynced(ticket);
  }

  inspect(): object {
    return this.#order.inspect();
  }
}

/** Returns a factory for the paper's replicas or for a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<EPaxosMessage>, versions: Versions, settings: DeferredUpdateSettings) => DeferredUpdate,
  VersionsKind: new (self: NodeId, commitsKept: number) => Versions = Versions,
): CreateProtocol<EPaxosMessage> {
  return (env, overrides = {}) => {
    const settings = settingsFrom(defaults, overrides);
    return new Kind(env, new VersionsKind(env.self, settings.commitsKept), settings);
  };
}
