/** Egalitarian Paxos with one known bug each, for invariants and faults to find. */

import type { Mutant, NotPlanted, NodeId } from '../../../src/definitions/protocol.ts';
import { KeyValue } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { Sessions } from '../../parts/sessions.ts';
import { withoutAnswers } from '../../parts/without-answers.ts';
import { EPaxos } from './epaxos.ts';
import type { Ballot, Instance, InstanceId } from './instances.ts';
import type { EPaxosMessage } from './messages.ts';

class OneBallot extends EPaxos {
  protected override promise(known: Instance, ballot: Ballot): Instance {
    return { ...known, promised: ballot, voted: known.promised };
  }
}

class SmallFastQuorum extends EPaxos {
  protected override isFastQuorum(count: number): boolean {
    return count * 2 > this.nodes.length;
  }
}

class CommitNotSafe extends EPaxos {
  protected override whenSafe(commit: () => void): void {
    commit();
  }
}

class VoteInMemory extends EPaxos {
  protected override whenKept(answer: () => void): void {
    answer();
  }
}

class LostDependencies extends EPaxos {
  protected override recovered(
    id: InstanceId,
    answers: ReadonlyMap<NodeId, Instance>,
  ): ReturnType<EPaxos['recovered']> {
    const { command, deps } = super.recovered(id, answers);
    return { command, deps: deps ?? answers.get(this.env.self)?.deps ?? {} };
  }
}

class NoRecovery extends EPaxos {
  protected override mayRecover(): boolean {
    return false;
  }
}

export const mutants: readonly Mutant<EPaxosMessage>[] = [
  {
    name: 'one-ballot',
    broken: 'One variable holds the ballot that a replica has promised and the one in which it voted.',
    source: 'Sutra, On the correctness of Egalitarian Paxos (2019); efficient/epaxos 20',
    faults: ['partition', 'kill'],
    killedBy: 'invariants',
    create: replicated(OneBallot, KeyValue),
  },
  {
    name: 'small-fast-quorum',
    broken: 'A command is committed on the fast path once a mere majority reports the same dependencies.',
    source: 'the paper, section 4.4; josehu07/summerset 28',
    faults: ['partition', 'kill'],
    killedBy: 'invariants',
    create: replicated(SmallFastQuorum, KeyValue),
  },
  {
    name: 'commit-not-safe',
    broken: 'The command leader executes a command and responds while a crash could still undo its commit.',
    source: 'efficient/epaxos 27',
    faults: ['kill'],
    killedBy: 'invariants',
    world: 'drawn',
    create: replicated(CommitNotSafe, KeyValue),
  },
  {
    name: 'vote-in-memory',
    broken: 'A replica votes before the vote is on its disk, and forgets it in a power failure.',
    source: 'efficient/epaxos 28',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(VoteInMemory, KeyValue),
  },
  {
    name: 'lost-dependencies',
    broken:
      'A recovering replica uses only the dependencies that it knows, instead of collecting them from the others again.',
    source: 'efficient/epaxos 29',
    faults: ['partition', 'kill'],
    killedBy: 'invariants',
    create: replicated(LostDependencies, KeyValue),
  },
  {
    name: 'answers-not-saved',
    broken: "A snapshot keeps each session's last sequence number, but not its cached response.",
    source: 'tigerbeetle/tigerbeetle 1496, where a replica had caught up before it had all replies',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(EPaxos, KeyValue, withoutAnswers(Sessions)),
  },
  {
    name: 'no-recovery',
    broken: 'A replica waits forever for an instance that its command leader has abandoned.',
    source: 'efficient/epaxos 26',
    faults: ['kill'],
    killedBy: 'progress',
    create: replicated(NoRecovery, KeyValue),
  },
];

export const notPlanted: readonly NotPlanted[] = [
  {
    bug: 'A tentative pre-accept that does, or does not, count as a vote when the next replica recovers the command.',
    source: 'Ryabinin et al., Making Democracy Work: Fixing and Simplifying Egalitarian Paxos (2025), section 7',
    why: 'It belongs to the smaller fast quorums of the paper’s section 4.4; those here are the larger ones of figure 2.',
  },
];
