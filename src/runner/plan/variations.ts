/** Draws the values of the settings that a system varies. */

import type { Definition } from '../../definitions/definition.ts';
import type { Json, Settings } from '../../definitions/protocol.ts';
import { random } from '../../core/random.ts';
import { featuresOfSystem } from '../resolve/features.ts';
import { systemUnder } from '../resolve/extensions.ts';
import { hasLayer, type SearchPolicy } from './policy.ts';

interface VariedRun {
  readonly policy: Pick<SearchPolicy, 'off'>;
  readonly seed: number;
  /** In the opening of its campaign, from 0. */
  readonly place: number;
  /** These stay as they are. */
  readonly fixed: Settings;
  readonly mutant: string | null;
}

/** A campaign on servers may have time for no more runs, so these have each value. */
const firstRuns = 10;
/** Runs share the start of their programs only if they have the same settings. */
const seedsPerDraw = 5;
/** A short run reaches snapshots and compactions only with small thresholds. */
const smallProbability = 0.6;

/**
 * Each setting is drawn independently, so that removing one keeps the others. A setting may select another underlying
 * protocol, which has variations of its own.
 */
export function drawVariations(system: Definition, run: VariedRun): Settings {
  const needed = system.mutants.find(({ name }) => name === run.mutant)?.variations;
  const { runPrograms } = featuresOfSystem(system);
  const drawn = ({ variations }: Definition): Settings => ({
    ...Object.fromEntries(
      Object.entries({ ...variations, ...needed }).map(([name, values]) => [
        name,
        runPrograms ? serverVariation(run, name, values) : random(run.seed, 'setting', name).pick(values),
      ]),
    ),
    ...run.fixed,
  });
  return drawn(systemUnder(system, drawn(system)));
}

function serverVariation({ policy, seed, place }: VariedRun, name: string, values: readonly Json[]): Json {
  const small = hasLayer(policy, 'smallThresholds') ? belowDefault(values) : [];
  // The first run has the defaults.
  const inTurn = small.length > 0 && place > 0 ? values.slice(1) : values;
  const inOpening = inTurn[Math.floor((place * inTurn.length) / Math.max(firstRuns, values.length))];
  if (inOpening !== undefined) return inOpening;
  const group = Math.ceil(seed / seedsPerDraw);
  // One draw for all settings, since a snapshot may need several of them to be small.
  const isSmall = small.length > 0 && random(group, 'small thresholds').next() < smallProbability;
  return random(group, 'setting', name).pick(isSmall ? small : values);
}

/** A default of null stands for the server's own, which is made for production. */
function belowDefault([first, ...others]: readonly Json[]): readonly Json[] {
  const limit = first === null ? Infinity : typeof first === 'number' ? first : 0;
  return others.filter((value) => typeof value === 'number' && value > 0 && value < limit);
}
