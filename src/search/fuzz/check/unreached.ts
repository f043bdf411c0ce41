/** Lists the faults that no run of a campaign had, each with what the user can change. */

import type { Unreached } from '../../../store/campaign.ts';
import { checkedInNoRun } from '../../../store/check-totals.ts';
import type { CampaignObservations } from '../../../store/observations.ts';

export function unreachedIn(
  { checks = [] }: CampaignObservations,
  optional: readonly Unreached[] = [],
): { readonly unreached?: readonly Unreached[] } {
  const unreached = [
    ...checkedInNoRun(checks).flatMap(({ kind, name, reason }) =>
      kind === 'fault' ? [{ kind, name, advice: reason }] : [],
    ),
    ...optional,
  ];
  return unreached.length === 0 ? {} : { unreached };
}
