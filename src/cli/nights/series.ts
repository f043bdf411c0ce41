/** `clew test --nights`: a series that continues earlier ones. It checks no fixes, so a failure can only be "not seen". */

import { resolve } from 'node:path';
import { neverChecked } from '../../../checkers/checks.ts';
import { exitCodes } from '../../core/errors.ts';
import type { RunObserver } from '../../runner/execute/run-events.ts';
import { defaults, type TestOptions } from '../../runner/resolve/test-options.ts';
import type { RunResult } from '../../runner/run-test.ts';
import { commitsSince, countLaterNights, readHistory } from '../../search/revisions/git.ts';
import { currentRevision } from '../../search/revisions/revision.ts';
import {
  addOccurrence,
  nextNumber,
  nightsBefore,
  statesBefore,
  statusOf,
  withNight,
} from '../../search/fuzz/nights/tracking.ts';
import { acceptedFor } from '../../store/acceptance.ts';
import { writeRevision } from '../../store/nights-file.ts';
import { lastSeenIn, mayDiffer, type Revision } from '../../store/nights.ts';
import { describeReport, runAndReport } from '../run-output.ts';
import type { Verbosity } from '../screen.ts';
import { say } from '../terminal.ts';
import {
  currentWorkflowRun,
  firstFreeSeed,
  laterNightsExist,
  openNightsOf,
  saveNight,
  type RecordedNight,
} from './night.ts';

export type SeriesRunner = (options: TestOptions, observer: RunObserver, signal: AbortSignal) => Promise<RunResult>;

interface SeriesFlags {
  readonly path: string;
  readonly allowsKnown: boolean;
  readonly json: boolean;
  readonly verbosity: Verbosity;
}

export async function runSeriesNight(
  requested: TestOptions,
  { path, allowsKnown, json, verbosity }: SeriesFlags,
  run: SeriesRunner,
): Promise<void> {
  const { nights, problem } = await openNightsOf(path, 'test', requested);
  if (problem !== null) say(`note: ${problem}`);
  const options = { ...requested, seed: Math.max(requested.seed ?? 0, firstFreeSeed(nights)), failFast: false };
  const start = {
    revision: await currentRevision(requested.system, requested.settings ?? {}),
    startedAt: new Date().toISOString(),
  };
  const { night } = await runAndReport(
    async (observer, signal): Promise<RunResult & { readonly night?: RecordedNight }> => {
      const result = await run(options, observer, signal);
      const { runs, exitCode } = result;
      if (signal.aborted || runs.every(({ broke }) => broke !== null) || runs.some(({ lost }) => lost !== undefined))
        return result;
      const recorded = await recordSeries(path, options, result, start);
      return {
        ...result,
        night: recorded,
        exitCode: exitCode === exitCodes.crash ? exitCode : exitCodes[recorded.answer(allowsKnown)],
      };
    },
    {
      json,
      verbosity,
      system: requested.system,
      isOfNight: true,
      jsonFields: (result) => ({ night: result.night?.json }),
    },
  );
  if (night === undefined) say(`this night did not finish, so ${path} is unchanged`);
  else if (!json) night.print();
}

async function recordSeries(
  path: string,
  options: TestOptions & { readonly seed: number },
  { runs, asked: requested }: RunResult,
  { revision, startedAt }: { readonly revision: Revision; readonly startedAt: string },
): Promise<RecordedNight> {
  // Another night may have ended meanwhile.
  const opened = await openNightsOf(path, 'test', options);
  const laterNights = await countLaterNights(opened.nights.nights, revision);
  const { before, isLatest } = nightsBefore(opened.nights, options.seed, revision, laterNights);
  const states = statesBefore(before, revision);
  for (const { directory, failures = [], isVerdictOnly } of runs) {
    if (isVerdictOnly !== true) await writeRevision(directory, { ...revision, isFinished: true });
    for (const found of failures) addOccurrence(states, { ...found, runs: 1, directory }, nextNumber(before));
  }
  // A real run can't be repeated exactly, so its pass at an earlier commit would show nothing.
  for (const state of states.filter((one) => statusOf(one) === 'known'))
    state.isMatchedByName = mayDiffer(lastSeenIn(before.nights, state.tracked.id) ?? revision, revision);
  const nights = withNight(before, {
    night: {
      ...revision,
      startedAt,
      workflowRun: currentWorkflowRun(),
      firstSeed: options.seed,
      lastSeed: options.seed + requested - 1,
      runs: runs.length,
      undecided: runs.filter(({ valid }) => valid === 'unknown').length,
      unattributed: 0,
      gaps: runs.length < requested ? [`the series ended after ${runs.length} of ${requested} runs`] : [],
    },
    skipped: neverChecked(runs.flatMap(({ checks = [] }) => checks)),
    states,
    range: await commitsSince(before.nights, revision, await readHistory()),
    accept: acceptedFor(options.accept ?? [], before.system),
  });
  const steps = states.flatMap(({ tracked, occurrences: [first] }) =>
    first?.directory === undefined ? [] : [[tracked.id, { report: describeReport(first.directory) }] as const],
  );
  return saveNight(opened, nights, {
    steps: new Map(steps),
    store: resolve(options.storeDirectory ?? defaults.storeDirectory),
    whyUnrecorded: isLatest ? null : laterNightsExist,
    system: options.system,
    directories: states.flatMap(({ occurrences }) => occurrences[0]?.directory ?? []),
  });
}
