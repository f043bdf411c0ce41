/** Viewstamped Replication with one known bug each. */

import type { Mutant } from '../../../src/definitions/protocol.ts';
import { KeyValue } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import type { SavedLog } from './log.ts';
import { Viewstamped, type RecoveryResponse, type ViewState, type VrMessage } from './viewstamped.ts';

class LongestLog extends Viewstamped {
  protected override newLog(all: Parameters<Viewstamped['newLog']>[0]): SavedLog {
    return super.newLog(all.map((each) => ({ ...each, lastNormal: 0 })));
  }
}

class CutLog extends Viewstamped {
  protected override joinView(view: number): void {
    this.log.cut(this.delivered);
    this.enterView(view);
  }
}

class NoRecovery extends Viewstamped {
  protected override isNew(): boolean {
    return true;
  }
}

class NoNonce extends Viewstamped {
  protected override isAnswer(): boolean {
    return true;
  }
}

class BackupsAnswer extends Viewstamped {
  protected override knowsLatest(): boolean {
    return true;
  }
}

class BackTooEarly extends Viewstamped {
  protected override recovered(responses: readonly RecoveryResponse[]): ViewState {
    const view = Math.max(...responses.map((response) => response.view));
    return super.recovered(responses) ?? { view, log: this.log.save(), commit: 0 };
  }
}

class NoCrashVectors extends Viewstamped {
  protected override learnCrashes(): void {
    // As in the paper, a message counts even if its sender has crashed since.
  }
}

class PreparedKept extends Viewstamped {
  protected override forgetPrepared(): void {
    // An acknowledgement from an earlier view keeps counting.
  }
}

export const mutants: readonly Mutant<VrMessage>[] = [
  {
    name: 'longest-log',
    broken: 'A new view begins with the longest log of all, not with that of the latest normal view.',
    source: 'Liskov and Cowling 2012, section 4.2, step 3',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(LongestLog, KeyValue),
  },
  {
    name: 'cut-log',
    broken:
      'A replica that missed the start of a view drops what it does not know to be committed, and takes part at once.',
    source: 'Liskov and Cowling 2012, section 5.2, read without the log that the view began with',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(CutLog, KeyValue),
  },
  {
    name: 'no-recovery',
    broken: 'A replica that has lost its memory takes part at once, as if it had never acknowledged anything.',
    source: 'Liskov and Cowling 2012, section 4.3',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(NoRecovery, KeyValue),
  },
  {
    name: 'prepared-kept',
    broken: 'A primary that leads again counts the backups that had acknowledged an operation in its earlier view.',
    source: 'tigerbeetle/tigerbeetle 145',
    faults: ['partition', 'pause'],
    killedBy: 'invariants',
    create: replicated(PreparedKept, KeyValue),
  },
  {
    name: 'no-nonce',
    broken: 'A recovering replica counts responses to an earlier recovery.',
    source: 'Liskov and Cowling 2012, section 4.3 (the nonce)',
    faults: ['kill', 'packet'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(NoNonce, KeyValue),
  },
  {
    name: 'backups-answer',
    broken: 'A recovering replica takes the log of any replica of the latest view, not that of its primary.',
    source: 'Liskov and Cowling 2012, section 4.3, step 3',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(BackupsAnswer, KeyValue),
  },
  {
    name: 'back-too-early',
    broken: 'A recovering replica takes part once it knows the view, before it has the log.',
    source: 'Liskov and Cowling 2012, section 4.3, step 3',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(BackTooEarly, KeyValue),
  },
  {
    name: 'no-crash-vectors',
    broken: "Messages that a replica sent before it lost its memory still count, as in the paper's recovery protocol.",
    source: 'Michael, Ports, Sharma and Szekeres, Recovering Shared Objects Without Stable Storage (2017)',
    faults: ['kill', 'packet'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(NoCrashVectors, KeyValue),
  },
];
