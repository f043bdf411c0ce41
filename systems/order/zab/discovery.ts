/** Phase 1 of Zab, discovery: a quorum promises to follow no earlier epoch, and reports its histories. */

import { invariant, type NodeId } from '../../../src/definitions/protocol.ts';
import { isLater, type Of, type Part } from './messages.ts';
import { Process } from './process.ts';

export abstract class Discovery extends Process {
  /** f.1.1. A process that has a leader stays with it. */
  protected onOracle(from: NodeId): void {
    if (this.leader === from || !this.candidacy.hasLeader()) this.cepoch(from);
  }

  protected cepoch(to: NodeId): void {
    this.send(to, { type: 'cepoch', epoch: this.promised.epoch });
  }

  /** ℓ.1.1: the new epoch e' is greater than every epoch that the quorum has promised. ℓ.3.3: a late follower gets the current epoch. */
  protected onCepoch(from: NodeId, { epoch }: Of<'cepoch'>): void {
    const leading = this.leading;
    if (leading === null) return;
    if (leading.epoch > 0 && epoch > leading.epoch) {
      this.#onLaterPromise();
      return;
    }
    const isNews = !leading.cepochs.has(from) || leading.ackEs.has(from);
    leading.cepochs.set(from, epoch);
    if (leading.epoch === 0) {
      if (!this.isQuorum(leading.cepochs)) return;
      leading.epoch = Math.max(...leading.cepochs.values()) + 1;
      this.drive(this.env.self);
    } else if (isNews) {
      if (this.phase !== 'discovery') leading.forget(from);
      this.drive(from);
    }
  }

  /**
   * A process that promised a later epoch can't follow this one, so resign. An established leader starts a new epoch at
   * once.
   */
  #onLaterPromise(): void {
    const hasLed = this.isLeader;
    this.cover('later-promise');
    this.resign();
    if (hasLed) this.lead();
  }

  /** f.1.2: promises the epoch, if it is later than the last one that was promised. */
  protected onNewepoch(from: NodeId, { epoch, delivered, isEstablished }: Of<'newepoch'>): void {
    const isKnown = this.hasPromised(from, epoch);
    if (!isKnown && epoch <= this.promised.epoch && !(epoch === this.promised.epoch && isEstablished)) {
      this.cepoch(from);
      return;
    }
    if (!isKnown) {
      this.promised = { epoch, leader: from };
      this.disk.put('accepted-epoch', this.promised);
      this.env.probe('term', epoch);
    }
    const isOwn = from === this.env.self;
    if (!isOwn) {
      this.resign();
      if (!isKnown) this.enter('discovery');
      // A prospective leader that gets no responses repeats NEWEPOCH forever, which must not keep resetting the
      // election timer.
      if (!isKnown || isEstablished) this.candidacy.heard(from);
    }
    this.disk.whenDurable(() => {
      // It may have stood for election since.
      if (!this.hasPromised(from, epoch) || (!isOwn && this.leading !== null)) return;
      if (!isOwn && this.phase === 'discovery') this.enter('synchronization');
      const { currentEpoch, history } = this;
      const part = history.after(delivered);
      this.send(from, {
        type: 'ack-e',
        epoch,
        currentEpoch,
        last: history.last,
        history: part,
        delivered: this.delivered,
      });
    });
  }

  /** ℓ.1.2 */
  protected onAckE(from: NodeId, ackE: Of<'ack-e'>): void {
    const leading = this.leading;
    if (leading?.epoch !== ackE.epoch) return;
    leading.ackEs.set(from, ackE);
    this.flow.answered(from);
    if (this.phase !== 'discovery') this.drive(from);
    else if (this.isQuorum(leading.ackEs)) this.synchronize(this.initialHistory([...leading.ackEs.values()]));
    else if (from === this.env.self) for (const peer of this.env.peers) this.drive(peer);
  }

  /**
   * I_e': the history with the latest accepted epoch; on a tie, the longest. It contains every committed transaction.
   */
  protected initialHistory(ackEs: readonly Of<'ack-e'>[]): Part {
    const [best] = ackEs.toSorted((a, b) => {
      if (a.currentEpoch !== b.currentEpoch) return b.currentEpoch - a.currentEpoch;
      return isLater(a.last, b.last) ? -1 : 1;
    });
    invariant(best !== undefined, 'no process has a history');
    return best.history;
  }

  /** Phase 2 begins with this history. */
  protected abstract synchronize(initial: Part): void;
}
