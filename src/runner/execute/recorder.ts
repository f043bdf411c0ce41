/** Records the history of a run. */

import type { SqlStatement } from '../../definitions/sql-statement.ts';
import type { Invocation } from '../../workloads/generator/generator.ts';
import { createOperation, type Operation, type OperationType } from '../../history/operation.ts';
import type { Completion } from '../../workloads/workload.ts';
import { CompactHistory } from '../../history/compact-history.ts';
import { ValueStore } from '../../history/value-store.ts';
import { wider } from '../../history/list-reads.ts';
import type { OperationRecord } from '../../store/plan.ts';
import type { Statements } from '../check/finished-run.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';

export interface Recorder {
  /** All that happened so far; grows. */
  readonly history: CompactHistory;
  /** The SQL of the completed operations, by the indices of their invocations. */
  readonly statements: Statements;
  /** By index, what the history does not show of an invocation, and a replay needs. */
  readonly details: Map<number, Pick<OperationRecord, 'isNewSession' | 'retryMs'>>;
  /** Records an invocation. `node` is the node that the client is bound to; the operation may name another. */
  invoke(invocation: Invocation, time: number, node?: string): Operation;
  /**
   * Records the completion of `invoked`, with the same process, f and key, and the same node unless another responded.
   */
  complete(invoked: Operation, completion: Completion, time: number): Operation;
}

/** A transaction's SQL is many times as large as its operations, so it is kept outside the heap too. */
class StatementLog {
  size = 0;
  readonly #store = new ValueStore();
  #handles = new Int32Array(0);

  set(index: number, statements: readonly SqlStatement[]): void {
    if (index >= this.#handles.length) this.#handles = wider(this.#handles, 2 * (index + 1));
    this.#handles[index] = this.#store.add(statements);
    this.size++;
  }

  get(index: number): readonly SqlStatement[] | undefined {
    return (this.#store.get(this.#handles[index] ?? 0) as readonly SqlStatement[] | null) ?? undefined;
  }

  has(index: number): boolean {
    return this.get(index) !== undefined;
  }
}

/**
 * Numbers operations in arrival order, and passes each to `sink` at once. Times are ns since the test started, and are
 * clamped so that they never decrease.
 */
export function recorder(sink: (operation: Operation) => void): Recorder {
  const history = new CompactHistory();
  const statements = new StatementLog();
  const details: Recorder['details'] = new Map();
  let last = 0;

  const add = (
    { process, f, key }: Pick<Operation, 'process' | 'f' | 'key'>,
    type: OperationType,
    { value, error }: Pick<Operation, 'value' | 'error'>,
    node: string | undefined,
    time: number,
  ): Operation => {
    last = Math.max(last, time);
    const added = createOperation(history.length, process, type, f, key, value, last, error, node);
    history.add(added);
    sink(added);
    return added;
  };

  return {
    history,
    statements,
    details,
    invoke(invocation, time, bound) {
      const { isNewSession, retryMs } = invocation;
      if ((isNewSession ?? retryMs) !== undefined)
        details.set(history.length, omitUndefined({ isNewSession, retryMs }));
      return add(invocation, 'invoke', invocation, invocation.node ?? bound, time);
    },
    complete(invoked, completion, time) {
      if (completion.statements !== undefined) statements.set(invoked.index, completion.statements);
      return add(invoked, completion.type, completion, completion.node ?? invoked.node, time);
    },
  };
}
