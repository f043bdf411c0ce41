/**
 * Numbers the lines of a history. The lines of merged files are counted through, so that one number stands for a file
 * and a line in it. For a single file, that number is the line.
 */

import { lineLabel } from '../line-label.ts';

export class LineNumbers {
  /** `before` is the number of the last line before the file. Empty unless files are merged. */
  readonly #files: { readonly name: string; readonly before: number }[] = [];
  #before = 0;
  #last = 0;

  beginFile(name: string): void {
    this.#before = this.#last;
    this.#files.push({ name, before: this.#before });
  }

  get areOfFiles(): boolean {
    return this.#files.length > 0;
  }

  /** The number of a line of the file that is being read. */
  numberOf(line: number): number {
    const number = this.#before + line;
    if (number > this.#last) this.#last = number;
    return number;
  }

  /** `file` is undefined unless files are merged. */
  locate(number: number): { readonly file: string | undefined; readonly line: number } {
    const file = this.#files.findLast(({ before }) => before < number);
    return { file: file?.name, line: number - (file?.before ?? 0) };
  }

  /** `on line 3`, or `on line a.jsonl:3`. */
  onLine(number: number): string {
    const { file, line } = this.locate(number);
    return `on line ${lineLabel(file, line)}`;
  }

  /** `a.jsonl:3`. `source` names the history. */
  inSource(source: string, number: number): string {
    const { file = source, line } = this.locate(number);
    return `${file}:${line}`;
  }
}
