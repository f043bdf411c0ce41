/** Raft mutants with one known election bug each. */

import type { Mutant, NodeId } from '../../../../src/definitions/protocol.ts';
import { KeyValue } from '../../../machines/key-value.ts';
import { Candidacy } from '../../../parts/candidacy.ts';
import { replicated } from '../../../parts/order.ts';
import type { HardState, RaftMessage, RequestVote } from '../messages.ts';
import { Raft } from '../raft.ts';

class ForgetVote extends Raft {
  protected override hardState(): HardState {
    return { term: this.currentTerm, votedFor: null };
  }
}

class VoteBeforePersist extends Raft {
  protected override whenVoteDurable(callback: () => void): void {
    super.whenVoteDurable(() => undefined);
    callback();
  }
}

/** The record that is written with the term holds no vote; the vote follows once that is on disk. */
class VoteAfterTerm extends Raft {
  #isStoring = false;

  protected override hardState(): HardState {
    return { term: this.currentTerm, votedFor: this.#isStoring ? this.votedFor : null };
  }

  protected override whenVoteDurable(callback: () => void): void {
    super.whenVoteDurable(() => {
      callback();
      if (this.votedFor === null) return;
      this.#isStoring = true;
      this.recordVote(this.votedFor);
      this.#isStoring = false;
      super.whenVoteDurable(() => undefined);
    });
  }
}

class VoteErased extends Raft {
  protected override follow(term: number, leader: NodeId | null): void {
    const stepsDown = this.role !== 'follower' && term === this.currentTerm;
    super.follow(term, leader);
    if (stepsDown) this.recordVote(null);
  }
}

class NoOwnVote extends Raft {
  protected override ownVote(): NodeId | null {
    return null;
  }
}

class NoCheckQuorum extends Raft {
  protected override hearsQuorum(): boolean {
    return true;
  }
}

class SkipsPreVote extends Candidacy {
  protected override mayStand(): boolean {
    return true;
  }
}

class NoPreVote extends Raft {
  protected override makeCandidacy(): Candidacy {
    return super.makeCandidacy(SkipsPreVote);
  }
}

/** Runs PreVote first, which the leader's next heartbeat cancels. */
class AsksFirst extends Candidacy {
  override standNow(): void {
    this.follow(null);
  }
}

class TransferAsksFirst extends Raft {
  protected override makeCandidacy(): Candidacy {
    return super.makeCandidacy(AsksFirst);
  }
}

class StrictlyUpToDate extends Raft {
  protected override isUpToDate({ lastLogTerm, lastLogIndex }: RequestVote): boolean {
    if (this.log.lastIndex === 0) return true;
    if (lastLogTerm !== this.log.lastTerm) return lastLogTerm > this.log.lastTerm;
    return lastLogIndex > this.log.lastIndex;
  }
}

export const electionMutants: readonly Mutant<RaftMessage>[] = [
  {
    name: 'forget-vote',
    broken: 'The vote is not stored with the term, so that a server that restarts may vote twice in one term.',
    source: 'Raft paper, figure 2 (votedFor is persistent); seaweedfs/raft 9, datatechnology/cornerstone 65',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(ForgetVote, KeyValue),
  },
  {
    name: 'vote-before-persist',
    broken: 'Votes are requested and granted before term and vote are on disk.',
    source: 'Raft paper, figure 2 (persistent state is updated before responding); valkey 3887',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(VoteBeforePersist, KeyValue),
  },
  {
    name: 'vote-after-term',
    broken: 'Term and vote are stored separately, and a vote is granted as soon as the term is on disk.',
    source: 'hashicorp/raft 661; willemt/raft 47',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(VoteAfterTerm, KeyValue),
  },
  {
    name: 'vote-erased',
    broken: 'A server that steps down within a term forgets whom it voted for in it.',
    source: 'redpanda 19; microsoft/CCF 8094',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(VoteErased, KeyValue),
  },
  {
    name: 'no-own-vote',
    broken: 'A candidate counts its own vote and does not record it, so that it also votes for a rival.',
    source: 'vesoft-inc/nebula 3415',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(NoOwnVote, KeyValue),
  },
  {
    name: 'no-check-quorum',
    broken:
      'A leader that receives no responses does not step down, so its followers elect no other and nothing commits.',
    source: 'Raft thesis 6.2 and 9.6',
    faults: ['partition'],
    killedBy: 'progress',
    create: replicated(NoCheckQuorum, KeyValue),
  },
  {
    name: 'no-pre-vote',
    broken:
      'A server that receives no messages starts elections in ever higher terms, and deposes every leader that it reaches.',
    source: 'Raft thesis 4.2.3 and 9.6',
    faults: ['partition'],
    killedBy: 'progress',
    create: replicated(NoPreVote, KeyValue),
  },
  {
    name: 'strictly-up-to-date',
    broken: 'Once there are entries, a vote is given only to a candidate whose log is longer, never to an equal.',
    source: 'Raft paper, section 5.4.1 (at least as up-to-date); no report looked up',
    faults: ['kill'],
    killedBy: 'progress',
    create: replicated(StrictlyUpToDate, KeyValue),
  },
  {
    name: 'transfer-asks-first',
    broken: 'The target of a leadership transfer runs PreVote first. All others have a leader, so it stays a follower.',
    source: 'canonical/raft 203; dragonboat 223',
    faults: ['takeover'],
    killedBy: 'invariants',
    workload: 'read-levels',
    create: replicated(TransferAsksFirst, KeyValue),
  },
];
