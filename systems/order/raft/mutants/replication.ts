/** Raft mutants with one known bug each in replication, commitment or sessions. */

import type { Mutant, NodeId, Response } from '../../../../src/definitions/protocol.ts';
import { KeyValue } from '../../../machines/key-value.ts';
import type { Command } from '../../../machines/machine.ts';
import { replicated } from '../../../parts/order.ts';
import { Sessions } from '../../../parts/sessions.ts';
import { Log } from '../log.ts';
import type { AppendEntries, Entry, RaftMessage } from '../messages.ts';
import { Raft } from '../raft.ts';

/** Syncs terms and votes when it should, entries once a second. */
class AckBeforeSync extends Raft {
  #isScheduled = false;

  protected override durableIndex(): number {
    return this.log.lastIndex;
  }

  protected override whenStored(callback: () => void): void {
    callback();
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.env.setTimer('sync', 1000);
  }

  override onTimer(name: string): void {
    if (name === 'sync') {
      this.#isScheduled = false;
      super.whenStored(() => undefined);
    }
    super.onTimer(name);
  }
}

/** Commits entries of any term by counting replicas, and so omits the no-op. */
class CommitPriorTerm extends Raft {
  protected override mayCommit(): boolean {
    return true;
  }

  protected override openTerm(): number {
    return this.log.lastIndex;
  }
}

/** Models a race: the heartbeat thread advances the term, and the appending thread notices only later. */
class HeartbeatTermRace extends Raft {
  protected override onAppendEntries(from: NodeId, message: AppendEntries): void {
    const races = this.role === 'leader' && message.term > this.currentTerm && message.entries.length === 0;
    if (!races) {
      super.onAppendEntries(from, message);
      return;
    }
    this.enterTerm(message.term, null);
    this.env.setTimer('notice', 5);
  }

  override onTimer(name: string): void {
    if (name === 'notice' && this.role === 'leader') this.follow(this.currentTerm, null);
    super.onTimer(name);
  }
}

class PrevTermUnchecked extends Raft {
  protected override fits(prevLogIndex: number): boolean {
    return prevLogIndex <= this.log.lastIndex;
  }
}

class TruncateAlways extends Raft {
  protected override has(): boolean {
    return false;
  }
}

class AppendBeforeSnapshot extends Raft {
  protected override knownUpTo(prevLogIndex: number): number {
    return prevLogIndex;
  }

  protected override has(index: number, entry: Entry): boolean {
    return index > this.log.first && super.has(index, entry);
  }
}

class FollowersApplyNothing extends Raft {
  protected override deliver(command: Command | null): void {
    super.deliver(this.role === 'leader' ? command : null);
  }
}

class InDoubtIsFailed extends Raft {
  protected override inDoubt(): Response {
    return { type: 'fail', error: 'no longer the leader' };
  }
}

/** Advances the durable index when a sync completes, as if nothing had been truncated since it began. */
class TermsUnchecked extends Log {
  protected override forget(): void {
    // Entries that come in the place of others count as soon as those would have been durable.
  }
}

class SuccessorsStored extends Raft {
  protected override makeLog(): Log {
    return super.makeLog(TermsUnchecked);
  }
}

class NeverLess extends Log {
  protected override lost(last: number): void {
    this.forget(last);
  }
}

class StillStored extends Raft {
  protected override makeLog(): Log {
    return super.makeLog(NeverLess);
  }
}

class RecallsNothing extends Sessions {
  override known(): undefined {
    return undefined;
  }
}

export const replicationMutants: readonly Mutant<RaftMessage>[] = [
  {
    name: 'ack-before-sync',
    broken: 'Entries are acknowledged and counted before they are durable, and synced once a second.',
    source: 'Jepsen, NATS 2.12.1 (2025)',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(AckBeforeSync, KeyValue),
  },
  {
    name: 'successors-stored',
    broken:
      'When a sync completes for entries that were truncated meanwhile, the entries that replaced them count as durable.',
    source: 'etcd 1809',
    faults: ['kill', 'packet', 'disk'],
    killedBy: 'invariants',
    workload: 'append',
    world: 'drawn',
    create: replicated(SuccessorsStored, KeyValue),
  },
  {
    name: 'still-stored',
    broken: 'When durable entries are truncated, the entries that replace them count as durable at once.',
    source: 'rabbitmq/ra 637',
    faults: ['partition', 'kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(StillStored, KeyValue),
  },
  {
    name: 'commit-prior-term',
    broken: 'An entry of an earlier term is committed once a majority has stored it, and terms begin without a no-op.',
    source: 'Raft paper, figure 8; logcabin 44, nats-server 7955',
    faults: ['partition', 'kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(CommitPriorTerm, KeyValue),
  },
  {
    name: 'heartbeat-term-race',
    broken:
      'A heartbeat of a later term advances a leader’s term before it has stepped down, and it appends in that term.',
    source: 'hashicorp/raft 695 and 701',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    world: 'drawn',
    create: replicated(HeartbeatTermRace, KeyValue),
  },
  {
    name: 'prev-term-unchecked',
    broken: 'A follower accepts entries without checking the term of the preceding entry.',
    source: 'Raft paper, figure 2 (AppendEntries, step 2); no report looked up',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(PrevTermUnchecked, KeyValue),
  },
  {
    name: 'truncate-always',
    broken: 'A follower truncates its log on every AppendEntries, even if it already has those entries.',
    source: 'Raft paper, figure 2 (AppendEntries, step 3); no report looked up',
    faults: ['packet'],
    killedBy: 'crashes',
    workload: 'append',
    create: replicated(TruncateAlways, KeyValue),
  },
  {
    name: 'append-before-snapshot',
    broken: 'A late message whose entries the snapshot covers is appended again.',
    source: 'willemt/raft 118',
    faults: ['packet'],
    killedBy: 'crashes',
    workload: 'append',
    world: 'drawn',
    create: replicated(AppendBeforeSnapshot, KeyValue),
  },
  {
    name: 'followers-apply-nothing',
    broken: 'Followers store what is committed and do not apply it, so that a failover loses all data.',
    source: 'RedisLabs/redisraft 14',
    faults: ['partition', 'kill'],
    killedBy: 'linearizable',
    workload: 'append',
    create: replicated(FollowersApplyNothing, KeyValue),
  },
  {
    name: 'in-doubt-is-failed',
    broken: 'A deposed leader reports a command as failed, though a later leader may still commit it.',
    source: 'Jepsen, on indeterminate results; no report looked up',
    faults: ['partition'],
    killedBy: 'linearizable',
    workload: 'append',
    create: replicated(InDoubtIsFailed, KeyValue),
  },
  {
    name: 'no-session',
    broken: 'A retried command is applied twice.',
    source: 'Jepsen, jetcd 0.8.2 (2024)',
    faults: ['partition', 'kill'],
    killedBy: 'linearizable',
    workload: 'append',
    create: replicated(Raft, KeyValue, RecallsNothing),
  },
];
