/** `clew fuzz <system> --mutant all`: measures how soon campaigns find each planted bug, and checks that they find nothing without one. */

import {
  formatCheckers,
  formatKilled,
  measured,
  formatSeconds,
  formatSmallest,
  formatSpread,
} from '../../reports/campaign/kill-figures.ts';
import { ofCampaigns } from '../../reports/campaign/measurements.ts';
import { count, number } from '../../reports/format/values.ts';
import { exitCodes } from '../core/errors.ts';
import { trackRecord, withTrackRecord } from '../../reports/campaign/track-record.ts';
import { matrixAnswer, isKilled, killFigures } from '../../reports/campaign/kill-figures.ts';
import { resolveMatrix, runMatrix, type RequestedMatrix, type MatrixProgress } from '../search/fuzz/matrix.ts';
import { loadSystem } from '../runner/resolve/extensions.ts';
import { clewCommand, quote } from '../core/shell.ts';
import { createDirectory } from '../store/layout.ts';
import type { ControlRecord, MatrixRecord, MutantRecord } from '../store/matrix.ts';

import { coloursOf, type Colours } from './colours.ts';
import { interruptible } from './interrupt.ts';
import { onStderr, liveLine, type LiveLineOptions } from './live-line.ts';
import { shortPath, addToStepSummary } from './run-output.ts';
import { stdout, joinLines } from './terminal.ts';
import { recordWriter } from './write-record.ts';

export interface MatrixFlags extends RequestedMatrix {
  readonly json: boolean;
  /** The document that gets the result. */
  readonly write: string | null;
}

/** `args` is the command line to record, without `clew`. */
export async function killMatrix({ json, write, ...requested }: MatrixFlags, args: readonly string[]): Promise<void> {
  const { storeDirectory, ...resolved } = await resolveMatrix(requested);
  const writeRecord = write === null ? null : await recordWriter(write);
  const { system } = await loadSystem(requested.system);
  const directory = await createDirectory(storeDirectory, system.name, 'matrix');
  const command = [clewCommand(), ...args.map(quote)].join(' ');
  const shown = matrixProgress(onStderr());
  const interrupted = new AbortController();
  let record: MatrixRecord;
  try {
    record = await interruptible((signal) => {
      signal.addEventListener('abort', () => interrupted.abort());
      return runMatrix({ ...resolved, command, directory }, shown.onProgress, signal);
    }, shown.say);
  } finally {
    shown.end();
  }
  const where = shortPath(directory);
  stdout.write(
    `${json ? JSON.stringify({ ...record, directory: where }) : matrixText(record, { directory: where, isInterrupted: interrupted.signal.aborted }, coloursOf(process.stdout))}\n`,
  );
  if (interrupted.signal.aborted) {
    process.exitCode = exitCodes.crash;
    return;
  }
  await addToStepSummary(() => trackRecord(record));
  await writeRecord?.((document) => withTrackRecord(document, record), ofCampaigns(record));
  process.exitCode = exitCodes[matrixAnswer(record)];
}

function matrixProgress(options: LiveLineOptions) {
  const line = liveLine(options);
  return {
    say: line.say,
    end: line.end,
    onProgress(progress: MatrixProgress): void {
      if (progress.kind === 'mutant') {
        const { name } = progress.mutant;
        const figures = killFigures(progress.mutant);
        line.say(`${name}: killed ${formatKilled(figures)}, seeds ${formatSpread(figures.seeds, number)}`);
      } else {
        line.show(() => describeProgress(progress));
      }
    },
  };
}

/** `mutant 3 of 23  late-answer-counts  campaign 2 of 10  148 seeds`. */
function describeProgress(progress: Exclude<MatrixProgress, { kind: 'mutant' }>): string {
  switch (progress.kind) {
    case 'hunt': {
      const { mutant, place, mutants, campaign, campaigns, seeds } = progress;
      return `mutant ${place + 1} of ${mutants}  ${mutant}  campaign ${campaign + 1} of ${campaigns}  ${count(seeds, 'seed')}`;
    }
    case 'shrinking':
      return `shrinking ${progress.mutant}: ${count(progress.operations, 'operation')}, ${count(progress.faults, 'fault')}`;
    case 'control':
      return `control: ${number(progress.done)} of ${count(progress.total, 'run')}, ${progress.failed === 0 ? 'no failure' : count(progress.failed, 'failure')}`;
  }
}

const failuresShown = 5;

function matrixText(
  record: MatrixRecord,
  { directory, isInterrupted }: { readonly directory: string; readonly isInterrupted: boolean },
  colours: Colours,
): string {
  const { bold, dim, green, red, yellow } = colours;
  const { mutants, campaigns, jobs, killBudgetS, control, system, seconds } = record;
  const alive = mutants.filter((mutant) => !isKilled(mutant));
  const header = ['mutant', 'killed', 'by', 'seeds p50', 'worst', 'seconds p50', 'worst', 'minimal reproduction'];
  const rows = [header, ...mutants.map(cells)];
  const widths = header.map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)));
  const [title = '', ...lines] = rows.map((row) =>
    row
      .map((cell, i) => (isNumber(i) ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0)))
      .join('  ')
      .trimEnd(),
  );
  const killed = `${mutants.length - alive.length} of ${count(mutants.length, 'mutant')} killed in every campaign`;
  const mark = isInterrupted
    ? yellow(`interrupted: ${killed} so far`)
    : alive.length === 0
      ? green(`✓ ${killed}`)
      : yellow(`? ${killed}`);
  const each = `${count(campaigns, 'campaign')} each, up to ${killBudgetS} s of CPU time, ${count(jobs, 'worker')}`;
  return joinLines([
    `${bold(mark)}  ${dim(`${system}, ${each}`)}`,
    '',
    dim(title),
    ...lines.map((line, i) => (alive.includes(mutants[i] as MutantRecord) ? yellow(line) : line)),
    '',
    ...controlLines(control, red, green),
    `  ${dim('took')}     ${Math.round(seconds)} s`,
    `  ${dim('minimal')}  ${directory}/<mutant>/report.html`,
  ]);
}

const isNumber = (column: number): boolean => column === 1 || (column >= 3 && column <= 6);

function cells(mutant: MutantRecord): readonly string[] {
  const figures = killFigures(mutant);
  const { seeds, seconds } = figures;
  const { smallest } = mutant;
  return [
    mutant.name,
    formatKilled(figures),
    formatCheckers(figures),
    measured(seeds.p50, number),
    measured(seeds.worst, number),
    measured(seconds.p50, formatSeconds),
    measured(seconds.worst, formatSeconds),
    smallest === null ? '' : formatSmallest(smallest),
  ];
}

function controlLines(control: ControlRecord | null, red: Colours['red'], green: Colours['green']): readonly string[] {
  if (control === null) return ['  not finished: no control runs'];
  const { runs, unknown, failed, failedRuns } = control;
  const undecided = unknown === 0 ? '' : `, ${number(unknown)} undecided`;
  if (failedRuns === 0)
    return [`${green('✓')} control: ${count(runs, 'run')} without a mutant, nothing failed${undecided}`];
  return [
    red(`✗ control: ${number(failedRuns)} of ${count(runs, 'run')} without a mutant failed${undecided}`),
    ...failed.slice(0, failuresShown).map(({ seed, failure, reason }) => `    seed ${seed}: ${failure}: ${reason}`),
  ];
}
