/**
 * Zab, the atomic broadcast of ZooKeeper: the leader of an epoch broadcasts transactions in one order. A new leader
 * first synchronizes a quorum to a history that contains everything that may have been committed before.
 *
 * Guarantees, under any network, clock and crash faults:
 * - Integrity: every delivered transaction was broadcast by the leader of some epoch.
 * - Agreement: all processes deliver the same transactions in the same order, and every later leader has them.
 * - Primary order: the transactions of an epoch are delivered in the order in which its leader broadcast them, and
 *   never after one of a later epoch.
 * - Acknowledged commands are on the disks of a quorum.
 *
 * So commands, and reads that are ordered like commands, are linearizable. Progress needs a connected quorum.
 *
 * Assumptions: processes crash and restart with what they had synced. Messages may be lost, delayed, duplicated and
 * reordered, but not corrupted. Clocks decide when a process tries to lead, never what is committed.
 *
 * Follows Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems" (DSN 2011). The
 * comments cite its steps, where ℓ is the leader and f a follower. A leader is also its own follower. The paper's
 * channels are reliable and close with the leader; here the leader retransmits, and f.p stores the leader with the
 * epoch.
 */

import { isPreVote } from '../../parts/candidacy.ts';
import { orderDefaults } from '../../parts/order.ts';
import type { NodeId } from '../../../src/definitions/protocol.ts';
import { Broadcast } from './broadcast.ts';
import type { ZabMessage } from './messages.ts';
import type { ZabSettings } from './process.ts';

export class Zab extends Broadcast {
  static readonly defaults: ZabSettings = {
    ...orderDefaults,
    heartbeatMs: 50,
    maxTransactionsPerMessage: 64,
    maxOutstanding: 512,
    snapshotEvery: 500,
  };

  onTimer(name: string): void {
    if (name === 'beat') this.beat();
    else this.candidacy.onTimer();
  }

  onMessage(from: NodeId, message: ZabMessage): void {
    if (isPreVote(message)) this.candidacy.onMessage(from, message);
    else if (message.type === 'oracle') this.onOracle(from);
    else if (message.type === 'cepoch') this.onCepoch(from, message);
    else if (message.type === 'newepoch') this.onNewepoch(from, message);
    else if (message.type === 'ack-e') this.onAckE(from, message);
    else if (message.type === 'newleader') this.onNewleader(from, message);
    else if (message.type === 'ack-ld') this.onAckLd(from, message);
    else if (message.type === 'propose') this.onPropose(from, message);
    else if (message.type === 'ack') this.onAck(from, message);
    else this.onCommit(from, message);
  }

  /** Sends a follower the next message of the protocol, or repeats the last one. */
  protected drive(to: NodeId): void {
    const { self } = this.env;
    if (this.leading === null) return;
    const { epoch, cepochs, ackEs, followers } = this.leading;
    const ackE = ackEs.get(to);
    if (!cepochs.has(to)) this.send(to, { type: 'oracle' });
    else if (epoch > 0 && ackE === undefined) {
      // The epoch must be on this disk before others see it, or this process could reuse it after a crash.
      if (to === self ? this.hasPromised(self, epoch) : !ackEs.has(self) || !this.flow.mayAsk(to)) return;
      const isEstablished = this.phase !== 'discovery';
      this.send(to, { type: 'newepoch', epoch, delivered: this.delivered, isEstablished });
    } else if (ackE === undefined || this.phase === 'discovery') return;
    else if (!followers.has(to)) {
      if (to !== self && this.flow.mayAsk(to)) this.newleader(to, this.history.after(ackE.delivered));
    } else if (this.phase === 'broadcast' && to !== self) {
      this.send(to, { type: 'commit', epoch, upTo: this.delivered, sentAt: this.candidacy.hearing.stamp() });
      this.proposeTo(to);
    }
  }
}
