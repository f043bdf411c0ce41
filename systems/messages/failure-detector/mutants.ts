/** The failure detector with one known bug each, for checkers and faults to find. */

import type { Mutant, NodeId } from '../../../src/definitions/protocol.ts';
import { creating, FailureDetector, type Heartbeat, type Peer } from './failure-detector.ts';

class NeverTakenBack extends FailureDetector {
  protected override trust(node: NodeId, peer: Peer): void {
    this.env.probe('trusted-again', node);
    peer.isSuspected = true;
  }
}

class HeardWhenSent extends FailureDetector {
  protected override beat(peer: NodeId): void {
    super.beat(peer);
    this.onHeartbeat(peer);
  }
}

class AnyHeartbeat extends FailureDetector {
  protected override onHeartbeat(): void {
    for (const peer of this.peers.keys()) super.onHeartbeat(peer);
  }
}

class SilencesCountForEver extends FailureDetector {
  /** The longest silence so far sets the timeout from then on. */
  protected override timeoutFor({ silences }: Peer): number {
    return 3 * Math.max(this.settings.timeoutMs, ...silences);
  }
}

class NeverLearns extends FailureDetector {
  protected override longer(timeoutMs: number): number {
    return timeoutMs;
  }
}

export const mutants: readonly Mutant<Heartbeat>[] = [
  {
    name: 'never-taken-back',
    broken: 'A node that was suspected once is suspected forever.',
    source: 'Chandra and Toueg 1996, section 7 (a mistake is corrected)',
    faults: ['pause', 'kill'],
    killedBy: 'suspicions',
    create: creating(NeverTakenBack),
  },
  {
    name: 'heard-when-sent',
    broken: 'A heartbeat counts when it is sent, not when one is received, so no node is ever suspected.',
    source: 'sketches of heartbeats that store the time of the last one sent',
    faults: ['kill'],
    killedBy: 'suspicions',
    create: creating(HeardWhenSent),
  },
  {
    name: 'any-heartbeat',
    broken: 'All peers share one timestamp, so a heartbeat from any of them hides those that are down.',
    source: 'no report looked up',
    faults: ['kill'],
    killedBy: 'suspicions',
    create: creating(AnyHeartbeat),
  },
  {
    name: 'long-silences-count',
    broken: 'After one long silence, such as that of a paused node, no shorter one causes suspicion.',
    source: 'φ fed by a monitor that was paused; no report looked up',
    faults: ['kill', 'pause'],
    killedBy: 'suspicions',
    create: creating(SilencesCountForEver),
  },
  {
    name: 'never-learns',
    broken: 'The timeout never grows, however often it was too short.',
    source: 'Chandra and Toueg 1996, section 7, on increasing it with each mistake',
    faults: ['packet', 'pause'],
    killedBy: 'invariants',
    variations: { detector: ['growing'], heartbeatMs: [20, 50] },
    create: creating(NeverLearns),
  },
];
