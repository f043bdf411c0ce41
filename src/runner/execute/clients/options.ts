/** How the clients of a run are opened and recorded. */

import type { Cluster } from '../../../cluster/cluster.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { gapMs as trialGapMs } from '../../check/races/calls.ts';
import type { RunSetup } from '../../watch/run-setup.ts';
import type { ClientOptions } from './clients.ts';

const gapMs = 5;

export function clientOptions(
  { plan: { nodes, concurrency, seed }, underTest: { workload }, kind, time }: RunSetup,
  cluster: Cluster,
): Omit<ClientOptions, 'record' | 'log'> {
  return {
    clock: cluster.clock,
    startMs: time.startMs,
    concurrency,
    nodeCount: nodes.length,
    seed,
    listens: cluster.listens && ((node) => cluster.listens?.(node) === true),
    gapMs: kind.name === 'trials' ? trialGapMs : gapMs,
    open(thread, process) {
      const node = nodes[thread % nodes.length] ?? '';
      const clientView = { ...cluster, connect: (to: NodeId) => cluster.connect(to, `process ${process}`) };
      return { node, client: workload.open(clientView, node, process) };
    },
  };
}
