/** The calls of the current trial. New ones refer only to these, so that they meet on ids that are still live. */

import type { AnyPromises } from '../../../../definitions/operations/promises.ts';
import type { Json } from '../../../../core/json.ts';
import type { Random } from '../../../../core/random.ts';
import type { Operation } from '../../../../history/operation.ts';
import { parseInvocation } from '../../../../workloads/service/calls.ts';
import { certainObserversOf } from '../../../../workloads/service/questions.ts';
import { namedIn } from '../../../../workloads/service/random-calls.ts';
import { referencesOf, withReferences } from '../../../../workloads/service/references.ts';
import { responseOf } from '../../../check/races/calls.ts';
import type { Run } from '../../run.ts';
import type { Call } from '../../clients/threads.ts';
import type { OwnCall } from './arguments.ts';

export interface PastCall extends Required<OwnCall> {
  readonly n: number;
  readonly thread: number;
  readonly hasResult: boolean;
  readonly isRead: boolean;
}

export type TrialCalls = ReturnType<typeof trialCalls>;

const latestResultProbability = 0.85;

export function trialCalls({ plan, history }: Run, promises: AnyPromises, prng: Random) {
  const invocations = new Map<Operation['process'], Operation>();
  let results: PastCall[] = [];
  let scanned = 0;
  let trials = 0;

  const parse = ({ invocation: { f, value, process }, completion }: Omit<Call, 'thread' | 'steps'>): PastCall => {
    const { n, args, drawn = args, user } = parseInvocation(value);
    const response = completion && responseOf(completion);
    const hasResult = response?.kind === 'result';
    const isRead = (hasResult && response.isRead) || certainObserversOf(promises).includes(f);
    return { f, args: drawn, n, user, thread: Number(process) % plan.concurrency, hasResult, isRead };
  };
  /** The calls that have a result, the oldest first. Final reads have no number to refer to. */
  const succeeded = (): readonly PastCall[] => {
    for (const operation of history.slice(scanned)) {
      if (operation.type === 'invoke') invocations.set(operation.process, operation);
      const invocation = operation.type === 'ok' && invocations.get(operation.process);
      const call = invocation ? parse({ invocation, completion: operation }) : null;
      if (call?.hasResult === true && call.n > 0) results.push(call);
    }
    scanned = history.length;
    return results;
  };
  const resultsOf = (f: string): readonly PastCall[] => succeeded().filter((call) => call.f === f);
  return {
    parse,
    succeeded,
    number: (): number => trials,
    next(): void {
      trials++;
      results = [];
      scanned = history.length;
    },
    canBind: (args: readonly Json[]): boolean => args.flatMap(namedIn).every((f) => resultsOf(f).length > 0),
    /** An operation for each reference that has no result of its own yet. */
    missing(args: readonly Json[]): readonly string[] {
      const names: string[] = [];
      withReferences(args, (f, nth) => {
        if (resultsOf(f).length <= nth) names.push(f);
        return undefined;
      });
      return names.filter((f) => f in promises.operations);
    },
    /** Refers to what `other` refers to, directly or not, or has returned; otherwise mostly to the latest results. */
    bind(args: readonly Json[], other?: PastCall): readonly Json[] {
      const near = new Set(other === undefined ? [] : [other.n, ...referencesOf(other)]);
      for (const call of succeeded().toReversed())
        if (near.has(call.n)) for (const n of referencesOf(call)) near.add(n);
      return withReferences(args, (f, nth) => {
        const calls = resultsOf(f).toSorted((a, b) => Number(near.has(b.n)) - Number(near.has(a.n)) || b.n - a.n);
        const takesFirst = calls.length === 0 || other !== undefined || prng.next() < latestResultProbability;
        return (takesFirst ? calls[nth % calls.length] : prng.pick(calls))?.n;
      });
    },
  };
}
