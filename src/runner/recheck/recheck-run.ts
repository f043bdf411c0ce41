/** Judges a stored run again, and replaces its results and its report. It starts no node, and builds no program. */

import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { stats, type StatsVerdict } from '../../../checkers/stats.ts';
import { checkWith, compose } from '../../../checkers/verdict.ts';
import { UsageError } from '../../core/errors.ts';
import { packageVersion } from '../../core/package.ts';
import { withoutCause } from '../../core/subclass.ts';
import type { CompactHistory } from '../../history/compact-history.ts';
import { count } from '../../history/format.ts';
import type { Acceptance } from '../../store/acceptance.ts';
import { runFile } from '../../store/layout.ts';
import { extensionsOf } from '../../store/plan.ts';
import { readCompactRun, readOriginalResults, readViolations } from '../../store/read.ts';
import type { ResultsRecord } from '../../store/run.ts';
import { wentWrong } from '../../store/trace.ts';
import { writeAtomically, writeJson } from '../../store/write.ts';
import { decide } from '../check/decide.ts';
import { failuresIn, leadingWith } from '../../store/failures.ts';
import type { RunObserver } from '../execute/run-events.ts';
import { storedPlan } from '../replay/replay.ts';
import { withPlannedInvariants, loadSystemAndWorkload } from '../resolve/extensions.ts';
import { trustedExtensions, type NamedExtensions } from '../resolve/modules.ts';
import { shownRuns, type RunSummary } from '../store/execute-and-store.ts';
import { picturesBy } from '../store/render-pictures.ts';
import { report, writeEvidence } from '../store/write-run.ts';
import { checkStored } from './check-stored.ts';

export interface RecheckOptions extends Pick<NamedExtensions, 'system' | 'workload'> {
  /** How long each checker may take for a million calls. */
  readonly budgetMs: number;
  /** Known failures, besides those that the run has accepted. */
  readonly accept?: readonly Acceptance[];
}

/** Throws a UsageError if `path` has no run, or if the run names a module that may not be loaded. */
export async function recheckRun(path: string, options: RecheckOptions, observer: RunObserver): Promise<RunSummary> {
  const { plan, underTest } = await openTrusted(path, options);
  const run = await readCompactRun(path, { keepTrace: wentWrong });
  const { directory, trace, results: last, history } = run;
  const original = await readOriginalResults(run);
  const file = runFile(directory, 'history');
  // A full disk may have cut it off, and the violation with it.
  if (!existsSync(file) || isCutOff(history, original))
    throw new UsageError(`cannot judge the run again: ${file} lacks operations that the run has made`);
  observer.onEvent({ kind: 'phase', phase: 'check', detail: count(history.callCount, 'operation') });
  const violations = original === null ? await readViolations(directory) : {};
  const { checks, tookMs, ...checked } = checkStored(
    { plan, underTest, history, trace, original, violations },
    options.budgetMs,
  );

  const verdicts = plan.found === undefined ? checked.verdicts : leadingWith(plan.found.failure, checked.verdicts);
  const found = failuresIn(verdicts);
  const accept = (original?.accepted?.failures ?? []).map((one) => ({ ...one, failure: withoutCause(one.failure) }));
  const { verdict, failures, accepted } = decide(verdicts, found, [...accept, ...(options.accept ?? [])]);
  const warn = (text: string): void => observer.onEvent({ kind: 'message', level: 'warning', text });
  const pictures = picturesBy(underTest.workload, history, verdicts, warn);
  const {
    reason: _reason,
    accepted: _accepted,
    pictures: _pictures,
    ...observed
  }: Partial<ResultsRecord> = original ?? {};
  const results: ResultsRecord = {
    version: 1,
    hash: null,
    ...observed,
    ...compose(verdicts),
    checks,
    tookMs: { ...observed.tookMs, ...tookMs },
    ...(accepted.failures.length > 0 && { accepted }),
    ...(pictures.length > 0 && { pictures }),
    rechecked: { at: new Date().toISOString(), clew: packageVersion(), original: original?.valid ?? null },
  };

  if (last !== null && last === original)
    await writeAtomically(runFile(directory, 'original'), await readFile(runFile(directory, 'results'), 'utf8'));
  await writeJson(runFile(directory, 'results'), results);
  await rm(runFile(directory, 'failing'), { force: true });
  await writeEvidence(directory, results, null);
  const shown = await report(directory, observer, history);
  const { hash } = results;
  const summary = {
    seed: plan.seed,
    directory,
    ...verdict,
    hash,
    checks,
    ...(failures.length > 0 && { failures }),
    broke: null,
  };
  shownRuns.set(summary, shown);
  return summary;
}

/** Results that don't record the length of the history have counted its operations. */
function isCutOff(history: CompactHistory, original: ResultsRecord | null): boolean {
  if (original?.end !== undefined) return history.length < original.end.historyLength;
  const counted: Partial<StatsVerdict> = original?.checkers['stats'] ?? {};
  const present = checkWith(stats(), history);
  return (['count', 'ok', 'fail'] as const).some((field) => present[field] < (counted[field] ?? 0));
}

/** Faults and planted bugs have no checkers, so neither is loaded. */
async function openTrusted(path: string, named: NamedExtensions) {
  const stored = await storedPlan(path);
  const { modules } = stored;
  const { system, workload } = await trustedExtensions({ ...extensionsOf(stored), faults: [], modules }, path, named);
  const plan = { ...stored, system, workload: workload ?? stored.workload };
  return {
    plan,
    underTest: withPlannedInvariants(plan, { ...(await loadSystemAndWorkload({ ...plan, mutant: null })), faults: [] }),
  };
}
