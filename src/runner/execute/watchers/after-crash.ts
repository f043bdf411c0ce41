/**
 * Decides whether a run goes on after a program has crashed. Restarting the program lets the rest of the run find other
 * bugs, which a frequent crash would hide.
 */

import type { NodeId } from '../../../definitions/protocol.ts';
import type { Definition } from '../../../definitions/definition.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { resetName } from '../../../workloads/service/resets.ts';
import { featuresOfSystem } from '../../resolve/features.ts';
import { CompactHistory } from '../../../history/compact-history.ts';

/** A node that crashes more often than this is in a crash loop, and the run ends. */
const restartsMax = 4;
/** The delay doubles with each restart of a node. */
const firstDelayMs = 100;

/** Returns a function to call at each crash. It restarts the node if the rules say so, and returns whether the run goes on. */
export function crashHandler(
  plan: RunPlan,
  system: Definition,
  cluster: Cluster,
  history = new CompactHistory(),
): (node: NodeId) => boolean {
  const { onCrash } = plan.rules;
  if (onCrash === 'leave-down') return () => true;
  const isRestarted = onCrash === 'restart' && featuresOfSystem(system).restartAfterCrash;
  const restarts = new Map<string, number>();
  return (node) => {
    // Crashes in different trials are no crash loop if the service was reset between them.
    const { names, f } = history.callColumns();
    const name = `${node} ${f.lastIndexOf(names.indexOf(resetName))}`;
    const before = restarts.get(name) ?? 0;
    if (!isRestarted || cluster.restart === undefined || !plan.nodes.includes(node) || before >= restartsMax)
      return false;
    if (cluster.restart(node, firstDelayMs * 2 ** before)) restarts.set(name, before + 1);
    return true;
  };
}
