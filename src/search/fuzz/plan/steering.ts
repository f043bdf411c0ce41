/**
 * The strategy that steers runs away from known failures. A run of scenarios ends at its first violation, so a shallow bug
 * hides the deeper ones. Once a class is frequent, has repeated or is accepted, some runs leave out what tended to precede it.
 */

import { listOf } from '../../../core/json.ts';
import { pickWeighted, random, type Random } from '../../../core/random.ts';
import { plannedFaults, type RunPlan } from '../../../store/plan.ts';
import type { Draw, LearningStrategy } from './strategy.ts';
import { withVersion } from '../../../store/plan-version.ts';
import { scenariosOf } from '../../../runner/plan/read-scenarios.ts';

interface KnownClass {
  runs: number;
  /** What preceded it in each of its latest runs. */
  samples: (readonly string[])[];
  /** How often it occurred although a name was avoided. */
  readonly despite: Map<string, number>;
}

/** The other runs avoid nothing: another bug may need the same faults. */
const steeredShare = 0.75;
/** A class that ends this share of the runs is avoided in all steered runs, and a rarer one in fewer. */
const frequentShare = 0.2;
const samplesMax = 20;
const namesPerClass = 3;
/** A sample counts this much more for its last name, which is the fault just before the failure. */
const lastNameFactor = 3;

/** Adds `avoid` to the plans of `inner`, or to those that the seeds draw. */
export function steering(
  draw: Draw,
  isAccepted: (failure: string) => boolean,
  inner?: LearningStrategy,
): LearningStrategy {
  const classes = new Map<string, KnownClass>();
  let observed = 0;
  return {
    isUrgent: true,
    next(seed) {
      const proposed = inner?.next(seed) ?? null;
      const prng = random(seed, 'steering');
      if (prng.next() >= steeredShare) return proposed;
      const avoid = new Set<string>();
      for (const [failure, known] of classes) {
        const odds = known.runs / observed / frequentShare;
        const isKnown = odds >= 1 || known.runs > 1 || isAccepted(failure);
        if (isKnown && prng.next() < odds) addNames(avoid, known, prng);
      }
      if (avoid.size === 0) return proposed;
      return avoiding(proposed ?? draw(seed), [...avoid].sort()) ?? proposed;
    },
    observe(result, unplanned) {
      inner?.observe(result, unplanned);
      observed++;
      const first = result.failures.find(({ after }) => after !== undefined);
      if (first === undefined) return;
      const known: KnownClass = classes.get(first.failure) ?? { runs: 0, samples: [], despite: new Map() };
      classes.set(first.failure, known);
      known.runs++;
      // Results may come from a file or a queue.
      const names = listOf(first.after).filter((name) => typeof name === 'string');
      if (names.length > 0) known.samples = [...known.samples, names].slice(-samplesMax);
      for (const name of result.plan?.avoid ?? []) known.despite.set(name, (known.despite.get(name) ?? 0) + 1);
    },
  };
}

/** Scenarios read `avoid` themselves. Timed faults and trials lose those kinds here; null if that removes none, or all. */
function avoiding(plan: RunPlan, names: readonly string[]): RunPlan | null {
  if (scenariosOf(plan) !== null) return withVersion({ ...plan, avoid: names });
  const { course } = plan;
  const planned = new Set(plannedFaults(plan));
  const avoid = names.filter((name) => planned.has(name));
  if (course.kind !== 'drawn' || avoid.length === 0 || avoid.length === planned.size) return null;
  const isKept = (kind: string): boolean => !avoid.includes(kind);
  const schedule = course.schedule.filter(({ kind }) => isKept(kind));
  const byMachine = Object.entries(course.trials?.faults ?? {}).map(
    ([node, kinds]) => [node, kinds.filter(isKept)] as const,
  );
  const trials = course.trials && { trials: { ...course.trials, faults: Object.fromEntries(byMachine) } };
  return withVersion({ ...plan, avoid, course: { ...course, schedule, ...trials } });
}

/** Adds names until each sample has one. It prefers those that many samples share, and that have not been avoided in vain. */
function addNames(avoid: Set<string>, { samples, despite }: KnownClass, prng: Random): void {
  for (let added = 0; added < namesPerClass; added++) {
    const open = samples.filter((names) => !names.some((name) => avoid.has(name)));
    const votes = open.flatMap((names) => [...names, ...Array<string>(lastNameFactor - 1).fill(names.at(-1) ?? '')]);
    const candidates = [...Map.groupBy(votes, (name) => name)].map(([name, { length }]) => ({
      name,
      weight: (length / (1 + (despite.get(name) ?? 0))) ** 2,
    }));
    const chosen = pickWeighted(candidates, prng);
    if (chosen === undefined) return;
    avoid.add(chosen.name);
  }
}
