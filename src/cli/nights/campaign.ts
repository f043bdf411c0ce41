/** `clew fuzz --nights`: a campaign that continues earlier ones. Shards only read the file, and their merge writes it. */

import { join } from 'node:path';
import { answerOf } from '../../../reports/campaign/summary.ts';
import { shortHash, type NextSteps } from '../../../reports/nights/summary.ts';
import { UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import type { FailureNames } from '../../core/subclass.ts';
import { isStoredAs } from '../../store/migrations/classes.ts';
import { extensionOptions } from '../../runner/resolve/modules.ts';
import type { CampaignOptions } from '../../search/fuzz/campaign-api.ts';
import type { Campaign } from '../../search/fuzz/campaign.ts';
import { ratesOf } from '../../search/fuzz/fixes/failure-rate.ts';
import { saveRegression, type Regression } from '../../search/fuzz/fixes/regressions.ts';
import { attributedRuns, occurrenceOf, triedSitesOf } from '../../search/fuzz/nights/campaign-results.ts';
import { checkFailures, occurrenceIn } from '../../search/fuzz/nights/check-failures.ts';
import { GitBaselines } from '../../search/revisions/baselines.ts';
import {
  bisectLine,
  commitsSince,
  countLaterNights,
  readHistory,
  type GitHistory,
} from '../../search/revisions/git.ts';
import { currentRevision } from '../../search/revisions/revision.ts';
import { planOfSchedule } from '../../search/fuzz/nights/schedules.ts';
import {
  acceptedReason,
  addOccurrence,
  nextNumber,
  nightsBefore,
  statesBefore,
  withNight,
  type FailureState,
} from '../../search/fuzz/nights/tracking.ts';
import { fuzzDefaults, seedRange, type FuzzOptions } from '../../search/fuzz/resolve/campaign-options.ts';
import { keepSmallest } from '../../search/fuzz/store/keep-smallest.ts';
import { acceptedFor } from '../../store/acceptance.ts';
import type { RequestedCampaign, CampaignRecord } from '../../store/campaign.ts';
import { checkedInNoRun } from '../../store/check-totals.ts';
import { readRevision, writeRevision } from '../../store/nights-file.ts';
import type { Nights, Revision, TrackedFailure } from '../../store/nights.ts';
import { extensionsOf } from '../../store/plan.ts';
import { interruptible } from '../interrupt.ts';
import { describeReport, shortPath } from '../run-output.ts';
import { say } from '../terminal.ts';
import {
  currentWorkflowRun,
  firstFreeSeed,
  laterNightsExist,
  openNightsOf,
  saveNight,
  type RecordedNight,
} from './night.ts';

/** More than any budget gets through. */
const openEndedSeeds = 1_000_000;
const defaultCheckBudgetS = 600;

export type StartedNight = Awaited<ReturnType<typeof startNight>>;

interface NightStart {
  readonly path: string;
  readonly revision: Revision;
  readonly gaps: readonly string[];
}

/** The campaigns that are merged or resumed. */
interface Parts {
  readonly directories: readonly string[];
  readonly isMerge: boolean;
  /** Sentences about shards that are not among them. */
  readonly missing: readonly string[];
}

/** Moves the range of seeds behind those of earlier nights, unless the campaign has its seeds already. */
export async function optionsOfNight(given: FuzzOptions, path: string, hasSeeds: boolean): Promise<FuzzOptions> {
  const options = { ...given, failFast: false };
  if (hasSeeds) return options;
  const { nights } = await openNightsOf(path, 'fuzz', options);
  const [first, last] = seedRange(
    options.seeds ?? (options.budget === undefined ? fuzzDefaults.seeds : `1..${openEndedSeeds}`),
  );
  const shift = Math.max(0, firstFreeSeed(nights) - first);
  return { ...options, seeds: `${first + shift}..${last + shift}` };
}

/** Throws a UsageError if a part has tested another commit. */
export async function startNight(
  path: string,
  requested: RequestedCampaign,
  { directories: parts, isMerge, missing }: Parts,
) {
  const { nights, problem } = await openNightsOf(path, 'fuzz', requested);
  if (problem !== null) say(`note: ${problem}`);
  const revision = await currentRevision(requested.system, requested.settings);
  const records = await Promise.all(parts.map(readRevision));
  for (const [index, record] of records.entries()) {
    const [part, hash] = [parts[index] ?? '', record?.commit?.hash];
    if (hash !== undefined && hash !== revision.commit?.hash)
      throw new UsageError(
        `the campaign in ${part} has tested commit ${shortHash(hash)}: check that out, or leave out --nights`,
      );
    if (record !== null && record.programs !== revision.programs)
      say(`warning: the campaign in ${part} had other programs, so its failures may not repeat here`);
  }
  const unfinished = isMerge ? records.filter((record) => record?.isFinished === false).length : 0;
  const gaps = unfinished === 0 ? missing : [...missing, `${unfinished} of ${parts.length} shards did not finish`];
  let isInterrupted = false;
  return {
    triedSites: nights.triedSites,
    isOpenEnded: requested.lastSeed - requested.firstSeed + 1 === openEndedSeeds,
    begin: (directory: string) => writeRevision(directory, { ...revision, isFinished: false }),
    /** Null if the night has no verdict of its own, for a reason that it prints. */
    finish: (result: Campaign, options: Omit<FinishOptions, 'signal'>) =>
      interruptible((signal) => {
        signal.addEventListener('abort', () => (isInterrupted = true));
        return finishNight({ path, revision, gaps }, result, { ...options, signal });
      }, say),
    isInterrupted: () => isInterrupted,
  };
}

interface FinishOptions {
  readonly campaign: CampaignOptions;
  readonly store: string;
  readonly regressions: readonly Regression[];
  readonly checkBudgetS: number | undefined;
  readonly bisectBuild: string | undefined;
  readonly matchesByName: boolean;
  /** The search was interrupted, or has lost files. */
  readonly isCut: boolean;
  readonly signal: AbortSignal;
}

async function finishNight(
  started: NightStart,
  { record, timing }: Campaign,
  options: FinishOptions,
): Promise<RecordedNight | null> {
  const { path, revision } = started;
  const { campaign, regressions, signal, checkBudgetS = defaultCheckBudgetS } = options;
  const { requested, directory } = campaign;
  const skip = (why: string): null => {
    say(`${why}, so ${path} is unchanged`);
    return null;
  };
  const isInterrupted = (): boolean => signal.aborted;
  if (options.isCut || record.runs === (record.broke ?? 0)) return skip('this night did not finish');
  const markFinished = (): Promise<void> => writeRevision(directory, { ...revision, isFinished: true });
  if (requested.shard !== undefined) {
    await markFinished();
    return skip('the merge of the shards gives the verdict and records the night');
  }
  // Another night may have ended meanwhile.
  const opened = await openNightsOf(path, 'fuzz', requested);
  const laterNights = await countLaterNights(opened.nights.nights, revision);
  const { before, isLatest } = nightsBefore(opened.nights, requested.firstSeed, revision, laterNights);

  const states = statesAfterSearch(before, revision, record, options);
  const accept = acceptedFor(campaign.accept ?? [], before.system);
  const history = await readHistory();
  const { bisectBuild: build, matchesByName } = options;
  const baselines = new GitBaselines({ requested, revision, history, build, matchesByName, say, signal });
  await checkFailures(states, 1000 * checkBudgetS, {
    requested,
    before,
    revision,
    accept,
    baselines,
    signal,
    onProgress: say,
  });
  for (const state of states)
    if (state.absentIn !== undefined) state.range = await commitsSince([state.absentIn], revision, history);
  const { failedBuild } = baselines;
  const buildGaps =
    failedBuild === null ? [] : [failedBuild, 'to go on without that commit, run one night with --match-by-name'];
  const hidesNewBug = (state: FailureState): boolean =>
    state.isMatchedByName === true && acceptedReason(state, accept) === undefined;
  const nameGaps =
    failedBuild === null && !matchesByName && states.some(hidesNewBug)
      ? ['a known failure was not compared with an earlier commit: pass --match-by-name to trust its name']
      : [];
  const nights = withNight(before, {
    night: {
      ...revision,
      startedAt: timing.startedAt,
      workflowRun: currentWorkflowRun(),
      firstSeed: requested.firstSeed,
      lastSeed: requested.lastSeed,
      runs: record.runs,
      undecided: record.unknown,
      unattributed: record.failures.reduce((sum, one) => sum + one.count - attributedRuns(one), 0),
      gaps: [...started.gaps, ...gapsIn(record, regressions), ...buildGaps, ...nameGaps],
    },
    skipped: checkedInNoRun(record.checks),
    states,
    range: await commitsSince(before.nights, revision, history),
    accept,
    pairs: record.pairs,
    triedSites: await triedSitesOf(record, directory),
  });
  const steps = new Map<number, NextSteps>();
  for (const tracked of nights.failures) {
    const state = states.find((one) => one.tracked.id === tracked.id);
    if (state !== undefined && !isInterrupted())
      steps.set(tracked.id, await writeEvidence(tracked, state, history, options));
  }
  if (isInterrupted()) return skip('this night did not finish');
  await markFinished();
  return saveNight(opened, nights, {
    steps,
    store: options.store,
    // As the next baseline, tonight's commit would make a new bug known for good.
    whyUnrecorded: failedBuild === null ? (isLatest ? null : laterNightsExist) : 'a build has failed',
    system: requested.system,
    directories: [directory],
  });
}

function statesAfterSearch(
  before: Nights,
  revision: Revision,
  record: CampaignRecord,
  { campaign, regressions, signal }: FinishOptions,
): FailureState[] {
  const states = statesBefore(before, revision);
  const isTracked = (found: FailureNames): boolean => before.failures.some(({ failure }) => isStoredAs(found, failure));
  // A class that has only followed another one is probably its consequence.
  const classes = record.failures.filter(
    ({ follows, ...one }) => attributedRuns(one) > 0 && (follows === undefined || isTracked(one)),
  );
  for (const one of classes) addOccurrence(states, occurrenceOf(one, record, campaign, signal), nextNumber(before));
  for (const { failing, file } of regressions) {
    if (failing === null) continue;
    const state = addOccurrence(states, occurrenceIn(failing), nextNumber(before));
    state.tracked = { ...state.tracked, evidence: `the regression file ${file} fails` };
  }
  return states;
}

function* gapsIn(record: CampaignRecord, regressions: readonly Regression[]): Generator<string> {
  if (answerOf({ ...record, failed: 0, unknown: 0 }) === 'unknown')
    yield 'a required check never ran, or a suspect was not confirmed';
  const undecided = regressions.filter(({ valid }) => valid === 'unknown').length;
  if (undecided > 0) yield `${undecided} of ${regressions.length} regression files had no verdict`;
}

/** Writes the failure's measured schedule into the campaign, and a run if the search has stored none of that bug. */
async function writeEvidence(
  { id, schedule, range }: TrackedFailure,
  { occurrences: [occurrence], absentIn }: FailureState,
  history: GitHistory,
  { campaign, bisectBuild }: FinishOptions,
): Promise<NextSteps> {
  if (occurrence === undefined) return {};
  let { directory } = occurrence;
  if ((occurrence.runs === 0 || absentIn !== undefined) && occurrence.plan !== undefined) {
    directory = join(campaign.directory, 'failures', `schedule-${id}`);
    await keepSmallest(await occurrence.plan(0), directory);
  }
  const report = directory === undefined ? {} : { report: describeReport(directory) };
  const plan = schedule && (await planOfSchedule(schedule, campaign.requested).catch(() => undefined));
  if (plan === undefined) return report;
  const file = join(campaign.directory, 'schedules', `${id}.json`);
  await saveRegression(plan, file);
  const again = `${clewCommand()} replay ${quote(shortPath(file))}${extensionOptions(extensionsOf(plan))}`;
  if (range === undefined || ratesOf(plan).length === 0) return { ...report, again };
  const step = `${again} --bisect${bisectBuild === undefined ? '' : ` ${quote(bisectBuild)}`}`;
  return { ...report, again, ...omitUndefined({ bisect: bisectLine(range, step, history) }) };
}
