/** How messages and reports name a line of a history. */

import { number } from './format.ts';

/** The number of the line, or `a.jsonl:3` in a history of several files. */
export type LineLabel = number | string;

export const lineLabel = (file: string | undefined, line: number): LineLabel =>
  file === undefined ? line : `${file}:${line}`;

/** With thousands separators, if it is a number. */
export const lineText = (line: LineLabel): string => (typeof line === 'number' ? number(line) : line);

interface Lines {
  lineOf(position: number): number;
  readonly fileOf?: (position: number) => string | undefined;
}

/** The label of each position of a history that was read. */
export const labelsOf =
  (read: Lines) =>
  (position: number): LineLabel =>
    lineLabel(read.fileOf?.(position), read.lineOf(position));
