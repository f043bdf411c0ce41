/**
 * A fault while the cluster forms. It ends before the set-up of the definition begins, which need not survive faults.
 * For the same reason no node crashes: a definition may found its cluster only at a node's first start.
 */

import type { Edge, StartFault } from '../faults.ts';
import type { Site } from '../machines/software.ts';

export const describeStartFault = ({ kind, node, forMs }: StartFault): string =>
  `${node} is ${kind === 'pause' ? 'paused' : 'cut off'} for ${forMs} ms while the cluster forms`;

/** Resolves when the fault has ended. */
export async function injectStartFault({ clock, machines, emit, waiting }: Site, fault: StartFault): Promise<void> {
  const { kind, node, atMs, forMs } = fault;
  await clock.sleep(atMs);
  const machine = machines.all.find(({ name }) => name === node);
  waiting.onFault?.(machine?.runs() === true);
  if (machine?.runs() !== true) return;
  const edges = machines.all.flatMap(({ name }): readonly Edge[] =>
    name === node
      ? []
      : [
          [name, node],
          [node, name],
        ],
  );
  emit(node, 'log', describeStartFault(fault));
  await (kind === 'pause' ? machine.pause() : machines.network.cut(edges));
  await clock.sleep(forMs);
  await (kind === 'pause' ? machine.resume() : machines.network.cut([]));
}
