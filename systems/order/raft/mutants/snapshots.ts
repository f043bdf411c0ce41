/** Raft mutants with one known snapshot bug each. */

import type { Json, Mutant } from '../../../../src/definitions/protocol.ts';
import { KeyValue } from '../../../machines/key-value.ts';
import { replicated } from '../../../parts/order.ts';
import { Sessions } from '../../../parts/sessions.ts';
import type { RaftMessage, Snapshot } from '../messages.ts';
import { Raft } from '../raft.ts';

class SnapshotTermMadeUp extends Raft {
  protected override termOfSnapshot(): number {
    return this.currentTerm;
  }
}

class SnapshotTruncates extends Raft {
  protected override keepsSuffix(): boolean {
    return false;
  }
}

class SnapshotKeepsConflict extends Raft {
  protected override keepsSuffix({ lastIndex }: Snapshot): boolean {
    return this.log.lastIndex >= lastIndex;
  }
}

class AnswersForgotten extends Raft {
  protected override restore(saved: Json): void {
    const [deliveries, { machine, sessions }] = saved as unknown as [
      Json,
      { readonly machine: Json; readonly sessions: readonly (readonly Json[])[] },
    ];
    const fine = sessions.map(([session = 0, sequence = 0]): Json => [session, sequence, { type: 'ok', value: null }]);
    super.restore([deliveries, { machine, sessions: fine }]);
  }
}

/** Saves only each session's last sequence number, which is enough to avoid applying a command twice. */
class NumbersOnly extends Sessions {
  override save(): Json {
    const { machine = null, sessions } = super.save() as Readonly<Record<string, Json>>;
    const numbers = (sessions as readonly (readonly Json[])[]).map(([session = 0, sequence = 0]) => [
      session,
      sequence,
      null,
    ]);
    return { machine, sessions: numbers };
  }
}

class NeverCut extends Raft {
  constructor(...given: ConstructorParameters<typeof Raft>) {
    super(...given);
    this.log.compact = () => undefined;
  }
}

/** Logs are so short that a follower needs a snapshot after a short absence. */
const oftenTaken = { snapshotEvery: [10, 50], snapshotRetain: [0, 5] };

export const snapshotMutants: readonly Mutant<RaftMessage>[] = [
  {
    name: 'snapshot-term-made-up',
    broken: 'A snapshot records the current term as the term of its last entry.',
    source: 'd-engine 418',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    world: 'drawn',
    create: replicated(SnapshotTermMadeUp, KeyValue),
  },
  {
    name: 'snapshot-truncates',
    broken: 'A snapshot from the leader discards the entries after it, though this server has acknowledged them.',
    source: 'etcd 1763; Raft paper, figure 13 (step 6)',
    faults: ['partition', 'packet'],
    killedBy: 'crashes',
    workload: 'append',
    world: 'drawn',
    variations: oftenTaken,
    create: replicated(SnapshotTruncates, KeyValue),
  },
  {
    name: 'snapshot-keeps-conflict',
    broken: 'A snapshot from the leader is installed in front of entries of an earlier term that conflict with it.',
    source: 'openraft 559',
    faults: ['partition', 'kill'],
    killedBy: 'crashes',
    workload: 'append',
    world: 'drawn',
    variations: oftenTaken,
    create: replicated(SnapshotKeepsConflict, KeyValue),
  },
  {
    name: 'never-cut',
    broken: 'Snapshots are taken but the log is never compacted, so the disk fills up.',
    source: 'Raft paper, section 7',
    faults: [],
    killedBy: 'invariants',
    create: replicated(NeverCut, KeyValue),
  },
  {
    name: 'answers-forgotten',
    broken:
      'Snapshots omit the cached responses. A server that has restored one reports success for a retried command that had failed.',
    source: 'Ongaro’s thesis, 6.3',
    faults: ['kill', 'packet'],
    killedBy: 'invariants',
    world: 'drawn',
    create: replicated(AnswersForgotten, KeyValue),
  },
  {
    name: 'answers-not-saved',
    broken:
      "A snapshot keeps each session's last sequence number but not its cached response, so a retry gets no response.",
    source: 'Raft thesis, section 6.3 (the session keeps the response, too)',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(Raft, KeyValue, NumbersOnly),
  },
];
