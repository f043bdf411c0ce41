/** Reads from a node's probes how much of each log it has applied. */

import type { Replica } from '../../../../checkers/replicas.ts';
import type { Definition } from '../../../definitions/definition.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { roleOf } from '../../../definitions/roles.ts';
import type { Fields } from '../../../core/json.ts';

/** The probe `applied`, or else `commit`, of the node and of each of its parts, with the probe `digest` beside it. */
export function positionsIn(probes: Fields, system: Definition, node: NodeId): readonly Replica[] {
  const parts = new Set(Object.keys(probes).map((name) => name.slice(0, name.lastIndexOf('/') + 1)));
  return [...parts].flatMap((part) => {
    const applied = probes[`${part}applied`] ?? probes[`${part}commit`];
    // The positions of different shards have nothing in common.
    if (typeof applied !== 'number' || 'leads' in probes) return [];
    const owner = part === '' ? roleOf(system, node) : part.slice(0, -1);
    const group = owner === undefined ? 'the log' : `the log of ${owner}`;
    return [{ node, group, applied, value: probes[`${part}digest`] ?? null }];
  });
}
