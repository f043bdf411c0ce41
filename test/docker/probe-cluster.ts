/** Clusters of the probe system for these tests. */

import { fileURLToPath } from 'node:url';

import { dockerCluster } from '../../src/cluster/docker/platform.ts';
import type { Cluster, ClusterOptions } from '../../src/cluster/cluster.ts';
import { system } from '../cluster/probe-system.ts';
import { probedEngine } from './probed-engine.ts';

export function probeCluster(
  runId: string,
  count: number,
  options: Partial<Omit<ClusterOptions, 'deployment'>> & { readonly mutant?: string } = {},
  engine = probedEngine,
): Cluster {
  const { mutant = null, ...rest } = options;
  const module = fileURLToPath(new URL('../cluster/probe-system.ts', import.meta.url));
  return dockerCluster(
    {
      deployment: { system, module, mutant, settings: {} },
      runId,
      nodes: Array.from({ length: count }, (_, i) => `n${i + 1}`),
      seed: 1,
      directory: null,
      ...rest,
    },
    engine,
  );
}
