/**
 * Chained HotStuff: a replicated state machine of 3f + 1 replicas, f of which may be Byzantine.
 *
 * Guarantees: correct replicas execute the same commands in the same order, under any network faults. Once 2f + 1 of
 * them communicate in time, they execute every command that any correct replica has received. A block costs one message
 * from its leader to each replica, and one back.
 *
 * Assumptions: those of `TrustlessOrder`, and signatures cannot be forged.
 *
 * Follows Yin, Malkhi, Reiter, Golan-Gueta and Abraham, HotStuff: BFT Consensus with Linearity and Responsiveness (PODC
 * 2019), algorithms 4 and 5, procedure by procedure. `b2`, `b1` and `b` are the paper's b'', b' and b, each identified
 * by its certificate. Skipped heights need no dummy blocks, because certificates carry their height. A certificate
 * lists its signatures, where the paper uses one threshold signature.
 *
 * Unlike in the paper, replicas crash and restart, and messages are lost. So a replica persists its safety state before
 * it sends a vote, and fetches blocks that it lacks.
 */

import type { Command } from '../../machines/machine.ts';
import { Flow } from '../../parts/flow.ts';
import { isSigned, sharesOf, signed, signersOf } from '../../parts/signed.ts';
import { TrustlessOrder } from '../../parts/trustless.ts';
import type { DiskImage, NodeId } from '../../../src/definitions/protocol.ts';
import { Checkpoints } from './checkpoints.ts';
import {
  genesis,
  type Block,
  type Branch,
  type Checkpoint,
  type Digest,
  type Entry,
  type Fetch,
  type HotStuffMessage,
  type NewView,
  type BlockRef,
  type Proposal,
  type QC,
  type Vote,
  type Wish,
} from './messages.ts';
import { Forks } from './forks.ts';
import { firstOf, Pacemaker } from './pacemaker.ts';
import { defaultSettings, type HotStuffSettings } from './settings.ts';
import { Tree, type HotStuffState } from './tree.ts';

/** A replica's safety state, which must survive a crash. */
export type Bound = { readonly vheight: number; readonly bLock: QC; readonly qcHigh: QC };

export class HotStuff extends TrustlessOrder<HotStuffMessage, HotStuffSettings> {
  static readonly defaults = defaultSettings;

  /** Height of the block for which this replica has voted last. */
  #vheight = 0;
  #bLock = genesis;
  #bExec: BlockRef = genesis;
  #qcHigh = genesis;
  /** The paper's V: the latest vote of each replica. */
  readonly #votes = new Map<NodeId, Vote>();
  readonly #wishes = new Map<NodeId, Wish>();
  protected readonly tree = new Tree(this.disk);
  readonly #checkpoints = new Checkpoints(this.env, this.disk);
  readonly #forks = new Forks(this.env, this.tree);
  readonly #pacemaker = new Pacemaker(this.env, this.nodes, this.settings);
  /** This replica's last vote and last proposal, kept for retransmission. */
  #vote: Vote | null = null;
  #proposal: Proposal | null = null;
  #voted: Block | null = null;
  readonly #digestAt = (height: number): string | undefined => this.#checkpoints.digestAt(height);
  /** The highest certificate whose block is missing here. */
  #wanted: QC | null = null;
  /** A proposal that waits for the blocks before it. */
  #held: Proposal | null = null;
  #persisted: Bound | null = null;
  readonly #fetchFlow = new Flow(this.env, this.settings.remindMs);
  readonly #catchUpFlow = new Flow(this.env, this.settings.remindMs);

