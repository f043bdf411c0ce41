/** Stores the plans that the summary of a campaign refers to and that no seed draws, so that `clew replay` repeats them. */

import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { proposedFile } from '../../../store/campaign.ts';
import { cannot } from '../../../store/layout.ts';
import { formatPlan } from '../../../store/plan.ts';
import { writeAtomically } from '../../../store/write.ts';
import { executedPlan, type CampaignState } from '../campaign-state.ts';
import { recordOf } from './record.ts';

export async function writeProposed(state: CampaignState): Promise<void> {
  const { directory } = state.options;
  const { modules } = state.options.requested;
  const { proposed: seeds = [] } = recordOf(state);
  if (seeds.length === 0) return;
  const folder = dirname(join(directory, proposedFile(0)));
  // In a campaign from elsewhere, the folder may be a link. This removes the link, not its target.
  await rm(folder, { recursive: true, force: true }).catch(cannot('write', folder));
  await mkdir(folder).catch(cannot('write', folder));
  for (const seed of seeds) {
    const plan = { ...executedPlan(state, seed), ...omitUndefined({ modules }) };
    await writeAtomically(join(directory, proposedFile(seed)), formatPlan(plan));
  }
}
