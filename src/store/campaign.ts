/** The stored files of a campaign: its options, and the aggregated results of its seeds. */

import type { ClockOffset } from '../history/nemesis-record.ts';
import { lstat, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Json } from '../definitions/protocol.ts';
import { messageOf, UsageError } from '../core/errors.ts';
import type { Acceptance } from './acceptance.ts';
import type { Compared } from './compared.ts';
import type { Exercised } from './exercised.ts';
import type { Distribution } from './figures.ts';
import { hasPlainFile, readIfThere } from './layout.ts';
import type { ModuleRecords, Omission } from './plan.ts';
import type { CampaignObservations } from './observations.ts';
import type { ProgramCoverage } from './function-coverage.ts';
import { logsFolder } from './run-logs.ts';
import type { FailureNames } from '../core/subclass.ts';
import type { PairTable } from './pairs.ts';
import type { Fields } from '../core/json.ts';
import { migrateCampaign } from './migrations/campaign.ts';
import { unknownVersion } from './migrations/version.ts';

const campaignFiles = {
  campaign: 'campaign.json',
  results: 'results.jsonl',
  timing: 'timing.json',
  report: 'report.html',
  junit: 'junit.xml',
} as const;

/** Shard `index` (from 1) of `of`: the `index`-th seed, and every `of`-th after it. */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

/** How a benchmark's policy differs from the default one. The names are no stable interface. */
export interface PolicyChanges {
  readonly off?: readonly string[];
  readonly shares?: Readonly<Record<string, number>>;
  readonly opening?: readonly string[];
}

/** The options of a campaign. */
export interface RequestedCampaign {
  /** A bundled system's name, or the path of a module that exports `system`. */
  readonly system: string;
  /** The user's modules that the campaign refers to. */
  readonly modules?: ModuleRecords;
  readonly mutant: string | null;
  /** Null: random for each run. */
  readonly workload: string | null;
  readonly nodes: number | null;
  /** The number of clients, or a number for each node such as `2n`. Absent: random for each run. */
  readonly concurrency?: number | string;
  /** Names, and paths of modules that export `fault`. Null: the faults that the system claims to tolerate. */
  readonly faults: readonly string[] | null;
  /** `faults` is what `all` stood for, and the user has named none of them. */
  readonly hasAllFaults?: true;
  readonly beyondBudget: boolean;
  /** Absent: runs have the faults, workload and settings that the mutant says it needs. */
  readonly hints?: false;
  /** Absent: a campaign on a server or service has both trials and long runs. */
  readonly trials?: 'only' | 'none';
  /**
   * The version of the feedback, by which some runs vary earlier ones. Absent: each seed draws its own plan.
   */
  readonly feedback?: 1;
  /** Absent: runs note which functions of Linux programs they enter. */
  readonly functionCoverage?: false;
  /** Checks that are turned off. Absent: all checks apply. */
  readonly without?: readonly Omission[];
  /** The consistency model that must hold. Absent: the one that the system promises. */
  readonly consistency?: string;
  readonly settings: Readonly<Record<string, Json>>;
  readonly policy?: PolicyChanges;
  /** The seeds at which an opening begins; a merged campaign may have several. Absent: `firstSeed`. */
  readonly openingSeeds?: readonly number[];
  /** If merged ranges overlap: for a failing seed that belongs to an earlier range than the last, where that begins. */
  readonly openingSeedOf?: Readonly<Record<number, number>>;
  readonly firstSeed: number;
  readonly lastSeed: number;
  /** Absent: all of these seeds. */
  readonly shard?: Shard;
}

type RequestedSeeds = Pick<RequestedCampaign, 'firstSeed' | 'lastSeed' | 'shard'>;

/** The seeds of a campaign in their order, without those that are `done`. */
export function* seedsOf(
  { firstSeed, lastSeed, shard = { index: 1, of: 1 } }: RequestedSeeds,
  done: ReadonlySet<number> = new Set(),
): Generator<number, void> {
  for (let seed = firstSeed + shard.index - 1; seed <= lastSeed; seed += shard.of) if (!done.has(seed)) yield seed;
}

