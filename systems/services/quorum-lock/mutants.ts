/** The quorum lock with one known bug each. */

import type { Mutant, NodeId } from '../../../src/definitions/protocol.ts';
import type { Access, Answer, Question, QuorumLockMessage, Result, Token, Vote } from './messages.ts';
import { creating, QuorumLock } from './quorum-lock.ts';

class TokenUnchecked extends QuorumLock {
  protected override mayWrite(): boolean {
    return true;
  }
}

class RandomToken extends QuorumLock {
  protected override tokenAbove(): Token {
    return 1 + Math.floor(this.env.random() * 2 ** 32);
  }

  protected override mayVote(): boolean {
    return true;
  }
}

class VoteForgotten extends QuorumLock {
  protected override record(): Vote {
    return { highest: 0, holder: null };
  }
}

class VoteBeforeSync extends QuorumLock {
  protected override whenKept(callback: () => void): void {
    callback();
  }
}

class WritesAgain extends QuorumLock {
  protected override once<Reply extends Answer | Result>(
    from: NodeId,
    request: Question | Access,
    act: () => Reply,
  ): Reply {
    return request.type === 'write' ? act() : super.once(from, request, act);
  }

  protected override isOvertaken(): boolean {
    return false;
  }
}

class MajorityOfAnswers extends QuorumLock {
  protected override majority(...[, answers, says]: Parameters<QuorumLock['majority']>): boolean | null {
    return answers.size < 2 ? null : super.majority([...answers.keys()], answers, says);
  }
}

class VotesForEver extends QuorumLock {
  protected override endOfVote(): number {
    return Infinity;
  }
}

class SharedTokens extends QuorumLock {
  protected override tokenAbove(token: Token): Token {
    return token + 1;
  }
}

class LeaseFromAnswer extends QuorumLock {
  protected override heldFrom(): number {
    return this.env.monotonicNow();
  }
}

const sketch = 'a common sketch of a lock by majority, whose timeout nothing reads and whose token is any fresh id';

export const mutants: readonly Mutant<QuorumLockMessage>[] = [
  {
    name: 'token-unchecked',
    broken: 'The guarded value accepts every write from a node that held the lock when it last checked its clock.',
    source: 'Kleppmann, How to do distributed locking (2016), on Redlock',
    faults: ['pause'],
    killedBy: 'linearizable',
    create: creating(TokenUnchecked),
  },
  {
    name: 'random-token',
    broken: 'Tokens are random numbers, which distinguish holders but do not order them.',
    source: sketch,
    faults: [],
    killedBy: 'holders',
    create: creating(RandomToken),
  },
  {
    name: 'votes-for-ever',
    broken: 'Votes never expire, so a holder that crashes keeps the lock forever.',
    source: sketch,
    faults: ['kill'],
    killedBy: 'holders',
    create: creating(VotesForEver),
  },
  {
    name: 'vote-forgotten',
    broken: 'A voter that restarts has forgotten for which tokens it voted.',
    source: 'Sanfilippo, Distributed locks with Redis (2014), on persistence and crashes',
    faults: ['kill'],
    killedBy: 'holders',
    create: creating(VoteForgotten),
  },
  {
    name: 'vote-before-sync',
    broken: 'A vote counts before it is on disk.',
    source: 'Sanfilippo, Distributed locks with Redis (2014), on fsync',
    faults: ['kill'],
    killedBy: 'holders',
    create: creating(VoteBeforeSync),
  },
  {
    name: 'shared-tokens',
    broken: "Tokens omit the node id, so a node that fails to get the lock releases the winner's votes.",
    source: 'Sanfilippo (2014): a lock is removed only if its value is still that of the client',
    faults: [],
    killedBy: 'holders',
    create: creating(SharedTokens),
  },
  {
    name: 'writes-again',
    broken: 'A write that arrives twice is done twice, and may bring back a value that its holder has replaced since.',
    source: 'yugabyte-db 399, where a write that was sent again replaced a later one',
    faults: ['packet'],
    killedBy: 'invariants',
    create: creating(WritesAgain),
  },
  {
    name: 'majority-of-answers',
    broken:
      'A majority of the responses is enough, instead of a majority of the nodes, so both sides of a partition get the lock.',
    source: 'Gifford, Weighted voting for replicated data (1979): any two quorums share a vote',
    faults: ['partition'],
    killedBy: 'holders',
    create: creating(MajorityOfAnswers),
  },
  {
    name: 'lease-from-answer',
    broken: "A holder times its lease from the voters' responses, while they time it from the request.",
    source: 'Sanfilippo (2014): the validity time is the initial time minus what it took to get the lock',
    faults: [],
    killedBy: 'invariants',
    create: creating(LeaseFromAnswer),
  },
];
