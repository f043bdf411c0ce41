/**
 * Decides exactly which isolation levels a history of list-append transactions satisfies, and finds a short cycle for
 * each violated one.
 */

import { implied, transactionLattice } from '../spectrum/lattice.ts';
import { findForbiddenCycle, searched, stepsOf, type Searched } from './forbidden-cycles.ts';
import { components, cycleThrough, type Successors, type View } from './cycles.ts';
import {
  anomalyKinds,
  levelRules,
  type AnomalyFound,
  type AnomalyName,
  type CycleName,
  type Forbidden,
  type CycleStep,
  type IsolationLevel,
  type Order,
  type ReadAnomaly,
} from './levels.ts';
import { WR, WW, type ListGraph, type ReadFinding } from './list-graph.ts';
import { missedAfterSeen, missedWrite } from './missed-writes.ts';
import { forbiddenCycle } from './unread-order.ts';

/** A violation of a level: a cycle, or an anomaly of reads. */
export type Breach =
  | { readonly kind: 'cycle'; readonly name: AnomalyName; readonly steps: readonly CycleStep[] }
  | { readonly kind: 'reads'; readonly name: AnomalyName; readonly finding: ReadFinding };

export interface ListLevels {
  /** For each level that was checked: its violation, or null if it holds. The other levels follow from these. */
  readonly breaches: ReadonlyMap<IsolationLevel, Breach | null>;
  /** All anomalies found. Cycles are counted by connected groups of transactions. */
  readonly anomalies: readonly AnomalyFound[];
}

export interface ListLevelsOptions {
  /** Read anomalies to tolerate. */
  readonly allowed?: readonly ReadAnomaly[];
  /** Levels to decide besides the default ones, which lack monotonic atomic view. */
  readonly also?: readonly IsolationLevel[];
  /** Only this level. */
  readonly only?: IsolationLevel;
}

type Breaches = ReadonlyMap<IsolationLevel, Breach | null>;

export function listLevels(graph: ListGraph, { allowed = [], also = [], only }: ListLevelsOptions = {}): ListLevels {
  const findings = graph.findings.filter(({ name }) => !allowed.includes(name));
  const all = searched(graph);
  const breachOf = (level: IsolationLevel): Breach | null => {
    const weaker = implied(transactionLattice, level);
    const finding = findings.find(({ name }) => kindOf(name)?.breaks.some((one) => one === level || weaker.has(one)));
    if (finding !== undefined) return { kind: 'reads', name: finding.name, finding };
    const { forbidden, order } = levelRules[level];
    const steps =
      forbidden === 'monotonic'
        ? (forbiddenCycle(all, 'dependencies', order) ?? missedAfterSeen(all))
        : forbidden === 'atomic' || forbidden === 'causal' || forbidden === 'update-atomic'
          ? (findForbiddenCycle(all, all.outgoing('session'), 'dependencies', 'session').cycle ??
            missedWrite(all, forbidden))
          : forbiddenCycle(all, forbidden, order);
    return steps === null ? null : { kind: 'cycle', name: cycleName(steps), steps };
  };

  const breaches = new Map<IsolationLevel, Breach | null>();
  const isKnown = (level: IsolationLevel): boolean =>
    breaches.has(level) ||
    Array.from(breaches).some(([known, breach]) =>
      breach === null ? implied(transactionLattice, known).has(level) : implied(transactionLattice, level).has(known),
    );
  const settle = (levels: readonly IsolationLevel[]): void => {
    for (const level of levels) if (!isKnown(level)) breaches.set(level, breachOf(level));
  };
  if (only !== undefined) {
    settle([only]);
    return { breaches, anomalies: [] };
  }
  // Most other levels follow from these. Where one of these holds, the levels below it need not be checked.
  settle(['serializable', 'strict-serializable', 'snapshot-isolation', 'strong-snapshot-isolation']);
  settle(ladders.none);
  settle(ladders['real-time']);
  settle(ladders.session);
  settle(also);
  return { breaches, anomalies: anomaliesIn(all, findings, breaches) };
}

function anomaliesIn(all: Searched, findings: readonly ReadFinding[], breaches: Breaches): readonly AnomalyFound[] {
  const counts = new Map<AnomalyName, number>(findings.map(({ name, count }) => [name, count]));
  const add = (name: AnomalyName): void => void counts.set(name, (counts.get(name) ?? 0) + 1);
  const { cyclic } = all.whole();
  if (cyclic.length > 0) for (const name of namesOfCycles(all.outgoing('none'), all.within('none'), cyclic)) add(name);
  // The weakest level whose violation needs a session edge, and the weakest that needs a real-time edge.
  const weakest = (order: 'session' | 'real-time', tag: string): number =>
    ladders[order].findIndex((level) => breaches.get(level)?.name.endsWith(tag) === true);
  const [session, real] = [weakest('session', '-process'), weakest('real-time', '-realtime')];
  const nameOf = (level: IsolationLevel | undefined): AnomalyName | undefined =>
    level === undefined ? undefined : breaches.get(level)?.name;
  const [own, others] = [nameOf(ladders.session[session]), nameOf(ladders['real-time'][real])];
  if (own !== undefined) add(own);
  // Session order is part of real-time order, so the same anomaly is not listed twice.
  if (others !== undefined && own?.replace('-process', '') !== others.replace('-realtime', '')) add(others);
  return Array.from(counts, ([name, count]) => ({ name, count }));
}

