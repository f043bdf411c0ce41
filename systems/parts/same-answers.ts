/** The invariant that a retried command gets its original response, from any replica. */

import type { CommandId } from '../machines/machine.ts';
import type { Invariant, NodeId, Response } from '../../src/definitions/protocol.ts';
import type { ReplicaState } from './same-order.ts';

/** The number of sessions to check: those with the most recent responses. */
const maxSessions = 20;

interface Answered {
  readonly id: CommandId;
  readonly answer: string;
  /** The number of commands that the replica had applied by then. */
  readonly count: number;
}

/** `isTotal`: commands are totally ordered, so the number of delivered commands identifies which they are. */
const answersKept = (isTotal: boolean): Invariant<Pick<ReplicaState, 'deliveries' | 'known'>> => ({
  name: 'same-answers',
  promise:
    'replicas keep the response to each session’s last command, even in snapshots, for clients that retry (Raft thesis, section 6.3)',
  otherwise: 'a client that retries after a lost response gets a different one, or its command executes twice',
  watch(replicas) {
    const last = new Map<number, Answered>();
    /** Invariants receive events from correct replicas only. A Byzantine node's state may be anything. */
    const honest = new Set<NodeId>();
    let replies = 0;
    const text = (response: Response): string => JSON.stringify(response);
    return {
      onEvent(id) {
        honest.add(id);
        return null;
      },
      onReply(by, { session = 0, sequence = 0 }, response) {
        const id = { session, sequence };
        const replica = replicas.node(by);
        // Sessions do not cache rejections or reads.
        const kept = sequence > 0 ? replica?.known(id) : undefined;
        if (replica !== null && kept && kept.type !== 'info' && (kept === response || text(kept) === text(response))) {
          last.delete(session);
          last.set(session, { id, answer: text(response), count: replica.deliveries.count });
          const [oldest = 0] = last.keys();
          if (last.size > maxSessions) last.delete(oldest);
        }
        const other = replicas.nodes[replies++ % replicas.nodes.length] ?? by;
        const state = honest.has(other) ? replicas.node(other) : null;
        for (const [, { id: command, answer, count }] of state === null ? [] : last) {
          const again = state?.known(command);
          if (again === undefined || again?.type === 'info') continue;
          // A command that is blocked at this replica may have been unblocked elsewhere by one that has not arrived
          // here yet.
          const mayWait = !isTotal || (state?.deliveries.count ?? 0) < count;
          if (again === null ? mayWait : text(again) === answer) continue;
          const instead = again === null ? 'nothing' : text(again);
          return {
            reason: `${other} would return ${instead} for command ${command.sequence} of session ${command.session}, whose response was ${answer}`,
            nodes: [other],
            sessions: [command.session],
            topics: ['snapshot', 'retry'],
          };
        }
        return null;
      },
    };
  },
});

export const sameAnswers = answersKept(true);

/** For protocols that order only commands which interfere. */
export const sameAnswersInPart = answersKept(false);
