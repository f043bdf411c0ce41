/** The global invariants of two-phase commit. */

import type { Participant } from '../../machines/participant.ts';
import { ofPart, type Parts } from '../../parts/nest.ts';
import { sameOrder, type ReplicaState } from '../../parts/same-order.ts';
import { sameState } from '../../parts/same-state.ts';
import type { Invariant } from '../../../src/definitions/protocol.ts';
import { participants } from './two-phase-commit.ts';

export const oneOutcome: Invariant<Parts> = {
  name: 'one-outcome',
  promise:
    'all participants that have agreed to a transaction commit it, or all abort it (Bernstein, Hadzilacos, Goodman 1987, 7.3, AC1)',
  otherwise: 'only one half of a transfer takes effect, so money is lost or duplicated',
  watch(nodes) {
    const known = new Map<number, { readonly commits: boolean; readonly by: string }>();
    return {
      onEvent(id) {
        const node = nodes.node(id);
        for (const part of participants) {
          const replica = node?.part(part) as ReplicaState | null | undefined;
          for (const [transaction, commits] of (replica?.machine as Pick<Participant, 'finished'> | undefined)
            ?.finished ?? []) {
            // With shards, a participant that never voted yes may not have been part of the transaction in the end.
            if (commits === null) continue;
            const first = known.get(transaction);
            if (first === undefined) known.set(transaction, { commits, by: part });
            else if (first.commits !== commits) {
              const [yes, no] = commits ? [part, first.by] : [first.by, part];
              return {
                reason: `${yes} has committed transaction ${transaction}, and ${no} has aborted it`,
                topics: [`transaction ${transaction}`],
              };
            }
          }
        }
        return null;
      },
    };
  },
};

export const invariants: readonly Invariant<Parts>[] = [
  oneOutcome,
  ...['coordinator', ...participants].flatMap((part) => [ofPart(part, sameOrder), ofPart(part, sameState)]),
];
