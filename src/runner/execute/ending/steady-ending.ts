/** Decides when the faults under a steady load are healed, and how long that load goes on afterwards. */

import type { DrawnSchedule } from '../../../store/plan.ts';
import type { TestKind } from '../../plan/run-kind.ts';
import { recoveryMs } from '../../resolve/recovery-time.ts';
import type { SteadyLoad } from '../clients/steady-load.ts';
import type { Run } from '../run.ts';
import { heal } from './heal.ts';
import {
  callsAfterHealing,
  checkPromisedStarts,
  healedAtMs,
  isRecoveryOver,
  isServiceDecided,
  untilAllServed,
  untilRecovered,
} from './recovery.ts';
import { choosesCalls } from '../clients/requests.ts';

/** How long clients continue after healing, if the plan has neither a liveness phase nor a time limit. */
const afterwardsMs = 1500;

export interface Period {
  readonly healAtMs: number;
  /** Whether the clients have had their time after the healing. */
  readonly isOver: () => boolean;
  /** Present if they then go on until the system has recovered, and this holds. */
  readonly hasEnoughCalls?: () => boolean;
  /** Some faults may last through this time, so a second healing follows it. */
  readonly healsAgain: boolean;
}

export const periodOf = (run: Run, drawn: DrawnSchedule): Period =>
  run.kind.name === 'test' ? periodAfterFaults(run, run.kind) : livenessPhase(run, drawn);

export async function recoverUnderLoad(run: Run, load: SteadyLoad, period: Period): Promise<void> {
  const { supports, clients } = run;
  // The client of a protocol goes from node to node by itself, so its load already asks each of them.
  await (supports.runPrograms ? askServers(run, load, period) : watchProtocol(run, load, period));
  // A sleep of the workload must not outlast the time limit.
  clients.cancelSleeps();
  await clients.idle();
  if (period.healsAgain) await clients.unlessEnded(heal(run, []));
}

async function askServers(run: Run, load: SteadyLoad, { isOver, hasEnoughCalls }: Period): Promise<void> {
  const { underTest, timeouts, time } = run;
  // After a failover's time, Clew only waits for failing calls to succeed. But a call that hangs now and then shows only among many.
  if (underTest.system.everyCallReturns !== true) load.slowDown((healedAtMs(run) ?? Infinity) + timeouts.failoverMs);
  await load.until(isOver);
  if (load.hasEnded()) return;
  if (hasEnoughCalls !== undefined) {
    await load.until(hasEnoughCalls);
    await checkPromisedStarts(run, load);
    await untilRecovered(run, load);
  }
  load.slowDown(time.nowMs());
  await untilAllServed(run, load);
}

async function watchProtocol(run: Run, load: SteadyLoad, { isOver, hasEnoughCalls }: Period): Promise<void> {
  const { rules, time } = run;
  const { progress, operations } = run.watchers.service;
  // An election brings the full load back, since that may be what keeps a cluster from settling.
  if (rules.skipsIdleWork && progress !== null && choosesCalls(run))
    load.isSpaced = () => progress.awaitsOnlyRoles(time.nowMs());
  await load.until(() => isOver() && (hasEnoughCalls === undefined || (isRecoveryOver(run) && hasEnoughCalls())));
  // The load goes on while some calls keep failing.
  if (!load.hasEnded() && !isServiceDecided(run))
    await load.until(operations.watchSuspects(time.nowMs, { isFinal: true }).isDecided);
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
    healsAgain: false,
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
    healsAgain: true,
  };
}
