/** The options and progress events of a campaign. */

import type { Acceptance } from '../../store/acceptance.ts';
import type { RequestedCampaign, CampaignTiming, RemoteWorkersRecord, Smallest } from '../../store/campaign.ts';
import type { Losses } from '../../store/recording.ts';
import type { RemoteWorkers } from './execute/pool.ts';
import type { ShrinkProgress } from '../shrink/shrinker.ts';
import type { LearningStrategy } from './plan/strategy.ts';

export interface CampaignOptions {
  /** The options that decide which runs are made, and that `campaign.json` stores: the system, the seeds, the faults. */
  readonly requested: RequestedCampaign;
  /** Results already in this directory, from an earlier session or merged campaigns, count as results of this one. */
  readonly directory: string;
  /** The timing of those earlier results; null if there are none. */
  readonly earlier: CampaignTiming | null;
  /** Minimal schedules that an earlier session left in the directory, by failure class. */
  readonly found?: ReadonlyMap<string, Smallest>;
  /** Remote workers for the runs, closed with the campaign. Absent: threads of this process. */
  readonly remoteWorkers?: RemoteWorkers;
  /** They come before the strategies that draw plans from seeds. Absent: those that `requested` names. */
  readonly strategies?: readonly LearningStrategy[];
  /** The sites that earlier nights have tried. */
  readonly triedSites?: readonly number[];
  /** How many threads. */
  readonly jobs: number;
  /** No runs are started after this time; null: run all seeds. */
  readonly budgetMs: number | null;
  /** Start no more runs after the first failure. */
  readonly failFast: boolean;
  /** Known failures, which are counted but not shrunk, and do not trigger `failFast`. */
  readonly accept?: readonly Acceptance[];
  /** The entries of `--require-checks`. Like `accept`, they may differ when a campaign is resumed or merged. */
  readonly requiredChecks?: readonly string[];
  /** The time for shrinking each failure class; null: do not shrink. */
  readonly shrinkMs: number | null;
  /** Probe runs with wrong data for their causes. Otherwise only those are probed on whose cause `accept` depends. */
  readonly probesCauses: boolean;
  /** Collects failed writes of the campaign's files. The campaign ends with the first of them, and reports what it has found. */
  readonly lost?: Losses;
}

export type CampaignProgress =
  | {
      readonly kind: 'runs';
      readonly done: number;
      readonly total: number;
      readonly events: number;
      readonly virtualMs: number;
      /** In this session. */
      readonly elapsedMs: number;
      readonly failures: readonly { readonly failure: string; readonly count: number }[];
      /** What a run in progress is doing. */
      readonly activity?: string;
      /** Present if other machines execute the runs. */
      readonly remoteWorkers?: RemoteWorkersRecord;
    }
  | { readonly kind: 'failure'; readonly seed: number; readonly failure: string; readonly reason: string }
  /** The first trial with a failure of this class, before it is confirmed. */
  | { readonly kind: 'suspect'; readonly seed: number; readonly failure: string; readonly reason: string }
  /** A run is repeated with fewer faults, for its cause. */
  | { readonly kind: 'probing'; readonly seed: number }
  /** A run is repeated for its report. */
  | { readonly kind: 'storing'; readonly seed: number; readonly what: 'suspect' | 'failure' }
  /** The first run without a verdict that has this advice. */
  | { readonly kind: 'undecided'; readonly seed: number; readonly reason: string; readonly advice: string }
  /** The first run with a checker's warning, or without one of its checks. */
  | { readonly kind: 'warning'; readonly seed: number; readonly text: string }
  | { readonly kind: 'shrinking'; readonly failure: string; readonly seed: number; readonly progress: ShrinkProgress }
  | { readonly kind: 'shrunk'; readonly failure: string; readonly smallest: Smallest }
  /** This many runs in a row broke, so the campaign stops. */
  | { readonly kind: 'hopeless'; readonly runs: number }
  /** The failure has no minimal schedule, or one that may not fail again. */
  | { readonly kind: 'problem'; readonly failure: string; readonly why: string };

export type OnProgress = (progress: CampaignProgress) => void;

/** The results of shrinking, by failure class. */
export interface Shrunk {
  /** The size and folder of the smallest run that is stored. */
  readonly smallest: Map<string, Smallest>;
  /** Why a class has no minimal schedule, or why that may not fail again. */
  readonly problems: Map<string, string>;
  /** The folder of each class's first run, where that is stored. */
  readonly firstRuns?: Map<string, string>;
}
