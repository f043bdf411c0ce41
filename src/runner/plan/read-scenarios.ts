/**
 * Reads the scenarios of a plan of any version. The plan itself stays as it was stored, since regression files have a
 * digest of it.
 */

import type { DrawnCourse, RunPlan } from '../../store/plan.ts';
import type { ScenarioPlan } from '../../../nemesis/scenarios/plan.ts';
import { resolveScenarios, withoutNames } from './resolve-scenarios.ts';
import { scenarioMixes, type ScenarioMix } from './scenario-mixes.ts';

/** Null if the run has timed faults, trials or a list. The ability only decides whether a test of an earlier version has long outages. */
export function scenariosOf(plan: RunPlan, { outlastTimeouts = false } = {}): ScenarioPlan | null {
  const { course, opening, avoid = [] } = plan;
  const stored = course.kind === 'drawn' ? (course.scenarios ?? translate(plan, course, outlastTimeouts)) : null;
  return stored && withoutNames({ ...stored, ...(opening && { essentials: [], first: opening }) }, avoid);
}

/** Versions 4 and 5 imply their scenarios by flags. */
function translate({ seed, badDisk }: RunPlan, course: DrawnCourse, outlastTimeouts: boolean): ScenarioPlan | null {
  const mix = impliedMix(course, badDisk !== undefined);
  if (mix === null) return null;
  const sites = (course.trials ?? course.reactive)?.sites;
  const target = {
    seed,
    canDirectLoad: course.trials !== undefined,
    hasRoles: false,
    showsFailovers: course.timeLimitS !== undefined && !outlastTimeouts,
    mayOverrun: false,
  };
  return {
    ...resolveScenarios({ off: [] }, mix, target),
    awaitsLeader: false,
    ...(sites && { triedSites: sites.tried }),
  };
}

function impliedMix(course: DrawnCourse, hasBadDisk: boolean): ScenarioMix | null {
  const { trials, reactive } = course;
  const sites = (trials ?? reactive)?.sites;
  if (sites !== undefined) {
    if (hasBadDisk) return scenarioMixes.badDisk;
    if (sites.failovers !== true) return scenarioMixes.sites;
    return sites.isPlain === true ? scenarioMixes.plainFailovers : scenarioMixes.failoversAtSites;
  }
  if (reactive === undefined) return null;
  const { outageMs, isShuffled = false } = reactive;
  if (outageMs !== undefined)
    return { ...scenarioMixes.longOutages, outagesMs: [outageMs], firstAreHardest: !isShuffled };
  if (course.timeLimitS !== undefined) return hasBadDisk ? scenarioMixes.badDiskTest : scenarioMixes.test;
  return isShuffled ? scenarioMixes.failovers : scenarioMixes.firstFailovers;
}
