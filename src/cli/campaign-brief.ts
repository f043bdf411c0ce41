/** The verdict of a campaign within one screen of a terminal, unless it has many failures. campaign-text.ts has the full text. */

import { dirname } from 'node:path';
import { describeLength } from '../../reports/campaign/length.ts';
import {
  byHeadline,
  describeClassSkew,
  describeMissingCause,
  describeRuns,
  describeSize,
  describeTiming,
} from '../../reports/campaign/failure-text.ts';
import { describeReplicaReads, describeWarnings } from '../../reports/campaign/observations.ts';
import { commandToRepeat, describeUndecided } from '../../reports/campaign/summary.ts';
import { readable } from '../../reports/format/readable.ts';
import { number } from '../../reports/format/values.ts';
import { readShownRun } from '../../reports/summary/shown-run.ts';
import { clewCommand, quote } from '../core/shell.ts';
import { extensionOptions } from '../runner/resolve/modules.ts';
import type { Campaign } from '../search/fuzz/campaign.ts';
import { describeUnmatched } from '../store/acceptance.ts';
import {
  remoteWorkerProblems,
  reasonToShow,
  stallText,
  strictFileSystem,
  type FailureClass,
} from '../store/campaign.ts';
import { checkedInNoRun } from '../store/check-totals.ts';
import { labelledRow, moreLine, skippedLines } from './brief-lines.ts';
import { campaignHeading, resumeCommand, scheduleOf, type CampaignPlace } from './campaign-text.ts';
import type { Colours } from './colours.ts';
import { violationSentences } from './run-brief.ts';
import { describeReport } from './run-output.ts';
import { oneRow, shortenable, type ScreenLine } from './screen.ts';

const storedRunOf = ({ smallest, firstRun }: FailureClass, campaign: string): string | null => {
  const stored = smallest?.directory ?? firstRun;
  return stored === undefined ? null : `${campaign}/${stored}`;
};

/** The class under which this one is listed: another variant of wrong data, its cause, or one with a report of the same runs. */
function leadingClassOf(found: FailureClass, all: readonly FailureClass[]): FailureClass {
  const hasReport = (one: FailureClass): boolean => storedRunOf(one, '') !== null;
  const ofSameRuns = (one: FailureClass): boolean =>
    !hasReport(found) &&
    hasReport(one) &&
    found.count <= one.count &&
    found.seeds.every((seed) => one.seeds.includes(seed));
  const cause = all.find(({ failure }) => failure === found.follows) ?? all.find(ofSameRuns) ?? found;
  return byHeadline(all).find((variants) => variants.includes(cause))?.[0] ?? cause;
}

/** `others` are the classes that may be the same bug. The sentences are those of the stored run's report. */
async function failureLines(
  found: FailureClass,
  others: readonly FailureClass[],
  system: string,
  campaign: string,
  colours: Colours,
): Promise<readonly ScreenLine[]> {
  const { failure, count, seeds, smallest, problem } = found;
  const stored = storedRunOf(found, campaign);
  // A full disk may have left the run without its files.
  const run = stored === null ? null : await readShownRun(stored).catch(() => null);
  const { reason, cause, advice } =
    run?.results?.valid === false
      ? violationSentences(run)
      : { reason: readable(reasonToShow(found)), cause: null, advice: null };
  const rows = [
    ['note', cause],
    ['cause', found.isUnprobed === true ? describeMissingCause(found) : null],
    ['clocks', describeClassSkew(found, system)],
    ['disk', (smallest ?? found).syncScope === undefined ? null : strictFileSystem],
    [smallest?.isMinimal === true ? 'minimal' : 'shrunk', smallest && describeSize(smallest)],
    ['timing', describeTiming(found)],
    ['stall', smallest?.stallsAt === undefined ? null : stallText(smallest.stallsAt, smallest.isMinimal)],
    ['hold', smallest?.holds?.at(-1) ?? null],
    ['damage', smallest?.damage?.at(-1) ?? null],
    ['note', problem ?? null],
    ['schedule', stored === null ? scheduleOf(found, campaign) : null],
    ['also', others.length === 0 ? null : others.map((one) => one.failure).join('; ')],
  ] as const;
  return [
    '',
    shortenable(`${colours.red('✗')} ${colours.bold(failure)}: ${describeRuns(count, seeds)}`),
    shortenable(labelledRow('reason', reason, colours), 3),
    ...rows.flatMap(([label, text]) => (text === null ? [] : shortenable(labelledRow(label, text, colours)))),
    ...(advice === null ? [] : [labelledRow('to do', advice, colours)]),
    ...(stored === null ? [] : [labelledRow('report', describeReport(stored), colours)]),
  ];
}

