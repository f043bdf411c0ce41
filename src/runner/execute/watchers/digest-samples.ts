/** Calls the user's `replicaDigest` while the data changes, until a digest has changed too. */

import { neededBy } from '../../../definitions/server.ts';
import { isModulePath } from '../../resolve/module-path.ts';
import { DigestChanges, storesData } from '../../watch/replication/digest-changes.ts';
import type { RunSetup } from '../../watch/run-setup.ts';
import type { Watcher } from '../../watch/watcher.ts';
import { isChecked } from '../../resolve/claims.ts';

export interface DigestSamples extends Watcher {
  readonly changes: DigestChanges;
  /** How many updates were acknowledged until a digest changed. */
  readonly updates: () => number;
}

export function digestSamples({
  plan,
  rules,
  cluster,
  underTest: { system, workload },
}: RunSetup): DigestSamples | null {
  const nodes = cluster.nodes.filter((node) => !neededBy(system).includes(node));
  const isCompared = system.replicaDigest !== undefined && isChecked(system, 'replicas-agree') && nodes.length > 1;
  if (!isCompared || !rules.checks.includes('digest-changes') || !isModulePath(plan.system)) return null;
  const changes = new DigestChanges();
  let updates = 0;
  let nextAt = 1;
  const sample = (): void => void changes.sample(cluster, nodes);
  return {
    changes,
    updates: () => updates,
    start: sample,
    // The first and the last digest alone may be equal, as those of a drained queue are.
    onOperation(operation) {
      if (changes.hasChanged || !storesData(workload, operation) || ++updates < nextAt) return;
      nextAt *= 3;
      sample();
    },
  };
}
