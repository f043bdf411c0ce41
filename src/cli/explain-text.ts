/** What `clew explain` prints: a short account of the failure first, and the evidence only on request. */

import { count, shorten } from '../../reports/format/values.ts';
import { describeFaultCause, faultCauses, wrongStepTitle } from '../../reports/run/causality.ts';
import { clewCommand } from '../core/shell.ts';
import { shareOf, type ExplanationRecord, type GoodRunLine, type Likelihood } from '../store/explanation.ts';
import type { Colours } from './colours.ts';
import { joinLines } from './terminal.ts';
import { readable } from '../../reports/format/readable.ts';

const barMax = 24;
const reasonMax = 400;

interface Shown {
  /** The system, and the size of the run. */
  readonly subject: string;
  /** The path of the report, and the arguments of `replay`. */
  readonly report: string;
  readonly schedule: string;
  readonly isFull: boolean;
}

export function explanationText(record: ExplanationRecord, shown: Shown, colours: Colours): string {
  const { failure, reason, transactions, outline = [] } = record;
  const { bold, dim, red } = colours;
  return joinLines([
    `${red(bold(`✗ ${failure}`))}  ${dim(shown.subject)}`,
    `reason: ${shorten(readable(reason), reasonMax)}`,
    '',
    ...(outline.length === 0 ? [] : [...outline.map((line) => `    ${line}`), '']),
    ...findings(record, colours),
    '',
    ...(transactions?.split('\n') ?? []),
    ...(shown.isFull ? evidence(record, colours) : []),
    `  ${dim('report')}  ${shown.report}`,
    `  ${dim('again')}   ${clewCommand()} replay ${shown.schedule}`,
    ...(shown.isFull ? [] : [`  ${dim('more')}    every event of the failing run is in the report; --full prints it`]),
  ]);
}

/** The wrong step, the faults that matter, and the deciding event. */
function findings({ step = null, faults = [], jump, why }: ExplanationRecord, { bold, yellow }: Colours) {
  return [
    ...(step === null
      ? []
      : [
          `${bold(wrongStepTitle(step))}:`,
          `    ${yellow(`${step.atMs.toFixed(1)} ms  ${step.text}`)}`,
          `    ${shorten(step.why, reasonMax)}`,
        ]),
    ...faultCauses(faults).flatMap((group) => [
      `${bold(group.title)}:`,
      ...group.faults.map((fault) => `    ${yellow(describeFaultCause(fault))}`),
    ]),
    ...(jump === null
      ? [`${bold(`No ${faults.length === 0 ? 'single' : 'other'} event`)} stands out: ${why}.`]
      : [`${bold('The deciding event came')} ${why}:`, ...jump.events.map((event) => `    ${yellow(event)}`)]),
  ];
}

function evidence(record: ExplanationRecord, { bold, dim, yellow }: Colours): readonly string[] {
  const { step = null, good = null, likelihoods, runs, transcript } = record;
  const side = (title: string, lines: readonly GoodRunLine[]): readonly string[] => [
    `  ${title}:`,
    ...lines.map(({ text, isOwn }) => `    ${isOwn === true ? yellow(text) : dim(text)}`),
  ];
  const ledTo = step?.ledTo ?? [];
  const sections = [
    ledTo.length === 0 ? [] : [`${bold('What led to it')}:`, ...ledTo.map((line) => `    ${dim(line)}`)],
    transcript.trimEnd().split('\n'),
    likelihoods.length === 0
      ? []
      : [
          `Probability of this failure if all random choices after a given time are redrawn (${count(runs, 'run')}):`,
          ...curve(likelihoods),
        ],
    good === null
      ? []
      : [
          `${bold('Compared with a passing run')}: ${good.how}. Differences:`,
          ...side('This run', good.bad),
          ...side('The passing run', good.good),
        ],
  ];
  return sections.flatMap((lines) => (lines.length === 0 ? [] : [...lines, '']));
}

/** Draws one bar per moment, and skips a moment whose two neighbours have the same percentage. */
function curve(likelihoods: readonly Likelihood[]): readonly string[] {
  const percents = likelihoods.map((point) => Math.round(100 * shareOf(point)));
  return likelihoods.flatMap((point, i) => {
    const percent = percents[i] ?? 0;
    if (i > 0 && i < likelihoods.length - 1 && percents[i - 1] === percent && percents[i + 1] === percent) return [];
    const bar = '█'.repeat(Math.round((barMax * percent) / 100));
    const when = point.futures === 0 ? 'in the end' : `before ${point.atMs.toFixed(1)} ms`;
    return [`  ${when.padStart(20)}  ${String(percent).padStart(3)} %  ${bar}`.trimEnd()];
  });
}
