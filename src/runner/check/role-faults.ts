/** Counts the faults that each role has met. A fault that only hits the proxies says nothing about the store behind them. */

import type { Check } from '../../../checkers/checks.ts';
import { faultKinds } from '../../../nemesis/index.ts';
import { roleGroups } from '../../../systems/groups.ts';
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
import { plannedFaults } from '../../store/plan.ts';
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
  const groups = roleGroups(run.subject.system, run.plan);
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

/** One check for each role and kind, named as in `--faults`. */
export function roleChecks(run: FinishedRun): readonly Check[] {
  if (run.plan.course.kind !== 'drawn') return [];
  return (faultsByRole(run) ?? []).flatMap(({ role, nodes, faults }) =>
    generalKinds(run).map((kind): Check => {
      const subject = { kind: 'fault', name: `${kind}:${role}`, isRequired: false } as const;
      if (faults[kind] !== 0) return { ...subject, status: 'passed' };
      return { ...subject, status: 'not-checked', reason: `it never took effect at ${nodes.join(', ')}` };
    }),
  );
}
