/** Gives a drawn schedule of an earlier version the `scenarios` of today. Versions 4 and 5 imply them by flags. */

import { extraSteps, scenarioMixes, type ScenarioMix } from '../../../nemesis/scenarios/mixes.ts';
import { object, optional, type Fields, type Place } from '../../core/checks.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';

const part = optional(object({ sites: optional(object({})) }));

/** The scenarios with which tests began when these versions were current. */
const essentials = ['leaderBehindProxies', 'deposedLeader', 'majorityCrash', 'crashOfAllRoles', 'powerOutage'];

export function withScenarios(schedule: Fields, plan: Fields, place: Place): Fields {
  object({ course: object({ trials: part, reactive: part, scenarios: optional(object({})) }) })(plan, place);
  const { trials, reactive, scenarios } = schedule as Readonly<Partial<Record<string, Fields>>>;
  if (scenarios !== undefined) {
    const { awaitsLeader: _, ...current } = scenarios;
    return { ...schedule, scenarios: current };
  }
  const sites = (trials ?? reactive)?.['sites'] as Fields | undefined;
  const mix = impliedMix(schedule, sites, plan['badDisk'] !== undefined);
  if (mix === null) return schedule;
  const { sites: _, ...ofTrials } = trials ?? {};
  const extraStepOdds = Math.max(...mix.extraStepProbabilities);
  const { faults, first, firstConditions, firstAreHardest, random, checksReplicas } = mix;
  return {
    ...schedule,
    ...omitUndefined({ trials: trials && ofTrials, reactive: reactive && { untilMs: reactive['untilMs'] } }),
    scenarios: {
      load: trials === undefined ? 'steady' : mix.load,
      faults,
      ...(sites && { triedSites: sites['tried'] }),
      essentials: mix.hasEssentials ? essentials : [],
      first,
      firstConditions,
      firstAreHardest,
      random,
      hasOptionalSteps: true,
      extraSteps: extraStepOdds > 0 ? extraSteps : [],
      extraStepOdds,
      conditions: [],
      checksReplicas,
      outageMs: reactive?.['outageMs'] ?? Math.max(...mix.outagesMs),
      ending: { ...mix.ending, mayOverrun: false },
    },
  };
}

function impliedMix(schedule: Fields, sites: Fields | undefined, hasBadDisk: boolean): ScenarioMix | null {
  if (sites !== undefined) {
    if (hasBadDisk) return scenarioMixes.badDisk;
    if (sites['failovers'] !== true) return scenarioMixes.sites;
    return sites['isPlain'] === true ? scenarioMixes.plainFailovers : scenarioMixes.failoversAtSites;
  }
  if (schedule['reactive'] === undefined) return null;
  const { outageMs, isShuffled } = schedule['reactive'] as Fields;
  if (outageMs !== undefined) return { ...scenarioMixes.longOutages, firstAreHardest: isShuffled !== true };
  if (schedule['timeLimitS'] !== undefined) return hasBadDisk ? scenarioMixes.badDiskTest : scenarioMixes.test;
  return isShuffled === true ? scenarioMixes.failovers : scenarioMixes.firstFailovers;
}
