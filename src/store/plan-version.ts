/** The version of the schedules that this release writes. */

/**
 * Every new plan has this version, so a new field needs no more than its validation in read-plan.ts. Raise it, once in a
 * release, if the release before would misread a plan.
 */
export const currentPlanVersion = 10;
