/** Applies the `at` of a script's step, whose nodes are known only when its fault begins. */

import { RunError } from '../../src/core/errors.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultKind, FaultPlan, NemesisTarget, ScriptStep } from '../fault.ts';
import { followersIn } from '../selection/leaders.ts';
import { majorityOf } from '../topology.ts';

/** `plan` was drawn for one node. `hit` are the nodes of the fault before it. Rejects if no node fits. */
export async function aimedPlan(
  at: NonNullable<ScriptStep['at']>,
  kind: FaultKind,
  plan: FaultPlan,
  hit: readonly unknown[],
  target: NemesisTarget,
): Promise<FaultPlan> {
  const nodes =
    at === 'follower'
      ? [await followerFor(plan, target)]
      : target.nodes.filter((node) => hit.includes(node) === (at === 'same'));
  return planAt(nodes, kind, plan, target);
}

/** The node that the plan has drawn decides among the followers, so that the choice depends on the seed. */
async function followerFor(plan: FaultPlan, target: NemesisTarget): Promise<NodeId> {
  const running = target.nodes.filter((node) => target.state(node).status === 'running');
  const claims = await Promise.all(
    running.map(async (node) => ({ node, probes: (await target.observe(node))?.probes })),
  );
  const followers = followersIn(claims);
  const [drawn] = [plan['groups'] ?? plan['nodes']].flat(2);
  const place = target.nodes.findIndex((node) => node === drawn);
  const follower = followers.at(place % followers.length);
  if (follower === undefined) throw new RunError('no node is a follower: none reports a "role" that does not lead');
  return follower;
}

/** The plan for exactly these nodes. */
function planAt(nodes: readonly NodeId[], kind: FaultKind, plan: FaultPlan, target: NemesisTarget): FaultPlan {
  const { nodes: all, capabilities } = target;
  const size = nodes.length === all.length ? 'all' : nodes.length >= majorityOf(all.length) ? 'majority' : 'minority';
  const shape = nodes.length > 1 && kind.shapes(all, capabilities).includes(size) ? size : 'one';
  const others = all.filter((node) => !nodes.includes(node));
  return 'groups' in plan ? { ...plan, shape, groups: [nodes, others] } : { ...plan, shape, nodes };
}
