/** Broadcast with one known bug each. */

import type { Nested } from '../../parts/nest.ts';
import type { CreateProtocol, Mutant } from '../../../src/definitions/protocol.ts';
import { Broadcast, creating, type BroadcastMessage, type Counts, type Had } from './broadcast.ts';
import { BroadcastByOrder, creatingByOrder } from './by-order.ts';
import { Letters } from './letters.ts';

class DeliveredAgain extends Broadcast {
  protected override isDelivered(): boolean {
    return false;
  }
}

class FifoOnly extends Broadcast {
  protected override hasDelivered(): boolean {
    return true;
  }
}

class EveryoneIsSequencer extends Broadcast {
  protected override isSequencer(): boolean {
    return true;
  }
}

class SentBeforeSync extends Broadcast {
  protected override whenKept(callback: () => void): void {
    callback();
  }
}

class NeverLookedAt extends Broadcast {
  protected override deliverWaiting(): void {
    // Drops the held-back messages and marks them as delivered, so a retransmission is ignored.
    super.deliverWaiting();
    for (const name of this.waiting.keys()) this.givenUp.add(name);
    this.waiting.clear();
  }

  readonly givenUp = new Set<string>();

  protected override isDelivered(letter: Parameters<Broadcast['isDelivered']>[0]): boolean {
    return this.givenUp.has(letter.name) || super.isDelivered(letter);
  }
}

/** Reports only its gap-free prefix, and so receives the same first page of later messages again and again. */
class GapsUnreported extends Broadcast {
  protected override has(counts: Counts): Had {
    const lowest = this.missing().map(([node, numbers]) => [node, Math.min(...numbers) - 1] as const);
    return { counts: { ...counts, ...Object.fromEntries(lowest) } };
  }
}

class Overtaken extends Broadcast {
  protected override waitsFor(): null {
    return null;
  }
}

/** For bugs that appear only under one ordering. */
const inOrder =
  (order: string, create: CreateProtocol<BroadcastMessage>): CreateProtocol<BroadcastMessage> =>
  (env, settings) =>
    create(env, { ...settings, order });

const general = 'Hadzilacos and Toueg, A modular approach to fault-tolerant broadcasts (1994)';

export const mutants: readonly Mutant<BroadcastMessage>[] = [
  {
    name: 'delivered-again',
    broken: 'A message that arrives twice is delivered twice.',
    source: `${general}, on integrity`,
    faults: [],
    killedBy: 'deliveries',
    create: creating(DeliveredAgain),
  },
  {
    name: 'fifo-only',
    broken: 'Only FIFO order is enforced, not causal order: an answer may be delivered before its question.',
    source: `${general}, section 3.2, whose example is network news`,
    faults: [],
    killedBy: 'deliveries',
    create: inOrder('causal', creating(FifoOnly)),
  },
  {
    name: 'everyone-is-sequencer',
    broken:
      'Each node delivers its own messages at once, bypassing the sequencer, so the nodes deliver in different orders.',
    source: 'Défago, Schiper, Urbán, Total order broadcast and multicast algorithms (2004), section 4.1',
    faults: [],
    killedBy: 'deliveries',
    create: inOrder('total', creating(EveryoneIsSequencer)),
  },
  {
    name: 'told-early',
    broken: 'A message is sent before it is on disk, and after a crash its sequence number is reused.',
    source: 'A common sketch of broadcast by message queue, which acknowledges what it has not persisted',
    faults: ['kill'],
    killedBy: 'deliveries',
    create: creating(SentBeforeSync),
  },
  {
    name: 'never-looked-at',
    broken: 'A message that was held back for another one is never checked again.',
    source: 'A common sketch of causal broadcast, which checks a message only when it arrives',
    faults: [],
    killedBy: 'deliveries',
    create: creating(NeverLookedAt),
  },
  {
    name: 'gaps-untold',
    broken: 'A node with one gap and many later messages is sent those again and again, and never the missing one.',
    source: `${general}, on agreement; a common sketch of gossip by the highest number without a gap`,
    faults: ['packet'],
    killedBy: 'invariants',
    create: inOrder('none', creating(GapsUnreported)),
  },
  {
    name: 'overtaken',
    broken: 'Messages of one node overtake each other on their way to the sequencer, and are delivered in that order.',
    source: `${general}, on FIFO atomic broadcast: total order does not imply FIFO order`,
    faults: [],
    killedBy: 'invariants',
    create: inOrder('total', creating(Overtaken)),
  },
];

class LettersAgain extends Letters {
  protected override isDelivered(): boolean {
    return false;
  }
}

class ReadsAtOnce extends BroadcastByOrder {
  protected override hasCaughtUp(): boolean {
    return true;
  }
}

class HandsOverAtOnce extends BroadcastByOrder {
  protected override isBusy(): boolean {
    return false;
  }
}

/** Mutants of broadcast on top of a consensus protocol. */
export const mutantsByOrder: readonly Mutant<Nested>[] = [
  {
    name: 'asked-again',
    broken: 'A message is submitted again after a lost response, and delivered twice.',
    source: `${general}, on integrity`,
    faults: ['packet', 'partition'],
    killedBy: 'deliveries',
    create: creatingByOrder(BroadcastByOrder, LettersAgain),
  },
  {
    name: 'tells-at-once',
    broken: 'A restarted node serves reads before it has caught up with what it returned earlier.',
    source: `${general}, on integrity: what is delivered stays delivered`,
    faults: ['kill'],
    killedBy: 'deliveries',
    create: creatingByOrder(ReadsAtOnce),
  },
  {
    name: 'several-commands',
    broken: 'A node submits each message at once, so a later command can overtake an earlier one.',
    source: `${general}, on FIFO atomic broadcast: total order does not imply FIFO order`,
    faults: [],
    killedBy: 'invariants',
    create: creatingByOrder(HandsOverAtOnce),
  },
];
