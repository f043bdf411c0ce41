/** Runs schedules in the checkout of an earlier commit. It is a process of its own, since one can load a definition only once. */

import { getOneMessage, sendMessage } from 'execa';
import { messageOf } from '../../core/errors.ts';
import { buildForCampaign } from '../../runner/build/programs.ts';
import { loadSimulated } from '../../runner/resolve/extensions.ts';
import { tryAtBaseline, type BaselineRequest, type BaselineResult } from '../fuzz/nights/baseline.ts';
import { threadCpuMs } from '../fuzz/shrink/shrink-listed.ts';
import type { RequestedCampaign } from '../../store/campaign.ts';
import { filesOfPrograms, isProjectFile } from './revision.ts';

export interface BaselineInput {
  readonly request: BaselineRequest;
  readonly requested: RequestedCampaign;
  /** The top of the user's checkout, and that of the earlier commit. */
  readonly roots: readonly [tonight: string, baseline: string];
}

export type BaselineOutput =
  | { readonly results: readonly BaselineResult[]; readonly cpuMs: number }
  | { readonly error: string };

async function respond({ request, requested, roots: [tonight, baseline] }: BaselineInput): Promise<BaselineOutput> {
  const files = await filesOfPrograms(requested.system, requested.settings);
  const shared = files.find((path) => isProjectFile(tonight, path) && !isProjectFile(baseline, path));
  if (shared !== undefined) return { error: `its definition names ${shared}, which is tonight's file` };
  await buildForCampaign(await loadSimulated(requested.system, requested.settings), requested);
  const startMs = threadCpuMs();
  return { results: await tryAtBaseline(request, requested), cpuMs: threadCpuMs() - startMs };
}

const input = (await getOneMessage()) as BaselineInput;
await sendMessage(await respond(input).catch((thrown: unknown) => ({ error: messageOf(thrown) })));
// A definition may have left a timer or a socket open.
process.exit(0);
