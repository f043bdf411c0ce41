/**
 * `results.jsonl` of a campaign, with one line per seed. There may be millions, so only the offset of each line is kept
 * in memory.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { appendFile, open, type FileHandle } from 'node:fs/promises';
import { RunError } from '../core/errors.ts';
import { messageWithPlace } from '../core/user-code.ts';
import { campaignFile, placeOf, seedCount, type RequestedCampaign } from './campaign.ts';
import type { Compared } from './compared.ts';
import type { CallCounts } from './exercised.ts';
import type { RecordedFigure } from './figures.ts';
import { cannot, codeOf, storeError } from './layout.ts';
import type { ProposedPlan } from './proposed-plan.ts';
import { writeAtomically } from './write.ts';
import type { RunObservations } from './observations.ts';
import type { EnteredFunctions } from './function-coverage.ts';
import { placeInOpening } from './opening.ts';
import type { ClockOffset } from '../history/nemesis-record.ts';
import type { FailureNames } from '../core/subclass.ts';
import type { RunPairs } from './pairs.ts';
import type { Fields } from '../core/json.ts';
import { migrateSeedResult } from './migrations/campaign.ts';

/** Something that a run reached: its hash, when it first did, and the index of the machine (-1 if there is none). */
export type Milestone = readonly [id: number, atMs: number, machine: number];

export interface SeedFailure extends FailureNames {
  readonly reason: string;
  /** Its class names a checker of the data, and says little about the bug. */
  readonly isWrongData?: true;
  /** When it showed. Present for a cluster of servers, where a failure may follow from an earlier one. */
  readonly atMs?: number;
  /** The last scenario, steps and kinds of fault before it. Present for a cluster of servers, and after scenarios. */
  readonly after?: readonly string[];
  /** The largest skew that may have caused it. Absent if clocks were true. */
  readonly clockOffset?: ClockOffset;
}

/**
 * A trait is something that a run with wrong data has, and that is known without repeating the run: one of its anomalies,
 * or the name of one of its factors (`Factor`). A run with a stale read after a power cut has the traits `stale read`,
 * `kill` and `power`, whether or not its bug needs those faults. A campaign can't probe all runs, so it prefers those
 * with unusual traits.
 */
export type Trait = string;

/** The result of one seed's run. It has no wall-clock times, so it is the same on every machine. */
export interface SeedResult extends RunObservations {
  readonly seed: number;
  /** Most informative first; for a cluster of servers, the earliest first. */
  readonly failures: readonly SeedFailure[];
  /** Present if the run had wrong data that is worth probing. */
  readonly traits?: readonly Trait[];
  /** Present if it was probed for its cause: how many runs that took. */
  readonly probes?: number;
  /** Present if the run failed after a power cut on the stricter file system had undone a rename or a removal. */
  readonly syncScope?: 'file';
  /** Why there is no verdict; null if there is one. */
  readonly unknown: string | null;
  /** For a run with failures: why it has no verdict if all of them are accepted. */
  readonly unknownIfAccepted?: string;
  /** What to change in the definition of a service without a model, so that its runs get a verdict. */
  readonly advice?: string;
  /** Present if the run ended with an error, which `unknown` describes. The other fields are empty then. */
  readonly broke?: true;
  /** Why it broke. */
  readonly error?: string;
  readonly hash: string;
  readonly events: number;
  readonly operations: number;
  readonly virtualMs: number;
  readonly coverage: Readonly<Record<string, number>>;
  /** Present for a cluster. */
  readonly pairs?: RunPairs;
  /** Present if the nodes ran Linux programs with names of functions. */
  readonly functions?: readonly EnteredFunctions[];
  /** By operation. Absent if not recorded, as when the run broke. */
  readonly calls?: Readonly<Record<string, CallCounts>>;
  /** Present for a service without a model. */
  readonly compared?: Compared;
  /** The system's figures, by probe. Absent if it has none, or no node recorded a number. */
  readonly figures?: Readonly<Record<string, RecordedFigure>>;
  /** Present if a strategy proposed the plan from earlier results. The seed alone then draws another run. */
  readonly isProposed?: true;
  /** That plan. It is stored if the run failed, has no verdict, or has milestones. */
  readonly plan?: ProposedPlan;
  /** Stored are only those that no run had reached when this one was planned. */
  readonly milestones?: readonly Milestone[];
}

/** The result of a run that threw an error. */
export const brokenRun = (seed: number, thrown: unknown): SeedResult => ({
  seed,
  failures: [],
  unknown: `the run broke: ${messageWithPlace(thrown)}`,
  broke: true,
  error: messageWithPlace(thrown),
  hash: '',
  events: 0,
  operations: 0,
  virtualMs: 0,
  coverage: {},
});

