/**
 * Lays text out for a person at a terminal: wrapped at words, and for a verdict within one screen. Output that goes to a
 * pipe or a CI log is never wrapped, since programs read its lines.
 */

import { clewCommand } from '../core/shell.ts';
import { forTerminal, isLive, joinLines, ownColour } from './terminal.ts';

export interface Verbosity {
  readonly verbose?: boolean;
}

export const verboseOption = ['--verbose', 'print every check and detail'] as const;

/** Whether a command shows only what the user has to know. */
export const isBrief = ({ verbose = false }: Verbosity): boolean => !verbose && isLive(process.stdout);

/** A terminal that was opened without a size reports 0. */
export const columnsOf = ({ columns }: NodeJS.WriteStream): number => (columns > 0 ? columns : 80);

const widthOf = (text: string): number => Array.from(forTerminal(text.replaceAll(ownColour, ''))).length;

/** A line's words, each with the spaces before it. A command is one word, so that it can be copied. */
function wordsOf(line: string): readonly string[] {
  // In a sentence, a command ends at a punctuation mark.
  const command = `\\(?(?:${RegExp.escape(clewCommand())}|npx clew|npm run)(?:(?<![,;:.)]) (?:'[^']*'|\\S)+)*`;
  return line.match(new RegExp(` *(?:${command}|[^ ]+)`, 'g')) ?? [];
}

/** Further lines of a table's row stay in its last column, unless that leaves them too little room. */
function indentOf(line: string, columns: number): number {
  const plain = line.replaceAll(ownColour, '');
  const column = /^.*\S {2,}(?=\S)/.exec(plain.slice(0, columns / 2))?.[0].length;
  return column ?? Math.min(plain.search(/[^ ]|$/) + 2, Math.floor(columns / 2));
}

/** A word that is longer than a line stays whole, and the terminal continues it in the next row. */
export function wrapLine(line: string, columns: number): readonly string[] {
  if (widthOf(line) <= columns) return [line];
  const indent = indentOf(line, columns);
  const lines = [''];
  for (const word of wordsOf(line)) {
    const last = lines.at(-1) ?? '';
    // A break right after a row's label would gain no room.
    const isLabel = widthOf(last) <= indent || (!/\S \S/.test(last) && indent + widthOf(word.trimStart()) > columns);
    if (widthOf(last + word) <= columns || (isLabel && lines.length === 1)) lines[lines.length - 1] = last + word;
    else lines.push(`${' '.repeat(indent)}${word.trimStart()}`);
  }
  return lines;
}

/** Wraps each line of a text if `stream` is a terminal. */
export const wrapped = (text: string, stream: NodeJS.WriteStream): string =>
  isLive(stream)
    ? text
        .split('\n')
        .flatMap((line) => wrapLine(line, columnsOf(stream)))
        .join('\n')
    : text;

/** A plain string is always shown whole. */
export type ScreenLine = string | Shortenable;

export interface Shortenable {
  readonly text: string;
  /** How many rows it keeps, however full the screen is. */
  readonly rowsMin: number;
  readonly rowsMax: number;
}

/** A screen has 24 rows. The others are for the line that names the cluster, and for the next prompt. */
const screenRows = 22;

export const shortenable = (text: string, rowsMin = 1): Shortenable => ({ text, rowsMin, rowsMax: screenRows });
export const oneRow = (text: string): Shortenable => ({ text, rowsMin: 1, rowsMax: 1 });

/** The rows that these lines take in a terminal. */
const rowCount = (lines: readonly string[], columns: number): number =>
  lines
    .flatMap((line) => wrapLine(line, columns))
    .reduce((sum, line) => sum + (Math.ceil(widthOf(line) / columns) || 1), 0);

/** The first lines and an ellipsis. Colours in the omitted part are kept, since they end those before. */
function firstLines(lines: readonly string[], count: number, columns: number): readonly string[] {
  if (lines.length <= count) return lines;
  const last = lines[count - 1] ?? '';
  const kept = widthOf(last) + 2 <= columns ? last : last.replace(/(?<=\S) +\S+$/, '');
  const colours =
    lines
      .slice(count - 1)
      .join('')
      .slice(kept.length)
      .match(ownColour) ?? [];
  return [...lines.slice(0, count - 1), `${kept} …${colours.join('')}`];
}

/** Whether the lines fit a screen once they are shortened as far as they allow. */
export const fitsScreen = (lines: readonly ScreenLine[], columns: number): boolean =>
  rowCount(screenText(lines, columns).split('\n'), columns) <= screenRows;

/** Wraps the lines, and takes rows from those that exceed their minimum most, until all fit a screen or none can give more. */
export function screenText(lines: readonly ScreenLine[], columns: number): string {
  const parts = lines.map((line) => {
    const { text, rowsMin, rowsMax } =
      typeof line === 'string' ? { text: line, rowsMin: Infinity, rowsMax: Infinity } : line;
    const all = wrapLine(joinLines([text]), columns);
    return { all, count: Math.min(all.length, rowsMax), least: rowsMin };
  });
  const shown = () => parts.flatMap(({ all, count }) => firstLines(all, count, columns));
  const longest = () => parts.reduce((a, b) => (b.count - b.least >= a.count - a.least ? b : a));
  while (rowCount(shown(), columns) > screenRows && longest().count > longest().least) longest().count--;
  return shown().join('\n');
}
