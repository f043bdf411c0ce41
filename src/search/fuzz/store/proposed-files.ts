/** Stores the plans that the summary of a campaign refers to and that no seed draws, so that `clew replay` repeats them. */

import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { proposedFile, type CampaignRecord } from '../../../store/campaign.ts';
import { cannot } from '../../../store/layout.ts';
import { formatPlan } from '../../../store/plan.ts';
import { plansOf } from '../../../store/proposed-plan.ts';
import { writeAtomically } from '../../../store/write.ts';
import type { Proposals } from '../plan/proposals.ts';
import { withProposed, type Draw } from '../plan/strategy.ts';

/** Adds `proposed` to a record. */
export function withProposedSeeds(record: CampaignRecord, { planOf }: Proposals): CampaignRecord {
  const { failures, undecided = [], suspects = [], pendingSuspects = [] } = record;
  const named = [
    ...failures.flatMap(({ seeds }) => seeds),
    ...[...undecided, ...suspects, ...pendingSuspects].map(({ seed }) => seed),
  ];
  const proposed = [...new Set(named)].filter((seed) => planOf(seed) !== undefined).sort((a, b) => a - b);
  return proposed.length === 0 ? record : { ...record, proposed };
}

export async function writeProposed(
  directory: string,
  { asked, proposed = [] }: CampaignRecord,
  draw: Draw,
  { planOf }: Proposals,
): Promise<void> {
  if (proposed.length === 0) return;
  const folder = dirname(join(directory, proposedFile(0)));
  // In a campaign from elsewhere, the folder may be a link. This removes the link, not its target.
  await rm(folder, { recursive: true, force: true }).catch(cannot('write', folder));
  await mkdir(folder).catch(cannot('write', folder));
  const planFor = withProposed(draw, plansOf(proposed, planOf).plans);
  for (const seed of proposed) {
    const plan = { ...planFor(seed), ...omitUndefined({ modules: asked.modules }) };
    await writeAtomically(join(directory, proposedFile(seed)), formatPlan(plan));
  }
}
