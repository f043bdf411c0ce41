/**
 * The state machine of an atomic commit coordinator: the open transactions and their decisions. Clients request a `txn`
 * or a `transfer` (key-value.ts), and the response is the decision.
 *
 * | request | value | response |
 * |---|---|---|
 * | `decide` | `{ transaction, commits, response }` | `commit` or `abort`; the first decision wins |
 * | `forget` | a transaction that all participants have committed | |
 * | `outcome` | a transaction | `commit`, `abort`, or `open` |
 *
 * Presumed abort (Mohan, Lindsay and Obermarck 1986): aborted transactions leave no record, so an unknown transaction
 * was aborted. A committed one is kept until all participants have acknowledged it.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import { stepsOf, transactionProblem, type MicroOperation } from './key-value.ts';
import { unknownOperation, type AnswerLater, type Command, type CommandId, type Machine } from './machine.ts';

export type Decision = { readonly transaction: number; readonly commits: boolean; readonly response: Response };
export type Outcome = 'commit' | 'abort' | 'open';

export type Transaction = {
  readonly client: CommandId;
  readonly steps: readonly MicroOperation[];
  readonly isCommitted: boolean;
};

const internal: readonly string[] = ['decide', 'forget', 'outcome'];

export class Coordinator implements Machine {
  /** Transactions by number, in order of arrival. */
  readonly open = new Map<number, Transaction>();
  #next = 1;

  problem(request: Request): string | null {
    const { f } = request;
    if (f === 'txn' || f === 'transfer') return transactionProblem(request);
    return internal.includes(f) ? null : unknownOperation(f, ['txn', 'transfer']);
  }

  isQuery({ f }: Request): boolean {
    return f === 'outcome';
  }

  apply(command: Command, answerLater: AnswerLater): Response | null {
    const { f, session, sequence, value = null } = command;
    if (f === 'outcome') return { type: 'ok', value: this.outcome(value as number) };
    if (f === 'decide') return this.#decide(value as Decision, answerLater);
    if (f === 'forget') this.open.delete(value as number);
    else {
      this.open.set(this.#next++, { client: { session, sequence }, steps: stepsOf(command), isCommitted: false });
      return null;
    }
    return { type: 'ok' };
  }

  protected outcome(transaction: number): Outcome {
    const open = this.open.get(transaction);
    if (open === undefined) return 'abort';
    return open.isCommitted ? 'commit' : 'open';
  }

  #decide({ transaction, commits, response }: Decision, answerLater: AnswerLater): Response {
    const open = this.open.get(transaction);
    if (open !== undefined && !open.isCommitted) {
      if (commits) this.open.set(transaction, { ...open, isCommitted: true });
      else this.open.delete(transaction);
      answerLater(open.client, response);
    }
    return { type: 'ok', value: this.outcome(transaction) };
  }

  save(): Json {
    return [this.#next, [...this.open]];
  }

  restore(saved: Json): void {
    const [next, open] = saved as unknown as [number, readonly (readonly [number, Transaction])[]];
    this.#next = next;
    this.open.clear();
    for (const [transaction, state] of open) this.open.set(transaction, state);
  }
}
