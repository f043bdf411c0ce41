/**
 * Records the milestones of a run, for feedback: each state of the cluster that a node's change of role or term leads to,
 * and each probe with the state in which it is reached. A state is abstract, so that runs share it: it has
 * the roles of the nodes and how far their terms are behind, but no names and no absolute numbers.
 */

import { stateProbes } from '../../../definitions/protocol.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { hashString } from '../../../core/random.ts';
import { termProbes } from '../../../core/roles.ts';
import type { RunPlan } from '../../../store/plan.ts';
import type { Milestone } from '../../../store/seed-results.ts';

const milestonesMax = 200;
/** Every run passes through the same states at first. */
const startupMs = 300;
/** Terms that are further behind count as the same. */
const behindMax = 2;

/** Pass each event of the plan's run to `onEvent`. Only the time until the faults are healed counts. */
export function milestones(plan: RunPlan) {
  const endMs = plan.progress?.fromMs ?? 0;
  const nodes = new Map(plan.nodes.map((node, index) => [node, { index, role: '', term: 0 }]));
  const found = new Map<string, Milestone>();
  let highestTerm = 0;
  /** A node changes its role and its term in one step, so the state is taken when time moves on. */
  let changed: { readonly node: string; readonly atMs: number } | null = null;

  const stateOf = (node: string): string => {
    const { role = '', term = 0 } = nodes.get(node) ?? {};
    return `${role}-${Math.min(behindMax, highestTerm - term)}`;
  };
  const reach = (what: string, node: string, atMs: number): void => {
    if (atMs < startupMs || atMs >= endMs || found.size >= milestonesMax) return;
    // Which states the others have matters more than how many have each, which would make large clusters always new.
    const others = new Set(plan.nodes.filter((other) => other !== node).map(stateOf));
    const name = `${what} ${stateOf(node)} ${[...others].sort().join()}`;
    if (found.has(name)) return;
    // Reaching a state much sooner, or with fewer nodes, counts as new: such a run is cheaper to vary.
    const cost = `${plan.nodes.length} ${Math.floor(Math.log2(Math.max(1, atMs / 1000)))}`;
    found.set(name, [hashString(`${name} ${cost}`), Math.round(atMs * 1000) / 1000, nodes.get(node)?.index ?? -1]);
  };

  return {
    onEvent({ node, kind, name, detail }: NodeEvent, atMs: number): void {
      if (changed !== null && (atMs > changed.atMs || node !== changed.node)) {
        reach('state', changed.node, changed.atMs);
        changed = null;
      }
      const state = nodes.get(node);
      if (state === undefined) return;
      if (kind === 'exit') state.role = 'down';
      if (kind === 'start' && state.role === 'down') state.role = '';
      if (kind !== 'probe') return;
      if (name === 'role' && typeof detail === 'string') {
        if (state.role !== detail) changed = { node, atMs };
        state.role = detail;
      } else if (termProbes.has(name) && typeof detail === 'number') {
        if (state.term !== detail) changed = { node, atMs };
        state.term = detail;
        highestTerm = Math.max(highestTerm, detail);
      } else if (!stateProbes.has(name.slice(name.lastIndexOf('/') + 1))) reach(name, node, atMs);
    },
    all: (): readonly Milestone[] => [...found.values()],
  };
}
