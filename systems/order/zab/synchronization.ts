/** Phase 2 of Zab, synchronization: a quorum accepts the initial history of the epoch. */

import type { NodeId } from '../../../src/definitions/protocol.ts';
import { Discovery } from './discovery.ts';
import type { Of, Part } from './messages.ts';

export abstract class Synchronization extends Discovery {
  /** The number of transactions of the current epoch's history that are on disk. */
  protected stored = 0;

  /** ℓ.2.1 */
  protected synchronize(initial: Part): void {
    this.enter('synchronization');
    this.newleader(this.env.self, initial);
    for (const peer of this.env.peers) this.drive(peer);
  }

  protected newleader(to: NodeId, history: Part): void {
    this.send(to, { type: 'newleader', epoch: this.promised.epoch, history });
  }

  /**
   * f.2.1. The suffix must connect to what this process has delivered: it was built from the process's ACK-E, which may
   * predate a crash. A process that already follows the epoch may have acknowledged more than a delayed message
   * contains, so it drops nothing.
   */
  protected onNewleader(from: NodeId, { epoch, history }: Of<'newleader'>): void {
    const fits = history.snapshot !== null || history.after <= this.delivered;
    if (!this.hasPromised(from, epoch) || this.phase === 'discovery' || !fits) {
      this.cepoch(from);
      return;
    }
    if (this.currentEpoch !== epoch) {
      this.accept(epoch, history);
      if (from !== this.env.self) this.candidacy.heard(from);
    } else if (history.after + history.transactions.length > this.history.length) this.adopt(history);
    const upTo = this.history.length;
    this.whenAccepted(() => {
      this.send(from, { type: 'ack-ld', epoch, upTo });
    });
  }

  protected whenAccepted(callback: () => void): void {
    this.whenStored(callback);
  }

  /**
   * The paper does both atomically. With two writes the history must come first, since f.a implies that it is there.
   */
  protected accept(epoch: number, history: Part): void {
    this.adopt(history);
    this.acceptEpoch(epoch);
  }

  protected acceptEpoch(epoch: number): void {
    this.currentEpoch = epoch;
    this.stored = 0;
    this.disk.put('current-epoch', epoch);
  }

  protected adopt(part: Part): void {
    const { snapshot } = part;
    if (snapshot !== null && snapshot.zxid[1] > this.delivered) {
      this.cover('snapshot-installed');
      this.restore(snapshot.state);
      this.env.probe('commit', this.delivered);
    }
    this.history.adopt(part);
  }

  /** Calls back once the history is on disk as it is now, unless this process has promised another epoch by then. */
  protected whenStored(callback: () => void): void {
    const { epoch } = this.promised;
    const { length } = this.history;
    this.disk.whenDurable(() => {
      if (this.promised.epoch !== epoch) return;
      this.stored = Math.max(this.stored, this.disk.isDurable(this.disk.written) ? this.history.length : length);
      callback();
    });
  }

  /** ℓ.2.2, and ℓ.3.4 for followers that come later. */
  protected onAckLd(from: NodeId, { epoch, upTo }: Of<'ack-ld'>): void {
    const leading = this.leading;
    if (leading?.epoch !== epoch || this.phase === 'discovery') return;
    leading.acknowledged(from, upTo, this.env.monotonicNow());
    this.flow.answered(from);
    if (this.phase === 'broadcast') {
      this.cover('joined-broadcast');
      this.commit();
      this.drive(from);
    } else if (this.isQuorum(leading.followers)) {
      this.candidacy.elected();
      this.enter('broadcast');
      this.commit();
      this.beat();
    }
  }

  /** Delivers what a quorum has by now. */
  protected abstract commit(): void;
}
