/**
 * The state that a Zab process has in all phases: what is on disk, which leader it follows, and, while it leads, the
 * state of its followers. Each phase is a subclass in its own file, and extends the previous phase.
 */

import type { DiskImage, NodeId } from '../../../src/definitions/protocol.ts';
import { Candidacy } from '../../parts/candidacy.ts';
import { Flow } from '../../parts/flow.ts';
import { Order, type OrderSettings } from '../../parts/order.ts';
import type { ReplicaState } from '../../parts/same-order.ts';
import { History } from './history.ts';
import { Leading } from './leading.ts';
import type { Promised, ZabMessage } from './messages.ts';

export interface ZabSettings extends OrderSettings {
  readonly heartbeatMs: number;
  readonly maxTransactionsPerMessage: number;
  /** The maximum number of transactions in flight to a follower. */
  readonly maxOutstanding: number;
  /** The number of delivered transactions between snapshots. */
  readonly snapshotEvery: number;
}

export type Phase = 'discovery' | 'synchronization' | 'broadcast';

/** What invariants may see of a process. */
export interface ZabState extends ReplicaState {
  readonly phase: Phase;
  readonly isLeader: boolean;
  readonly promised: Promised;
  readonly currentEpoch: number;
  readonly history: Pick<History, 'at' | 'forgotten' | 'last' | 'length' | 'snapshot'>;
}

/** Transactions are retransmitted after this long without an acknowledgement. */
export const retransmitAfterMs = 200;

export abstract class Process extends Order<ZabMessage, ZabSettings> {
  // Persistent state; each item is written separately.
  /** f.p */
  protected promised: Promised = { epoch: 0, leader: null };
  /** f.a: the last epoch whose initial history this process has accepted. */
  protected currentEpoch = 0;
  /** h_f */
  protected readonly history = this.makeHistory();

  // In memory.
  protected phase: Phase = 'discovery';
  protected leading: Leading | null = null;
  protected readonly flow = new Flow(this.env, retransmitAfterMs);
  protected readonly candidacy = new Candidacy(
    this.env,
    (nodes) => this.isQuorum(nodes),
    () => {
      this.lead();
    },
  );

  protected makeHistory(Kind = History): History {
    return new Kind(this.disk);
  }

  start(recovered: DiskImage): void {
    const { values } = recovered;
    this.promised = (values.get('accepted-epoch') ?? this.promised) as Promised;
    this.currentEpoch = Number(values.get('current-epoch') ?? 0);
    this.history.recover(recovered);
    const { zxid, state } = this.history.snapshot;
    if (zxid[1] > 0) this.restore(state);
    this.env.probe('role', this.phase);
    this.env.probe('term', this.promised.epoch);
    this.env.probe('commit', this.delivered);
    this.candidacy.wait();
  }

  protected send(to: NodeId, message: ZabMessage): void {
    if (to === this.env.self) this.onMessage(to, message);
    else this.env.send(to, message);
  }

  protected override get leader(): NodeId | null {
    return this.candidacy.leader;
  }

  protected get isLeader(): boolean {
    return this.leading !== null && this.phase === 'broadcast';
  }

  protected enter(phase: Phase): void {
    if (phase === this.phase) return;
    this.phase = phase;
    this.env.probe('role', this.isLeader ? 'leader' : phase);
  }

  protected hasPromised(leader: NodeId, epoch: number): boolean {
    return this.promised.epoch === epoch && this.promised.leader === leader;
  }

  // The leader oracle, which the paper leaves open: a process leads once a quorum has no leader, and announces that
  // until all follow it.

  protected lead(): void {
    this.leading = new Leading();
    this.enter('discovery');
    this.beat();
  }

  protected beat(): void {
    if (this.leading === null) return;
    if (this.isLeader && !this.candidacy.isHeard()) {
      this.cover('leader-unheard');
      this.resign();
      return;
    }
    this.env.setTimer('beat', this.settings.heartbeatMs);
    for (const node of this.nodes) this.drive(node);
  }

  /** Steps down. */
  protected resign(): void {
    if (this.leading === null) return;
    const hasLed = this.isLeader;
    this.leading = null;
    this.enter('discovery');
    this.candidacy.heard(null);
    this.candidacy.wait();
    if (hasLed) this.doubt('the epoch ended before the transaction was committed');
  }

  /** Sends a follower the next message of the protocol, or repeats the last one. */
  protected abstract drive(to: NodeId): void;

  override inspect(): ZabState {
    const { promised, currentEpoch, history } = this;
    return {
      ...super.inspect(),
      phase: this.phase,
      isLeader: this.isLeader,
      promised,
      currentEpoch,
      history,
    };
  }
}
