/**
 * Searches for an interleaving that shows a bug, and shrinks it. A scenario lists the calls of each process; an
 * interleaving is the order in which the scheduler releases their awaits.
 *
 * There are two kinds of run. In a fair run, fast-check's scheduler picks each step at random. In a directed run, a
 * `Strategy` picks it, in order to repeat or vary an interleaving that has already failed.
 */

import * as fc from 'fast-check';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import type { Model } from '../../../checkers/models/model.ts';
import { canonical } from '../../core/json.ts';
import type { Json } from '../../history/operation.ts';
import { checkProperty } from './check-property.ts';
import { machineEventLoop, type EventLoop } from './event-loop.ts';
import { execute, type Execution } from './execution.ts';
import { executionCheck, type ExecutionCheck } from './verdict.ts';
import type { Settings } from './concurrency-options.ts';
import { reportOf, type ConcurrencyResult, type Counterexample } from './counterexample.ts';
import { scenarios, type Scenario } from './scenario.ts';
import { minimized, orderOf, stillFails, type RunBudget, type Failing, type TryRun } from './shrink.ts';
import { drawn, guided } from './strategy.ts';
import { ofRun } from '../../history/columns.ts';
import { columnsOf } from '../../history/columns-builder.ts';

/**
 * A directed run is unfair: it may keep a spinning process running forever. It is cut off at this multiple of the
 * longest fair run.
 */
const directedStepsFactor = 4;

/**
 * Works in three stages:
 * 1. Run random scenarios in random interleavings until one fails.
 * 2. Let fast-check shrink that scenario. Each candidate is tried in the interleavings most likely to still fail.
 * 3. Let `minimized` remove calls, processes and context switches.
 *
 * The seed determines everything, and stages 2 and 3 depend only on the first failure.
 */
export async function findInterleaving<Subject, State>(
  settings: Settings<Subject>,
  model: Model<State>,
  loop: EventLoop = machineEventLoop,
): Promise<ConcurrencyResult> {
  const { limits, numRuns } = settings;
  const budget: RunBudget = { left: limits.shrinkRunsMax };
  const runs = runner(settings, executionCheck(settings, model), loop);

  // oxlint-disable-next-line typescript/no-deprecated -- in fast-check 4, `property` does not await
  const property = fc.asyncProperty(scenarios(settings), fc.scheduler(), async (scenario, scheduler) => {
    const { best, crash } = runs.state;
    if (crash !== null || scenario.length === 0) return true;
    try {
      // Search with fair runs until the first failure. Shrink a livelock with them too: under an unfair schedule, even
      // a correct spin loop never ends.
      const failing =
        best === null || best.verdict.failure === 'endless'
          ? await runs.fair(scenario, scheduler)
          : await stillFails(scenario, best, budget, runs.directed);
      runs.state.best = failing ?? best;
      return failing === null;
    } catch (thrown) {
      runs.state.crash = { thrown };
      return false;
    }
  });
  const details = await checkProperty(property, {
    numRuns,
    ...(settings.seed === undefined ? {} : { seed: settings.seed }),
    ...(settings.path === undefined ? {} : { path: settings.path }),
  });
  const { best, crash, undecided } = runs.state;
  if (crash !== null) throw crash.thrown;
  const about = { runs: details.numRuns, seed: details.seed };
  if (best === null) {
    const verdict = undecided === null ? { valid: true as const } : { valid: 'unknown' as const, reason: undecided };
    return { ...verdict, ...about, shrinkRuns: 0, counterexample: null };
  }
  const small =
    best.verdict.failure === 'endless' ? best : await minimized(best, { left: limits.shrinkRunsMax }, runs.directed);
  const again = await execute(settings, small.scenario, guided(orderOf(small.execution)), loop, true);
  // Keep only the number of the first failing run. The rest of fast-check's path is shrinking, which is deterministic.
  const path = details.counterexamplePath?.split(':')[0] ?? '';
  const described = describeFailure(small, again, model, limits.checkMs);
  const counterexample = { ...described, path };
  const text = reportOf(counterexample, model, details.seed);
  const { reason } = counterexample;
  return {
    valid: false,
    reason,
    ...about,
    shrinkRuns: runs.state.directed,
    counterexample: { ...counterexample, text },
  };
}

interface SearchState {
  /** The smallest failing run so far. */
  best: Failing | null;
  /** Why the checker could not decide some run. */
  undecided: string | null;
  /** An error of the test itself, which ends the search. */
  crash: { readonly thrown: unknown } | null;
  /** The number of directed runs, which the result reports as `shrinkRuns`. */
  directed: number;
}

interface Runner {
  readonly state: SearchState;
  /**
   * Runs with fast-check's random scheduler. Null if the run passes, or fails differently from the failure being
   * shrunk.
   */
  fair(scenario: Scenario, scheduler: fc.Scheduler): Promise<Failing | null>;
  readonly directed: TryRun;
}

function runner<Subject>(settings: Settings<Subject>, check: ExecutionCheck, loop: EventLoop): Runner {
  const { limits } = settings;
  const state: SearchState = { best: null, undecided: null, crash: null, directed: 0 };
  let longest = 0;
  const failingOf = (scenario: Scenario, execution: Execution): Failing | null => {
    const verdict = check(execution);
    if (verdict.kind === 'undecided') state.undecided ??= verdict.reason;
    if (verdict.kind !== 'fails') return null;
    const isAnother = state.best !== null && state.best.verdict.failure !== verdict.failure;
    return isAnother ? null : { scenario, execution, verdict };
  };
  return {
    state,
    async fair(scenario, scheduler) {
      const execution = await execute(settings, scenario, drawn(scheduler), loop);
      longest = Math.max(longest, execution.choices.length);
      return failingOf(scenario, execution);
    },
    async directed(scenario, strategy) {
      state.directed++;
      const stepsMax = Math.min(limits.stepsMax, longest * directedStepsFactor);
      const execution = await execute({ ...settings, limits: { ...limits, stepsMax } }, scenario, strategy, loop);
      return { failing: failingOf(scenario, execution), choices: execution.choices };
    },
  };
}

function describeFailure<State>(
  { scenario, execution, verdict: result }: Failing,
  again: Execution,
  model: Model<State>,
  checkMs: number,
): Omit<Counterexample, 'text' | 'path'> {
  const { history } = execution;
  const { failure } = result;
  const verdict =
    failure === 'not-linearizable'
      ? checkLinearizable(ofRun(columnsOf(history)), model, { timeBudgetMs: checkMs })
      : null;
  return {
    failure,
    reason: verdict?.reason ?? result.reason,
    scenario,
    events: again.events,
    history,
    verdict,
    isReproducible: textOf(again) === textOf(execution),
  };
}

const textOf = ({ history }: Execution): string => canonical(history as unknown as Json);
