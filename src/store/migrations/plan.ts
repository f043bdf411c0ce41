/**
 * Converts a schedule of any release to the current version, so that it runs under today's rules.
 *
 * - 2 (0.2.0) has added lists of steps.
 * - 3 (0.4.0) goes on after a crash or a violation of a server.
 * - 4 and 5 (0.5.0, 0.6.0) imply scenarios by flags, and 6 (0.7.0) states them.
 * - 7 (0.8.0) states its rules.
 * - 8 to 10 (0.9.0 to 0.11.0) each have added checks and flags that every new run had.
 * - 11 drops those checks and flags, has a script's `at` as it was written, and says in `nemesis` how faults are chosen.
 *
 * The input is untrusted. This file validates what it computes with, and leaves the rest to `planFrom`.
 */

import { object, optional, texts, whole, type Fields, type Place } from '../../core/checks.ts';
import { isObject } from '../../core/json.ts';
import { planDigest } from '../plan-digest.ts';
import { currentPlanVersion } from '../plan-version.ts';
import { optionalChecks, reactions, type OptionalCheck, type RunRules } from '../rules.ts';
import { withMigratedClass } from './classes.ts';
import { withScenarios } from './scenarios.ts';

/** Throws a UsageError for a version that this Clew does not know. */
export function migratePlan(stored: Fields, place: Place): Fields {
  object({
    version: (found, at) =>
      whole(1, currentPlanVersion)(found, at) === true ||
      `from 1 to ${currentPlanVersion}, which is what this version of Clew reads`,
  })(stored, place);
  if (stored['version'] === currentPlanVersion) return stored;
  const { portable: _, found, scenario, measured, ...rest } = stored;
  const plan = {
    ...migrateOwnFields(rest, found, place),
    ...(found !== undefined && { found: withMigratedClass(found) }),
    ...(scenario !== undefined && {
      scenario: isObject(scenario) ? migrateOwnFields(scenario, found, place) : scenario,
    }),
  };
  // Rates stay valid only if nobody has edited the plan since their measurement.
  const isIntact = isObject(measured) && measured['digest'] === planDigest(stored);
  if (measured === undefined) return plan;
  return { ...plan, measured: isIntact ? { ...measured, digest: planDigest(plan) } : measured };
}

/** The fields that a plan shares with its original run. */
function migrateOwnFields(stored: Fields, found: unknown, place: Place): Fields {
  object({ version: whole(1, currentPlanVersion), course: object({}), rules: optional(object({ checks: texts })) })(
    stored,
    place,
  );
  const version = stored['version'] as number;
  const { pairsDifferentKeys: _, hasFinalConflicts: _final, ...rest } = stored['course'] as Fields;
  const course =
    rest['kind'] === 'drawn'
      ? withNemesis(withScenarios(withFollowerSteps(rest), stored, place))
      : withStandbyRoles(rest, stored, found);
  const isTest = course['kind'] === 'drawn' && course['timeLimitS'] !== undefined;
  const rules = (stored['rules'] as RunRules | undefined) ?? impliedRules({ ...stored, course }, version, isTest);
  // A list has its final restart among its faults, so only a drawn test gets one.
  const added: readonly OptionalCheck[] =
    isTest && version < 10 ? ['without-faults', 'final-restart', 'stops-waiting'] : [];
  const checks = [...new Set([...rules.checks, ...added])].filter((name) => !nowInEveryRun.includes(name));
  return { ...stored, version: currentPlanVersion, rules: { ...rules, checks }, course };
}

const nowInEveryRun: readonly string[] = [
  'service',
  'asks-nodes',
  'extended-defaults',
  'polls-starts',
  'same-members',
  'server-errors',
  'hung-calls',
];

/** Versions 1 to 6 imply their rules by their shape. */
function impliedRules(plan: Fields & { readonly course: Fields }, version: number, isTest: boolean): RunRules {
  const { course, progress, badDisk, failFast } = plan;
  const { scenarios } = course;
  const isListedTest = course['kind'] === 'listed' && version >= 4 && progress === null;
  const checksProgress =
    isTest || isListedTest || badDisk !== undefined || (isObject(scenarios) && scenarios['checksReplicas'] === true);
  const applies: Partial<Record<OptionalCheck, boolean>> = {
    'majority-progress': checksProgress,
    'whole-cluster-progress': checksProgress && progress === null,
    'final-state': true,
  };
  const byDefault = isTest ? 'continue' : version >= 3 ? 'search' : 'stop';
  return {
    checks: optionalChecks.filter((name) => applies[name]),
    ...reactions[failFast === undefined ? byDefault : failFast === true ? 'stop' : 'continue'],
    checksIncrementally: isTest,
    measuresFaults: isTest,
    requiresCoverage: isTest,
  };
}

/** Up to version 8, a failure at one node relied on an inference from the order of updates that no node was a standby. */
function withStandbyRoles(schedule: Fields, { version, nodes }: Fields, found: unknown): Fields {
  const isOfOneNode = Number(version) < 9 && isObject(found) && String(found['failure']).includes('at one node');
  // A node's name is that of its role, and a number.
  const roles = ['', ...new Set([nodes].flat().map((node) => String(node).replace(/\d+$/, '')))];
  return schedule['kind'] === 'listed' && isOfOneNode ? { rolesWithoutStandbys: roles, ...schedule } : schedule;
}

/** In version 10, a script's step that aims at a follower has a flag in place of `at`. */
function withFollowerSteps(drawn: Fields): Fields {
  const { schedule } = drawn;
  if (!Array.isArray(schedule)) return drawn;
  const migrate = (fault: unknown): unknown => {
    if (!isObject(fault) || !isObject(fault['step'])) return fault;
    const { isAtFollower, ...step } = fault['step'];
    return isAtFollower === true ? { ...fault, step: { ...step, at: 'follower' } } : fault;
  };
  return { ...drawn, schedule: schedule.map(migrate) };
}

/** Up to version 10, the other fields imply it. */
export function withNemesis(drawn: Fields): Fields {
  const { schedule, trials, reactive } = drawn;
  const isScript = Array.isArray(schedule) && schedule.some((fault) => isObject(fault) && fault['step'] !== undefined);
  const nemesis =
    trials !== undefined ? 'trials' : reactive !== undefined ? 'scenarios' : isScript ? 'script' : 'timed';
  return { ...drawn, nemesis };
}
