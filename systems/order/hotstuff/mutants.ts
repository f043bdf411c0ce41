/** HotStuff with one known bug each. Most need Byzantine nodes to show: see `faults`. */

import { KeyValue } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { NamedSessions } from '../../parts/sessions.ts';
import { withoutAnswers } from '../../parts/without-answers.ts';
import type { CreateProtocol, Mutant } from '../../../src/definitions/protocol.ts';
import { HotStuff, type Bound } from './hotstuff.ts';
import type { HotStuffMessage, QC } from './messages.ts';

const creating = (Kind: typeof HotStuff): CreateProtocol<HotStuffMessage> => replicated(Kind, KeyValue, NamedSessions);

class GapsIgnored extends HotStuff {
  protected override toCommit(_qc2: QC, _qc1: QC, qc: QC): QC {
    return qc;
  }
}

class ViewUnsigned extends HotStuff {
  protected override isCertificate(qc: QC): boolean {
    return super.isCertificate({ ...qc, height: this.tree.at(qc)?.height ?? qc.height });
  }
}

class Unjustified extends HotStuff {
  protected override isCertificate(qc: QC): boolean {
    return qc.sigs.length === 0 || super.isCertificate(qc);
  }
}

class LocksEarly extends HotStuff {
  protected override toLock(qc2: QC): QC {
    return qc2;
  }
}

class TwoPhases extends HotStuff {
  protected override toCommit(qc2: QC, qc1: QC): QC | null {
    return qc2.height === qc1.height + 1 ? qc1 : null;
  }
}

class Forgetful extends HotStuff {
  protected override kept(bound: Bound): Bound {
    return { ...bound, vheight: 0 };
  }
}

class StateBelieved extends HotStuff {
  protected override isProven(): boolean {
    return true;
  }
}

class DigestUnchecked extends HotStuff {
  protected override agrees(): boolean {
    return true;
  }
}

class FixedTimeout extends HotStuff {
  protected override longer(timeoutMs: number): number {
    return timeoutMs;
  }
}

export const mutants: readonly Mutant<HotStuffMessage>[] = [
  {
    name: 'gaps-ignored',
    broken: 'Three certificates in a row commit a block, even if heights between them were skipped.',
    source: 'relab/hotstuff 249, found by twins: the rule of the paper without its dummy blocks',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(GapsIgnored),
  },
  {
    name: 'view-unsigned',
    broken: 'Votes are verified against the block but not the view, so an old certificate can claim any view.',
    source: 'relab/hotstuff 289',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(ViewUnsigned),
  },
  {
    name: 'unjustified',
    broken: 'A block whose certificate has no votes at all is not checked further.',
    source: 'projnanda/nandatown 191, where a proposal without justification was not checked against the lock',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(Unjustified),
  },
  {
    name: 'locks-early',
    broken: 'A replica locks a block at its first certificate, which the next leader need not know.',
    source: 'Yin et al. 2019, section 4.4, on livelessness with two phases',
    faults: [],
    killedBy: 'invariants',
    create: creating(LocksEarly),
  },
  {
    name: 'two-phases',
    broken: 'Two certificates commit a block, though replicas lock it only with the second.',
    source: 'relab/hotstuff 55: Fast-HotStuff, found by twins',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(TwoPhases),
  },
  {
    name: 'forgetful',
    broken: 'A replica does not persist the height of its last vote, and votes again after a restart.',
    source: 'aptos-core 18298; Bano et al., Twins (2021)',
    faults: ['kill'],
    killedBy: 'invariants',
    create: creating(Forgetful),
  },
  {
    name: 'answers-not-saved',
    broken: "A snapshot keeps each session's last sequence number, but not its cached response.",
    source: 'tigerbeetle/tigerbeetle 1496, where a replica had caught up before it had all replies',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(HotStuff, KeyValue, withoutAnswers(NamedSessions)),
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
    name: 'digest-unchecked',
    broken: 'Replicas vote for a block without comparing its state digest with their own state.',
    source: 'Castro and Liskov 1999, section 4.3: a checkpoint is proven by those that have the same digest',
    faults: ['byzantine'],
    killedBy: 'invariants',
    create: creating(DigestUnchecked),
  },
  {
    name: 'fixed-timeout',
    broken: 'Timeouts never grow, so on a slow network every view times out before it commits anything.',
    source: 'Yin et al. 2019, section 4.4, on exponential back-off',
    faults: [],
    killedBy: 'progress',
    world: 'drawn',
    // Enough for a view in a local network, and too little in a wide one.
    variations: { timeoutMs: [50, 100] },
    create: creating(FixedTimeout),
  },
];
