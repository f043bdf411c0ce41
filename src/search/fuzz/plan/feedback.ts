/**
 * The strategy that learns from results. It keeps each moment at which a run reached a milestone that no run had before,
 * and proposes variations of that run at that moment. Variations that reach further milestones are kept in turn.
 */

import { baseName } from '../../../history/nemesis-record.ts';
import { survivedFaults } from '../../../../nemesis/index.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { pickWeighted, random } from '../../../core/random.ts';
import { systemUnder } from '../../../runner/resolve/extensions.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { completePlan } from '../../../store/proposed-plan.ts';
import { simulatedCapabilities } from '../../../sim/capabilities.ts';
import type { SwarmOptions } from './draw-setup.ts';
import type { Draw, LearningStrategy } from './strategy.ts';
import { variation } from './swarm.ts';
import { varyPlan } from './vary-plan.ts';
import { drawnPart } from '../../../store/plan.ts';

interface Kept {
  readonly plan: RunPlan;
  readonly atMs: number;
  readonly node: NodeId;
  /** An estimate of the events in a variation. */
  readonly cost: number;
  /** How many runs had been observed before it. */
  readonly since: number;
}

const keptMax = 2000;
/** About how long a variation goes on after its moment. */
const afterwardsMs = 2500;
/** After this many runs, a moment is chosen half as often as at first. */
const halvedAfter = 30;

export function feedback(options: SwarmOptions, draw: Draw, afterRuns: number = variation.afterRuns): LearningStrategy {
  const reached = new Set<number>();
  let kept: Kept[] = [];
  let observed = 0;
  /** Cheap moments go first, and so do recent ones, which have been varied least. */
  const weightOf = ({ cost, since }: Kept): number => 1 / (cost ** 2 * (halvedAfter + observed - since));

  return {
    next(seed) {
      const source = random(seed, 'feedback');
      if (observed < afterRuns || source.next() >= variation.probabilities.varied) return null;
      const chosen = pickWeighted(
        kept.map((run) => ({ run, weight: weightOf(run) })),
        source,
      )?.run;
      return chosen === undefined ? null : varyPlan(chosen.plan, chosen, kindsToAdd(options, chosen.plan), source);
    },
    observe({ seed, failures, unknown, events, virtualMs, milestones = [], plan: proposed, isProposed }) {
      const since = observed++;
      // Variations of a run that went wrong would mostly repeat that.
      if (failures.length > 0 || unknown !== null || (isProposed === true && proposed === undefined)) return;
      const fresh = milestones.filter(([id]) => !reached.has(id));
      if (fresh.length === 0) return;
      const plan = proposed === undefined ? draw(seed) : completePlan(proposed, draw, `the plan of seed ${seed}`);
      for (const [id, atMs, index] of fresh) {
        const node = plan.nodes[index];
        const cost = ((atMs + afterwardsMs) * events) / virtualMs;
        if (node === undefined || !(atMs >= 1 && atMs < (plan.progress?.fromMs ?? 0) && cost > 0)) continue;
        reached.add(id);
        kept.push({ plan, atMs, node, cost, since });
      }
      if (kept.length > 2 * keptMax) kept = kept.sort((a, b) => weightOf(b) - weightOf(a)).slice(0, keptMax);
    },
  };
}

/** The bundled faults that the campaign may inject into the nodes of this plan. */
function kindsToAdd({ system: given, faults }: SwarmOptions, { settings, nodes, course }: RunPlan): readonly string[] {
  if (nodes.length < 2) return [];
  const system = systemUnder(given, settings);
  const capabilities = simulatedCapabilities(system);
  // A node that has lost its state needs the others in order to recover, so none of them may stay faulty.
  const mayKill = system.budget?.amnesia === undefined || drawnPart({ course }).lasting?.length === 0;
  return (faults?.kinds ?? survivedFaults(system))
    .filter((kind) => faults?.modules[kind.name] === undefined && kind.shapes(nodes, capabilities).length > 0)
    .map(({ name }) => name)
    .filter((name) => mayKill || baseName(name) !== 'kill');
}
