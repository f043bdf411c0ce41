/** Tracks the links that a scenario has cut, separately from those that faults cut. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { Edge, FaultControl } from '../../cluster/faults.ts';

export interface Links {
  /** Drops all messages from the nodes `from` to the nodes `to`. */
  cut(from: readonly NodeId[], to: readonly NodeId[]): void;
  heal(): void;
  /** Replaces the edges that faults cut. The scenario's own cuts stay. */
  cutForFaults(edges: readonly Edge[]): Promise<void>;
}

export function links(faults: Pick<FaultControl, 'cut'>, ids: readonly NodeId[]): Links {
  const silent = new Set<string>();
  let ofFaults: readonly Edge[] = [];
  const apply = (): Promise<void> => {
    const edges = ids.flatMap((from) => ids.map((to): Edge => [from, to]));
    return faults.cut([...edges.filter(([from, to]) => silent.has(`${from} ${to}`)), ...ofFaults]);
  };
  return {
    cut(from, to) {
      for (const a of from) for (const b of to) if (a !== b) silent.add(`${a} ${b}`);
      void apply();
    },
    heal() {
      silent.clear();
      void apply();
    },
    cutForFaults(edges) {
      ofFaults = edges;
      return apply();
    },
  };
}
