/** Follows the faults of a history that excuse an outage of a connected majority. */

import type { FaultKind } from '../../../../nemesis/fault.ts';
import { isRemoval } from '../../../../nemesis/scenarios/stage.ts';
import { fieldsOf, listOf, type Fields, type Json } from '../../../core/json.ts';
import { baseName, faultStep } from '../../../history/nemesis-record.ts';
import type { Operation } from '../../../history/operation.ts';

/** The shapes that hit the same nodes for as long as they last. */
const steadyShapes: readonly Json[] = [
  'one',
  'minority',
  'halves',
  'primaries',
  'leader-minority',
  'one-way-in',
  'one-way-out',
  'listed',
];

/** Whether the fault only takes nodes out, which the view of the cluster shows. */
const onlyRemoves = (kind: string, shape: Json, done: Fields): boolean =>
  (isRemoval(kind) || 'clogged' in done) && steadyShapes.includes(shape) && !('perEventMs' in done);

/** A disk that was only slow has stopped no node. */
const onlyDelays = ({ kind, mayExit }: Fields): boolean => kind === 'slow' || (kind === 'stall' && mayExit !== true);

/** `areAllMembers` is false if the cluster can't tell. With `hasBadDisk`, a disk fault only takes its node out of the majority. */
export function excusingFaults(kinds: readonly FaultKind[], areAllMembers: () => boolean, hasBadDisk = false) {
  const harmed = new Set<Json>();
  const active = new Set<Json | undefined>();
  const lasting = new Set<string>();
  return {
    onCompletion({ f, value }: Operation): void {
      if (f === 'heal') active.clear();
      const step = faultStep(f);
      if (step === null) return;
      const { id, shape = null, done } = fieldsOf(value);
      if (step.verb === 'stop') return void active.delete(id);
      // A listed plan has all of a definition's commands under one kind.
      const { name: command } = fieldsOf(done);
      const kind = step.kind === 'command' && typeof command === 'string' ? command : baseName(step.kind);
      if (hasBadDisk && ['disk', 'damage', 'reboot'].includes(kind)) {
        for (const node of listOf(fieldsOf(done)['nodes'])) harmed.add(node);
        return;
      }
      if (!onlyRemoves(kind, shape, fieldsOf(done))) active.add(id);
      const parts = listOf(fieldsOf(done)['parts'] ?? [done ?? null]);
      if (parts.every((part) => onlyDelays(fieldsOf(fieldsOf(part)['trouble'])))) return;
      if (kinds.some(({ name, changesQuorum }) => changesQuorum === true && baseName(name) === kind)) lasting.add(kind);
    },
    isHarmed: (node: string): boolean => harmed.has(node),
    isAnyActive: (): boolean => active.size > 0,
    /** A fault after which a majority of the nodes may be no quorum. */
    lastingKind: (): string | undefined => [...lasting].find((kind) => kind !== 'membership' || !areAllMembers()),
  };
}
