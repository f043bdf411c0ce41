/**
 * Fast Byzantine Paxos (FaB): 3f + 2t + 1 nodes choose one value for each key. It takes two steps while the leader is
 * correct and at most t nodes fail, and three steps otherwise. Six nodes are the 5f + 1 of the basic protocol.
 *
 * Guarantees, with at most f Byzantine nodes and under any network faults: correct nodes learn the same value, and a
 * client proposed it. They learn one once n - f of them communicate in time.
 *
 * Assumptions: signatures cannot be forged. Clients sign their requests, send them to all nodes, and accept f + 1
 * matching responses. Nodes restart with what they synced.
 *
 * Follows the parameterized protocol of Martin and Alvisi, "Fast Byzantine Consensus" (2006). Its progress certificates
 * can vouch for no value at all (Abraham et al., "Revisiting Fast Practical Byzantine Fault Tolerance", 2017), so here
 * the evidence of the later view prevails: see `vouchedFor`. Every node is proposer, acceptor and learner.
 */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  NodeId,
  Protocol,
  Request,
  RequestId,
  SyncTicket,
} from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import { hashOf } from '../../parts/comparing.ts';
import { Durable } from '../../parts/durable.ts';
import { byNode } from '../../parts/explain.ts';
import { Journal, type JournalState } from '../../parts/journal.ts';
import { isTrustlessQuorum, traitorsAmong } from '../../parts/quorum.ts';
import { settingsFrom } from '../../parts/settings.ts';
import { isSigned, isSignedByClient, signed, signersOf } from '../../parts/signed.ts';
import type { Accepted, Acceptor, FabMessage, KeyMessage, Proof, Proposal, Report, Vote } from './messages.ts';

export interface FabSettings {
  /** How long a node waits for a decision in view 0. The timeout doubles with each view. */
  readonly timeoutMs: number;
  /** How often a node retransmits its messages for undecided keys. */
  readonly repeatMs: number;
}

const defaults: FabSettings = { timeoutMs: 200, repeatMs: 100 };
const maxDoublings = 4;
/** After a long partition there may be many undecided keys, which then take turns. */
const maxRetransmittedKeys = 10;

/** An undecided key. */
interface Instance {
  readonly key: string;
  acceptor: Acceptor;
  /** The value that this node proposes if it is free to choose. */
  request: Command | null;
  /** The proposal that it has accepted in its view. */
  proposal: Proposal | null;
  /** The latest message of each type from each acceptor. */
  readonly votes: Readonly<Record<Vote['type'], Map<NodeId, Vote>>>;
  readonly reports: Map<NodeId, Report>;
  /** The last view whose timer was started. */
  timedView: number;
  readonly waiting: RequestId[];
}

export type FabEntry =
  | ({ readonly type: 'accepted' | 'learned'; readonly key: string } & Accepted)
  | { readonly type: 'stuck'; readonly key: string; readonly view: number; readonly certificate: readonly Report[] };

export type FabState = JournalState<FabEntry>;

/** The values that a progress certificate allows. */
export type Vouched = 'any' | readonly Command[];

export class Fab implements Protocol<FabMessage> {
  protected readonly env: Env<FabMessage>;
  protected readonly nodes: readonly NodeId[];
  protected readonly f: number;
  protected readonly t: number;
  readonly #settings: FabSettings;
  readonly #disk: Durable;
  readonly #open = new Map<string, Instance>();
  readonly #decisions = new Map<string, Proof>();
  readonly #state: FabState = { journal: new Journal() };

  constructor(env: Env<FabMessage>, settings: FabSettings) {
    this.env = env;
    this.nodes = [env.self, ...env.peers].sort();
    this.f = traitorsAmong(this.nodes);
    this.t = Math.min(this.f, Math.floor((this.nodes.length - 1 - 3 * this.f) / 2));
    this.#settings = settings;
    this.#disk = new Durable(env.disk);
  }

