/** The state that a prospective or established leader keeps about its followers, itself included, for one epoch. */

import type { NodeId } from '../../../src/definitions/protocol.ts';
import type { Of } from './messages.ts';

/** How far a follower's history matches the leader's. */
interface Progress {
  /** The number of transactions on its disk. */
  acked: number;
  /** The number of transactions sent to it. */
  sent: number;
  /** When it last made progress, or was last fully up to date: the start of the retransmission timeout. */
  since: number;
}

export class Leading {
  /** e', once it is chosen; 0 before. */
  epoch = 0;
  /** The epoch that each follower had promised before: its CEPOCH. */
  readonly cepochs = new Map<NodeId, number>();
  readonly ackEs = new Map<NodeId, Of<'ack-e'>>();
  /** Q: those that have acknowledged NEWLEADER. */
  readonly followers = new Map<NodeId, Progress>();

  /** Records that the follower has `upTo` transactions on disk. */
  acknowledged(follower: NodeId, upTo: number, now: number): void {
    const progress = this.followers.get(follower);
    if (progress === undefined) this.followers.set(follower, { acked: upTo, sent: upTo, since: now });
    else if (upTo > progress.acked) {
      progress.acked = upTo;
      progress.sent = Math.max(progress.sent, upTo);
      progress.since = now;
    }
  }

  /** Forgets a follower's progress, since it may have crashed after it sent its earlier messages. */
  forget(follower: NodeId): void {
    this.ackEs.delete(follower);
    this.followers.delete(follower);
  }
}