/** The levels by the order that they respect besides dependencies, weakest first. */
const ladders: Readonly<Record<Order, readonly IsolationLevel[]>> = {
  none: [
    'read-uncommitted',
    'read-committed',
    'cursor-stability',
    'consistent-view',
    'snapshot-isolation',
    'repeatable-read',
    'serializable',
  ],
  session: [
    'strong-session-read-uncommitted',
    'strong-session-read-committed',
    'read-atomic',
    'TCC',
    'update-atomic',
    'parallel-snapshot-isolation',
    'strong-session-snapshot-isolation',
    'strong-session-serializable',
  ],
  'real-time': ['strong-read-uncommitted', 'strong-read-committed', 'strong-snapshot-isolation', 'strict-serializable'],
};

const kindOf = (name: AnomalyName): (typeof anomalyKinds)[number] | undefined =>
  anomalyKinds.find((kind) => kind.name === name);

/** The anomaly name of a cycle. */
export function cycleName(steps: readonly CycleStep[]): AnomalyName {
  const isAnti = steps.map(({ kind }) => kind === 'rw');
  const antis = isAnti.filter((is) => is).length;
  const isAdjacent = antis > 1 && isAnti.some((is, i) => is && isAnti[(i + 1) % isAnti.length] === true);
  const name: CycleName = isAdjacent
    ? 'G2-item'
    : antis > 1
      ? 'G-nonadjacent'
      : antis === 1
        ? 'G-single'
        : steps.some(({ kind }) => kind === 'wr')
          ? 'G1c'
          : 'G0';
  if (steps.some(({ kind }) => kind === 'real-time')) return `${name}-realtime`;
  return steps.some(({ kind }) => kind === 'session') ? `${name}-process` : name;
}

/**
 * One name for each component that has a cycle of each kind, from G0 to G2-item. G2-item is used only for components
 * without a worse cycle.
 */
function namesOfCycles(graph: Successors, groups: Int32Array, cyclic: readonly Int32Array[]): readonly AnomalyName[] {
  const { nodes, out, to, kind } = graph;
  const names: AnomalyName[] = components(graph, { dependencies: WW, antis: 'none', groups }).cyclic.map(() => 'G0');
  for (const members of components(graph, { dependencies: WW | WR, antis: 'none', groups }).cyclic) {
    const inside = new Set(members);
    const isRead = members.some((node) => {
      for (let e = out[node] as number; e < (out[node + 1] as number); e++) {
        if (((kind[e] as number) & WR) !== 0 && inside.has(to[e] as number)) return true;
      }
      return false;
    });
    if (isRead) names.push('G1c');
  }
  const separate: View = { dependencies: WW | WR, antis: 'separate', groups };
  const isNamed = new Uint8Array(cyclic.length + 1);
  for (const members of components(graph, separate).cyclic) {
    isNamed[groups[(members[0] as number) % nodes] as number] = 1;
    const behind = members.filter((node) => node >= nodes);
    if (behind.length === 0) continue;
    names.push(cycleName(stepsOf(graph, separate, cycleThrough(graph, separate, members, behind), true)));
  }
  cyclic.forEach((_, i) => {
    if (isNamed[i + 1] === 0) names.push('G2-item');
  });
  return names;
}

const cycleNames: readonly CycleName[] = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'];

/** The cycles that are never forbidden. Some levels forbid only certain kinds of G-single. */
const allowedCycles: Readonly<Record<Forbidden, readonly CycleName[]>> = {
  ww: ['G1c', 'G-single', 'G-nonadjacent', 'G2-item'],
  dependencies: ['G-single', 'G-nonadjacent', 'G2-item'],
  'lost-update': ['G-nonadjacent', 'G2-item'],
  monotonic: ['G-nonadjacent', 'G2-item'],
  atomic: ['G-nonadjacent', 'G2-item'],
  causal: ['G-nonadjacent', 'G2-item'],
  'update-atomic': ['G-nonadjacent', 'G2-item'],
  'one rw': ['G-nonadjacent', 'G2-item'],
  'separate rw': ['G2-item'],
  'any rw': [],
};

/** Whether the level allows every anomaly of this name. */
export function allows(level: IsolationLevel, name: AnomalyName): boolean {
  const { forbidden, order } = levelRules[level];
  if ((name.endsWith('-realtime') && order !== 'real-time') || (name.endsWith('-process') && order === 'none'))
    return true;
  const cycle = cycleNames.find((one) => one === name.replace(/-(?:process|realtime)$/, ''));
  if (cycle !== undefined) return allowedCycles[forbidden].includes(cycle);
  const weaker = implied(transactionLattice, level);
  return kindOf(name)?.breaks.every((one) => one !== level && !weaker.has(one)) === true;
}