  start({ values }: DiskImage): void {
    for (const [key, value] of values) {
      const record = value as Acceptor | Proof;
      if ('votes' in record) this.#decisions.set(key, record);
      else Object.assign(this.#instanceOf(key), { acceptor: record, request: record.accepted?.m ?? null });
    }
    this.env.setTimer('repeat', this.#settings.repeatMs);
  }

  onRequest(id: RequestId, request: Request): void {
    const { key = '' } = request;
    const decision = this.#decisions.get(key);
    if (!this.isValue(request as Command, key)) {
      this.env.reply(id, { type: 'fail', error: 'a request must be a propose that its client has signed' });
    } else if (decision === undefined) {
      const instance = this.#instanceOf(key);
      instance.waiting.push(id);
      instance.request ??= request as Command;
      this.#advance(instance);
    } else this.env.reply(id, { type: 'ok', value: decision.m.value ?? null });
  }

  protected isValue(m: Command, key: string): boolean {
    return m.f === 'propose' && (m.key ?? '') === key && isSignedByClient(m, this.env);
  }

  onMessage(from: NodeId, message: FabMessage): void {
    if (message.type === 'again') {
      for (const one of message.messages) this.onMessage(from, one);
      return;
    }
    const { key } = message;
    const proof = this.#decisions.get(key);
    if (proof !== undefined) {
      if (message.type === 'request' && from !== this.env.self) this.env.send(from, { type: 'decided', key, proof });
      return;
    }
    const instance = this.#instanceOf(key);
    switch (message.type) {
      case 'request':
        if (instance.request === null && this.isValue(message.m, key)) instance.request = message.m;
        break;
      case 'propose':
        if (from === this.#leader(key, message.view)) this.#onProposal(instance, message);
        break;
      case 'accepted':
      case 'committed':
        keepLatest(instance.votes[message.type], message, () => isSigned(message, this.env));
        break;
      case 'report':
        keepLatest(instance.reports, message, () => this.#isReport(message, key));
        break;
      case 'decided':
        if (this.#isDecision(message.proof, key)) this.#learn(instance, message.proof);
    }
    this.#advance(instance);
  }

  onTimer(name: string): void {
    if (name === 'repeat') {
      this.#retransmit();
      return;
    }
    const instance = this.#open.get(name.slice('view '.length));
    if (instance !== undefined && instance.timedView === instance.acceptor.view) {
      this.#enter(instance, instance.timedView + 1);
    }
  }

  onSynced(ticket: SyncTicket): void {
    this.#disk.synced(ticket);
  }

  #advance(instance: Instance): void {
    for (const step of [this.#synchronize, this.#lead, this.#count]) {
      if (this.#open.has(instance.key)) step.call(this, instance);
    }
  }

  // The common case

  /** The leader proposes once in its view. Its own vote records that on disk. */
  #lead(instance: Instance): void {
    const { key, acceptor, request, reports } = instance;
    const { view, accepted } = acceptor;
    if (this.#leader(key, view) !== this.env.self || accepted?.view === view || request === null) return;
    const certificate = [...reports.values()].filter((report) => report.view === view).slice(0, this.#reportsNeeded);
    if (view > 0 && certificate.length < this.#reportsNeeded) return;
    const vouched = this.vouchedFor(certificate);
    const m = vouched === 'any' ? request : vouched[0];
    if (view > 0) {
      const result = vouched === 'any' ? 'any value' : m === undefined ? 'no value' : `only ${describeValue(m)}`;
      this.env.explain?.(key, `allows ${result} in view ${view}, given ${describeCertificate(certificate)}`);
      this.env.probe(vouched === 'any' ? 'vouched-for-any' : 'vouched-for-one', key);
    }
    if (m === undefined) this.#state.journal.add({ type: 'stuck', key, view, certificate });
    else this.#accept(instance, { type: 'propose', key, view, m, certificate });
  }

  /** An acceptor accepts the first proposal of a view, if a progress certificate vouches for it. */
  #onProposal(instance: Instance, proposal: Proposal): void {
    const { key, view, m } = proposal;
    const { acceptor } = instance;
    if (view < acceptor.view || acceptor.accepted?.view === view || !this.isValue(m, key)) return;
    if (view === 0 || this.isJustified(proposal)) this.#accept(instance, proposal);
  }

  protected isJustified({ key, view, m, certificate }: Proposal): boolean {
    const isComplete = certificate.length === this.#reportsNeeded && signersOf(certificate).size === certificate.length;
    if (!isComplete || !certificate.every((report) => report.view === view && this.#isReport(report, key)))
      return false;
    const vouched = this.vouchedFor(certificate);
    return vouched === 'any' || vouched.some((value) => this.isSame(value, m));
  }

  #accept(instance: Instance, proposal: Proposal): void {
    const { key, view, m } = proposal;
    this.env.explain?.(
      key,
      `accepts ${describeValue(m)} for ${key} from ${this.#leader(key, view)}, the leader of view ${view}`,
    );
    instance.request ??= m;
    instance.proposal = proposal;
    this.#store(instance, { ...instance.acceptor, view, accepted: { view, m } });
    this.whenKept(() => {
      this.#state.journal.add({ type: 'accepted', key, view, m });
      if (this.#leader(key, view) === this.env.self) this.#toPeers(proposal);
      this.#toAll(this.#vote('accepted', key, { view, m }));
    });
  }

  /** Learns from n - t acceptors in the second step, or from a quorum with commit proofs in the third. */
  #count(instance: Instance): void {
    const { key, acceptor } = instance;
    if (acceptor.accepted === null || instance.votes.accepted.size === 0) return;
    const { view, m } = acceptor.accepted;
    const d = this.env.digest(m);
    const matching = (type: Vote['type']): readonly Vote[] =>
      [...instance.votes[type].values()].filter((vote) => vote.view === view && vote.d === d);
    const [accepted, committed] = [matching('accepted'), matching('committed')];
    if (accepted.length >= this.fastQuorum) this.#learn(instance, { view, m, votes: accepted });
    else if (this.#isQuorum(committed)) this.#learn(instance, { view, m, votes: committed });
    // An acceptor that has left the view has reported that it holds no such proof.
    else if (this.#isQuorum(accepted) && acceptor.view === view && acceptor.proof?.view !== view) {
      this.env.explain?.(key, `has a commit proof for ${describeValue(m)} in view ${view}, from ${signers(accepted)}`);
      this.#store(instance, { ...acceptor, proof: { view, m, votes: accepted } });
      this.whenKept(() => this.#toAll(this.#vote('committed', key, { view, m })));
    }
  }

  protected get fastQuorum(): number {
    return this.nodes.length - this.t;
  }

  #learn({ key, waiting }: Instance, proof: Proof): void {
    const { view, m, votes } = proof;
    const isFast = votes[0]?.type === 'accepted';
    const evidence = isFast ? 'votes' : 'commit proofs';
    this.env.explain?.(key, `learns ${describeValue(m)} from the ${evidence} of ${signers(votes)} in view ${view}`);
    this.env.probe(isFast ? 'learned-in-two-steps' : 'learned-in-three-steps', key);
    this.#state.journal.add({ type: 'learned', key, view, m });
    this.#decisions.set(key, proof);
    this.#open.delete(key);
    this.#disk.put(key, proof);
    this.env.cancelTimer(`view ${key}`);
    for (const id of waiting) this.env.reply(id, { type: 'ok', value: m.value ?? null });
  }

  // Recovery

  /**
   * A node follows f + 1 others into a later view, since one of them is correct. It starts the timer of a view only once
   * n - f nodes have reached it, so that no node runs ahead alone.
   */
  #synchronize(instance: Instance): void {
    const { key, acceptor, reports, request } = instance;
    const views = Array.from(reports.values(), ({ view }) => view).sort((a, b) => b - a);
    const followed = views[this.f] ?? 0;
    if (followed > acceptor.view) {
      this.#enter(instance, followed);
      return;
    }
    const { view, accepted } = acceptor;
    const hasBegun = accepted?.view === view || (views[this.#reportsNeeded - 1] ?? 0) >= view;
    if (!hasBegun || request === null || instance.timedView === view) return;
    instance.timedView = view;
    const timeoutMs = this.#settings.timeoutMs * 2 ** Math.min(view, maxDoublings);
    this.env.setTimer(`view ${key}`, this.env.buggify('early-timeout') ? 10 * this.env.random() : timeoutMs);
  }

  #enter(instance: Instance, view: number): void {
    instance.proposal = null;
    this.#store(instance, { ...instance.acceptor, view });
    const report = this.#report(instance);
    this.whenKept(() => this.#toAll(report));
  }

  /**
   * A value that was learned in two steps is in `mayBeLearned`, and one learned in three has a commit proof. If both
   * exist, the later view prevails. In the same view the proof does: it shows that no other value had n - t votes.
   */
  protected vouchedFor(certificate: readonly Report[]): Vouched {
    const fast = this.mayBeLearned(certificate);
    const [proof] = this.proofsIn(certificate);
    const latest = fast !== undefined && fast.view > (proof?.view ?? -1) ? fast : proof;
    return latest === undefined ? 'any' : [latest.m];
  }

  /** The value that f + t + 1 reports have, if any, with the highest view that so many of them have reached. */
  protected mayBeLearned(certificate: readonly Report[]): Accepted | undefined {
    const needed = this.#reportsNeeded - this.f - this.t;
    const all = certificate.flatMap(({ accepted }) => accepted ?? []).sort((a, b) => b.view - a.view);
    return all.flatMap(({ m }) => all.filter((other) => this.isSame(other.m, m))[needed - 1] ?? [])[0];
  }

  /** The commit proofs, latest first. */
  protected proofsIn(certificate: readonly Report[]): readonly Proof[] {
    return certificate.flatMap(({ proof }) => proof ?? []).sort((a, b) => b.view - a.view);
  }

  get #reportsNeeded(): number {
    return this.nodes.length - this.f;
  }

  /** Keys start with different leaders, so that a failed node delays only some of them. */
  #leader(key: string, view: number): NodeId | undefined {
    return this.nodes[(hashOf(key) + view) % this.nodes.length];
  }

  /** One message carries all, since many small ones could keep a slow node from ever catching up. */
  #retransmit(): void {
    this.env.setTimer('repeat', this.#settings.repeatMs);
    const known = this.#open.values().filter(({ request }) => request !== null);
    const due = known.take(maxRetransmittedKeys).toArray();
    // The other keys are next.
    for (const instance of due) if (this.#open.delete(instance.key)) this.#open.set(instance.key, instance);
    const again: FabMessage = { type: 'again', messages: due.flatMap((instance) => this.#latestMessages(instance)) };
    if (due.length > 0) this.whenKept(() => this.#toAll(again));
  }

  #latestMessages(instance: Instance): readonly KeyMessage[] {
    const { key, request, proposal, acceptor } = instance;
    const { view, accepted, proof } = acceptor;
    const messages: KeyMessage[] = request === null ? [] : [{ type: 'request', key, m: request }];
    if (proposal !== null && this.#leader(key, view) === this.env.self) messages.push(proposal);
    if (accepted !== null) messages.push(this.#vote('accepted', key, accepted));
    if (proof !== null) messages.push(this.#vote('committed', key, proof));
    if (view > 0) messages.push(this.#report(instance));
    return messages;
  }

  // Signatures and proofs

  #vote(type: Vote['type'], key: string, { view, m }: Accepted): Vote {
    return signed({ type, key, view, d: this.env.digest(m) }, this.env);
  }

  #report({ key, acceptor }: Instance): Report {
    return signed({ type: 'report', key, ...acceptor }, this.env);
  }

  #isReport(report: Report, key: string): boolean {
    const { proof } = report;
    const isProven = proof === null || (this.#isQuorum(proof.votes) && this.#areVotes(proof, 'accepted', key));
    return report.key === key && isProven && isSigned(report, this.env);
  }

  #isDecision(proof: Proof, key: string): boolean {
    if (this.#areVotes(proof, 'accepted', key)) return signersOf(proof.votes).size >= this.fastQuorum;
    return this.#isQuorum(proof.votes) && this.#areVotes(proof, 'committed', key);
  }

  #areVotes({ view, m, votes }: Proof, type: Vote['type'], key: string): boolean {
    const d = this.env.digest(m);
    return votes.every(({ i, signature }) => isSigned({ type, key, view, d, i, signature }, this.env));
  }

  #isQuorum(votes: readonly Vote[]): boolean {
    return isTrustlessQuorum(this.nodes, signersOf(votes));
  }

  protected isSame(one: Command, other: Command): boolean {
    return this.env.digest(one) === this.env.digest(other);
  }

  // State and messaging

  #instanceOf(key: string): Instance {
    return this.#open.getOrInsertComputed(key, () => ({
      key,
      acceptor: { view: 0, accepted: null, proof: null },
      request: null,
      proposal: null,
      votes: { accepted: new Map(), committed: new Map() },
      reports: new Map(),
      timedView: -1,
      waiting: [],
    }));
  }

  #store(instance: Instance, acceptor: Acceptor): void {
    instance.acceptor = acceptor;
    this.#disk.put(instance.key, acceptor);
  }

  protected whenKept(send: () => void): void {
    this.#disk.whenDurable(send);
  }

  #toPeers(message: FabMessage): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
  }

  #toAll(message: FabMessage): void {
    this.#toPeers(message);
    this.onMessage(this.env.self, message);
  }

  inspect(): FabState {
    return this.#state;
  }
}

/** Most messages are retransmissions. To verify their signatures again would take all the time of a real node. */
function keepLatest<Message extends Vote | Report>(
  messages: Map<NodeId, Message>,
  message: Message,
  isAuthentic: () => boolean,
): void {
  if (message.view > (messages.get(message.i)?.view ?? -1) && isAuthentic()) messages.set(message.i, message);
}

const signers = (votes: readonly Vote[]): string => [...signersOf(votes)].sort().join(', ');

export const describeValue = ({ value = null }: Command): string => JSON.stringify(value);

export function describeReport({ accepted, proof }: Acceptor): string {
  const vote = accepted === null ? 'no vote' : `accepted ${describeValue(accepted.m)} in view ${accepted.view}`;
  return proof === null ? vote : `${vote} and has a commit proof for ${describeValue(proof.m)} of view ${proof.view}`;
}

export function describeCertificate(certificate: readonly Report[]): string {
  const reports = certificate.map((report) => [report.i, report] as const);
  return `the reports (${byNode(reports, describeReport)})`;
}

/** Returns a factory for nodes of FaB or of a variant. Invalid settings throw a RangeError. */
export function creating(Kind: typeof Fab): CreateProtocol<FabMessage> {
  return (env, overrides = {}) => new Kind(env, settingsFrom(defaults, overrides));
}
