/** Applies `accept` to the failures of a scenario, which get the same classes as those of a run. */

import { crashes, invariants } from '../../../checkers/crashes.ts';
import { consistency } from '../../../checkers/spectrum/spectrum.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { History } from '../../history/operation.ts';
import { requirementsOf } from '../../runner/resolve/requirements.ts';
import { classOf, failuresOf } from '../../store/failures.ts';
import { acceptanceOf, acceptedFor, parseAcceptances, unmatched, type Acceptance } from '../../store/acceptance.ts';
import { defaultWorkloads } from '../../workloads/index.ts';
import type { AnyScenarioOptions } from './scenario-options.ts';
import { crashOf } from '../../runner/watch/crash-record.ts';

export interface Accepted {
  /** The classes that occurred. */
  readonly failures: readonly string[];
  readonly unmatched: readonly Acceptance[];
}

const checkBudgetMs = 10_000;

export function acceptedFailures({ system, settings = {}, promises, accept: requested = [] }: AnyScenarioOptions) {
  const accept = acceptedFor(parseAcceptances(requested, 'accept'), system.name);
  const seen = new Set<string>();
  const acceptsClasses = (classes: readonly string[]): boolean => {
    if (classes.length === 0 || classes.some((failure) => acceptanceOf(accept, failure) === undefined)) return false;
    for (const failure of classes) seen.add(failure);
    return true;
  };
  /** Whether these checkers find failures, and all of them are accepted. */
  const accepts = (checkers: readonly Checker[], history: History = []): boolean => {
    const classes = checkers.flatMap((checker) => {
      const verdict = checker.check(history);
      return verdict.valid === false ? failuresOf(checker.name, verdict).map(classOf) : [];
    });
    return acceptsClasses(classes);
  };
  return {
    acceptsClasses,
    acceptsEvent(event: NodeEvent): boolean {
      const { kind, name, node, at: atMs } = event;
      if (accept.length === 0) return false;
      if (kind === 'crash') return accepts([crashes([crashOf(event, atMs)])]);
      return kind === 'violation' && accepts([invariants([{ name, node, atMs, message: '' }])]);
    },
    /** `index` is that of the promise that the history has broken. */
    acceptsHistory(history: History, index: number): boolean {
      // A guarantee that is not a checker has no classes.
      if (accept.length === 0 || promises?.some((one) => !('check' in one)) === true) return false;
      const own = promises?.[index];
      if (own !== undefined) return 'check' in own && accepts([own], history);
      const checkers = defaultWorkloads(system).flatMap((workload) => {
        const {
          checkers: all,
          atLeast,
          alsoPromised,
        } = requirementsOf({ settings }, { system, workload }, checkBudgetMs);
        // Convergence can't be checked, because the scenario decides when faults end.
        const models = [atLeast ?? [], alsoPromised].flat().filter((model) => model !== 'convergence');
        return [...all, ...models.map((model) => consistency(model, { timeBudgetMs: checkBudgetMs }))];
      });
      return accepts(checkers, history);
    },
    result: (): Accepted => ({ failures: [...seen], unmatched: unmatched(accept, [...seen]) }),
  };
}
