/** Finds and reads the campaigns that `clew fuzz` resumes or merges. */

import { clewCode } from '../core/code.ts';
import { UsageError } from '../core/errors.ts';
import { readCampaign } from '../store/campaign.ts';
import { readToMerge, type CampaignsRead } from '../store/merge.ts';
import { placesIn } from './ui/places.ts';

export interface Earlier extends CampaignsRead {
  readonly directories: readonly string[];
}

/** Null for a new campaign. */
export async function earlierOf(
  resume: string | undefined,
  merge: readonly string[] | undefined,
): Promise<Earlier | null> {
  if (merge !== undefined) {
    if (resume !== undefined) throw new UsageError('--resume and --merge do not go together: merge first');
    const directories = merge.flatMap(campaignsIn);
    return { ...(await readToMerge(directories)), directories };
  }
  if (resume === undefined) return null;
  const earlier = await readCampaign(resume);
  return { ...earlier, directories: [resume], records: [earlier.record] };
}

/** A folder without any is returned as it is, for its reader to say what is wrong. */
function campaignsIn(folder: string): readonly string[] {
  // A shell has expanded an empty list, so the next option has taken its place.
  if (folder.startsWith('--'))
    throw new UsageError(`--merge has no campaign before ${folder}: has every shard broken?`);
  const found = placesIn(folder).places.filter(({ kind }) => kind === 'campaign');
  return found.length === 0 ? [folder] : found.map(({ directory }) => directory);
}

/** A sentence if the campaigns are shards, but not all of them. */
export function missingShards({ records }: Earlier): readonly string[] {
  const shards = records.map(({ asked: requested }) => requested.shard);
  const total = shards[0]?.of;
  if (total === undefined || shards.some((shard) => shard?.of !== total)) return [];
  const { size } = new Set(shards.map((shard) => shard?.index));
  return size === total ? [] : [`only ${size} of ${total} shards were there to merge`];
}

/** Warns if a campaign mixes results from several versions of Clew, since they say little about any one version. */
export async function codeWarnings({ records, directories }: Earlier): Promise<readonly string[]> {
  const codes = records.map(({ clew, code = clew }) => code);
  const now = await clewCode();
  const other = codes.findIndex((code) => code !== codes[0]);
  if (other > 0) {
    const [one, two] = [0, other].map((at) => `${directories[at] ?? ''} by Clew ${codes[at] ?? ''}`);
    return [`${one} and ${two} were made by different code: what failed in one may be fixed in the other`];
  }
  return codes[0] === now ? [] : [`its runs so far were made by Clew ${codes[0] ?? ''}, and this is ${now}`];
}
