/** PBFT with one known bug each. Some need Byzantine nodes to show: see `faults`. */

import { KeyValue } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { withoutAnswers } from '../../parts/without-answers.ts';
import type { SomeNodes } from '../../parts/quorum.ts';
import { NamedSessions } from '../../parts/sessions.ts';
import type { CreateProtocol, Mutant, NotPlanted } from '../../../src/definitions/protocol.ts';
import type { Kept, Slot } from './log.ts';
import type { Certificate, PbftMessage, Requests, Vote } from './messages.ts';
import { Pbft } from './pbft.ts';

const creating = (Kind: typeof Pbft): CreateProtocol<PbftMessage> => replicated(Kind, KeyValue, NamedSessions);

class SmallQuorum extends Pbft {
  protected override isQuorum(nodes: SomeNodes): boolean {
    return this.nodes.filter((node) => nodes.has(node)).length >= 2 * this.f;
  }
}

class MessagesCounted extends Pbft {
  protected override count(votes: Vote[], vote: Vote): void {
    votes.push(vote);
  }
  protected override areEnough(votes: readonly Vote[]): boolean {
    return votes.length > (this.nodes.length + this.f) / 2;
  }
}

class DigestUnchecked extends Pbft {
  protected override isFor(): boolean {
    return true;
  }
}

class PreparedDropped extends Pbft {
  protected override choose(): Requests {
    return [];
  }
}

class EarliestView extends Pbft {
  protected override choose(prepared: readonly Certificate[]): Requests {
    return prepared.toSorted((a, b) => a.v - b.v)[0]?.m ?? [];
  }
}

class Speculative extends Pbft {
  protected override decided(slot: Slot): Certificate | null {
    return slot.committed ?? slot.prepared;
  }
}

class Forgetful extends Pbft {
  protected override kept({ n }: Slot): Kept {
    return { n, proposal: null, prepared: null };
  }
}

class HelpsBeforeSync extends Pbft {
  protected override whenKept(help: () => void): void {
    help();
  }
}

class FixedTimeout extends Pbft {
  protected override longer(timeoutMs: number): number {
    return timeoutMs;
  }
}

class ChangeBelieved extends Pbft {
  protected override isValid(): boolean {
    return true;
  }
}

class StateBelieved extends Pbft {
  protected override isProof(votes: readonly Vote[], type: Vote['type'], v: number, n: number, d: string): boolean {
    return type === 'checkpoint' || super.isProof(votes, type, v, n, d);
  }
}

class RequestBelieved extends Pbft {
  protected override isGenuine(): boolean {
    return true;
  }
}

class VotesWhileChanging extends Pbft {
  protected override isSilent(): boolean {
    return false;
  }
}

class TimerRunsOn extends Pbft {
  protected override stopTimer(): void {
    this.env.setTimer('view', this.settings.timeoutMs);
  }
}

