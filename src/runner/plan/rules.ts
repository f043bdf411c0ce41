/** Writes the rules of new plans, and derives those of plans that were stored without any. */

import type { RunPlan } from '../../store/plan.ts';
import { currentPlanVersion } from '../../store/plan-version.ts';
import { optionalChecks, type OptionalCheck, type RunRules } from '../../store/rules.ts';
import { scenariosOf } from './read-scenarios.ts';

/** What a run does when it fails. */
export const reactions = {
  stop: { onViolation: 'stop', onServerViolation: 'stop', onCrash: 'stop' },
  continue: { onViolation: 'continue', onServerViolation: 'continue', onCrash: 'leave-down' },
  // A run of servers is expensive, and a frequent failure would hide the others.
  search: { onViolation: 'stop', onServerViolation: 'continue', onCrash: 'restart' },
} as const satisfies Record<string, Partial<RunRules>>;

/** The rules that a listed plan gives up: it injects its faults without the nemesis, and is only evidence of a failure. */
export const unmonitored = { checksIncrementally: false, measuresFaults: false, requiresCoverage: false } as const;

const checksWhere = (applies: Readonly<Record<OptionalCheck, boolean>>): readonly OptionalCheck[] =>
  optionalChecks.filter((name) => applies[name]);

export const testRules = ({ failFast }: Pick<RunPlan, 'failFast'>): RunRules => ({
  checks: optionalChecks,
  ...(failFast === true ? reactions.stop : reactions.continue),
  checksIncrementally: true,
  measuresFaults: true,
  requiresCoverage: true,
});

/** Other runs of a campaign have only the liveness phase, in which their slow disks and networks are normal again. */
const mustServeUnderFaults = (plan: RunPlan): boolean =>
  plan.badDisk !== undefined || scenariosOf(plan)?.checksReplicas === true;

/** A restart adds much to a short run, so only one of this many has it, besides those that compare replicas after failovers. */
const finalRestartEvery = 7;

export const campaignRules = (plan: RunPlan): RunRules => ({
  checks: checksWhere({
    'majority-progress': mustServeUnderFaults(plan),
    'whole-cluster-progress': mustServeUnderFaults(plan) && plan.progress === null,
    'same-members': true,
    'server-errors': true,
    'hung-calls': true,
    // A campaign has slow and lossy networks and disks, which its histories don't record as faults.
    'without-faults': false,
    'final-state': true,
    service: true,
    'final-restart': scenariosOf(plan)?.checksReplicas === true || plan.seed % finalRestartEvery === 1,
    'asks-nodes': true,
    'extended-defaults': true,
    'polls-starts': true,
    // A node that does not start is a failure of its own, which a frequent one would hide.
    'stops-waiting': false,
  }),
  ...reactions.search,
  endsEarly: { accepted: [] },
  skipsIdleWork: true,
  ...unmonitored,
});

export const explorationRules: RunRules = { checks: ['final-state'], ...reactions.stop, ...unmonitored };

/** The rules of a plan of any version. */
export const rulesOf = (plan: RunPlan): RunRules => plan.rules ?? impliedRules(plan);

/** Two rules that every new test and campaign has. The plans of earlier releases lack them, and those of the model checker. */
export interface ServiceRules {
  /** Each node, operation, key and consumer group has to be served. Otherwise any success counts as service. */
  readonly requiresService: boolean;
  /** Clew makes calls of its own choice before the faults and after them, and a server that is starting owes nothing. */
  readonly asksNodes: boolean;
}

export function serviceRulesOf(plan: RunPlan): ServiceRules {
  const { checks } = rulesOf(plan);
  return { requiresService: checks.includes('service'), asksNodes: checks.includes('asks-nodes') };
}

/** States the plan's rules, with these changes. Later edits of the plan then leave them as they are. */
export const withRules = <Plan extends RunPlan>(plan: Plan, changes: Partial<RunRules> = {}): Plan => ({
  ...plan,
  version: currentPlanVersion,
  rules: { ...rulesOf(plan), ...changes },
});

export const withoutCheck = <Plan extends RunPlan>(plan: Plan, check: OptionalCheck): Plan =>
  withRules(plan, { checks: rulesOf(plan).checks.filter((name) => name !== check) });

/** For a plan that lacks the final phase of its run, or a part of it. */
export const withoutFinalState = <Plan extends RunPlan>(plan: Plan): Plan => withoutCheck(plan, 'final-state');

/** Versions 1 to 6 imply their rules by their shape, and have only the checks of the release that wrote them. */
function impliedRules(plan: RunPlan): RunRules {
  const { version, course, progress } = plan;
  const isTest = course.kind === 'drawn' && course.timeLimitS !== undefined;
  const isListedTest = course.kind === 'listed' && version >= 4 && progress === null;
  const checksProgress = isTest || isListedTest || mustServeUnderFaults(plan);
  const byDefault = isTest ? 'continue' : version >= 3 ? 'search' : 'stop';
  return {
    checks: checksWhere({
      'majority-progress': checksProgress,
      'whole-cluster-progress': checksProgress && progress === null,
      'same-members': version >= 6,
      'server-errors': version >= 3,
      'hung-calls': version >= 3,
      'without-faults': false,
      'final-state': true,
      service: false,
      'final-restart': false,
      'asks-nodes': false,
      'extended-defaults': false,
      'polls-starts': false,
      'stops-waiting': false,
    }),
    ...reactions[plan.failFast === undefined ? byDefault : plan.failFast ? 'stop' : 'continue'],
    checksIncrementally: isTest,
    measuresFaults: isTest,
    requiresCoverage: isTest,
  };
}
