/** The output of `clew check`, as text and as JSON. */

import type { Valid, Verdict } from '../../../checkers/verdict.ts';
import { withClients } from '../../../reports/run/client-names.ts';
import { count, inLines } from '../../../reports/format/values.ts';
import { messageOf } from '../../core/errors.ts';
import { jsonText } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { Colours } from '../colours.ts';
import { joinLines, ownColour } from '../terminal.ts';
import type { Written } from './evidence-files.ts';
import { byOperation, linesIn, type Answered, type AnswerLines } from './question.ts';

export type FileResult = FileAnswered | FileRefused | FileOverBudget;

export interface FileAnswered extends Answered {
  readonly kind: 'answered';
  readonly file: string;
  readonly written: Written;
}

/** A file that is not a history. */
export interface FileRefused {
  readonly kind: 'refused';
  readonly file: string;
  readonly thrown: unknown;
}

/** A file that could not be read, or checked by a data checker, within the budgets; or a pipe whose verdict was withdrawn. */
export interface FileOverBudget {
  readonly kind: 'over-budget';
  readonly file: string;
  readonly reason: string;
}

export const overBudgetText = ({ file, reason }: FileOverBudget, colours: Colours): string =>
  joinLines([`${mark('unknown', colours, 'upper')}  ${colours.dim(file)}`, reason]);

function duration(ms: number): string {
  return ms < 999.5 ? `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms` : `${(ms / 1000).toFixed(2)} s`;
}

function mark(valid: Valid, { green, red, yellow, bold }: Colours, letterCase: 'upper' | 'lower'): string {
  const [sign, word, paint] =
    valid === true
      ? (['✓', 'valid', green] as const)
      : valid === false
        ? (['✗', 'invalid', red] as const)
        : (['?', 'unknown', yellow] as const);
  return letterCase === 'upper' ? bold(paint(`${sign} ${word.toUpperCase()}`)) : paint(`${sign} ${word}`);
}

const skippedChecks = ({ checks = [] }: Verdict): readonly string[] =>
  checks.flatMap((check) => (check.status === 'not-checked' ? `not checked: ${check.name}: ${check.reason}` : []));

type ShownAnswer = Answered & Pick<FileAnswered, 'written'>;

/** The lines of an answer, in the order in which they are printed. */
export function answerParts(
  { read, answer, readMs, checkMs, written }: ShownAnswer,
  { says, proof, how, more = [] }: AnswerLines,
  colours: Colours,
) {
  // The name of a client or of a file is input, and must not begin a line.
  const isLabelled = (process: string): boolean => read.clients?.[Number(process)]?.startsWith('client ') ?? true;
  const labelled = (line: string): string =>
    line.replace(/^[\s*]*(?=process (\d+))/i, (indent, process: string) =>
      isLabelled(process) ? indent : `${indent}client `,
    );
  const named = (line: string): string => withClients(labelled(line), read.clients);
  const lineOf = linesIn({ read, answer });
  const sources = [read.source, ...(read.files ?? [])];
  const heading = colours.dim(`${read.source}${answer.title === null ? '' : `, ${answer.title}`}`);
  return {
    heading: [
      ...read.doubts,
      answer.isPromise ? `${mark(answer.verdict.valid, colours, 'upper')}  ${heading}` : `history ${heading}`,
    ],
    says: says.map((line) => named(inLines(line, lineOf))),
    skipped: skippedChecks(answer.verdict).map((line) => colours.yellow(line)),
    proof: proof.length === 0 ? [] : ['', ...proof.map(named), ''],
    totals: [
      `${count(answer.operations, 'operation')}${how} in ${duration(checkMs)}, read in ${duration(readMs)} (${read.form})`,
      ...more,
    ],
    notes: read.notes.map((note) => (sources.some((source) => note.startsWith(source)) ? `note: ${note}` : note)),
    files: [
      ...(written.failing === null ? [] : [`minimal failing history: ${written.failing}`]),
      ...(written.report === null ? [] : [`report: ${written.report}`]),
    ],
  };
}

/** Several lines: the verdict, the reason, the evidence, how it was decided. */
export const answerText = (shown: ShownAnswer, colours: Colours): string =>
  joinLines(Object.values(answerParts(shown, shown.answer.lines(colours), colours)).flat());

/** The table row of a history: verdict, file, number of operations, deciding method. */
export type TableRow = readonly [string, string, string, string];

export function tableRow(result: FileResult, colours: Colours): TableRow {
  if (result.kind === 'refused') return ['! no history', result.file, '', ''];
  if (result.kind === 'over-budget') return [mark('unknown', colours, 'lower'), result.file, '', ''];
  const { file, answer, checkMs } = result;
  const took = [`${duration(checkMs)} ${answer.decidedBy}`, ...skippedChecks(answer.verdict)].join('; ');
  return [mark(answer.verdict.valid, colours, 'lower'), file, count(answer.operations, 'operation'), took];
}

/** One line per history, in columns. */
export function tableText(rows: readonly TableRow[]): string {
  const widest = (column: 0 | 1 | 2): number =>
    rows.reduce((width, row) => Math.max(width, plain(row[column]).length), 0);
  const widths = [widest(0), widest(1), widest(2)] as const;
  const pad = (text: string, to: number): string => text + ' '.repeat(Math.max(0, to - plain(text).length));
  return joinLines(
    rows.map(([a, b, c, d]) => `${pad(a, widths[0])}  ${pad(b, widths[1])}  ${c.padStart(widths[2])}  ${d}`.trimEnd()),
  );
}

const plain = (text: string): string => text.replaceAll(ownColour, '');

/** One line of JSON: the verdict with all its evidence, and how long it took in ms. */
export function resultJson(result: FileResult): string {
  const { file } = result;
  if (result.kind === 'refused') return JSON.stringify({ file, error: messageOf(result.thrown) });
  if (result.kind === 'over-budget')
    return JSON.stringify({ file, valid: 'unknown', reason: result.reason, findings: [] });
  const { read, answer, readMs, checkMs, written } = result;
  const lineOf = byOperation(result, read.lineOf);
  const fileOf = read.fileOf && byOperation(result, read.fileOf);
  return jsonText({
    file,
    ...omitUndefined({ files: read.files }),
    ...answer.json(),
    findings: answer.verdict.findings.map(({ kind, reason, operation, others }) => {
      const named = [...others, operation];
      return { kind, reason, lines: named.map(lineOf), ...(fileOf && { files: named.map(fileOf) }) };
    }),
    operations: answer.operations,
    format: read.form,
    bytes: read.bytes,
    readMs: rounded(readMs),
    checkMs: rounded(checkMs),
    notes: [...read.doubts, ...read.notes],
    ...written,
  });
}

const rounded = (ms: number): number => Math.round(ms * 10) / 10;
