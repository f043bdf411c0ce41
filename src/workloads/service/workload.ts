/**
 * The `promise` workload: calls a service's own operations, and checks the responses against its model and statements.
 */

import { isModelFree, isRefusal, type AnyPromises } from '../../definitions/operations/promises.ts';
import type { Thread } from '../generator/generator.ts';
import type { Operation } from '../../history/operation.ts';
import { keyOf, mixedKeys, unfolded, useSlot, type Progress, type What } from '../mix.ts';
import { passes, type HistoryPromise } from '../promises.ts';
import type { Workload } from '../workload.ts';
import { callingClient } from './calling.ts';
import { parseInvocation, statusIn, userOf } from './calls.ts';
import { modelChecker } from './checker.ts';
import { callDrawer } from './random-calls.ts';
import { certainObserversOf, lastQuestions, modelReads } from './questions.ts';
import { rateLimited } from './rate-limits.ts';
import { withResets } from './resets.ts';
import { statementsChecker } from './statements.ts';
import { fieldsOf } from '../../core/json.ts';

/** The number of active keys, and the calls on each before it is replaced. */
const defaults = { active: 2, operations: 25 } as const;

/** How long a scenario may look for an order of its few calls. */
const scenarioBudgetMs = 10_000;

interface State extends Progress {
  readonly answered: ReadonlySet<string>;
}

export function serviceWorkload(promises: AnyPromises): Workload {
  const { each } = promises;
  const draw = callDrawer(promises);
  let limited: ReadonlySet<string> | undefined;
  const checkers = (budgetMs: number) => [
    ...(isModelFree(promises) ? [] : [modelChecker(promises, budgetMs)]),
    statementsChecker(promises),
  ];
  // A call whose argument refers to a missing result is never sent.
  const mayFail = ({ f, value }: Pick<Operation, 'f' | 'value'>): boolean =>
    promises.operations[f]?.mayFail === true || fieldsOf(value)['isOpen'] === true;
  return {
    name: 'promise',
    description: 'a service’s own operations, whose responses must match a model class',
    mixes: each === undefined ? [] : ['activeKeys', 'operationsPerKey'],
    operationsPerKey: [12, 25, 40],
    generator({ seed, mix, concurrency }) {
      const keys = mixedKeys({ ...defaults, prefix: each ?? 'all' }, mix);
      const next = ({ ordinal, used, answered }: State, thread: Thread): readonly [What, State] => {
        const { slot, name } = keyOf(seed, ordinal, used, keys);
        const key = each === undefined ? 'all' : name;
        const { f, args } = draw(seed, ordinal, (other) => answered.has(`${key} ${other}`));
        const value = { n: ordinal + 1, args, user: userOf(thread, concurrency) };
        return [
          { f, key, value },
          { ordinal: ordinal + 1, used: useSlot(used, slot, keys.active), answered },
        ];
      };
      /** Records which operations have returned for which key, so that later arguments can refer to their results. */
      const onEvent = (state: State, { type, f, key = '', value }: Operation): State => {
        const name = `${key} ${f}`;
        if (type !== 'ok' || isRefusal(value) || state.answered.has(name)) return state;
        return { ...state, answered: new Set([...state.answered, name]) };
      };
      return unfolded<State>({ ordinal: 0, used: [], answered: new Set() }, next, { onEvent });
    },
    ...(!isModelFree(promises) && { reads: modelReads(promises) }),
    finalGenerator: (options, keys) => lastQuestions(promises, options, keys),
    canRepeatFinalPhase: true,
    isFinalRead: (call) => certainObserversOf(promises).includes(call.f) && !mayFail(call),
    // Without a model, errors are compared with those of sequential runs. Rate limits get a warning.
    isExcused: (completion) =>
      isModelFree(promises) || mayFail(completion) || statusIn(completion.error ?? '')?.status === 429,
    settledFor(check, kind) {
      const { inTheEnd = {}, holds } = promises;
      const isOfEnd =
        check === 'statements' ? Object.hasOwn(inTheEnd, kind) : check === 'promise' && holds === 'in the end';
      return isOfEnd ? ({ value }) => parseInvocation(value).round !== undefined : null;
    },
    open: (cluster, home) =>
      isModelFree(promises)
        ? withResets(callingClient(cluster, home, new Set(), true), cluster)
        : callingClient(cluster, home, (limited ??= rateLimited(promises))),
    promise: keeps(checkers(scenarioBudgetMs)),
    checkers,
  };
}

/** Combines the checkers into one guarantee for scenarios. */
function keeps(checkers: ReturnType<Workload['checkers']>): HistoryPromise {
  const all = checkers.map((checker) => passes(checker, { mayLackReads: true }));
  return {
    statement: 'the responses match the model, and the statements hold',
    problem: (history) => all.reduce<string | null>((found, each) => found ?? each.problem(history), null),
  };
}

const made = new WeakMap<AnyPromises, Workload>();

/** The workload of a system that has operations of its own; null for others. */
export function ownWorkload({ promises }: { readonly promises?: AnyPromises }): Workload | null {
  if (promises === undefined) return null;
  return made.getOrInsertComputed(promises, () => serviceWorkload(promises));
}
