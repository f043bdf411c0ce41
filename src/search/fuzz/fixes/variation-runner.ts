/** Runs the variations of one failure. A measurement and the check that relies on it must judge them alike. */

import { neverChecked } from '../../../../checkers/checks.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { checkOf } from '../../../store/failures.ts';
import { ReferenceInstance } from '../../../runner/check/races/instance.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { simulate } from '../execute/simulate.ts';

export function variationRunner(underTest: SystemUnderTest, failure: string, signal?: AbortSignal) {
  const reference = new ReferenceInstance();
  return {
    /** `doubt` says why the run can't count as a pass, even without failures. Rejects if the run breaks. */
    async run(variation: RunPlan, trace: 'state' | 'full' = 'state') {
      const options = { trace, ...omitUndefined({ signal }) };
      // Without a model, only a suspect is worth the fresh starts of a full judgement.
      let outcome = await simulate(variation, underTest, { ...options, reference, races: 'unconfirmed' });
      if (outcome.compared !== undefined && (outcome.failures.length > 0 || outcome.unknown !== null)) {
        await reference.stop();
        outcome = await simulate(variation, underTest, options);
      }
      const unchecked = neverChecked(outcome.checks).find(({ name }) => name === checkOf(failure));
      return { outcome, doubt: outcome.unknown ?? unchecked?.reason };
    },
    stop: () => reference.stop(),
  };
}
