/** Raft mutants with one known membership bug each. */

import type { Mutant, NodeId } from '../../../../src/definitions/protocol.ts';
import { KeyValue } from '../../../machines/key-value.ts';
import { replicated } from '../../../parts/order.ts';
import type { SomeNodes } from '../../../parts/quorum.ts';
import { Administration } from '../administration.ts';
import type { Configuration, Wanted } from '../configuration.ts';
import type { RaftMessage } from '../messages.ts';
import { Raft } from '../raft.ts';

class ChangeBeforeCommit extends Raft {
  protected override mayChangeMembers(): boolean {
    return true;
  }
}

class AtOnce extends Administration {
  protected override next(current: Configuration, wanted: Wanted): Configuration | null {
    const next = super.next(current, wanted);
    return next === null ? null : { voters: next.voters, learners: next.learners };
  }
}

class DisjointMajorities extends Raft {
  protected override makeAdministration(): Administration {
    return super.makeAdministration(AtOnce);
  }
}

/** Whether the number of `nodes` among `those`, voters or not, is more than half the number of voters. */
const areEnough = ({ voters }: Configuration, those: readonly NodeId[], nodes: SomeNodes): boolean =>
  those.filter((node) => nodes.has(node)).length * 2 > voters.length;

class RemovedVoterCounts extends Raft {
  protected override isQuorum(nodes: SomeNodes): boolean {
    return areEnough(this.membership.current, this.nodes, nodes);
  }
}

class LearnerCounts extends Raft {
  protected override isQuorum(nodes: SomeNodes): boolean {
    const { current } = this.membership;
    return current.learners.length === 0
      ? super.isQuorum(nodes)
      : areEnough(current, [...current.voters, ...current.learners], nodes);
  }
}

class Hasty extends Administration {
  protected override hasCaughtUp(): boolean {
    return true;
  }
}

class VoterNotCaughtUp extends Raft {
  protected override makeAdministration(): Administration {
    return super.makeAdministration(Hasty);
  }
}

class RemovedLeaderLeads extends Raft {
  protected override mayLeadOn(): boolean {
    return true;
  }
}

class ReportsUnconfirmed extends Administration {
  protected override whenCurrent(callback: () => void): void {
    callback();
  }

  protected override voters(): readonly NodeId[] {
    return this.membership.current.voters;
  }
}

class MembersUnconfirmed extends Raft {
  protected override makeAdministration(): Administration {
    return super.makeAdministration(ReportsUnconfirmed);
  }
}

class MembersNotCut extends Raft {
  constructor(...given: ConstructorParameters<typeof Raft>) {
    super(...given);
    this.membership.cut = () => undefined;
  }
}

export const membershipMutants: readonly Mutant<RaftMessage>[] = [
  {
    name: 'change-before-commit',
    broken: 'A new leader changes the members before it has committed anything in its term.',
    source: 'Ongaro, raft-dev, 2015',
    faults: ['membership', 'kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(ChangeBeforeCommit, KeyValue),
  },
  {
    name: 'disjoint-majorities',
    broken: 'Several voters change at once, so an old majority and a new majority can be disjoint.',
    source: 'Raft thesis, section 4.1',
    faults: ['membership'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(DisjointMajorities, KeyValue),
  },
  {
    name: 'removed-voter-counts',
    broken: 'A removed server still counts towards the majority of the remaining ones.',
    source: 'Raft thesis, sections 4.1 and 4.3',
    faults: ['membership'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(RemovedVoterCounts, KeyValue),
  },
  {
    name: 'learner-counts',
    broken: 'A learner is counted in the majority that an entry or a candidate needs.',
    source: 'Raft thesis, section 4.2.1 (learners are not counted); no report looked up',
    faults: ['membership'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(LearnerCounts, KeyValue),
  },
  {
    name: 'voter-not-caught-up',
    broken: 'A new server votes at once, whether it has caught up with the log or not.',
    source: 'EastGuard 150; Raft thesis, section 4.2.1',
    faults: ['membership'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(VoterNotCaughtUp, KeyValue),
  },
  {
    name: 'removed-leader-leads',
    broken: 'A removed leader does not step down.',
    source: 'Raft thesis, section 4.2.2; no report looked up',
    faults: ['membership'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(RemovedLeaderLeads, KeyValue),
  },
  {
    name: 'members-unconfirmed',
    broken:
      'A leader responds to administrators without confirmation: with uncommitted members, or as leader after it was deposed.',
    source: 'etcd 11198',
    faults: ['membership'],
    killedBy: 'invariants',
    create: replicated(MembersUnconfirmed, KeyValue),
  },
  {
    name: 'members-not-cut',
    broken: 'A configuration stays in effect after its log entry was truncated.',
    source: 'camunda 57393; Raft thesis, section 4.1',
    faults: ['membership', 'partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(MembersNotCut, KeyValue),
  },
];
