/** Summarizes the folders of `npm run bench -- nights`. */

import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { table } from '../lib/comparison-table.ts';
import { mean, sum } from '../lib/statistics.ts';
import { resultsFile, samplesFile, type Sample } from './watch.ts';

/** One process of `clew fuzz`, with its runs in the order in which they finished. */
export interface Search {
  readonly name: string;
  readonly samples: readonly Sample[];
  readonly runs: readonly Pick<SeedResult, 'seed' | 'failures' | 'events'>[];
}

const periodSeconds = 600;

/** The shards of all nights, or the long campaign. */
export function readSearches(folder: string): readonly Search[] {
  return ['.', ...globSync('night-*/shard-*', { cwd: folder }).toSorted()].flatMap((name) => {
    const path = join(folder, name);
    const file = resultsFile(path);
    if (file === undefined) return [];
    return { name, samples: jsonLines<Sample>(samplesFile(path)), runs: jsonLines<SeedResult>(file) };
  });
}

/** Runs and CPU time add up from one search to the next. */
export function firstFailures(searches: readonly Search[]): string {
  let [runsBefore, secondsBefore] = [0, 0];
  const failures = [];
  for (const { name, samples, runs } of searches) {
    for (const [index, run] of runs.entries()) {
      const seconds = secondsBefore + (samples.find((sample) => sample.runs > index)?.cpuSeconds ?? NaN);
      const cells = [name, run.seed, runsBefore + index + 1, Math.round(seconds / 60)].map(String);
      failures.push(...run.failures.map(({ failure }) => ({ failure, cells })));
    }
    runsBefore += runs.length;
    secondsBefore += samples.at(-1)?.cpuSeconds ?? 0;
  }
  const classes = Map.groupBy(failures, ({ failure }) => failure);
  const rows = [...classes].map(([failure, all]) => [...(all[0]?.cells ?? []), String(all.length), failure]);
  const header = ['first in', 'seed', 'run', 'CPU minutes', 'failing runs', 'class'];
  return `${runsBefore} runs in ${Math.round(secondsBefore / 60)} CPU minutes.\n\n${table([header, ...rows])}`;
}

/** Memory and speed in each full ten minutes. Runs differ in length, so speed is also given in simulated events. */
export function periods({ samples, runs }: Search): string {
  const length = Math.floor((samples.at(-1)?.wallSeconds ?? 0) / periodSeconds);
  const finishedBy = (seconds: number) => samples.findLast(({ wallSeconds }) => wallSeconds <= seconds)?.runs ?? 0;
  const cpuUntilRun = (count: number) =>
    count === 0 ? 0 : (samples.find((one) => one.runs >= count)?.cpuSeconds ?? 0);
  const rows = Array.from({ length }, (_, index) => {
    const [from, to] = [index * periodSeconds, (index + 1) * periodSeconds];
    const memory = samples
      .filter(({ wallSeconds }) => wallSeconds > from && wallSeconds <= to)
      .map(({ ownMiB, childrenMiB }) => ownMiB + childrenMiB);
    const [first, last] = [finishedBy(from), finishedBy(to)];
    const seconds = cpuUntilRun(last) - cpuUntilRun(first);
    const events = sum(runs.slice(first, last).map((run) => run.events));
    const speed = last > first ? [(seconds / (last - first)).toFixed(1), (events / seconds).toFixed(0)] : [];
    return [
      `${from / 60} to ${to / 60}`,
      mean(memory).toFixed(0),
      `${Math.max(...memory)}`,
      `${last - first}`,
      ...speed,
    ];
  });
  return table([['minutes', 'mean MiB', 'peak MiB', 'runs', 'CPU s per run', 'events per CPU s'], ...rows]);
}
