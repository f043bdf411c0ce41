/** The programs with bugs from public trackers, each with and without its bug. */

import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runDefinition } from '../../test/verdicts/run-cell.ts';

interface TrackerCell {
  readonly name: string;
  readonly definition: string;
  readonly hasBug: boolean;
}

const folder = join(import.meta.dirname, 'programs');
const suffix = '.clew.ts';

export const trackerCells: readonly TrackerCell[] = readdirSync(folder)
  .filter((file) => file.endsWith(suffix))
  .flatMap((file) =>
    [true, false].map((hasBug) => ({
      name: `trackers/${basename(file, suffix)}/${hasBug ? 'bug' : 'none'}`,
      definition: join(folder, file),
      hasBug,
    })),
  );

/** One default test decides, as it does for a user. */
export async function runTrackerCell(
  { definition, hasBug }: TrackerCell,
  options: Parameters<typeof runDefinition>[1],
) {
  const result = await runDefinition(definition, { ...options, settings: hasBug ? { bug: true } : {} });
  return { isRight: result.verdict === (hasBug ? 'invalid' : 'valid'), runs: [result] };
}
