/** Phase 3 of Zab, broadcast: the leader proposes transactions in the order of their zxids, and commits what a quorum has. */

import { invariant, type NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import type { Of, Transaction } from './messages.ts';
import { retransmitAfterMs } from './process.ts';
import { Synchronization } from './synchronization.ts';
import { byNode } from '../../parts/explain.ts';

export abstract class Broadcast extends Synchronization {
  /** Proposals of the current epoch that arrived out of order, by counter. */
  readonly #early = new Map<number, Transaction>();

  protected override acceptEpoch(epoch: number): void {
    super.acceptEpoch(epoch);
    this.#early.clear();
  }

  /** ℓ.3.1 */
  protected propose(command: Command): void {
    this.history.append({ epoch: this.currentEpoch, command });
    for (const peer of this.env.peers) this.proposeTo(peer);
    this.#acknowledge(this.env.self, this.currentEpoch);
  }

  /** Sends what the follower lacks, in the order of zxids. */
  protected proposeTo(to: NodeId): void {
    const progress = this.leading?.followers.get(to);
    if (progress === undefined || to === this.env.self) return;
    const now = this.env.monotonicNow();
    const { history, settings, currentEpoch: epoch } = this;
    const { acked, sent, since } = progress;
    if (acked === sent) progress.since = now;
    else if (now - since >= retransmitAfterMs) {
      this.cover('proposed-again');
      progress.sent = acked;
      progress.since = now;
    }
    if (progress.sent < history.forgotten) {
      this.cover('follower-left-behind');
      this.leading?.forget(to);
      return;
    }
    while (progress.sent < history.length && progress.sent - acked < settings.maxOutstanding) {
      const after = progress.sent;
      const transactions = history.slice(after, settings.maxTransactionsPerMessage);
      progress.sent += transactions.length;
      this.send(to, { type: 'propose', epoch, after, transactions });
    }
  }

  /** f.3.2: accepts proposals in zxid order, and holds back those that arrive early. */
  protected onPropose(from: NodeId, { epoch, after, transactions }: Of<'propose'>): void {
    if (!this.#follows(from, epoch)) return;
    const { history } = this;
    for (const [i, transaction] of transactions.entries()) this.#early.set(after + i + 1, transaction);
    for (const [counter, transaction] of [...this.#early].sort(([a], [b]) => a - b)) {
      if (counter > history.length + 1) break;
      if (counter > history.length) history.append(transaction);
      this.#early.delete(counter);
    }
    this.#acknowledge(from, epoch);
  }

  #acknowledge(leader: NodeId, epoch: number): void {
    this.whenStored(() => {
      this.send(leader, { type: 'ack', epoch, upTo: this.stored, sentAt: null });
    });
  }

  #follows(leader: NodeId, epoch: number): boolean {
    return this.hasPromised(leader, epoch) && this.currentEpoch === epoch && this.phase !== 'discovery';
  }

  /** ℓ.3.2 */
  protected onAck(from: NodeId, { epoch, upTo, sentAt }: Of<'ack'>): void {
    const leading = this.leading;
    if (leading?.epoch !== epoch || !leading.followers.has(from)) return;
    if (sentAt !== null) this.candidacy.hearing.answered(from, sentAt);
    leading.acknowledged(from, upTo, this.env.monotonicNow());
    this.commit();
    this.proposeTo(from);
  }

  /**
   * A transaction commits once a quorum has it on disk in this epoch. The initial history commits when broadcast
   * begins.
   */
  protected commit(): void {
    const leading = this.leading;
    if (leading === null || !this.isLeader) return;
    const upTo = this.reachedByQuorum((node) => leading.followers.get(node)?.acked ?? 0, this.delivered);
    if (upTo === this.delivered) return;
    this.env.explain?.(
      `transaction ${upTo}`,
      `commits up to transaction ${upTo} (acknowledged by ${byNode(leading.followers, ({ acked }) => String(acked))})`,
    );
    this.deliverUpTo(upTo);
    for (const peer of this.env.peers) {
      if (leading.followers.has(peer)) this.send(peer, { type: 'commit', epoch: leading.epoch, upTo, sentAt: null });
    }
  }

  /** f.2.2 and f.3.3 */
  protected onCommit(from: NodeId, { epoch, upTo, sentAt }: Of<'commit'>): void {
    if (!this.#follows(from, epoch)) {
      this.cepoch(from);
      return;
    }
    this.candidacy.heard(from);
    this.enter('broadcast');
    this.deliverUpTo(Math.min(upTo, this.history.length));
    if (sentAt !== null) this.send(from, { type: 'ack', epoch, upTo: this.stored, sentAt });
  }

  protected deliverUpTo(upTo: number): void {
    if (upTo <= this.delivered) return;
    while (this.delivered < upTo) {
      const next = this.history.at(this.delivered + 1);
      invariant(next !== undefined, () => ({
        reason: `transaction ${this.delivered + 1} is committed, and not in the history`,
        slots: [this.delivered + 1],
      }));
      this.deliver(next.command);
    }
    this.env.probe('commit', upTo);
    const { snapshot } = this.history;
    if (upTo - snapshot.zxid[1] < this.settings.snapshotEvery) return;
    const epoch = this.history.at(upTo)?.epoch ?? 0;
    this.history.take({ zxid: [epoch, upTo], state: this.save() });
  }
}
