/** `logs/` of a campaign, with a text file for each failing run. */

import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cannot, codeOf } from './layout.ts';

export const logsFolder = 'logs';
const campaignBytesMax = 100e6;
const logName = /^seed-(\d+)\.log$/;

/** Relative to the campaign's directory. */
export const logFile = (seed: number): string => `${logsFolder}/seed-${seed}.log`;

/** Links are left out, since a campaign may come from anywhere. */
async function seedsWithLogs(directory: string): Promise<readonly number[]> {
  const entries = await readdir(join(directory, logsFolder), { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isFile() ? (logName.exec(entry.name)?.[1] ?? []) : [])).map(Number);
}

/** Returns a function that stores a log, unless the campaign's logs would exceed `bytesMax`. */
export async function logWriter(directory: string, bytesMax = campaignBytesMax) {
  let bytes = 0;
  for (const seed of await seedsWithLogs(directory)) bytes += (await stat(join(directory, logFile(seed)))).size;
  return async (seed: number, text: string): Promise<void> => {
    const size = Buffer.byteLength(text);
    if (bytes + size > bytesMax) return;
    bytes += size;
    const path = join(directory, logFile(seed));
    await mkdir(join(directory, logsFolder), { recursive: true }).catch(cannot('write', path));
    await writeFile(path, text, { flag: 'wx' }).catch((error: unknown) => {
      if (codeOf(error) !== 'EEXIST') cannot('write', path)(error);
    });
  };
}

export async function copyLogs(sources: readonly string[], directory: string): Promise<void> {
  const write = await logWriter(directory);
  for (const source of sources)
    for (const seed of await seedsWithLogs(source))
      await write(seed, await readFile(join(source, logFile(seed)), 'utf8'));
}
