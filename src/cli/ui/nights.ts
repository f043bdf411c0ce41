/** Finds the nights of a store, and those of the earlier exports in it. */

import { join } from 'node:path';
import { describeOwner, type Nights } from '../../store/nights.ts';
import { forPages, nightsFrom, readNightsText } from '../../store/nights-file.ts';
import { dataIn } from '../../store/page-data.ts';
import type { Places } from './places.ts';

/** The nights for the script of an export. */
export const exportedNights = 'nights.js';

const lastStart = ({ nights }: Nights): string => nights.at(-1)?.startedAt ?? '';

/** The latest for each system, the newest first. It skips files that can't be read. */
export async function readStoredNights({
  nights,
  exports,
}: Pick<Places, 'nights' | 'exports'>): Promise<readonly Nights[]> {
  const found = await Promise.all([
    ...nights.map((path) => nightsIn(path, JSON.parse)),
    ...exports.map((folder) => nightsIn(join(folder, exportedNights), dataIn)),
  ]);
  const all = found
    .flat()
    .filter((one) => one.nights.length > 0)
    .sort((a, b) => lastStart(b).localeCompare(lastStart(a)));
  return [...Map.groupBy(all, describeOwner).values()].flatMap((same) => same.slice(0, 1).map(forPages));
}

async function nightsIn(path: string, parse: (text: string) => unknown): Promise<readonly Nights[]> {
  try {
    const text = await readNightsText(path);
    return text === null ? [] : [parse(text)].flat().map((value) => nightsFrom(value, path));
  } catch {
    return [];
  }
}
