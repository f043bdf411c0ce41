/** Says for each kind of fault of a run whether it took effect. */

import { resultOn, type Check, type CheckResult } from '../../../checkers/checks.ts';
import { faultActionsOf } from '../../definitions/fault-commands.ts';
import { fieldsOf, isList } from '../../core/json.ts';
import {
  baseName,
  finalRestartShape,
  idleFate,
  nemesisRecord,
  type RecordedFault,
} from '../../history/nemesis-record.ts';
import { plannedFaults } from '../../store/plan.ts';
import type { FinishedRun } from './finished-run.ts';
import { faultsOfClasses } from '../../definitions/bad-disk.ts';
import { isInOutage } from './service.ts';

/** These may do nothing although they were injected. They know that without a measurement. */
const selfReporting = ['membership', 'power'];

/** Whether a fault is required is left to the checker `faults` in a test, and to the options in a campaign. */
export function faultChecks(run: FinishedRun): readonly Check[] {
  const { plan, rules, history, faults } = run;
  if (plan.course.kind !== 'drawn') return [];
  const isScheduled = rules.requiresCoverage || plan.course.schedule.length > 0;
  const isMeasured = rules.measuresFaults;
  const byKind = Map.groupBy(nemesisRecord(history).faults, ({ kind }) => kind);
  const actions = faultActionsOf(run.underTest.system);
  const resultOf = (name: string): CheckResult | null => {
    const recorded = (byKind.get(name) ?? []).filter(({ shape }) => shape !== finalRestartShape);
    const isAction = Object.hasOwn(actions, baseName(name));
    const noted = isMeasured ? undefined : faults.effects.get(isAction ? baseName(name) : name);
    if (noted !== undefined) return noted;
    const effective = recorded.filter(
      (fault) => fault.effect === 'observed' || (!isMeasured && !isAction && wasInjected(fault)),
    );
    const inUse = effective.filter(({ fromNs, toNs }) => !isInOutage(run, fromNs, toNs));
    if (effective.length > 0) return resultOn(inUse.length, 'fault', 'it came only while no call succeeded anyway');
    const last = recorded.findLast(({ isMissed }) => isMissed !== true) ?? recorded.at(-1);
    if (last !== undefined)
      return {
        status: 'not-checked',
        reason: `it had no known effect: ${last.errors[0] ?? last.detail ?? 'the run ended first'}`,
      };
    // Trials and scenarios may use the faults of their plan, and don't have to.
    return isScheduled ? { status: 'not-checked', reason: 'it never began' } : null;
  };
  const scripts = new Set(plan.course.schedule.flatMap(({ step }) => step?.script ?? []));
  // Its faults have results of their own.
  const ofScript = (): CheckResult => resultOn([...byKind.values()].flat().length, 'fault', 'it never began');
  return [...new Set([...scripts, ...plannedFaults(plan), ...faultsOfClasses(plan.badDisk)])].flatMap(
    (name): readonly Check[] => {
      const result = scripts.has(name) ? ofScript() : resultOf(name);
      return result === null ? [] : [{ kind: 'fault', name, isRequired: false, ...result }];
    },
  );
}

export const startFaultCheck = 'while the cluster forms';

export function startFaultChecks({ faults }: FinishedRun): readonly Check[] {
  const result = faults.effects.get(startFaultCheck);
  return result === undefined ? [] : [{ kind: 'fault', name: startFaultCheck, isRequired: false, ...result }];
}

/** Campaigns don't measure effects, which would change the timing of their faults. */
function wasInjected(fault: RecordedFault): boolean {
  const { kind, done, errors, effect, reachedNoData } = fault;
  const { nodes = null } = fieldsOf(done);
  const isIdle = idleFate(fault) !== undefined || reachedNoData === true || (isList(nodes) && nodes.length === 0);
  return errors.length === 0 && effect !== 'absent' && !isIdle && !selfReporting.includes(baseName(kind));
}
