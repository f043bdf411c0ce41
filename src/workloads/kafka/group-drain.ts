/** The final transactions, which show whether the consumer group still gets each acknowledged message. */

import { groupBacklog } from '../../../checkers/data/kafka/consumer-group.ts';
import { MessageTable } from '../../../checkers/data/kafka/message-table.ts';
import { CONSUME, messagesOf } from '../../../checkers/data/kafka/messages.ts';
import { formatValue, listOf } from '../../core/json.ts';
import { drainKeys } from '../../history/drain-keys.ts';
import type { Operation } from '../../history/operation.ts';
import { pairs } from '../../history/pairs.ts';
import { threadOf } from '../generator/context.ts';
import type { Generator, Thread } from '../generator/generator.ts';
import type { WorkloadOptions } from '../workload.ts';

/** By default, a dead member of a group in Kafka keeps its partitions for 45 s. */
const defaultSettleS = 60;
const pauseNs = 500e6;
/** Even without a backlog, so that a group which has lost its offsets shows that. The first call may meet an old connection. */
const callsMin = 2;

interface Member {
  readonly calls: number;
  readonly notBefore: number;
  /** It has made a call after the time ran out. */
  readonly hasGivenUp: boolean;
}

interface State {
  readonly missing: ReadonlySet<string>;
  /** When the drain began, or a missing message last arrived, in ns. */
  readonly idleSince: number | null;
  readonly members: ReadonlyMap<Thread, Member>;
}

const newMember: Member = { calls: 0, notBefore: 0, hasGivenUp: false };

function afterCall({ missing, idleSince, members }: State, thread: Thread, completion: Operation): State {
  const { type, key, value, time } = completion;
  const consumed = type === 'fail' ? [] : messagesOf(listOf(value), CONSUME);
  const left = new Set(missing);
  for (const message of consumed) left.delete(`${message.key}\n${formatValue(message.value)}`);
  const calls = (members.get(thread) ?? newMember).calls + 1;
  if (left.size === missing.size) {
    const member = { calls, notBefore: time + pauseNs, hasGivenUp: key === drainKeys.last };
    return { missing, idleSince, members: new Map(members).set(thread, member) };
  }
  const resumed = new Map([...members].map(([other, member]) => [other, { ...member, hasGivenUp: false }]));
  return { missing: left, idleSince: time, members: resumed.set(thread, { ...newMember, calls }) };
}

/**
 * Consumes until the backlog is gone, or has not shrunk in the time to recover and settle. Any client may own a partition,
 * and a rebalance may wait for all of them, so each one polls at its own pace.
 */
export function groupDrain(options: WorkloadOptions): Generator {
  const { history = [], settlesWithinS = defaultSettleS, recoversWithinS = 0 } = options;
  const limitNs = (recoversWithinS + settlesWithinS) * 1e9;
  const from = (state: State): Generator => {
    const memberOf = (thread: Thread): Member => state.members.get(thread) ?? newMember;
    const hasWork = (thread: Thread): boolean =>
      thread !== 'nemesis' &&
      (state.missing.size > 0 ? !memberOf(thread).hasGivenUp : memberOf(thread).calls < callsMin);
    const self: Generator = {
      next({ free, threads, processOf, time: now }) {
        const [thread] = free.filter(hasWork).sort((a, b) => memberOf(a).notBefore - memberOf(b).notBefore);
        if (thread === undefined) return threads.some(hasWork) ? { kind: 'pending', rest: self } : { kind: 'done' };
        const time = Math.max(now, memberOf(thread).notBefore);
        const idleSince = state.idleSince ?? time;
        const key = time - idleSince >= limitNs ? drainKeys.last : drainKeys.any;
        return {
          kind: 'operation',
          operation: { type: 'invoke', process: processOf(thread), time, f: 'txn', key, value: [['consume']] },
          rest: from({ ...state, idleSince }),
        };
      },
      update(context, event) {
        const thread = threadOf(context, event.process);
        const isOwn = event.type !== 'invoke' && event.f === 'txn' && thread !== undefined;
        return isOwn ? from(afterCall(state, thread, event)) : self;
      },
    };
    return self;
  };
  const table = new MessageTable(pairs(history));
  const missing = new Set(groupBacklog(table).map((message) => `${table.keyOf(message)}\n${table.textOf(message)}`));
  return from({ missing, idleSince: null, members: new Map() });
}