  start(recovered: DiskImage): void {
    const checkpoint = this.#checkpoints.recall(recovered);
    if (checkpoint !== null) {
      this.restore(checkpoint.state);
      this.#bExec = checkpoint;
    }
    const blocks = this.tree.recall(recovered, this.#checkpoints.height);
    const bound = recovered.values.get('bound') as Bound | undefined;
    if (bound !== undefined) {
      this.#vheight = bound.vheight;
      this.#bLock = bound.bLock;
      for (const { justify } of blocks) this.#update(justify);
      this.#update(bound.qcHigh);
    }
    this.#probeRole();
  }

  onMessage(from: NodeId, message: HotStuffMessage): void {
    switch (message.type) {
      case 'proposal':
        if (from === this.#pacemaker.getLeader(message.block.height)) this.#onReceiveProposal(message);
        return;
      case 'vote':
        this.#onReceiveVote(message);
        return;
      case 'new-view':
        this.#onReceiveNewView(from, message);
        return;
      case 'request':
        if (this.problem(message.m) === null) this.propose(message.m);
        return;
      case 'ending':
        this.onEnding(message);
        return;
      case 'fetch':
        this.#onFetch(from, message);
        return;
      case 'branch':
        this.#onBranch(message);
    }
  }

  // Algorithm 4

  /** `createLeaf` and `onPropose`. */
  #onPropose(cmd: readonly Command[]): void {
    const { height, entry } = this.#pacemaker;
    const block: Block = { height, justify: this.#qcHigh, cmd, state: this.#checkpoints.unproven };
    this.#proposal = { type: 'proposal', block, entry };
    this.#broadcast(this.#proposal);
  }

  #onReceiveProposal(proposal: Proposal): void {
    const { block: bNew, entry } = proposal;
    const { height, justify } = bNew;
    if (height < this.#vheight || height <= justify.height || !this.isCertificate(justify)) return;
    if (entry === null ? justify.height !== height - 1 : !this.#isEntry(height, entry)) return;
    if (!this.#isHere(justify)) {
      this.#held = proposal;
      this.#want(justify);
      return;
    }
    this.#enter(height, entry);
    if (height > this.#vheight && this.isSafe(justify) && this.#isSound(bNew)) {
      this.env.explain?.(
        'vote',
        `votes at height ${height} for a block on height ${justify.height} (its last vote: height ${this.#vheight}; its lock: height ${this.#bLock.height})`,
      );
      this.#vheight = height;
      const block = this.env.digest(bNew);
      this.tree.add(block, bNew);
      this.#voted = bNew;
      this.#vote = signed({ type: 'vote', height, block }, this.env);
      this.#forks.voted({ height, block }, bNew, this.#bExec.height, this.#bLock.height);
      for (const request of bNew.cmd) this.#await(request);
    }
    this.#update(justify);
    this.#persistBound();
    if (this.#vote?.height === height) this.#sendVote();
    this.#resume();
  }

  /** The safeNode rule: the new block extends the locked block, or its parent's certificate is higher than the lock. */
  protected isSafe(justify: QC): boolean {
    return justify.height > this.#bLock.height || this.tree.extends(justify, this.#bLock);
  }

  #onReceiveVote(vote: Vote): void {
    const { height, block, i } = vote;
    const isLate = height <= this.#qcHigh.height || height <= (this.#votes.get(i)?.height ?? 0);
    if (isLate || this.#pacemaker.getLeader(height + 1) !== this.env.self || !isSigned(vote, this.env)) return;
    this.#votes.set(i, vote);
    const votes = [...this.#votes.values()].filter((other) => other.height === height && other.block === block);
    if (!this.isQuorum(signersOf(votes))) return;
    this.#learn({ height, block, sigs: sharesOf(votes) });
  }

  /** `update`: applies a certificate to its block b2, to b2's parent b1, and to b1's parent b. */
  #update(qc2: QC): void {
    this.#updateQCHigh(qc2);
    const b2 = this.tree.at(qc2);
    if (b2 === undefined) return;
    const qc1 = b2.justify;
    const lock = this.toLock(qc2, qc1);
    if (lock.height > this.#bLock.height) {
      this.#bLock = lock;
      this.#forks.reached(lock, 'locked');
    }
    const qc = this.tree.at(qc1)?.justify;
    const decided = qc === undefined ? null : this.toCommit(qc2, qc1, qc);
    if (decided !== null && decided.height > this.#bExec.height)
      this.env.explain?.(
        'commit',
        `commits height ${decided.height}, given certificates at the heights ${qc?.height}, ${qc1.height} and ${qc2.height} (the last signed by ${qc2.sigs.map(({ i }) => i).join(', ')})`,
      );
    if (decided !== null) this.#onCommit(decided);
    if (this.#checkpoints.prove(b2, qc2)) this.#prune();
  }

  /** The commit phase locks b1. */
  protected toLock(_qc2: QC, qc1: QC): QC {
    return qc1;
  }

  /** The decide phase commits b, given three certificates at consecutive heights. */
  protected toCommit(qc2: QC, qc1: QC, qc: QC): QC | null {
    return qc2.height === qc1.height + 1 && qc1.height === qc.height + 1 ? qc : null;
  }

  #onCommit(b: QC): void {
    const { checkpointEvery } = this.settings;
    for (const { at, block } of this.tree.path(b, this.#bExec.height) ?? []) {
      const isFar = Math.floor(at.height / checkpointEvery) > Math.floor(this.#bExec.height / checkpointEvery);
      this.#bExec = at;
      this.#forks.reached(at, 'committed');
      for (const command of block.cmd) this.deliver(command);
      if (isFar) this.#checkpoints.take(at, this.save());
      this.env.probe('commit', at.height);
    }
    this.dismissApplied();
  }

  // Algorithm 5

  #updateQCHigh(qc: QC): void {
    if (qc.height <= this.#qcHigh.height) return;
    this.#qcHigh = qc;
    this.#enter(qc.height + 1, null);
  }

  /** A leader proposes the commands not yet in the chain, or an empty block if earlier ones need more certificates. */
  #onBeat(): void {
    const { height, entry } = this.#pacemaker;
    const isBegun = entry !== null || this.#qcHigh.height === height - 1;
    if (this.#pacemaker.getLeader() !== this.env.self || !isBegun || height <= this.#vheight) return;
    if (this.requests.size === 0 || this.#wanted !== null) return;
    this.#onPropose(this.#unordered());
  }

  #onNextSyncView(): void {
    const wish = signed({ type: 'wish', view: this.#pacemaker.view + 1 }, this.env);
    const { entry } = this.#pacemaker;
    this.#broadcast({ type: 'new-view', wish, justify: this.#qcHigh, entry, executed: this.#bExec.height });
  }

  /** A view starts once a quorum requests it. One of that quorum has a certificate at least as high as any lock. */
  #onReceiveNewView(from: NodeId, { wish, justify, entry, executed }: NewView): void {
    const { i, view } = wish;
    if (i !== from || !isSigned(wish, this.env)) return;
    if (justify.height > this.#qcHigh.height && this.isCertificate(justify)) this.#learn(justify);
    this.#takeEntry(entry);
    this.#wishes.set(i, wish);
    const wishes = [...this.#wishes.values()].filter((other) => other.view === view);
    if (view > this.#pacemaker.view && this.isQuorum(signersOf(wishes))) {
      this.#enter(firstOf(view), { view, sigs: sharesOf(wishes) });
    }
    this.#onFetch(from, { wanted: null, known: justify.height, executed });
    this.#onBeat();
  }

  protected longer(timeoutMs: number): number {
    return 2 * timeoutMs;
  }

  #enter(height: number, entry: Entry | null): void {
    if (!this.#pacemaker.enter(height, entry)) return;
    this.cover('view-changed');
    this.#pacemaker.extend((timeoutMs) => this.longer(timeoutMs));
    this.#probeRole();
  }

  onTimer(name: string): void {
    if (name === 'endings') {
      this.onEndingsTimer();
      return;
    }
    const [oldest = null] = this.requests.values();
    const due = this.#pacemaker.tick(oldest);
    if (due === 'nothing') return;
    this.#remind();
    if (due === 'give up' || this.env.buggify('give-up-view')) this.#onNextSyncView();
  }

  // Commands

  protected propose(command: Command): void {
    if (this.#await(command)) this.#onBeat();
  }

  #await(command: Command): boolean {
    const isNews = this.keep(command);
    if (isNews) this.#pacemaker.wake(command);
    return isNews;
  }

  /** The pending commands that are not in the branch that the next block extends. */
  #unordered(): readonly Command[] {
    const ordered = new Map<number, number>();
    for (const { block } of this.tree.path(this.#qcHigh, this.#bExec.height) ?? []) {
      for (const { session, sequence } of block.cmd) ordered.set(session, sequence);
    }
    return [...this.requests.values()].filter(({ session, sequence }) => ordered.get(session) !== sequence);
  }

  // Validation

  /** Whether a quorum has signed exactly this block and height. */
  protected isCertificate({ height, block, sigs }: QC): boolean {
    if (sigs.length === 0) return height === 0 && block === genesis.block;
    return (
      this.isQuorum(signersOf(sigs)) && sigs.every((sig) => isSigned({ type: 'vote', height, block, ...sig }, this.env))
    );
  }

  /**
   * Whether a block may be proposed at this height: the previous height is certified, or a quorum left the previous
   * view.
   */
  #isEntry(height: number, entry: Entry): boolean {
    if ('height' in entry) return entry.height === height - 1 && this.isCertificate(entry);
    const { view, sigs } = entry;
    if (height !== firstOf(view) || !this.isQuorum(signersOf(sigs))) return false;
    return sigs.every((sig) => isSigned({ type: 'wish', view, ...sig }, this.env));
  }

  #isSound({ cmd, state }: Block): boolean {
    return this.agrees(state) && cmd.every((command) => this.problem(command) === null);
  }

  /** Whether this replica's state matches the digest in a leader's block. */
  protected agrees(state: Digest | null): boolean {
    return this.#checkpoints.agree(state);
  }

  // Fetching missing blocks

  #isHere(at: BlockRef): boolean {
    return at.height <= this.#bExec.height || this.tree.at(at) !== undefined;
  }

  /** Adopts a certificate once its block is available. */
  #learn(qc: QC): void {
    if (this.#isHere(qc)) {
      this.#updateQCHigh(qc);
      this.#onBeat();
    } else this.#want(qc);
  }

  /** Fetches the block from one of its voters, most of which have it. */
  #want(qc: QC): void {
    if (qc.height > (this.#wanted?.height ?? 0)) this.#wanted = qc;
    this.#fetch(qc.sigs.map(({ i }) => i).filter((i) => i !== this.env.self));
  }

  #fetch(from: readonly NodeId[]): void {
    const peer = from[Math.floor(this.env.random() * from.length)];
    if (peer === undefined || !this.#fetchFlow.mayAsk(peer)) return;
    const [wanted, known, executed] = [this.#wanted, this.#qcHigh.height, this.#bExec.height];
    this.env.send(peer, { type: 'fetch', wanted, known, executed });
  }

  #onFetch(from: NodeId, { wanted, known, executed }: Omit<Fetch, 'type'>): void {
    const isBetter = wanted !== null && wanted.height > this.#qcHigh.height && this.#isHere(wanted);
    const qc = isBetter ? wanted : this.#qcHigh;
    if ((executed >= this.#bExec.height && known >= qc.height) || !this.#catchUpFlow.mayAsk(from)) return;
    const { stable, height } = this.#checkpoints;
    const checkpoint = executed < height ? stable : null;
    const blocks = this.tree.path(qc, Math.max(executed, height))?.map(({ block }) => block) ?? [];
    this.env.send(from, { type: 'branch', checkpoint, blocks, qc, entry: this.#pacemaker.entry });
  }

  #onBranch({ checkpoint, blocks, qc, entry }: Branch): void {
    if (checkpoint !== null && checkpoint.height > this.#bExec.height && this.isProven(checkpoint)) {
      this.cover('state-transferred');
      this.#bExec = checkpoint;
      this.restore(checkpoint.state);
      this.dismissApplied();
      this.#checkpoints.adopt(checkpoint);
      this.#prune();
    }
    if (qc.height > this.#bExec.height && this.isCertificate(qc) && this.#connect(blocks, qc)) {
      for (const { justify } of blocks) this.#update(justify);
      this.#update(qc);
      this.#persistBound();
    }
    this.#takeEntry(entry);
    this.#resume();
    this.#onBeat();
  }

  /** Resumes the work that was waiting for a block. */
  #resume(): void {
    const [wanted, held] = [this.#wanted, this.#held];
    if (wanted !== null && (this.#isHere(wanted) || wanted.height <= this.#qcHigh.height)) {
      this.#wanted = null;
      this.#learn(wanted);
    }
    if (held === null || !this.#isHere(held.block.justify)) return;
    this.#held = null;
    this.#onReceiveProposal(held);
  }

  /** Adds the blocks that lead to a certified block, checking each against the digest in its successor. */
  #connect(blocks: readonly Block[], qc: QC): boolean {
    const first = blocks[0];
    if (first !== undefined && !this.#isHere(first.justify)) return false;
    const digests = blocks.map((_, at) => (blocks[at + 1]?.justify ?? qc).block);
    if (!blocks.every((block, at) => this.env.digest(block) === digests[at])) return false;
    for (const [at, block] of blocks.entries()) this.tree.add(digests[at] ?? '', block);
    return this.#isHere(qc);
  }

  /** Drops the blocks covered by the stable checkpoint. */
  #prune(): void {
    this.tree.prune(this.#checkpoints.height);
    this.#forks.prune();
  }

  /** Whether correct replicas had this state. */
  protected isProven(checkpoint: Checkpoint): boolean {
    return this.#checkpoints.isOfProof(checkpoint) && this.isCertificate(checkpoint.proof.qc);
  }

  #takeEntry(entry: Entry | null): void {
    if (entry === null) return;
    const height = 'height' in entry ? entry.height + 1 : firstOf(entry.view);
    if (height > this.#pacemaker.height && this.#isEntry(height, entry)) this.#enter(height, entry);
  }

  /** Retransmits after a stall: a message may have been lost, or only this replica may know of a command. */
  #remind(): void {
    this.#fetch(this.env.peers);
    this.#sendVote();
    if (this.#proposal?.block.height === this.#pacemaker.height) this.#broadcast(this.#proposal);
    const [m] = this.#unordered();
    if (m !== undefined) for (const peer of this.env.peers) this.env.send(peer, { type: 'request', m });
  }

  /** A vote goes to the leader of the next height. */
  #sendVote(): void {
    const vote = this.#vote;
    if (vote === null) return;
    this.disk.whenDurable(() => {
      this.#send(this.#pacemaker.getLeader(vote.height + 1), vote);
    });
  }

  #persistBound(): void {
    const [vheight, bLock, qcHigh] = [this.#vheight, this.#bLock, this.#qcHigh];
    const kept = this.#persisted;
    if (vheight === kept?.vheight && bLock === kept.bLock && qcHigh === kept.qcHigh) return;
    this.#persisted = { vheight, bLock, qcHigh };
    this.disk.put('bound', this.kept(this.#persisted));
  }

  /** The part of the safety state that is persisted. */
  protected kept(bound: Bound): Bound {
    return bound;
  }

  #send(to: NodeId, message: HotStuffMessage): void {
    if (to === this.env.self) this.onMessage(to, message);
    else this.env.send(to, message);
  }

  #broadcast(message: HotStuffMessage): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
    this.onMessage(this.env.self, message);
  }

  #probeRole(): void {
    const leader = this.#pacemaker.getLeader();
    this.env.probe('term', this.#pacemaker.view);
    this.env.probe('leader', leader);
    this.env.probe('role', leader === this.env.self ? 'leader' : 'replica');
  }

  override inspect(): HotStuffState {
    return {
      ...super.inspect(),
      view: this.#pacemaker.view,
      vheight: this.#vheight,
      bLock: this.#bLock,
      bExec: this.#bExec,
      qcHigh: this.#qcHigh,
      tree: this.tree,
      voted: this.#voted,
      digestAt: this.#digestAt,
    };
  }
}
