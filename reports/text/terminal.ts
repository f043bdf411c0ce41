/**
 * The terminal output after a run: the verdict, the reason, every checker, the report's path, and how to run it again.
 */

import { dirname } from 'node:path';
import { quote } from '../../src/core/shell.ts';
import { howToAccept } from '../../src/store/acceptance.ts';
import { runFile } from '../../src/store/layout.ts';
import type { ShownRun } from '../run/shown-run.ts';
import { debugCommand } from '../run/debug-command.ts';
import { describeTraitors } from '../run/fault-intervals.ts';
import { leadSentences } from '../run/lead.ts';
import { explainCommand, inputOfRun, describeWorld } from '../run/input.ts';
import { summarise, markOf, symbols, type Summary, type VerdictStatus } from '../run/summary.ts';
import { count, duration, number, shorten, visibleLine } from '../format/values.ts';
import { stackLines } from '../stacks/text.ts';
import { leadLines } from './lead.ts';
import { coverageLine } from '../run/coverage.ts';
import { describeSkipped, describeSkippedCount } from '../format/checks.ts';
import { shortCrash } from '../run/short-reason.ts';
import { readable } from '../format/readable.ts';

/** Each function colours a text, or returns it unchanged if colours are off. */
export type Colours = Readonly<Record<'bold' | 'dim' | 'green' | 'red' | 'yellow', (text: string) => string>>;

export interface TerminalOptions {
  readonly colours: Colours;
  /** The path of the report as the reader would type it. By default that in the run's directory; null where there is none. */
  readonly report?: string | null;
  /** The path of the history, as the reader would type it. By default that in the run's directory. */
  readonly history?: string;
  /** Whether the run was interrupted. It is then never valid, and the absence of violations so far is not a verdict. */
  readonly interrupted?: boolean;
  /** The run's classes of failure that are not accepted. */
  readonly acceptable?: readonly string[];
  /** Explanations of what was found, each a headline and lines below it. */
  readonly explained?: readonly (readonly string[])[];
}

const verdictLabels: Readonly<Record<VerdictStatus, string>> = {
  valid: 'VALID',
  invalid: 'INVALID',
  unknown: 'UNKNOWN',
  unfinished: 'NO VERDICT',
  placed: 'PLACED',
};

const saysMax = 400;
const nameMax = 40;

const paintsOf = ({ bold, green, red, yellow }: Colours): Readonly<Record<VerdictStatus, Colours['red']>> => ({
  valid: green,
  invalid: red,
  unknown: yellow,
  unfinished: yellow,
  placed: bold,
});

const verdictMark = (answer: VerdictStatus, colours: Colours): string =>
  colours.bold(paintsOf(colours)[answer](`${symbols[answer]} ${verdictLabels[answer]}`));

/** `✓ VALID  raft, register, sim`. */
export function verdictLine(
  { test }: ShownRun,
  { answer, skipped }: Summary,
  colours: Colours,
  interrupted = false,
): string {
  const { bold, dim, yellow } = colours;
  const { system, mutant, workload, cluster } = test;
  const subject = `${system}${mutant === null ? '' : ` (mutant ${mutant})`}, ${workload}, ${cluster}`;
  const caveat = answer === 'valid' && skipped.length > 0 ? `  ${yellow(`(${describeSkippedCount(skipped)})`)}` : '';
  return `${interrupted ? bold(yellow('interrupted')) : verdictMark(answer, colours)}  ${dim(visibleLine(subject))}${caveat}`;
}