/** The position of a seed in its campaign, from 0. */
export const placeOf = ({ firstSeed, shard = { index: 1, of: 1 } }: RequestedSeeds, seed: number): number =>
  (seed - firstSeed - (shard.index - 1)) / shard.of;

export function hasSeed(requested: RequestedSeeds, seed: number): boolean {
  const place = placeOf(requested, seed);
  return Number.isInteger(place) && place >= 0 && seed <= requested.lastSeed;
}

/** How many seeds a campaign has. */
export function seedCount({ firstSeed, lastSeed, shard = { index: 1, of: 1 } }: RequestedSeeds): number {
  return Math.max(0, Math.floor((lastSeed - firstSeed + 1 - shard.index) / shard.of) + 1);
}

/** How often one probe, in the sense of a coverage point (`Env.probe`), was reached. */
export interface Reached {
  readonly probe: string;
  /** Runs that reached it. */
  readonly runs: number;
  readonly times: number;
}

export interface Unreached {
  /** `optional` are faults that the campaign was not asked for. Only campaigns without `pairs` have `situation`. */
  readonly kind: 'situation' | 'fault' | 'optional';
  /** As in `situations`, or in `--faults`. */
  readonly name: string;
  /** Why, or what to change, as a clause. */
  readonly advice: string;
}

/** The smallest schedule that was found for a class of failure. */
export interface Smallest {
  /** The seed that it was shrunk from. */
  readonly seed: number;
  /** The directory of the shrunk run, relative to the campaign's. */
  readonly directory: string;
  readonly operations: number;
  readonly faults: number;
  /** Their kinds, each once. Absent if not recorded. */
  readonly faultKinds?: readonly string[];
  /** The class with the cause of this run. Present if that is known, and the class itself has none. */
  readonly narrowClass?: string;
  readonly nodes: number;
  readonly isMinimal: boolean;
  /**
   * The reason for the shrunk run's failure, whose operations have other numbers and values. Absent if it was not
   * stored.
   */
  readonly reason?: string;
  /** Present where that run has the stricter file system. The failure needs it if the run is minimal. */
  readonly syncScope?: 'file';
  /** The source lines at which that run stalls goroutines. Absent: none. */
  readonly stallsAt?: readonly string[];
  /** Where that run holds calls, a sentence for each hold. Absent: nowhere. */
  readonly holds?: readonly string[];
  /** The files that it damages, a sentence for each fault. Absent: none. */
  readonly damage?: readonly string[];
}

/** The directory of a seed's unshrunk run, relative to the campaign's. */
export const firstRunFolder = (seed: number): string => `failures/seed-${seed}`;

/** Only shrinking that has finished shows that the failure needs what is left. */
export function stallText(lines: readonly string[], isMinimal: boolean): string {
  const more = lines.length > 3 ? ` and ${lines.length - 3} more` : '';
  const lead = isMinimal ? 'the failure needs a goroutine that stalls' : 'this run stalls goroutines';
  return `${lead} at ${lines.slice(0, 3).join(', ')}${more}`;
}

export const strictFileSystem =
  'this run has a file system that makes a rename or removal durable only by an fsync of its file or folder, as POSIX allows and btrfs does';

/** The reason to show for a failure class: that of the run whose report the reader can open. */
export const reasonToShow = ({ reason, smallest }: Pick<FailureClass, 'reason' | 'smallest'>): string =>
  smallest?.reason ?? reason;

/**
 * A class is the name under which a campaign groups failures with the same symptom. It names the check that failed, and
 * may go on with the kind of violation and its cause: `progress: no-progress`, or `linearizable › stale read, needs power`.
 * It leaves out what differs from run to run, such as keys and times. A campaign shrinks each class, not each run, and
 * `accept` lists classes. One bug may have several classes, and several bugs may share one.
 */
