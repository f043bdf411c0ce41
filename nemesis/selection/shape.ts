/** Restricts a fault to one of its shapes, as in `power:all` or `partition:leader`. */

import type { Capabilities } from '../../src/cluster/faults.ts';
import { UsageError } from '../../src/core/errors.ts';
import type { FaultKind } from '../fault.ts';
import { nowhere } from './host.ts';

const aliases: ReadonlyMap<string, string> = new Map(['leader', 'primary'].map((name) => [name, 'primaries']));

/** A small cluster lacks a shape that would be the same as one of these. */
const equivalents: Readonly<Record<string, (nodes: number) => string | null>> = {
  minority: (nodes) => (nodes < 5 ? 'one' : null),
  halves: (nodes) => (nodes < 4 ? 'one' : null),
  majority: (nodes) => (nodes === 1 ? 'one' : nodes === 2 ? 'all' : null),
  all: (nodes) => (nodes === 1 ? 'one' : null),
  primaries: (nodes) => (nodes === 1 ? 'one' : null),
  'leader-minority': (nodes) => (nodes < 5 ? 'primaries' : null),
};

/** The names of a fault's shapes, on a cluster that is large enough and can do everything. */
export function shapeNames(kind: FaultKind): readonly string[] {
  const nodes = Array.from({ length: 7 }, (_, i) => `n${i + 1}`);
  const all = [...kind.needs, 'files', 'records', 'shutdown'];
  const shapes = kind.shapes(nodes, Object.fromEntries(all.map((need) => [need, true])) as Capabilities);
  return shapes.includes('primaries') ? ['leader', ...shapes] : shapes;
}

/** Null if the fault has no such shape. Throws a UsageError for faults that runs and checkers know by their names. */
export function inShape(kind: FaultKind, name: string): FaultKind | null {
  if (nowhere.includes(kind.name)) throw new UsageError(`the fault ${kind.name} can't be limited to ${name}`);
  const wanted = aliases.get(name) ?? name;
  if (!shapeNames(kind).includes(wanted)) return null;
  return {
    ...kind,
    name: `${kind.name}:${name}`,
    isLate: false,
    notFirst: [],
    campaigns: {},
    amnesiaCampaigns: {},
    shapes(nodes, capabilities) {
      const possible = kind.shapes(nodes, capabilities);
      const shape = possible.includes(wanted) ? wanted : equivalents[wanted]?.(nodes.length);
      return possible.filter((one) => one === shape);
    },
  };
}
