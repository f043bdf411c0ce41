/** The version of the schedules that this release writes. */

/**
 * Every new plan has this version, so a new field needs no more than its validation in read-plan.ts. Raise it, once in a
 * release, if the release before would misread a plan, and convert the other versions in migrations/plan.ts.
 */
export const currentPlanVersion = 11;
