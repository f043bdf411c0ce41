/** Counts the faults of a run: by the rows of its table (nemesis/selection/fault-rows.ts), and by role. */

import { resultOn, neverChecked, type Check } from '../../../checkers/checks.ts';
import { faultKinds } from '../../../nemesis/index.ts';
import { fillsRow, type FaultHit, type FaultTable } from '../../../nemesis/selection/fault-rows.ts';
import { roleGroups } from '../../definitions/groups.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { fieldsOf, listOf, type Json } from '../../core/json.ts';
import {
  baseName,
  finalRestartShape,
  idleFate,
  nemesisRecord,
  nodesHit,
  type RecordedFault,
} from '../../history/nemesis-record.ts';
import type { RoleFaults } from '../../store/coverage.ts';
import { drawnPart, plannedFaults } from '../../store/plan.ts';
import { rowsFor, type TableTarget } from '../plan/table-rows.ts';
import type { FinishedRun } from './finished-run.ts';

/** The kinds of the run that can hit any node. The user may have limited others to some nodes on purpose. */
const generalKinds = ({ plan }: FinishedRun): readonly string[] =>
  faultKinds.map(({ name }) => name).filter((name) => plannedFaults(plan).includes(name));

/** A fault on links counts for the nodes that have most of them, and not for each peer that has lost those nodes. */
function victimsOf(fault: RecordedFault): readonly Json[] {
  const { edges, clogged, rules } = fieldsOf(fault.done);
  const ofRules = listOf(rules).map((rule) => fieldsOf(rule)['edges']);
  const ends = [edges, clogged, ...ofRules].flatMap(listOf).flatMap(listOf);
  if (ends.length === 0 || (fault.shape !== 'random' && nodesHit(fault).length > 0)) return nodesHit(fault);
  const byNode = [...Map.groupBy(ends, (node) => node)];
  const most = Math.max(...byNode.map(([, links]) => links.length));
  return byNode.flatMap(([node, links]) => (links.length === most ? [node] : []));
}

const counts = ({ rules }: FinishedRun, fault: RecordedFault): boolean =>
  rules.measuresFaults
    ? fault.effect === 'observed'
    : fault.errors.length === 0 && fault.effect !== 'absent' && idleFate(fault) === undefined;

/** Undefined for a system with one role. */
export function faultsByRole(run: FinishedRun): readonly RoleFaults[] | undefined {
  const groups = roleGroups(run.underTest.system, run.plan);
  if (groups.length < 2) return undefined;
  const hits = nemesisRecord(run.history)
    .faults.filter((fault) => fault.shape !== finalRestartShape && counts(run, fault))
    .map((fault) => ({ kind: baseName(fault.kind), victims: victimsOf(fault) }))
    .filter(({ victims }) => victims.length > 0);
  const kinds = [...new Set([...generalKinds(run), ...hits.map(({ kind }) => kind)])];
  return groups.map(({ name, nodes }) => {
    const own = hits.filter(({ victims }) => nodes.some((node) => victims.includes(node)));
    const faults = kinds.map((kind) => [kind, own.filter((hit) => hit.kind === kind).length] as const);
    return { role: name, nodes, faults: Object.fromEntries(faults) };
  });
}

/** The kinds that this role has yet to meet. */
export function missingKinds(run: FinishedRun, role: string): readonly string[] {
  const { faults } = faultsByRole(run)?.find((one) => one.role === role) ?? {};
  return generalKinds(run).filter((kind) => faults?.[kind] === 0);
}

/** The faults that had an effect, and began while calls were served. */
function hitsOf(run: FinishedRun): readonly FaultHit[] {
  return nemesisRecord(run.history).faults.flatMap((fault) => {
    const { isServing = false, lacksLease = false, leaders = [] } = run.watchers.faultStarts.at(fault.start) ?? {};
    const { offsetMs } = fieldsOf(fault.done);
    const jumpMs = fault.shape !== 'strobe' && typeof offsetMs === 'number' && !lacksLease ? offsetMs : 0;
    if (!isServing || fault.shape === finalRestartShape || !counts(run, fault)) return [];
    return { kind: baseName(fault.kind), victims: victimsOf(fault) as readonly NodeId[], leaders, jumpMs };
  });
}

export function faultTable(run: FinishedRun): FaultTable {
  const { plan, underTest, faults, watchers } = run;
  const isScripted = drawnPart(plan).nemesis === 'script';
  const planned = isScripted ? [] : plannedFaults(plan).filter((name) => plan.avoid?.includes(name) !== true);
  const target: TableTarget = {
    plan,
    system: underTest.system,
    faults: underTest.faults.filter(({ name }) => planned.includes(name)),
    capabilities: faults.target.capabilities,
    hasLeader: (nodes) =>
      watchers.replication.groups.some(({ view }) => view.hasLeaders && view.nodes.join() === nodes.join()),
  };
  return {
    rows() {
      const hits = hitsOf(run);
      return rowsFor(target).map((row) => ({ row, count: hits.filter((hit) => fillsRow(row, hit)).length }));
    },
    isReadyFor({ direction }) {
      const { isServing, lacksLease } = watchers.faultStarts.now();
      return isServing && (direction === undefined || !lacksLease);
    },
  };
}

/** One check for each row. All empty rows have one reason, so that they share a line. */
export function rowChecks(run: FinishedRun, ofKinds: readonly Check[]): readonly Check[] {
  // The results of test commands don't show whether calls are served.
  if (run.plan.course.kind !== 'drawn' || !run.supports.observeService) return [];
  const rows = faultTable(run).rows();
  const unchecked = neverChecked(ofKinds).map(({ name }) => name);
  return rows.flatMap(({ row: { name, kind }, count }): readonly Check[] => {
    const subject = { kind: 'fault', name, isRequired: false } as const;
    // The check of the kind says the same.
    if (name === kind.name || unchecked.includes(kind.name)) return [];
    return [{ ...subject, ...resultOn(count, 'fault', emptyRow) }];
  });
}

const emptyRow = 'none took effect there while the system was in use';
