/** Follows the pods of one selector during a run: a slot for each, which the watches keep filled and supplied with events. */

import type { RunError } from '../../core/errors.ts';
import { PodSet } from './pod-set.ts';
import type { Pod } from './pod-status.ts';
import { deletionRule, eventsRule } from './rights.ts';
import type { Deletion, PodGroup } from './selection.ts';
import { Slot } from './slot.ts';
import { watchEvents, watchPods } from './watch.ts';

/** `slot` is the number of a slot. */
export interface GroupListener {
  readonly onLine: (slot: number, text: string) => void;
  readonly onExit: (slot: number, container: string, how: string) => void;
  readonly refreshNetwork: () => Promise<void>;
  readonly onLost: (error: RunError) => void;
}

export interface FollowedGroup {
  readonly slots: readonly Slot[];
  /** Resolves when the pods have been healed. */
  stop(): Promise<void>;
}

export function followGroup(
  group: PodGroup,
  deletion: Deletion,
  { onLine, onExit, refreshNetwork, onLost }: GroupListener,
): FollowedGroup {
  const { kubectl, selector, pods, missing } = group;
  const slots = pods.map(
    ({ container: ofServer }, i) =>
      new Slot({
        ...group,
        container: ofServer,
        mayDelete: deletion !== 'excluded' && !missing.includes(deletionRule),
        onLine: (text) => onLine(i, text),
        onExit: (container, how) => onExit(i, container, how),
        refreshNetwork,
        onLost,
      }),
  );
  const set = new PodSet(
    slots,
    pods.map(({ pod }) => pod),
  );
  const mentioned = new Set<string>();
  const onItems = (all: readonly Pod[]): void => {
    for (const { metadata, status } of set.update(all)) {
      if (status.phase !== 'Running' || mentioned.has(metadata.uid)) continue;
      mentioned.add(metadata.uid);
      slots[0]?.say(`warning: the further pod ${metadata.name} gets no faults until another pod has gone`);
    }
  };
  const ending = new AbortController();
  watchPods(kubectl, selector, { onItems, onLost }, ending.signal);
  if (!missing.includes(eventsRule))
    watchEvents(kubectl, (name, text) => slots.find(({ pod }) => pod?.name === name)?.say(text), ending.signal);
  return {
    slots,
    stop() {
      ending.abort();
      for (const slot of slots) slot.close();
      return set.stop();
    },
  };
}
