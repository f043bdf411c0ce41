/** Says for each phase of an upgrade whether the run has tested it. It reads what happened, so it holds for timed faults too. */

import { passedInRun, type Check } from '../../../checkers/checks.ts';
import { versionPhases, type PhaseName } from '../../definitions/version-phases.ts';
import { baseName } from '../../history/nemesis-record.ts';
import { machinesOf, plannedFaults } from '../../store/plan.ts';
import type { FinishedRun } from './finished-run.ts';

const checkNames: Readonly<Record<PhaseName, string>> = {
  old: 'upgrade (all old)',
  mixed: 'upgrade (mixed versions)',
  new: 'upgrade (all new)',
  'rolled back': 'upgrade (rolled back)',
};

/** A clause, or null if the phase was tested. */
function whyUntested({ plan, underTest, watchers: { service } }: FinishedRun, name: PhaseName): string | null {
  const phase = service.table.phases.get(name);
  if (phase === undefined) return 'the run did not reach this phase';
  if (phase.served === 0) return 'no operation succeeded in this phase';
  if (phase === service.table.phase && service.hasStalled()) return 'the run ended in this phase, with an outage';
  if (!phase.hadFault && plannedFaults(plan).some((kind) => baseName(kind) !== 'upgrade'))
    return 'this phase ended before any other fault came';
  const hasOldKeys = [...service.table.writtenMs].some(
    ([key, atMs]) => atMs < phase.fromMs && underTest.workload.reads?.of(key, plan.seed),
  );
  return hasOldKeys && phase.oldReads === 0 ? 'no data of an earlier phase was read in this phase' : null;
}

export function phaseChecks(run: FinishedRun): readonly Check[] {
  const { plan, underTest } = run;
  if (plan.course.kind !== 'drawn' || !plannedFaults(plan).map(baseName).includes('upgrade')) return [];
  return [...new Set(versionPhases(underTest.system, machinesOf(plan)).map(({ name }) => name))].map((name): Check => {
    const check = { kind: 'fault', name: checkNames[name], isRequired: false } as const;
    const reason = whyUntested(run, name);
    return reason === null ? { ...check, ...passedInRun } : { ...check, status: 'not-checked', reason };
  });
}
