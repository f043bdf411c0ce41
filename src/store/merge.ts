/** Merges campaigns that ran different seeds with the same options, such as shards on several machines. */

import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { UsageError } from '../core/errors.ts';
import {
  campaignFile,
  readCampaign,
  type RequestedCampaign,
  type CampaignRecord,
  type CampaignTiming,
  type ReadCampaign,
} from './campaign.ts';
import { cannot, hasPlainFile } from './layout.ts';
import { mergedOpenings } from './opening.ts';
import { copyLogs } from './run-logs.ts';

export interface CampaignsRead extends ReadCampaign {
  /** The record of each input campaign. */
  readonly records: readonly CampaignRecord[];
}

/** Reads the campaigns and combines their options and timings. Throws a UsageError if their options differ. */
export async function readToMerge(directories: readonly string[]): Promise<CampaignsRead> {
  const all = await Promise.all(directories.map(readCampaign));
  const [first, ...others] = all;
  if (first === undefined) throw new UsageError('--merge needs the directories of campaigns');
  for (const [place, { record }] of others.entries()) {
    const other = differenceOf(first.record, record);
    if (other === null) continue;
    const names = `${directories[0] ?? ''} and ${directories[place + 1] ?? ''}`;
    throw new UsageError(`${names} can't be merged: they differ in ${other}`);
  }
  const { shard: _part, openingSeeds: _starts, openingSeedOf: _moved, ...requested } = first.record.asked;
  const firstSeed = Math.min(...all.map(({ record }) => record.asked.firstSeed));
  const lastSeed = Math.max(...all.map(({ record }) => record.asked.lastSeed));
  const timings = all.flatMap(({ timing }) => timing ?? []);
  const records = all.map((one) => one.record);
  const record = {
    ...first.record,
    asked: { ...requested, ...mergedOpenings(records, firstSeed), firstSeed, lastSeed },
  };
  return { record, timing: sumOf(timings), records };
}

/** The first option in which two campaigns differ, apart from their seeds; null if none does. */
function differenceOf(one: ReadCampaign['record'], other: ReadCampaign['record']): string | null {
  if (one.clew !== other.clew) return `the version of Clew (${one.clew} and ${other.clew})`;
  const isSame = (name: keyof RequestedCampaign): boolean =>
    ['firstSeed', 'lastSeed', 'openingSeeds', 'openingSeedOf', 'shard'].includes(name) ||
    JSON.stringify(one.asked[name]) === JSON.stringify(other.asked[name]);
  const names = Object.keys({ ...one.asked, ...other.asked }) as (keyof RequestedCampaign)[];
  return names.find((name) => !isSame(name)) ?? null;
}

/** Combines timings as if all workers had belonged to one campaign that ran as long as the longest. */
function sumOf(timings: readonly CampaignTiming[]): CampaignTiming | null {
  const [first] = timings.toSorted((a, b) => (a.startedAt < b.startedAt ? -1 : 1));
  if (first === undefined) return null;
  const sum = (figure: (timing: CampaignTiming) => number): number =>
    timings.reduce((total, one) => total + figure(one), 0);
  return {
    startedAt: first.startedAt,
    seconds: Math.max(...timings.map(({ seconds }) => seconds)),
    jobs: sum(({ jobs }) => jobs),
    busySeconds: sum(({ busySeconds }) => busySeconds),
  };
}

/** Concatenates the results of all seeds, and copies their logs; `sortSeedResults` sorts the results afterwards. */
export async function joinSeedResults(directories: readonly string[], directory: string): Promise<void> {
  const path = campaignFile(directory, 'results');
  await copyLogs(directories, directory);
  for (const source of directories) {
    const results = campaignFile(source, 'results');
    // A campaign whose budget ran out at once has no results.
    if (!(await hasPlainFile(source, results))) continue;
    // The newline keeps a truncated last line from running into the next file's first.
    for (const part of [createReadStream(results), '\n'])
      await writeFile(path, part, { flag: 'a' }).catch(cannot('write', path));
  }
}