function coverageLines({ coverage }: Campaign['record']): readonly ScreenLine[] {
  const never = coverage.filter(({ runs }) => runs === 0).map(({ probe }) => probe);
  if (coverage.length === 0) return [];
  const reached = `${number(coverage.length - never.length)} of ${number(coverage.length)} probes`;
  return [oneRow(`  covered: ${reached}${never.length === 0 ? '' : `; never: ${never.join(', ')}`}`)];
}

export async function campaignBrief(
  campaign: Campaign,
  where: CampaignPlace,
  colours: Colours,
): Promise<readonly ScreenLine[]> {
  const { red, yellow } = colours;
  const { record, timing, isComplete } = campaign;
  const { asked: requested } = record;
  const { directory } = where;
  const open = record.failures.filter(({ accepted }) => accepted === undefined);
  const accepted = record.failures.filter((one) => !open.includes(one)).map(({ failure }) => failure);
  const groups = [...Map.groupBy(open, (one) => leadingClassOf(one, open))];
  const blocks = groups.map(([found, all]) =>
    failureLines(
      found,
      all.filter((one) => one !== found),
      requested.system,
      directory,
      colours,
    ),
  );
  const remarks = [...(record.unmatched ?? []).map(describeUnmatched), ...describeWarnings(record)];
  const named = extensionOptions({ ...requested, faults: requested.faults ?? [] });
  const first = groups[0]?.[0];
  const length = describeLength(record);
  const stored = first === undefined ? null : storedRunOf(first, directory);
  const seed = first?.seeds[0] ?? record.undecided?.[0]?.seed;
  const schedule = first === undefined ? null : scheduleOf(first, directory);
  const next =
    schedule !== null
      ? `${clewCommand()} replay ${quote(schedule)}${named}`
      : seed !== undefined
        ? commandToRepeat(seed, record, directory, named)
        : isComplete
          ? null
          : resumeCommand(requested, directory);
  return [
    campaignHeading(campaign, where, colours),
    ...(timing.farm === undefined ? [] : remoteWorkerProblems(timing.farm)).map((problem) => `${red('✗')} ${problem}`),
    ...(await Promise.all(blocks)).flat(),
    '',
    ...(accepted.length === 0 ? [] : [shortenable(`  ${yellow('·')} accepted: ${accepted.join('; ')}`)]),
    ...remarks.map((line) => shortenable(`  ${yellow('!')} ${line}`)),
    ...describeUndecided(record).map((line) => shortenable(`  ${yellow('?')} ${line}`, 2)),
    ...skippedLines(checkedInNoRun(record.checks), colours),
    // A failure says more than what the search has missed.
    ...(first === undefined
      ? [
          ...coverageLines(record),
          ...(length === null ? [] : [shortenable(`  length: ${length}`, 2)]),
          ...describeReplicaReads(record).map((line) => shortenable(`  cost: ${line}`, 2)),
        ]
      : []),
    ...(stored === null || groups.length > 1
      ? [labelledRow(first === undefined ? 'report' : 'all', where.report, colours)]
      : []),
    ...(next === null ? [] : [labelledRow(seed === undefined ? 'resume' : 'again', next, colours)]),
    moreLine(dirname(dirname(directory)), colours),
  ];
}
