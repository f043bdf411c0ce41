/**
 * The table that the default nemesis works through. A row is one kind of fault at one place: at the leader, at another node
 * of a role, or at all nodes. A fault that only hits the proxies says nothing about the store behind them.
 */

import type { NodeGroup } from '../../src/definitions/groups.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Capabilities } from '../../src/cluster/faults.ts';
import type { Random } from '../../src/core/random.ts';
import type { FaultKind, FaultPlan } from '../fault.ts';
import { atRole } from './role.ts';

export interface FaultRow {
  /** Such as `power:leader`, `kill:store` or `clock:forwards:all`. */
  readonly name: string;
  readonly kind: FaultKind;
  /** `other` is a node that does not lead. */
  readonly place: 'leader' | 'other' | 'all';
  /** The nodes of the role, or all nodes. */
  readonly nodes: readonly NodeId[];
  /** All machines that this kind may hit, or cut off. */
  readonly machines: readonly NodeId[];
  /** For a clock: whether it jumps forwards (1) or backwards (-1). */
  readonly direction?: 1 | -1;
}

export interface TableShape {
  /** The kinds that may hit any node. The user may have limited others to some nodes on purpose. */
  readonly kinds: readonly FaultKind[];
  readonly roles: readonly (Pick<NodeGroup, 'name' | 'nodes'> & { readonly hasLeader: boolean })[];
  /** The servers that the nodes depend on, and that survive this kind of fault. */
  readonly needsFor: (kind: string) => readonly NodeId[];
  /** The definition allows a crash of all nodes at once. */
  readonly mayCrashAll: boolean;
  readonly capabilities: Capabilities;
}

/** Longer than any lease of a bundled workload, and than most timeouts. */
const jumpsMs = [60_000, 600_000, 3_600_000];

type Place = Pick<FaultRow, 'place' | 'nodes'> & { readonly words: readonly string[] };

function placesOf({ roles }: TableShape, needs: readonly NodeId[]): readonly Place[] {
  const all = roles.flatMap(({ nodes }) => nodes);
  const ofRoles = roles.flatMap(({ name, nodes, hasLeader }): readonly Place[] => {
    const role = roles.length > 1 ? [name] : [];
    const other = {
      place: 'other',
      nodes,
      words: role.length > 0 || all.length + needs.length === 1 ? role : ['one'],
    } as const;
    return hasLeader && nodes.length > 1 ? [{ place: 'leader', nodes, words: ['leader', ...role] }, other] : [other];
  });
  return [
    ...ofRoles,
    ...needs.map((need) => ({ place: 'other' as const, nodes: [need], words: [need] })),
    ...(all.length > 1 ? [{ place: 'all' as const, nodes: all, words: ['all'] }] : []),
  ];
}

export const faultRows = (table: TableShape): readonly FaultRow[] =>
  table.kinds.flatMap((kind) => rowsOfKind(kind, table));

function rowsOfKind(kind: FaultKind, table: TableShape): readonly FaultRow[] {
  const { roles, mayCrashAll, capabilities } = table;
  const needs = table.needsFor(kind.name);
  const machines = [...roles.flatMap(({ nodes }) => nodes), ...needs];
  return placesOf(table, needs).flatMap(({ words, ...place }): readonly FaultRow[] => {
    const shapes = simpleShapes(kind, place.nodes, machines, capabilities);
    const rowOf = (...variant: readonly string[]) => ({
      name: [kind.name, ...variant, ...words].join(':'),
      kind,
      machines,
      ...place,
    });
    if (kind.name === 'clock')
      return shapes.includes('jump')
        ? [
            { ...rowOf('forwards'), direction: 1 },
            { ...rowOf('backwards'), direction: -1 },
          ]
        : [];
    const isPossible = place.place === 'all' ? mayCrashAll && shapes.includes('all') : shapes.length > 0;
    return isPossible ? [rowOf()] : [];
  });
}

const limitedTo = (kind: FaultKind, nodes: readonly NodeId[]): FaultKind =>
  atRole(kind, 'row', (node) => nodes.includes(node));

/** The shapes at these nodes that strike once, leave no damage, and can be measured. */
function simpleShapes(
  kind: FaultKind,
  nodes: readonly NodeId[],
  machines: readonly NodeId[],
  capabilities: Capabilities,
) {
  const { aimed = [], repeating = [], notFirst = [], damaging = [] } = kind;
  const others = [...aimed, ...repeating, ...notFirst, ...damaging];
  return limitedTo(kind, nodes)
    .shapes(machines, capabilities)
    .filter((shape) => !others.includes(shape));
}

export interface RowTarget {
  readonly capabilities: Capabilities;
  /** The nodes that lead now. Undefined before the run, when only some kinds can aim at a leader. */
  readonly leaders?: readonly NodeId[];
}

/** A fault that fills the row. Undefined if there is none at the moment. */
export function drawRow(row: FaultRow, { capabilities, leaders }: RowTarget, random: Random): FaultPlan | undefined {
  const { kind, place, machines, direction } = row;
  if (place === 'leader' && leaders === undefined)
    return kind.aimed?.includes('primaries') === true
      ? limitedTo(kind, row.nodes).draw(random, machines, 'primaries')
      : undefined;
  const leads = (node: NodeId): boolean => row.nodes.length > 1 && leaders?.includes(node) === true;
  const candidates = place === 'all' ? row.nodes : row.nodes.filter((node) => leads(node) === (place === 'leader'));
  if (candidates.length === 0) return undefined;
  const nodes = place === 'all' ? candidates : [random.pick(candidates)];
  if (direction !== undefined) return { shape: 'jump', nodes, offsetMs: direction * random.pick(jumpsMs) };
  if (place === 'all') return { shape: 'all', nodes };
  const shapes = simpleShapes(kind, nodes, machines, capabilities);
  if (shapes.length === 0) return undefined;
  return limitedTo(kind, nodes).draw(random, machines, shapes.includes('one') ? 'one' : random.pick(shapes));
}

/** What a fault has hit, and how things stood when it began. */
export interface FaultHit {
  readonly kind: string;
  readonly victims: readonly NodeId[];
  readonly leaders: readonly NodeId[];
  /** By how much a clock has jumped; 0 for any other fault. */
  readonly jumpMs: number;
}

/** A fault fills the row of a role only if it has hit that role alone, and that of a leader only if a majority was spared. */
export function fillsRow(
  { kind, place, nodes, direction }: FaultRow,
  { victims, leaders, jumpMs, ...hit }: FaultHit,
): boolean {
  if (hit.kind !== kind.name || victims.length === 0) return false;
  if (direction !== undefined && Math.sign(jumpMs) !== direction) return false;
  if (place === 'all') return nodes.every((node) => victims.includes(node));
  if (!victims.every((node) => nodes.includes(node)) || (victims.length > 1 && 2 * victims.length >= nodes.length))
    return false;
  const hitsLeader = nodes.length > 1 && victims.some((node) => leaders.includes(node));
  return hitsLeader === (place === 'leader');
}

/** The progress of a run through its table. */
export interface FaultTable {
  /** Each row, with the number of faults that have filled it. */
  rows(): readonly { readonly row: FaultRow; readonly count: number }[];
  /** Whether a fault of this row would count if it began now. */
  isReadyFor(row: FaultRow): boolean;
}