/** Several lines of text, without a last newline. */
export function renderTerminal(
  run: ShownRun,
  {
    colours,
    report = runFile(run.directory, 'report'),
    history: historyFile = runFile(run.directory, 'history'),
    explained = [],
    interrupted = false,
    acceptable = [],
  }: TerminalOptions,
): string {
  const { bold, dim, yellow } = colours;
  const paint = paintsOf(colours);
  const summary = summarise(inputOfRun(run));
  const {
    answer,
    lead,
    reason,
    answered,
    advice,
    remarks,
    coverage,
    checkers: all,
    skipped,
    counts,
    callCount,
    faults,
    endNs,
  } = summary;
  const traitors = describeTraitors(faults);
  const why = interrupted ? null : explainCommand(run, quote(dirname(historyFile)));
  const debug = interrupted ? null : debugCommand(run, summary, quote(dirname(historyFile)));
  const checkers = interrupted ? all.filter((one) => one.answer === 'invalid') : all;
  const names = checkers.map(({ name }) => visibleLine(shorten(name, nameMax)));
  const nameWidth = Math.max(0, ...names.map((name) => name.length));
  const { world } = run.test;
  const verdict = verdictMark(answer, colours);
  // A program's fatal error is usually at the end of its output, which would be cut off.
  const text = visibleLine(
    shorten(readable(reason.length > saysMax ? shortCrash(reason, summary.crashes ?? []) : reason), saysMax),
  );
  // These sentences may begin with a key, a client's name or a program's error, and input must not begin a line.
  const label = answer === 'valid' || answer === 'placed' ? '' : 'reason: ';
  const lines = [
    verdictLine(run, summary, colours, interrupted),
    ...leadSentences(lead).map((sentence) => bold(visibleLine(sentence))),
    ...leadLines(lead, faults, endNs).map(visibleLine),
    ...(!interrupted
      ? [`${label}${text}`]
      : [answer === 'invalid' ? `${verdict} before that: ${text}` : 'No violation was found before that.']),
    ...(coverage === null || answer !== 'valid' ? [] : [`covered: ${coverageLine(coverage)}`]),
    ...(answered === null ? [] : [`note: ${visibleLine(shorten(readable(answered), 2 * saysMax))}`]),
    ...(interrupted ? [] : remarks.map((remark) => yellow(`note: ${visibleLine(remark)}`))),
    ...(advice === null || interrupted ? [] : [`${bold('What to do:')} ${visibleLine(advice)}`]),
    '',
    ...checkers.map((line, i) => {
      const { says } = line;
      const { symbol, colour } = markOf(line);
      return `  ${paint[colour](symbol)} ${(names[i] ?? '').padEnd(nameWidth)}  ${says === reason ? 'see above' : visibleLine(shorten(readable(says), saysMax))}`;
    }),
    ...(interrupted ? [] : describeSkipped(skipped)).map(
      (line) => `  ${yellow('– not checked:')} ${visibleLine(line)}`,
    ),
    ...(checkers.length > 0 ? [''] : []),
    ...(run.stacks === undefined ? [] : [...stackLines(run.stacks), '']),
    ...explained.flatMap(([headline = '', ...more]) => [
      bold(`violation: ${visibleLine(headline)}`),
      ...more.map(visibleLine),
      '',
    ]),
    `  ${count(callCount, 'operation')} in ${duration(endNs)}: ${number(counts.ok)} ok, ${number(counts.fail)} failed, ` +
      `${number(counts.info + counts.open)} unknown; ${count(faults.length, 'fault')}${traitors === '' ? '' : `; Byzantine nodes: ${traitors}`}`,
    ...(world === undefined ? [] : [`  ${dim('world')}   ${visibleLine(describeWorld(world))}`]),
    ...run.notes.map((note) => `  ${visibleLine(note)}`),
    ...(explained.length === 0 ? [] : [`  ${dim('lines')}   numbered as in ${visibleLine(historyFile)}`]),
    ...(report === null ? [] : [`  ${dim('report')}  ${visibleLine(report)}`]),
    ...acceptable.map((failure) => `  ${dim('known?')}  ${visibleLine(howToAccept(failure))}`),
    `  ${dim('again')}   ${visibleLine(run.test.command)}`,
    ...(why === null ? [] : [`  ${dim('why')}     ${visibleLine(why)}`]),
    ...(debug === null ? [] : [`  ${dim('debug')}   ${visibleLine(debug)}`]),
  ];
  return lines.join('\n');
}
