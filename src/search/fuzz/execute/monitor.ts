/** Follows the search of a campaign: it reports progress and first failures, and decides when the search ends early. */

import { omitUndefined } from '../../../core/omit-undefined.ts';
import { seedCount } from '../../../store/campaign.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import type { OnProgress } from '../campaign-api.ts';
import { mayContinue, type CampaignState } from '../campaign-state.ts';
import { firstWarnings } from '../check/campaign-checks.ts';

/** With remote workers, shrinking starts once a class has this many runs, while other seeds continue. */
const earlyRuns = 3;
/** How long a campaign that has to stop waits for the runs in progress. One run of a large server takes minutes. */
const graceMs = 5000;
/** Give up after this many broken runs in a row: the definition is wrong, or this machine lacks something. */
const hopeless = 20;
/** Give up sooner if no run has ever finished: a service that does not start takes seconds each time. */
const hopelessAtFirst = 5;
/** How often a campaign checks its budget, and reports progress. */
const tickMs = 1000;

export interface Monitor {
  /** Takes each result, after the statistics have. */
  onResult(result: SeedResult): void;
  /** Reports the numbers of runs and failures so far. */
  reportProgress(): void;
  /** False once the campaign is interrupted, has used its budget, or has no reason to go on. */
  mayStartRuns(): boolean;
  /** Aborts a little later than that, when the runs in progress are no longer awaited. */
  readonly stopWaiting: AbortSignal;
  /** Ends its timer. */
  stop(): void;
}

/** It calls `shrink` only with remote workers, which can shrink a class during the search. */
export function monitorCampaign(state: CampaignState, shrink: (failure: string) => Promise<void>): Monitor {
  const { options, statistics, workers, onProgress, signal } = state;
  const { remoteWorkers } = options;
  const total = seedCount(options.requested);
  const isHopeless = brokenRunWatch(state);
  const reportAdvice = firstAdvice(onProgress);
  const reportWarnings = firstWarnings(options.requested, onProgress);
  const simulated = { events: 0, virtualMs: 0 };
  let hasEnoughRuns = false;

  const stopWaiting = new AbortController();
  const stopWaitingSoon = (): void => void setTimeout(() => stopWaiting.abort(), graceMs).unref();
  signal.addEventListener('abort', stopWaitingSoon);
  const timer = setInterval(onTick, tickMs);

  function onTick(): void {
    if (mayStartRuns()) {
      if (statistics.runs() < total) reportProgress();
    } else if (remoteWorkers !== undefined) {
      remoteWorkers.release();
    } else if (statistics.runs() > 0) {
      // Without any run, the campaign would have nothing to say.
      stopWaitingSoon();
    }
  }

  function mayStartRuns(): boolean {
    return !hasEnoughRuns && mayContinue(state) && hasTime(state);
  }

  function reportProgress(): void {
    onProgress({
      kind: 'runs',
      done: statistics.runs(),
      total,
      ...simulated,
      elapsedMs: state.elapsedMs(),
      failures: statistics.counts(),
      ...omitUndefined({ remoteWorkers: remoteWorkers?.record(), activity: workers.activity() }),
    });
  }

  function onResult(result: SeedResult): void {
    simulated.events += result.events;
    simulated.virtualMs += result.virtualMs;
    if (isHopeless(result)) hasEnoughRuns = true;
    reportAdvice(result);
    reportWarnings(result);
    if (statistics.runs() === 1 && needsOtherDefinition(result)) hasEnoughRuns = true;
    for (const found of result.failures.filter((one) => !statistics.isAccepted(one.failure))) {
      const runsOfClass = statistics.failed(found.failure).length;
      if (runsOfClass === 1) onProgress({ kind: 'failure', seed: result.seed, ...found });
      if (options.failFast) hasEnoughRuns = true;
      // Probing may still move a run with traits to another class.
      if (remoteWorkers !== undefined && runsOfClass === earlyRuns && result.traits === undefined)
        void shrink(found.failure);
    }
  }

  return { onResult, reportProgress, mayStartRuns, stopWaiting: stopWaiting.signal, stop: () => clearInterval(timer) };
}

function hasTime({ options, statistics, elapsedMs }: CampaignState): boolean {
  const { budgetMs, remoteWorkers } = options;
  if (budgetMs === null || elapsedMs() < budgetMs) return true;
  // On a busy machine, the start alone can outlast a short budget. A budget of 0 only merges, and a queue may have no worker.
  return statistics.runs() === 0 && budgetMs > 0 && remoteWorkers === undefined;
}

/** Returns a function that takes each result, and says whether too many runs have broken. */
function brokenRunWatch({ statistics, onProgress }: CampaignState): (result: SeedResult) => boolean {
  let inARow = 0;
  return ({ broke }) => {
    inARow = broke === true ? inARow + 1 : 0;
    if (statistics.broke() === statistics.runs()) return inARow >= hopelessAtFirst;
    if (inARow === hopeless) onProgress({ kind: 'hopeless', runs: hopeless });
    return inARow >= hopeless;
  };
}

/** Reports each piece of advice with the first run that has it. */
function firstAdvice(onProgress: OnProgress): (result: SeedResult) => void {
  const reported = new Set<string>();
  return ({ seed, unknown, advice }) => {
    if (unknown === null || advice === undefined || reported.has(advice)) return;
    reported.add(advice);
    onProgress({ kind: 'undecided', seed, reason: unknown, advice });
  };
}

/** Whether no trial can be compared until the definition changes, as when its recording does not replay. */
const needsOtherDefinition = ({ advice, compared, failures }: SeedResult): boolean =>
  advice !== undefined && compared?.trials === 0 && failures.length === 0;