/** Adds results in the order in which they came; a crash loses at most the last line. */
export async function addSeedResults(directory: string, results: readonly SeedResult[]): Promise<void> {
  const path = campaignFile(directory, 'results');
  await appendFile(path, results.map((result) => `${JSON.stringify(result)}\n`).join('')).catch(cannot('write', path));
}

/** The file is read and copied in chunks of about this size. */
const pieceBytes = 1 << 20;

/**
 * Sorts the results by seed and removes duplicates, so that the same campaign gives the same bytes wherever it ran.
 * Calls `onResult` for each, in order. Drops truncated lines, seeds outside the campaign, and results that `isKept` rejects.
 * Throws a RunError if a seed drew two different runs.
 */
export async function sortSeedResults(
  directory: string,
  requested: RequestedCampaign,
  onResult?: (result: SeedResult) => void,
  isKept: (result: SeedResult) => boolean = () => true,
): Promise<void> {
  const path = campaignFile(directory, 'results');
  const file = await open(path).catch((thrown: unknown) => {
    if (codeOf(thrown) === 'ENOENT') return null;
    throw storeError('read', path, thrown);
  });
  if (file === null) return;
  const seeds = seedCount(requested);
  // For each seed, the byte range of its line; 0 to 0 if it has none.
  const [starts, ends] = [new Float64Array(seeds), new Float64Array(seeds)];
  try {
    for await (const { result, start, end } of resultsIn(file)) {
      if (!isKept(result)) continue;
      const place = placeOf(requested, result.seed);
      const [startBefore = 0, endBefore] = [starts[place], ends[place]];
      if (endBefore === undefined) continue;
      if (endBefore > 0) {
        const { buffer } = await file.read(Buffer.alloc(endBefore - startBefore), { position: startBefore });
        if (!replaces(result, resultOf(buffer), requested, path)) continue;
      }
      starts[place] = start;
      ends[place] = end;
    }
  } finally {
    await file.close();
  }
  await writeAtomically(path, inOrder(path, starts, ends));
  if (onResult === undefined) return;
  const sorted = await open(path).catch(cannot('read', path));
  try {
    for await (const { result } of resultsIn(sorted)) onResult(result);
  } finally {
    await sorted.close();
  }
}

/** Campaigns whose seeds overlap may have had different plans for one seed. The run that failed is kept, and of equal runs the probed one. */
function replaces(result: SeedResult, before: SeedResult | null, requested: RequestedCampaign, path: string): boolean {
  if (before?.hash === result.hash) return before.probes === undefined && result.probes !== undefined;
  const mayOpenOnlyOne =
    requested.openingSeeds !== undefined &&
    placeInOpening({ openingSeeds: requested.openingSeeds }, result.seed) < Infinity;
  if (mayOpenOnlyOne || result.isProposed === true || before?.isProposed === true) {
    return result.failures.length > 0 && before?.failures.length === 0;
  }
  throw new RunError(
    `seed ${result.seed} has two results in ${path}: its runs were made by different code, or are not deterministic`,
  );
}

async function* resultsIn(file: FileHandle) {
  let start = 0;
  let rest = Buffer.alloc(0);
  const stream = file.createReadStream({ start: 0, autoClose: false, highWaterMark: pieceBytes });
  for await (const piece of stream as AsyncIterable<Buffer>) {
    rest = Buffer.concat([rest, piece]);
    let from = 0;
    for (let to; (to = rest.indexOf('\n', from) + 1) > 0; from = to) {
      const result = resultOf(rest.subarray(from, to));
      if (result !== null) yield { result, start: start + from, end: start + to };
    }
    start += from;
    rest = rest.subarray(from);
  }
}

/** Null for a line that was cut off. */
function resultOf(line: Buffer): SeedResult | null {
  try {
    return migrateSeedResult(JSON.parse(line.toString()) as Fields) as unknown as SeedResult;
  } catch {
    return null;
  }
}

/**
 * The lines from `starts` to `ends`, in chunks. The reads are synchronous, since awaiting millions of small reads takes
 * far longer. The file is closed after the last chunk: Windows can't replace an open file.
 */
function* inOrder(path: string, starts: Float64Array, ends: Float64Array): Generator<Buffer, void> {
  let piece = Buffer.allocUnsafe(pieceBytes);
  let filled = 0;
  const file = openSync(path, 'r');
  try {
    for (const [place, start] of starts.entries()) {
      const length = (ends[place] ?? 0) - start;
      if (filled + length > piece.length) {
        yield piece.subarray(0, filled);
        piece = Buffer.allocUnsafe(Math.max(pieceBytes, length));
        filled = 0;
      }
      filled += readSync(file, piece, filled, length, start);
    }
  } finally {
    closeSync(file);
  }
  yield piece.subarray(0, filled);
}
