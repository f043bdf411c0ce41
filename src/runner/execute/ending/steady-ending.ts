/** Decides when the steady load of a drawn run is over, and runs the first part of the ending beside it. */

import type { DrawnSchedule } from '../../../store/plan.ts';
import type { TestKind } from '../../plan/run-kind.ts';
import { recoveryMs } from '../../resolve/recovery-time.ts';
import type { Run } from '../run.ts';
import {
  callsAfterHealing,
  checkPromisedStarts,
  healedAtMs,
  isRecoveryOver,
  isServiceDecided,
  untilAllServed,
  untilRecovered,
} from './recovery.ts';
import type { SteadyCaller } from './steady-caller.ts';

/** How long clients continue after healing, if the plan has neither a liveness phase nor a time limit. */
const afterwardsMs = 1500;

/** Starts `work` when the result is first called. That returns whether it is done. */
export function inBackground({ abort }: Run, work: () => Promise<void>): () => boolean {
  let state: 'new' | 'running' | 'done' = 'new';
  return () => {
    if (state === 'new') {
      state = 'running';
      void work()
        .catch(abort.fail)
        .then(() => (state = 'done'));
    }
    return state === 'done';
  };
}

export function steadyEnding(run: Run, schedule: DrawnSchedule, caller: SteadyCaller) {
  const { kind, cutoff, history, time, timeouts } = run;
  const period = kind.name === 'test' ? periodAfterFaults(run, kind) : livenessPhase(run, schedule);
  const isOver = asksAtEnd(run) ? askingEnd(run, caller, period) : passiveEnd(run, period);
  // A call that hangs now and then shows only among many.
  const maySlowDown = asksAtEnd(run) && run.underTest.system.everyCallReturns !== true;
  const { progress } = run.watchers.service;
  const slowsForRoles = run.rules.skipsIdleWork === true && !run.supports.runPrograms && progress !== null;
  return {
    healAtMs: period.healAtMs,
    gate(): 'open' | 'shut' | 'over' {
      if (isOver()) return 'over';
      // After a failover's time, Clew only waits for failing calls to succeed, which needs no full load.
      if (maySlowDown && time.nowMs() > (healedAtMs(run) ?? Infinity) + timeouts.failoverMs) caller.slowDown();
      // An election brings the full load back, since that may be what keeps a cluster from settling.
      if (slowsForRoles) caller.spaceCalls(progress.awaitsOnlyRoles(time.nowMs()));
      const mustWait = kind.name === 'test' && cutoff.throttles(time.nowMs(), history.callCount);
      return mustWait ? 'shut' : 'open';
    },
  };
}

interface Period {
  readonly healAtMs: number;
  /** Whether the clients have had their time after the healing. */
  isOver(): boolean;
  /** Present if they then go on until the system has recovered, and this holds. */
  readonly hasEnoughCalls?: () => boolean;
}

/** The client of a protocol goes from node to node by itself, so its load already asks each of them. */
const asksAtEnd = ({ supports }: Run): boolean => supports.runPrograms;

function askingEnd(run: Run, caller: SteadyCaller, period: Period): () => boolean {
  const { hasEnoughCalls } = period;
  const isDone = inBackground(run, () =>
    caller.alone(async () => {
      if (hasEnoughCalls !== undefined) {
        await caller.load(hasEnoughCalls);
        await checkPromisedStarts(run, caller);
        await untilRecovered(run, caller);
      }
      caller.slowDown();
      await untilAllServed(run, caller);
    }),
  );
  let hasBegun = false;
  return () => (hasBegun ||= period.isOver()) && isDone();
}

/** The load goes on while some calls keep failing. */
function passiveEnd(run: Run, period: Period): () => boolean {
  const { hasEnoughCalls } = period;
  let isDecided: (() => boolean) | undefined;
  return () => {
    const isDue = (): boolean =>
      period.isOver() && (hasEnoughCalls === undefined || (isRecoveryOver(run) && hasEnoughCalls()));
    if (isDecided === undefined && !isDue()) return false;
    isDecided ??= isServiceDecided(run)
      ? () => true
      : run.watchers.service.operations.watchSuspects(run.time.nowMs, { isFinal: true }).isDecided;
    return isDecided();
  };
}

/** Clients run for the whole time limit. Faults that end late don't shorten their time without any. */
function periodAfterFaults(run: Run, { timeLimitS, healAtMs }: TestKind): Period {
  const { cutoff, time, underTest } = run;
  const faultFreeMs = recoveryMs(timeLimitS);
  const checksReturns = underTest.system.everyCallReturns === true;
  const endMs = (): number => {
    const plannedMs = Math.min(timeLimitS * 1000, cutoff.atMs + faultFreeMs);
    // Servers may need seconds to restart, while a protocol's nodes are back at once.
    const healedMs = run.supports.runPrograms ? healedAtMs(run) : run.faults.healMs[0];
    return Math.max(plannedMs, (healedMs ?? Infinity) + faultFreeMs);
  };
  return {
    healAtMs,
    isOver: () => time.nowMs() >= endMs(),
    hasEnoughCalls: checksReturns ? callsAfterHealing(run, faultFreeMs) : () => true,
  };
}

function livenessPhase({ plan, watchers, time, faults, scenarios }: Run, { schedule }: DrawnSchedule): Period {
  const { nowMs } = time;
  return {
    // Scenarios may end before their time, and healing follows at once.
    healAtMs:
      plan.progress?.fromMs ??
      (scenarios === null ? Math.max(0, ...schedule.map(({ atMs, forMs }) => atMs + forMs)) : 0),
    isOver: () =>
      watchers.service.progress?.isOver(nowMs()) ?? nowMs() >= (faults.healMs[0] ?? Infinity) + afterwardsMs,
  };
}
