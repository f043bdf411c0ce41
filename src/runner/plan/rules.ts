/** Writes the rules of new plans. */

import type { RunPlan } from '../../store/plan.ts';
import { optionalChecks, reactions, type OptionalCheck, type RunRules } from '../../store/rules.ts';
import { scenariosOf } from './resolve-scenarios.ts';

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

type PlanWithoutRules = Omit<RunPlan, 'rules'>;

/** Other runs of a campaign have only the liveness phase, in which their slow disks and networks are normal again. */
const mustServeUnderFaults = (plan: PlanWithoutRules): boolean =>
  plan.badDisk !== undefined || scenariosOf(plan)?.checksReplicas === true;

/** A restart adds much to a short run, so only one of this many has it, besides those that compare replicas after failovers. */
const finalRestartEvery = 7;

export const campaignRules = (plan: PlanWithoutRules): RunRules => ({
  checks: checksWhere({
    'majority-progress': mustServeUnderFaults(plan),
    'whole-cluster-progress': mustServeUnderFaults(plan) && plan.progress === null,
    // A campaign has slow and lossy networks and disks, which its histories don't record as faults.
    'without-faults': false,
    'final-state': true,
    'final-restart': scenariosOf(plan)?.checksReplicas === true || plan.seed % finalRestartEvery === 1,
    // A node that does not start is a failure of its own, which a frequent one would hide.
    'stops-waiting': false,
    'digest-changes': true,
  }),
  ...reactions.search,
  endsEarly: { accepted: [] },
  skipsIdleWork: true,
  ...unmonitored,
});

export const explorationRules: RunRules = { checks: ['final-state'], ...reactions.stop, ...unmonitored };

export const withRules = <Plan extends RunPlan>(plan: Plan, changes: Partial<RunRules>): Plan => ({
  ...plan,
  rules: { ...plan.rules, ...changes },
});

export const withoutCheck = <Plan extends RunPlan>(plan: Plan, check: OptionalCheck): Plan =>
  withRules(plan, { checks: plan.rules.checks.filter((name) => name !== check) });

/** For a plan that lacks the final phase of its run, or a part of it. */
export const withoutFinalState = <Plan extends RunPlan>(plan: Plan): Plan => withoutCheck(plan, 'final-state');
