/** Says for each phase of an upgrade whether the run has tested it. It reads what happened, so it holds for timed faults too. */

import type { Check } from '../../../checkers/checks.ts';
import { versionPhases, type PhaseName, type VersionPhase } from '../../../systems/version-phases.ts';
import { baseName, nemesisRecord } from '../../history/nemesis-record.ts';
import { machinesOf, plannedFaults } from '../../store/plan.ts';
import { keysOf } from '../../workloads/reads.ts';
import type { Run } from '../execute/run.ts';

/** A time in which no node changed its version. */
interface Period {
  readonly name: PhaseName;
  readonly fromNs: number;
  readonly toNs: number;
}

const checkNames: Readonly<Record<PhaseName, string>> = {
  old: 'upgrade (all old)',
  mixed: 'upgrade (mixed versions)',
  new: 'upgrade (all new)',
  'rolled back': 'upgrade (rolled back)',
};

/** A rollback counts only after all nodes were new, since many systems change their formats only then. */
function periodsOf({ notes }: Run, phases: readonly VersionPhase[]): readonly Period[] {
  const nodesTo = (version: VersionPhase['to']) => phases.flatMap(({ nodes, to }) => (to === version ? nodes : []));
  const upgraded = new Set<string>();
  const starts: Omit<Period, 'toNs'>[] = [{ name: 'old', fromNs: 0 }];
  const currentName = (): PhaseName => {
    if (upgraded.size === nodesTo('new').length) return 'new';
    if (starts.some(({ name }) => name === 'new') && !nodesTo('old').some((node) => upgraded.has(node)))
      return 'rolled back';
    return upgraded.size === 0 ? 'old' : 'mixed';
  };
  for (const { node, to, atMs } of notes.restarts.versionChanges) {
    if (to === 'new') upgraded.add(node);
    else upgraded.delete(node);
    starts.push({ name: currentName(), fromNs: atMs * 1e6 });
  }
  return starts.map((start, i) => ({ ...start, toNs: starts[i + 1]?.fromNs ?? Infinity }));
}

/** A clause, or null if the phase with these periods was tested. */
function whyUntested({ plan, subject, notes }: Run, periods: readonly Period[]): string | null {
  const [first] = periods;
  if (first === undefined) return 'the run did not reach this phase';
  const { history } = notes.log;
  const overlaps = (fromNs: number, toNs = fromNs): boolean =>
    periods.some((one) => one.fromNs <= toNs && fromNs < one.toNs);
  const successes = history.filter(({ type }) => type === 'ok');
  const during = successes.filter(({ time }) => overlaps(time));
  if (during.length === 0) return 'no operation succeeded in this phase';
  const isOther = (kind: string): boolean => baseName(kind) !== 'upgrade';
  const hadFault = nemesisRecord(history).faults.some(
    ({ kind, fromNs, toNs }) => isOther(kind) && overlaps(fromNs, toNs),
  );
  if (plannedFaults(plan).some(isOther) && !hadFault) return 'this phase ended before any other fault came';
  const { reads } = subject.workload;
  const earlier = successes.filter((one) => one.time < first.fromNs && reads?.isRead(one) === false);
  const keys = new Set(earlier.flatMap(keysOf).filter((key) => reads?.of(key, plan.seed) !== null));
  const hasRead = during.some((one) => reads?.isRead(one) === true && keysOf(one).some((key) => keys.has(key)));
  return keys.size === 0 || hasRead ? null : 'no data of an earlier phase was read in this phase';
}

export function phaseChecks(run: Run): readonly Check[] {
  const { plan, subject } = run;
  if (plan.course.kind !== 'drawn' || !plannedFaults(plan).map(baseName).includes('upgrade')) return [];
  const phases = versionPhases(subject.system, machinesOf(plan));
  const periods = Map.groupBy(periodsOf(run, phases), ({ name }) => name);
  return [...new Set(phases.map(({ name }) => name))].map((name): Check => {
    const check = { kind: 'fault', name: checkNames[name], isRequired: false } as const;
    const reason = whyUntested(run, periods.get(name) ?? []);
    return reason === null ? { ...check, status: 'passed' } : { ...check, status: 'not-checked', reason };
  });
}
