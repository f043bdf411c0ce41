/** Counts the probes that nodes report: named points in their code, each with an optional value. */

import { sometimesPrefix } from '../../../cluster/servers/assertions.ts';
import type { RunSetup } from '../../watch/run-setup.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { RunFaults } from '../run-faults.ts';

export interface ProbeWatch extends Watcher {
  /** How often each probe was reached. */
  readonly counts: ReadonlyMap<string, number>;
  /** For the probe of each of the system's figures, a histogram of the reported values. */
  readonly figures: ReadonlyMap<string, ReadonlyMap<number, number>>;
}

export function probeWatch({ underTest, faults }: RunSetup & { readonly faults: RunFaults }): ProbeWatch {
  const counts = new Map<string, number>();
  const figures = new Map(underTest.system.figures.map(({ probe }) => [probe, new Map<number, number>()]));
  return {
    counts,
    figures,
    onNodeEvent({ kind, name, node, detail }) {
      if (kind !== 'probe') return;
      // An assertion that was reached, and has not come true, is listed with a count of 0.
      const isPending = detail === false && name.startsWith(sometimesPrefix);
      counts.set(name, (counts.get(name) ?? 0) + (isPending ? 0 : 1));
      const histogram = figures.get(name);
      if (typeof detail === 'number') histogram?.set(detail, (histogram.get(detail) ?? 0) + 1);
      faults.memory.onProbe(node, name, detail);
    },
  };
}
