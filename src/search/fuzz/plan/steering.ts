/**
 * The strategy that steers runs away from known failures. A run of scenarios ends at its first violation, so a shallow bug
 * hides the deeper ones. Once a class is frequent, has repeated or is accepted, some runs leave out what tended to precede
 * it, or take another value for a setting that its runs share.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Settings } from '../../../definitions/protocol.ts';
import { listOf } from '../../../core/json.ts';
import { pickWeighted, random, type Random } from '../../../core/random.ts';
import { withoutCause } from '../../../core/subclass.ts';
import { plannedFaults, type RunPlan } from '../../../store/plan.ts';
import { avoiding } from './avoid.ts';
import type { Draw, LearningStrategy, Variations } from './strategy.ts';

interface Sample {
  /** What preceded the failure. */
  readonly names: readonly string[];
  readonly settings: Settings;
}

interface KnownClass {
  runs: number;
  isAccepted: boolean;
  /** Its latest runs. */
  samples: readonly Sample[];
  /** How often it occurred although a name was avoided. */
  readonly despite: Map<string, number>;
}

/** How many runs there were, and how many of them repeated a known class. */
interface Repeats {
  runs: number;
  repeats: number;
}

/** The other runs avoid nothing: another bug may need the same faults. The least share shows when steering helps again. */
const steeredShares = { least: 0.2, most: 0.75 };
/** A class that ends this share of the runs is avoided in all steered runs, and a rarer one in fewer. */
const frequentShare = 0.2;
const samplesMax = 20;
/** For all classes together, since one bug often has several. */
const namesMax = 3;
const kindsMax = 2;
/** A sample counts this much more for its last name, which is the fault just before the failure. */
const lastNameFactor = 3;
/** A value of a setting is suspected if this share of a class's runs have it. A class may hold a second bug. */
const suspectedShare = 0.8;
/** The more runs a class has, the more often a suspected setting is changed in place of the faults. */
const settingProbability = (samples: number): number => (samples - 1) / (samples + 2);

export function steering(
  draw: Draw,
  isAccepted: (failure: string) => boolean,
  variations: Variations = {},
): LearningStrategy {
  const classes = new Map<string, KnownClass>();
  const steered: Repeats = { runs: 0, repeats: 0 };
  const others: Repeats = { runs: 0, repeats: 0 };
  return {
    isUrgent: true,
    next(seed, proposed) {
      const prng = random(seed, 'steering');
      if (prng.next() >= steeredShare(steered, others)) return null;
      const chosen = [...classes.values()].filter((known) => {
        const probability = known.runs / (steered.runs + others.runs) / frequentShare;
        return (probability >= 1 || known.runs > 1 || known.isAccepted) && prng.next() < probability;
      });
      if (chosen.length === 0) return null;
      const drawn = draw(seed);
      const { changes, remaining } = changeSetting(
        chosen.sort((a, b) => b.runs - a.runs),
        drawn.settings,
        variations,
        prng,
      );
      const varied = changes && withSettingsOf(draw(seed, changes), drawn, proposed);
      return avoidNames(varied ?? proposed ?? drawn, remaining, prng) ?? varied;
    },
    observe({ seed, failures, plan, avoided = plan?.avoid }) {
      const group = avoided === undefined ? others : steered;
      group.runs++;
      const first = failures.find(({ after }) => after !== undefined);
      if (first === undefined) return;
      // A resumed campaign sees causes that were found only after the search.
      const failure = withoutCause(first.failure);
      const known: KnownClass = classes.get(failure) ?? { runs: 0, isAccepted: false, samples: [], despite: new Map() };
      classes.set(failure, known);
      if (known.runs++ > 0) group.repeats++;
      known.isAccepted ||= isAccepted(first.failure);
      // Results may come from a file or a queue.
      const names = listOf(first.after).filter((name) => typeof name === 'string');
      const settings = { ...draw(seed).settings, ...plan?.variations };
      known.samples = [...known.samples, { names, settings }].slice(-samplesMax);
      for (const name of plan?.avoid ?? []) known.despite.set(name, (known.despite.get(name) ?? 0) + 1);
    },
  };
}

/** Steering gets its full share while it halves the repeats. The first few runs are counted in its favour. */
function steeredShare(steered: Repeats, others: Repeats): number {
  const { least, most } = steeredShares;
  const ratio = steered.repeats / (steered.runs + 4) / ((others.repeats + 1) / (others.runs + 1));
  return Math.max(least, most * Math.min(1, 2 * (1 - ratio)));
}

/** Changes at most one setting. `remaining` are the classes that still have to be avoided by their faults. */
function changeSetting(classes: readonly KnownClass[], settings: Settings, variations: Variations, prng: Random) {
  let changes: Settings | null = null;
  const remaining: KnownClass[] = [];
  for (const known of classes) {
    const { samples } = known;
    const suspects = Object.entries(variations).flatMap(([name, values]) => {
      const safe = values.filter(
        (value) =>
          samples.filter((one) => isDeepStrictEqual(one.settings[name], value)).length <
          suspectedShare * samples.length,
      );
      return safe.length > 0 && safe.length < values.length ? [{ name, safe }] : [];
    });
    if (suspects.length > 0 && prng.next() < settingProbability(samples.length)) {
      const { name, safe } = prng.pick(suspects);
      if (safe.some((value) => isDeepStrictEqual(value, { ...settings, ...changes }[name]))) continue;
      if (changes === null) {
        changes = { [name]: prng.pick(safe) };
        continue;
      }
    }
    remaining.push(known);
  }
  return { changes, remaining };
}

/** The proposal is dropped if the settings have changed more of the plan, such as its nodes or its faults. */
const withSettingsOf = (varied: RunPlan, drawn: RunPlan, proposed?: RunPlan): RunPlan =>
  proposed !== undefined && isDeepStrictEqual({ ...drawn, settings: varied.settings }, varied)
    ? { ...proposed, settings: varied.settings }
    : varied;

/**
 * Avoids names until each sample has one, or null if it can avoid none. It prefers those that many samples share, and that
 * have not been avoided in vain.
 */
function avoidNames(plan: RunPlan, classes: readonly KnownClass[], prng: Random): RunPlan | null {
  const kinds = new Set(plannedFaults(plan));
  const isAllowed = (names: readonly string[]): boolean =>
    names.filter((name) => kinds.has(name)).length <= kindsMax && avoiding(plan, names) !== null;
  const avoid: string[] = [];
  while (avoid.length < namesMax) {
    const votes = new Map<string, number>();
    for (const { samples, despite } of classes) {
      for (const { names } of samples.filter((one) => !one.names.some((name) => avoid.includes(name)))) {
        for (const name of names) {
          const vote = (name === names.at(-1) ? lastNameFactor : 1) / (1 + (despite.get(name) ?? 0));
          votes.set(name, (votes.get(name) ?? 0) + vote);
        }
      }
    }
    const candidates = [...votes].filter(([name]) => isAllowed([...avoid, name]));
    const chosen = pickWeighted(
      candidates.map(([name, sum]) => ({ name, weight: sum ** 2 })),
      prng,
    );
    if (chosen === undefined) break;
    avoid.push(chosen.name);
  }
  return avoid.length === 0 ? null : avoiding(plan, avoid.sort());
}
