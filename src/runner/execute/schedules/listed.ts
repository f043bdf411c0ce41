/** The schedule of a recorded run: the listed operations and faults, followed by time for the system to react. */

import type { Generator } from '../../../workloads/generator/generator.ts';
import { perform } from '../../../../nemesis/target/records.ts';
import { isSiteHold } from '../../../../nemesis/target/primitive-faults.ts';
import type { ListedSchedule, OperationRecord } from '../../../store/plan.ts';
import { any, clients, lift, nemesis as onNemesis, phases, sleep } from '../../../workloads/generator/index.ts';
import { progressEndMs } from '../../watch/service/progress.ts';
import { recoveryMs } from '../../resolve/recovery-time.ts';
import { finalReads } from '../ending/final-phase.ts';
import { stepPauseMs, replayComparison } from '../ending/final-restart.ts';
import { faultValue, faultRecorder } from '../fault-records.ts';
import { loadOf, callable, atTimesOf } from '../load.ts';
import type { Run } from '../run.ts';
import { optionsOf } from '../workload-options.ts';
import { heal, sleepUntil, until } from './generators.ts';

const healTimeoutMs = 15_000;

export function listedGenerator(run: Run, schedule: ListedSchedule): Generator {
  const { plan, faults } = run;
  const { target } = faults;
  const { clock } = target;
  const { fail } = run.abort;
  const recordFault = faultRecorder(run);
  const note: Parameters<typeof perform>[3] = ({ record, index, begins }) => {
    // `recordHeldSites` records those when they are reached.
    if (!isSiteHold(record))
      recordFault(`${begins ? 'start' : 'stop'}-${record.kind}`, faultValue(run, record, index, begins));
  };
  perform(schedule.faults, target, clock, note, fail);
  for (const atMs of schedule.healMs) {
    clock.after(atMs, () => {
      recordFault('heal', { ended: [], started: [], silent: [], errors: [] });
      target.clear(healTimeoutMs).catch(fail);
    });
  }
  const endMs = Math.max(0, plan.progress === null ? 0 : progressEndMs(plan.progress), ...schedule.healMs);
  const records = schedule.operations.toSorted((a, b) => a.atMs - b.atMs);
  const operations =
    schedule.generated === undefined
      ? listedOperations(records)
      : atTimesOf(records, callable(run, loadOf(run, optionsOf(run, schedule.generated.mix))));
  const lastFaultMs = schedule.faults.reduce((last, { atMs, untilMs }) => Math.max(last, untilMs ?? atMs), 0);
  if (schedule.comparedAtMs !== undefined) replayComparison(run, schedule.comparedAtMs);
  if (schedule.settles === undefined) {
    if (!run.rules.checks.includes('final-restart')) return clients(any(operations, until(endMs)));
    // No call follows a final restart from which a node does not return.
    const held = schedule.faults.flatMap((fault) => ('node' in fault && fault.untilMs === null ? fault.node : []));
    const haveStarted = () => target.nodes.every((node) => held.includes(node) || target.state(node).status !== 'dead');
    return phases(
      clients(any(operations, until(Math.max(endMs, lastFaultMs + stepPauseMs)))),
      onNemesis(sleepUntil(haveStarted)),
    );
  }
  // The recovery time of a long random run.
  const faultFreeS = Math.max(recoveryMs(Infinity), run.timeouts.declaredRecoveryMs) / 1000;
  return phases(
    clients(any(operations, until(Math.max(endMs, lastFaultMs)))),
    onNemesis(phases(lift([heal]), sleep(faultFreeS))),
    finalReads(run, optionsOf(run, {})),
  );
}

/** Emits each operation at its time, or as soon afterwards as its thread is free. `operations` is sorted by time. */
function listedOperations(operations: readonly OperationRecord[]): Generator {
  const self: Generator = {
    next({ free, time, processOf }) {
      if (operations.length === 0) return { kind: 'done' };
      const place = free.length === 0 ? -1 : operations.findIndex(({ thread }) => free.includes(thread));
      const next = operations[place];
      if (next === undefined) return { kind: 'pending', rest: self };
      const { thread, atMs, ...what } = next;
      const earliest = Math.max(time, Math.round(atMs * 1e6));
      return {
        kind: 'operation',
        operation: { type: 'invoke', process: processOf(thread), time: earliest, ...what },
        rest: listedOperations(operations.toSpliced(place, 1)),
      };
    },
    update: () => self,
  };
  return self;
}
