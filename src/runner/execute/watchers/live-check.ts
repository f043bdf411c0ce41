/** Looks for violations while a run is in progress, and has each printed and stored at once. */

import { freeName } from '../../../../checkers/names.ts';
import { consistency } from '../../../../checkers/spectrum/spectrum.ts';
import type { Checker, Verdict } from '../../../../checkers/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { isFatalCheck } from '../../watch/early-end.ts';
import { classOf, failuresOf, timeOfFailure } from '../../../store/failures.ts';
import type { Verdicts } from '../../check/results.ts';
import type { RunSetup } from '../../watch/run-setup.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { LiveViolation, RunEvent, RunHooks } from '../run-events.ts';

interface RunParts extends RunSetup {
  readonly hooks: RunHooks;
  readonly emit: (event: RunEvent) => void;
}

export interface LiveCheck extends Watcher {
  /** Takes all violations outside the history so far. The next `look` prints the new ones. */
  observe(violations: Verdicts, timeS: number): void;
  /** Checks again, `timeS` seconds after the test started. Returns true from the first violation in the history on. */
  look(timeS: number): boolean;
  /** The first violation that was printed. */
  first(): LiveViolation | undefined;
  /** What an incremental checker has found. Undefined in a campaign, whose failure has to show in the listed run too. */
  watchedViolation(check: string): Verdict | undefined;
}

/** A broken program may fail in ever new words. */
const classesMax = 10;

/** A simulated test within both of these is over so soon that an early report would only repeat its verdict. */
const shortTest = { timeLimitS: 60, realMs: 5000 } as const;

/** Null if the run is checked only at its end. */
export function liveCheck(run: RunParts): LiveCheck | null {
  const { kind, rules, cluster, emit, hooks } = run;
  const isSimulated = cluster.kind === 'sim';
  const onlyReports = rules.checksIncrementally && rules.onViolation === 'continue';
  if (onlyReports && hooks.observer === undefined) return null;
  // Where a simulated run ends must not depend on how fast this machine is.
  let watchers = watchersOf(run, isSimulated && !onlyReports ? () => cluster.clock.now() : () => performance.now());
  if (!rules.checksIncrementally && watchers.length === 0) return null;
  const isLong = kind.name === 'test' && kind.timeLimitS > shortTest.timeLimitS;
  const isShort = onlyReports && isSimulated && !isLong;
  const firstLookMs = isShort ? performance.now() + shortTest.realMs : -Infinity;
  const ownNames = run.requirements.checkers.map(({ name }) => name);
  /** By check. */
  const classes = new Map<string, Set<string>>();
  const reasons = new Map<string, string | undefined>();
  const watched = new Map<string, Verdict>();
  const unprinted: LiveViolation[] = [];
  let first: LiveViolation | undefined;

  const add = (check: string, verdict: Verdict, nowS: number): void => {
    // A long run is asked many thousand times, and a reason counts its violations.
    if (reasons.get(check) === verdict.reason) return;
    reasons.set(check, verdict.reason);
    const known = classes.get(check) ?? new Set();
    classes.set(check, known);
    const fresh = known.size >= classesMax ? [] : failuresOf(check, verdict).filter((one) => !known.has(classOf(one)));
    if (fresh.length > 0) hooks.onViolation?.(check, verdict);
    for (const failure of fresh.slice(0, classesMax - known.size)) {
      known.add(classOf(failure));
      const timeS = Math.max(0, Math.min(nowS, timeOfFailure(failure, verdict, []) / 1000));
      unprinted.push({ check, timeS, reason: failure.reason });
    }
  };
  return {
    onOperation(operation) {
      for (const { watcher } of watchers) watcher.record(operation);
    },
    observe(violations, timeS) {
      for (const [check, verdict] of Object.entries(violations)) add(freeName(check, ownNames), verdict, timeS);
    },
    look(timeS) {
      if (performance.now() < firstLookMs) return false;
      for (const { check, watcher } of watchers) {
        const reason = watcher.violation();
        if (reason === null) continue;
        const verdict: WatchedViolation = { valid: false, reason, atMs: 1000 * timeS, foundBy: 'watch' };
        watched.set(check, verdict);
        add(check, verdict, timeS);
      }
      watchers = watchers.filter(({ check }) => !watched.has(check));
      for (const violation of unprinted.splice(0)) {
        first ??= violation;
        const text = `violation found after ${violation.timeS.toFixed(1)} s: ${violation.reason}`;
        emit({ kind: 'message', level: 'warning', text, violation });
      }
      return watched.size > 0;
    },
    first: () => first,
    watchedViolation: (check) => (rules.checksIncrementally ? watched.get(check) : undefined),
  };
}

/** Like `look`, but in the simulator the answer does not depend on this machine's speed. */
export function isHistoryInvalidSoFar(
  run: RunParts & { readonly history: Iterable<Operation>; readonly watchers: { readonly live: LiveCheck | null } },
): boolean {
  const { cluster, history, watchers, time } = run;
  if (cluster.kind !== 'sim' && watchers.live !== null) return watchers.live.look(time.nowMs() / 1000);
  // A watcher may spend a share of the time that has passed since it was made.
  let elapsedMs = 0;
  const fresh = watchersOf(run, () => elapsedMs);
  elapsedMs = time.nowMs();
  return fresh.some(({ watcher }) => {
    for (const operation of history) watcher.record(operation);
    return watcher.violation() !== null;
  });
}

export interface WatchedViolation extends Verdict {
  readonly foundBy?: 'watch';
}

function watchersOf(run: RunParts, now: () => number) {
  const { kind, rules, requirements } = run;
  const watching = (all: readonly Checker[]) =>
    all.flatMap((checker) => (checker.watch === undefined ? [] : { check: checker.name, watcher: checker.watch(now) }));
  if (rules.checksIncrementally) {
    const own = watching(requirements.checkers);
    // If no checker of the workload is incremental, the system's consistency model may be.
    return own.length > 0
      ? own
      : watching([consistency(requirements.atLeast, { timeBudgetMs: requirements.budgetMs })]);
  }
  // Trials and directed loads check the history themselves, and a list ends where its run did.
  const hasSteadyLoad = kind.name === 'test' || kind.name === 'campaign';
  return watching(requirements.checkers.filter(({ name }) => hasSteadyLoad && isFatalCheck(run, name)));
}
