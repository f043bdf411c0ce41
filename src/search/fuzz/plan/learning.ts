/** Selects the strategies by which a campaign learns from its results. */

import { hasLayer } from '../../../runner/plan/policy.ts';
import { isServerCluster } from '../../../runner/resolve/features.ts';
import type { RequestedCampaign } from '../../../store/campaign.ts';
import { drawSetup, type SwarmOptions } from './draw-setup.ts';
import { emptyPairs } from './empty-pairs.ts';
import { feedback } from './feedback.ts';
import { knownStalls } from './known-stalls.ts';
import { profiles } from './profiles.ts';
import { steering } from './steering.ts';
import { openVariations, swarmOptionsOf, type Draw, type LearningStrategy } from './strategy.ts';
import { triedSites } from './tried-sites.ts';
import { unplayedScenarios } from './unplayed-scenarios.ts';
import { acceptedFor, type Acceptance } from '../../../store/acceptance.ts';
import { withRules } from '../../../runner/plan/rules.ts';
import { checkOf } from '../../../store/failures.ts';
import { livenessChecks } from '../../../runner/check/check-run.ts';

type IsAccepted = (failure: string) => boolean;

export async function learningStrategies(
  requested: RequestedCampaign,
  draw: Draw,
  isAccepted?: IsAccepted,
  earlierSites?: readonly number[],
  accept: readonly Acceptance[] = [],
): Promise<readonly LearningStrategy[]> {
  const options = await swarmOptionsOf(requested);
  const strategies =
    requested.feedback === undefined
      ? strategiesFor(options, draw, isAccepted, earlierSites)
      : [feedback(options, draw)];
  return [...strategies, ...pastAccepted(options, draw, accept)];
}

/** `RunRules.endsEarly` does not apply to these, so accepting one needs no change of the plan. */
const otherChecks = ['crashes', ...livenessChecks];

/** A run that ended at an accepted failure would hide the others. Its plan has to say so, or it could not be repeated. */
function pastAccepted(
  { system, nodes }: SwarmOptions,
  draw: Draw,
  accept: readonly Acceptance[],
): readonly LearningStrategy[] {
  const accepted = acceptedFor(accept, system.name)
    .map(({ failure }) => failure)
    .filter((failure) => !otherChecks.includes(checkOf(failure)));
  const applies = system.systemKind === 'protocol' || isServerCluster(system, nodes ?? null);
  if (accepted.length === 0 || !applies) return [];
  return [
    {
      next: (seed, proposed) => withRules(proposed ?? draw(seed), { endsEarly: { accepted } }),
      observe: () => undefined,
    },
  ];
}

/** Only for servers, whose runs are costly. Other systems get through so many runs that chance does the same. */
export function strategiesFor(
  options: SwarmOptions,
  draw: Draw,
  isAccepted: IsAccepted = () => false,
  earlierSites: readonly number[] = [],
): readonly LearningStrategy[] {
  const setup = drawSetup(options, options.firstSeed ?? 1);
  const hasSites = profiles.sites.appliesTo(setup);
  if (!hasSites && !isServerCluster(options.system, options.nodes ?? null)) return [];
  const { policy } = setup;
  return [
    ...(hasSites && hasLayer(policy, 'triedSites') ? [triedSites(draw, earlierSites)] : []),
    ...(hasLayer(policy, 'knownStalls') ? [knownStalls(draw)] : []),
    unplayedScenarios(draw),
    emptyPairs(draw),
    ...(hasLayer(policy, 'steering') ? [steering(draw, isAccepted, openVariations(options))] : []),
  ];
}