export const mutants: readonly Mutant<PbftMessage>[] = [
  {
    name: 'small-quorum',
    broken: 'A quorum is 2f replicas: two quorums need not have a correct replica in common.',
    source: 'Consensys quorum 1324, where f + 1 seals were enough; consensus-shipyard mir 61',
    faults: ['partition'],
    killedBy: 'invariants',
    create: creating(SmallQuorum),
  },
  {
    name: 'messages-counted',
    broken: 'Messages are counted instead of distinct replicas, so a duplicated vote counts twice.',
    source: 'hyperledger fabric 370; besu 1736, found by formal verification',
    faults: ['packet'],
    killedBy: 'invariants',
    create: creating(MessagesCounted),
  },
  {
    name: 'prepared-dropped',
    broken: 'A new view starts with null requests, dropping what was prepared in earlier views.',
    source: 'johnhenry raijin 8',
    faults: ['partition', 'pause'],
    killedBy: 'invariants',
    create: creating(PreparedDropped),
  },
  {
    name: 'earliest-view',
    rare: 'One number has to be prepared differently in two views, and a third has to choose. A test of the rule by itself shows it (rules.test.ts).',
    broken: 'Of what was prepared at one number, a new view takes the earliest certificate, not the latest.',
    source: 'Abraham et al., Revisiting Fast Practical BFT (arXiv 1712.01367), on the view change of Zyzzyva',
    faults: ['partition', 'pause'],
    killedBy: 'invariants',
    create: creating(EarliestView),
  },
  {
    name: 'speculative',
    broken: 'Requests execute as soon as they are prepared, and are not rolled back when a new view replaces them.',
    source: 'Castro and Liskov 1999, section 5.1: tentative execution has to be undone after a view change',
    faults: ['partition', 'pause'],
    killedBy: 'invariants',
    create: creating(Speculative),
  },
  {
    name: 'forgetful',
    broken: 'A replica does not store which proposals it has accepted or prepared, and after a restart it votes again.',
    source: 'aptos-core 18298; Bano et al., Twins (2021)',
    faults: ['kill'],
    killedBy: 'invariants',
    create: creating(Forgetful),
  },
  {
    name: 'helps-before-sync',
    broken:
      'A primary sends its latest proposal to a replica that lags before it has stored it, and proposes something else there after a crash.',
    source: 'circlefin/malachite 850, where a proposer did so after a restart',
    faults: ['kill', 'byzantine'],
    killedBy: 'invariants',
    create: creating(HelpsBeforeSync),
  },
  {
    name: 'fixed-timeout',
    broken: 'Timeouts never grow, so on a slow network every view times out before it commits anything.',
    source: 'Castro and Liskov 1999, section 4.5.2',
    faults: [],
    killedBy: 'progress',
    world: 'drawn',
    create: creating(FixedTimeout),
  },
  {
    name: 'digest-unchecked',
    broken:
      'Votes count regardless of their digest, so a primary can get two proposals accepted at one sequence number.',
    source: 'Castro and Liskov 1999, section 4.2, on matching digests',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(DigestUnchecked),
  },
  {
    name: 'votes-while-changing',
    broken: 'A replica that has requested a view votes in it before it has the new-view message.',
    source: 'Castro and Liskov 1999, section 4.4: it accepts no messages but those about checkpoints and views',
    faults: ['packet', 'pause'],
    killedBy: 'invariants',
    create: creating(VotesWhileChanging),
  },
  {
    name: 'timer-runs-on',
    broken: 'The timer keeps running during a view change, so a replica advances through views alone.',
    source: 'Castro and Liskov 1999, section 4.5.2: it waits for 2f + 1 view changes before it starts the timer',
    faults: ['partition', 'pause'],
    killedBy: 'invariants',
    create: creating(TimerRunsOn),
  },
  {
    name: 'answers-not-saved',
    broken: "A snapshot keeps each session's last sequence number, but not its cached response.",
    source: 'tigerbeetle/tigerbeetle 1496, where a replica had caught up before it had all replies',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(Pbft, KeyValue, withoutAnswers(NamedSessions)),
  },
  {
    name: 'change-believed',
    broken: 'Replicas accept view-change messages without checking the certificates in them.',
    source: 'boscore 166; vmware concord-bft 50',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(ChangeBelieved),
  },
  {
    name: 'state-believed',
    broken: 'A lagging replica installs any checkpoint that it is sent, without verifying the proof.',
    source: 'Castro and Liskov 1999, section 4.3, on the proof of a checkpoint',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(StateBelieved),
  },
  {
    name: 'request-believed',
    broken: 'Replicas accept requests that their clients have not signed, and a primary can forge them.',
    source: 'FISCO-BCOS 5168',
    faults: ['byzantine'],
    killedBy: 'linearizable',
    create: creating(RequestBelieved),
  },
];

export const notPlanted: readonly NotPlanted[] = [
  {
    bug: 'A request that the primary finds authentic and its backups do not, so that one view follows the other.',
    source: 'Clement et al., Making Byzantine Fault Tolerant Systems Tolerate Byzantine Faults (NSDI 2009)',
    why: 'Clients sign their requests: a signature, unlike one code for each replica, is right for all of them or for none.',
  },
];
