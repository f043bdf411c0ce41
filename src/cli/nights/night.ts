/** What the nights of `fuzz` and `test` share: opening the file, storing and printing a night, and its exit code. */

import { existsSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import { nightsChart } from '../../../reports/nights/chart.ts';
import { renderGithubNight } from '../../../reports/nights/github.ts';
import { summariseNight, type NextSteps, type NightSummary } from '../../../reports/nights/summary.ts';
import { framed } from '../../../reports/ui/frame.ts';
import { nightsPage } from '../../../reports/ui/nights.ts';
import type { CampaignAnswer } from '../../../reports/campaign/summary.ts';
import { loadAnySystem } from '../../runner/resolve/extensions.ts';
import { copyInStore, forPages, openNights, writeNights, type OpenedNights } from '../../store/nights-file.ts';
import {
  isNews,
  isPresent,
  resultIn,
  type Night,
  type Nights,
  type NightsOwner,
  type WorkflowRun,
} from '../../store/nights.ts';
import { writePage } from '../../runner/store/write-page.ts';
import { summaryMasker, type SummarySource } from '../../runner/secrets/project-secrets.ts';
import { coloursOf } from '../colours.ts';
import { addToStepSummary, shortPath } from '../run-output.ts';
import { joinLines, stdout } from '../terminal.ts';

export interface RecordedNight {
  /** The field `night` of `--json`. */
  readonly json: object;
  readonly print: () => void;
  readonly answer: (allowsKnown: boolean) => CampaignAnswer;
}

type StepsById = ReadonlyMap<number, NextSteps>;

export async function openNightsOf(
  path: string,
  command: NightsOwner['command'],
  { system, mutant = null }: { readonly system: string; readonly mutant?: string | null },
): Promise<OpenedNights> {
  return openNights(path, { system: (await loadAnySystem(system)).system.name, mutant, command });
}

export function currentWorkflowRun(): WorkflowRun | undefined {
  const { GITHUB_RUN_ID: id = '', GITHUB_RUN_ATTEMPT: attempt = '' } = process.env;
  return id === '' || !/^[1-9]\d{0,5}$/.test(attempt) ? undefined : { id, attempt: Number(attempt) };
}

/** A re-run of a workflow takes the seeds of its night again. As another night, it would call that night's new failures known. */
export function firstFreeSeed({ nights, nextSeed }: Nights): number {
  const { id, attempt = 0 } = currentWorkflowRun() ?? {};
  const repeated = nights.findLast(
    ({ workflowRun: run }) => run !== undefined && run.id === id && run.attempt < attempt,
  );
  return repeated?.firstSeed ?? nextSeed;
}

export const laterNightsExist = 'later nights have been recorded since this commit or these runs';

/** With one of these masked, the next night would refuse the file. */
const identifyingFields = ['system', 'hash', 'programs', 'good', 'bad'];

interface SaveOptions extends SummarySource {
  readonly steps: StepsById;
  readonly store: string;
  /** Why the nights file has to stay as it is; null if the night is recorded. */
  readonly whyUnrecorded: string | null;
}

/** Writes the nights file, the store's copy and overview, and the top of the job summary. */
export async function saveNight(
  opened: OpenedNights,
  unmasked: Nights,
  { steps, store, whyUnrecorded, ...source }: SaveOptions,
): Promise<RecordedNight> {
  // The file goes into a cache, which no later step scans.
  const text = JSON.stringify(unmasked);
  const masker = await summaryMasker(text, source);
  const nights = JSON.parse(text, (key, value: unknown) =>
    typeof value === 'string' && !identifyingFields.includes(key) ? masker.mask(value) : value,
  ) as Nights;
  const found = summariseNight(nights, steps);
  const notes = [
    opened.problem ?? [],
    whyUnrecorded === null ? [] : `${whyUnrecorded}, so ${opened.path} is unchanged`,
    masker.occursIn(text) ? 'a secret was masked in the record of this night' : [],
  ];
  const summary = { ...found, warnings: [...notes.flat(), ...found.warnings] };
  const copy = copyInStore(store, nights);
  const page = copy.replace(/json$/, 'html');
  await writeNights({ path: copy, isDamaged: false }, forPages(nights));
  const linkTo = (report: string): string | null =>
    existsSync(report) ? relative(dirname(page), report).split(sep).map(encodeURIComponent).join('/') : null;
  await writePage(page, (charts) =>
    charts.drawInto(framed(nightsPage(nights, summary, nightsChart(nights, charts), linkTo))),
  );
  await addToStepSummary(() => renderGithubNight(summary));
  // Last, so that a failure does not become known before it was reported as new.
  if (whyUnrecorded === null) await writeNights(opened, nights);
  return {
    json: { ...nightJson(nights, steps), isRecorded: whyUnrecorded === null },
    print: () => printNight(summary, page),
    answer: (allowsKnown) => answerOfNight(summary, allowsKnown),
  };
}

function answerOfNight({ failures, isComplete }: NightSummary, allowsKnown: boolean): CampaignAnswer {
  const counts = allowsKnown ? isNews : isPresent;
  if (failures.some(({ status, isAccepted }) => counts(status) && !isAccepted)) return 'invalid';
  return isComplete ? 'valid' : 'unknown';
}

function nightJson(nights: Nights, steps: StepsById): object {
  const night = nights.nights.at(-1) as Night;
  const { results: _, ...rest } = night;
  const failures = forPages(nights).failures.flatMap((tracked) => {
    const result = resultIn(night, tracked.id);
    return result === undefined ? [] : [{ ...tracked, ...result, ...steps.get(tracked.id) }];
  });
  return { ...rest, failures };
}

function printNight({ headline, subject, warnings, failures, pairs }: NightSummary, page: string): void {
  const { bold, dim, green, red, yellow } = coloursOf(process.stdout);
  const row = (label: string, text: string): string => `  ${dim(label.padEnd(10))}${text}`;
  const lines = [
    '',
    `${bold({ valid: green, invalid: red, unknown: yellow }[headline.colour](headline.text))}  ${dim(subject)}`,
    ...warnings.map((warning) => `${yellow('!')} ${warning}`),
    ...failures.flatMap(({ failure, status, rate, details, commits, steps }) => [
      '',
      `${(isNews(status) ? red : status === 'fixed' ? green : yellow)(status)}: ${bold(failure)}  ${rate}`,
      ...details.map(([label, text]) => row(label, text)),
      ...commits.map((commit) => row('', commit)),
      ...Object.entries(steps).map(([label, text]) => row(label, text)),
    ]),
    '',
    ...(pairs === undefined ? [] : [row('pairs', pairs)]),
    row('nights', shortPath(page)),
  ];
  stdout.write(`${joinLines(lines)}\n`);
}