export interface FailureClass extends FailureNames {
  /** At most a hundred. The first is its example: a run in which it came first, if there is one. The others ascend. */
  readonly seeds: readonly number[];
  readonly count: number;
  /** The reason for the first seed. */
  readonly reason: string;
  /** Present if the first seed has a power cut on the stricter file system. */
  readonly syncScope?: 'file';
  /** Of one of its runs under skewed clocks: its example, if that is one. */
  readonly clockOffset?: ClockOffset & { readonly seed: number };
  /** Present if each of its runs had an earlier failure that is not accepted: the earliest class of its first run. */
  readonly follows?: string;
  /** One bug often has several such classes, so summaries show them under one headline. */
  readonly isWrongData?: true;
  /** Present if other classes have this name with a cause. The runs that are left here may have any. */
  readonly isRemainder?: true;
  /** Present if probes might find its cause, and `--no-shrink` has left them out. */
  readonly isUnprobed?: true;
  /** The directory of the first seed's run, relative to the campaign's. Absent if that run was not stored. */
  readonly firstRun?: string;
  readonly smallest: Smallest | null;
  /** Why shrinking failed, or what is wrong with its result. Absent if it succeeded or was not tried. */
  readonly problem?: string;
  /** The project's reason for accepting it. Absent if it is not accepted. */
  readonly accepted?: string;
}

/** Runs without a verdict, all for the same reason. */
export interface Undecided {
  /** The reason for the first seed. */
  readonly reason: string;
  /** Its error, if that run broke. */
  readonly error?: string;
  readonly count: number;
  /** The first such seed. */
  readonly seed: number;
}

/** The runs in which something first appeared, ascending. Runs count from 1, in the order of their seeds. */
export interface Discoveries {
  /** One for each class of failure. */
  readonly failures: readonly number[];
  /** One for each coverage point that was reached. */
  readonly coverage: readonly number[];
}

/** `campaign.json`. */
export interface CampaignRecord extends CampaignObservations {
  readonly version: 1;
  readonly clew: string;
  /** Identifies the Clew code that ran last (see `clewCode`). Absent if not recorded. */
  readonly code?: string;
  readonly asked: RequestedCampaign;
  /** Runs that were made. */
  readonly runs: number;
  /** Runs with a failure that is not accepted. */
  readonly failed: number;
  /** Runs whose failures are all accepted. Absent if there are none. */
  readonly accepted?: number;
  /** The acceptances that matched no failure. Absent if there are none. */
  readonly unmatched?: readonly Acceptance[];
  /** Runs without a verdict. */
  readonly unknown: number;
  /** How many of those ended with an error. Absent if not recorded, like the next fields. */
  readonly broke?: number;
  /** Runs with a verdict, valid or invalid. */
  readonly judged?: number;
  /** Why runs are undecided, the most frequent reasons first. */
  readonly undecided?: readonly Undecided[];
  readonly events: number;
  readonly operations: number;
  readonly virtualMs: number;
  /** Most frequent first, accepted ones last. A run counts in each class that it has a failure of. */
  readonly failures: readonly FailureClass[];
  /** All probes that were reached or that the system declares, sorted by name. */
  readonly coverage: readonly Reached[];
  /** Absent if not recorded. */
  readonly discoveries?: Discoveries;
  /** Absent for a single node, or if not recorded. */
  readonly pairs?: PairTable;
  /** The faults that never took effect. Absent if there are none. */
  readonly unreached?: readonly Unreached[];
  /** For each Linux program of the nodes, which of its functions ran. Absent if that was not measured. */
  readonly functions?: readonly ProgramCoverage[];
  /** The calls of each operation, sorted by name. Absent if no run has counted them. */
  readonly exercised?: readonly Exercised[];
  /** Present for a service without a model. */
  readonly compared?: Compared;
  /** From runs that were cut short, as by the budget or an interrupt. Absent if there is none. */
  readonly pendingSuspects?: readonly Suspect[];
  /** The first of each class that did not fail again by itself, in any run. Absent if there is none. */
  readonly suspects?: readonly Suspect[];
  /** The distributions of the system's numeric metrics. Absent if it has none. */
  readonly figures?: readonly Distribution[];
  /** The seeds in `failures` and `undecided` that did not draw their own plan. Each has a file (`proposedFile`). */
  readonly proposed?: readonly number[];
}

