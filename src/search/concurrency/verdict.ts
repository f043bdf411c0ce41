/** Decides whether a run shows a bug, and of which kind. */

import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import type { Model } from '../../../checkers/models/model.ts';
import { UsageError } from '../../core/errors.ts';
import { stillIn, type Execution } from './execution.ts';
import type { Settings } from './concurrency-options.ts';
import { callText, valueText } from './value-text.ts';
import { ofRun } from '../../history/columns.ts';
import { columnsOf } from '../../history/columns-builder.ts';

/**
 * How a concurrent object has failed:
 * - `not-linearizable`: no order of the operations explains what they returned;
 * - `deadlock`: nothing was left to schedule, and some operation had not returned;
 * - `endless`: the run had taken `limits.stepsMax` steps, and some operation had not returned;
 * - `thrown`: an operation threw what its `onThrown` calls an error.
 */
export type FailureKind = 'not-linearizable' | 'deadlock' | 'endless' | 'thrown';

export type ExecutionVerdict =
  | { readonly kind: 'passes' }
  | { readonly kind: 'undecided'; readonly reason: string }
  | {
      readonly kind: 'fails';
      readonly failure: FailureKind;
      /** One sentence. */
      readonly reason: string;
    };

export type ExecutionCheck = (execution: Execution) => ExecutionVerdict;

/** Checks runs against `model`. Throws a UsageError for operations that the model does not know. */
export function executionCheck<Subject, State>(settings: Settings<Subject>, model: Model<State>): ExecutionCheck {
  const { onDeadlock, limits } = settings;
  return ({ history, ending }) => {
    if (ending.kind === 'thrown') {
      const { process, call, thrown } = ending;
      const reason = `p${process} threw in ${callText(call.name, call.args)}: ${valueText(thrown)}`;
      return { kind: 'fails', failure: 'thrown', reason };
    }
    const verdict = checkLinearizable(ofRun(columnsOf(history)), model, {
      timeBudgetMs: limits.checkMs,
      evidence: false,
    });
    if (verdict.valid === false) {
      return { kind: 'fails', failure: 'not-linearizable', reason: verdict.reason ?? 'not linearizable' };
    }
    if (ending.kind === 'deadlock' && onDeadlock === 'error') {
      const reason = `deadlock: nothing left to schedule, ${stillIn(ending.pending)}`;
      return { kind: 'fails', failure: 'deadlock', reason };
    }
    if (ending.kind === 'endless') {
      const reason = `no end after ${limits.stepsMax} steps, ${stillIn(ending.pending)}`;
      return { kind: 'fails', failure: 'endless', reason };
    }
    if (verdict.valid === true) return { kind: 'passes' };
    const reason = verdict.reason ?? 'linearizability is not decided';
    // Only a timeout is specific to this run. Any other reason would affect every run, so it is a usage error.
    if (verdict.undecided.length === 0) throw new UsageError(reason);
    return { kind: 'undecided', reason };
  };
}
