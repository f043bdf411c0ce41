/** Decides which nodes the final restart may hit and how, and lists it among the checks of a run. */

import type { Check } from '../../../checkers/checks.ts';
import { shutdownGraceMs } from '../../../nemesis/faults/victim.ts';
import { namedFault } from '../../../nemesis/index.ts';
import { breaksDisk } from '../../../nemesis/target/primitive-faults.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { neededBy } from '../../definitions/server.ts';
import { baseName } from '../../history/nemesis-record.ts';
import { machinesOf, plannedFaults } from '../../store/plan.ts';
import type { FinishedRun } from './finished-run.ts';

/** A kill is preferred, since it needs no disk of Clew's, and closes its connections. */
const crashKinds = ['kill', 'power'] as const;
const shapesOfAll = ['all', 'bounce', 'shutdown'];
const shapesOfSome = ['one', 'minority', 'majority', 'storm'];

/** How one of the run's faults restarts nodes. */
export interface RestartStep {
  readonly crash: { readonly kind: (typeof crashKinds)[number]; readonly graceMs?: number };
  readonly nodes: readonly NodeId[];
  /** Only one node may be down at a time. */
  readonly isRolling: boolean;
}

const chosenFaults = ({ plan }: FinishedRun, kind: string): readonly string[] =>
  [...new Set(plannedFaults(plan))].filter((name) => baseName(name) === kind && plan.avoid?.includes(name) !== true);

export const wantsFinalRestart = (run: FinishedRun): boolean =>
  run.rules.checks.includes('final-restart') &&
  run.plan.course.kind === 'drawn' &&
  crashKinds.some((kind) => chosenFaults(run, kind).length > 0);

/** The files of dependencies are not under test, and a node that refuses its damaged files stays down. */
const candidates = ({ plan, underTest, faults }: FinishedRun): readonly NodeId[] =>
  machinesOf(plan).filter(
    (node) => !neededBy(underTest.system).includes(node) && faults.target.state(node).status !== 'lost',
  );

/** A node may be in several steps, of which the first counts. */
export function restartSteps(run: FinishedRun): readonly RestartStep[] {
  const { capabilities } = run.faults.target;
  return crashKinds.flatMap((kind) =>
    chosenFaults(run, kind).flatMap((name) => {
      const fault = namedFault(name, run.underTest.system);
      const shapes = fault.shapes(machinesOf(run.plan), capabilities);
      const nodes = candidates(run).filter((node) => fault.shapes([node], capabilities).length > 0);
      const isRolling = !shapes.some((shape) => shapesOfAll.includes(shape));
      if (nodes.length === 0 || (isRolling && !shapes.some((shape) => shapesOfSome.includes(shape)))) return [];
      const isClean = shapes.every((shape) => shape === 'shutdown');
      return { crash: { kind, ...(isClean && { graceMs: shutdownGraceMs }) }, nodes, isRolling };
    }),
  );
}

/** Null if the definition and the faults so far allow a restart. */
export function whyNoRestart(run: FinishedRun): string | null {
  const {
    underTest: { system },
    supports,
    cluster,
    faults,
  } = run;
  if (!system.survives.some((name) => crashKinds.some((kind) => kind === baseName(name))))
    return 'the system does not claim to survive a crash';
  if (system.budget?.amnesia !== undefined) return 'the nodes keep no files';
  if (!supports.observeService) return 'the final test commands run only once';
  if (!supports.checkLongRuns) return 'a service without a model has no final state to compare';
  if (restartSteps(run).length === 0) return 'the chosen faults crash only leaders or dependencies';
  if (!supports.runPrograms) return null;
  if (faults.target.records().some(breaksDisk)) return 'a node has had a bad disk, and need not start again';
  return cluster.faults.areAllMembers?.() === false ? 'a node is not known to be a member' : null;
}

export function finalRestartChecks(run: FinishedRun): readonly Check[] {
  if (!wantsFinalRestart(run)) return [];
  const { nodes, obstacle } = run.end.restart;
  const check = { kind: 'fault', name: 'final-restart', isRequired: false } as const;
  const skipped = { ...check, status: 'not-checked', reason: obstacle } as const;
  if (nodes.length === 0) return [skipped];
  const spared = new Set(restartSteps(run).flatMap((step) => step.nodes.filter((node) => !nodes.includes(node))));
  return [
    { ...check, status: 'passed', evidence: { count: nodes.length, unit: 'node' } },
    ...[...spared].map((node) => ({ ...skipped, name: `${check.name} of ${node}` })),
  ];
}
