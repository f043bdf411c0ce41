/**
 * Watches a run of any length for violations of linearizability. Workloads move on to new keys, and keys are
 * independent, so each batch of keys gets a streaming check of its own, and only the two newest batches are kept.
 * Of an older key only the name remains, and its later operations are left to the final verdict.
 */

import type { Operation } from '../../src/history/operation.ts';
import { complete, type OwnModel } from '../models/model.ts';
import { prepareModel } from '../models/own-model.ts';
import { StateComparer } from '../models/state-comparer.ts';
import type { Watcher } from '../verdict.ts';
import { partNameOf, streaming, type StreamingCheck, type StreamingOptions } from './streaming.ts';

interface Batch {
  /** Null once the batch has been dropped. */
  check: StreamingCheck | null;
  /** Its invocations and completions, with those of long lists counted several times. */
  size: number;
}

/** A batch of this size takes no new keys. */
const defaultBatchSize = 100_000;
/** A batch whose keys stay in use is dropped at this multiple of that size. */
const growthMax = 4;
/** About this many elements of a list take as much memory as an operation. */
const elementsPerOperation = 16;

export function watchKeys<State>(
  model: OwnModel<State>,
  options: StreamingOptions,
  batchSize = defaultBatchSize,
): Watcher {
  const whole = complete<unknown>(prepareModel(model, new StateComparer('structure', model.unordered)));
  const byKey = new Map<string | null, Batch>();
  const byProcess = new Map<number, Batch | undefined>();
  let newest: Batch = { check: streaming(model, options), size: 0 };
  let previous: Batch = { check: null, size: 0 };
  let found: string | null = null;

  const batchOf = (invocation: Operation, process: number): Batch | undefined => {
    const key = partNameOf(whole, invocation, process);
    if (key === undefined) return undefined;
    const known = byKey.get(key);
    if (known !== undefined) return known;
    if (newest.size >= batchSize) {
      previous.check = null;
      previous = newest;
      newest = { check: streaming(model, options), size: 0 };
    }
    byKey.set(key, newest);
    return newest;
  };

  return {
    record(operation) {
      const { process, type, value } = operation;
      if (process === 'nemesis') return;
      const batch = type === 'invoke' ? batchOf(operation, process) : byProcess.get(process);
      if (type === 'invoke') byProcess.set(process, batch);
      else if (type === 'info') byProcess.delete(process);
      if (batch === undefined) return;
      batch.size += Array.isArray(value) ? 1 + value.length / elementsPerOperation : 1;
      if (batch.size > growthMax * batchSize) batch.check = null;
      batch.check?.record(operation);
    },
    violation() {
      if (found !== null) return found;
      const failure = previous.check?.check() ?? newest.check?.check() ?? null;
      if (failure !== null) found = `not linearizable: ${failure.explanation}`;
      return found;
    },
  };
}