/** `timing.json`: how long the campaign took on this machine, including resumed sessions. */
export interface CampaignTiming {
  readonly startedAt: string;
  readonly seconds: number;
  /** The largest number of workers in any session. */
  readonly jobs: number;
  /** The total time that workers spent on runs, in s. */
  readonly busySeconds: number;
  /** For the last session, if it ran through a queue. */
  readonly farm?: RemoteWorkersRecord;
}

/** One `clew work`, as its results show it. Times are ISO 8601. */
export interface MachineRecord {
  readonly name: string;
  /** Worker threads. */
  readonly jobs: number;
  readonly runs: number;
  /** When it started its first runs, and when it last sent a result. */
  readonly firstSeen: string;
  readonly lastSeen: string;
  /** Assignments that it took over from lost machines. */
  readonly takenOver: number;
}

/** The machines of a campaign, and whether they can be trusted. */
export interface RemoteWorkersRecord {
  readonly machines: readonly MachineRecord[];
  /** Seeds that ran on two machines, to check determinism. */
  readonly compared: number;
  /** The seeds whose two runs differed. */
  readonly differing: readonly { readonly seed: number; readonly machines: readonly string[] }[];
  /** Runs that must fail, and how many did. They prove that failures are detected and reported. */
  readonly canaries: { readonly runs: number; readonly failed: number };
}

/** What is wrong with the machines of a campaign, one sentence each. */
export function remoteWorkerProblems({ differing, canaries }: RemoteWorkersRecord): readonly string[] {
  const silent = canaries.runs - canaries.failed;
  return [
    ...differing.map(
      ({ seed, machines }) =>
        `seed ${seed} produced different runs on ${machines.join(' and ')}: it is not deterministic`,
    ),
    ...(silent === 0
      ? []
      : [`${silent} of ${canaries.runs} canary runs did not fail as expected: other failures may be missing, too`]),
  ];
}

export function campaignFile(directory: string, file: keyof typeof campaignFiles): string {
  return join(directory, campaignFiles[file]);
}

/** The plan of a run that its seed does not determine, relative to the campaign's directory. */
export const proposedFile = (seed: number): string => `plans/${seed}.json`;

/** The stored state of an earlier session. */
export interface ReadCampaign {
  readonly record: CampaignRecord;
  readonly timing: CampaignTiming | null;
}

/** Throws a UsageError where there is no campaign. */
export async function readCampaign(directory: string): Promise<ReadCampaign> {
  const path = campaignFile(directory, 'campaign');
  for (const file of ['campaign', 'results'] as const) {
    await hasPlainFile(directory, campaignFile(directory, file));
  }
  // Old runs in these folders get replaced, so they must not be links.
  for (const folder of ['failures', 'suspects', logsFolder].map((name) => join(directory, name))) {
    if ((await lstat(folder).catch(() => null))?.isSymbolicLink() === true)
      throw new UsageError(`cannot resume the campaign in ${directory}: ${folder} is a link`);
  }
  let record: CampaignRecord;
  try {
    record = migrateCampaign(JSON.parse(await readFile(path, 'utf8')) as Fields) as unknown as CampaignRecord;
  } catch (thrown) {
    throw new UsageError(`no campaign in ${directory}: ${messageOf(thrown)}`);
  }
  const version = unknownVersion(record);
  if (version !== null) {
    throw new UsageError(
      `cannot resume the campaign in ${directory}: its version is ${version}, and this Clew reads 1`,
    );
  }
  const { feedback = 1 }: { readonly feedback?: number } = record.asked;
  if (feedback !== 1) {
    throw new UsageError(
      `cannot resume the campaign in ${directory}: its feedback has version ${String(feedback)}, and this Clew knows 1`,
    );
  }
  const timing = await readIfThere(directory, campaignFile(directory, 'timing'));
  return { record, timing: timing === null ? null : (JSON.parse(timing) as CampaignTiming) };
}

/** A trial that no sequential order explains, before it is confirmed. */
export interface Suspect {
  readonly seed: number;
  readonly failure: string;
  readonly reason: string;
  /** The folder of its run, relative to the campaign. Absent if the run was not stored. */
  readonly directory?: string;
}
