/**
 * Spreadsheets may write 1100 as `1.100` or `1,100`, which also reads as a decimal. The other times of a table decide
 * which it is. That matters only if it has times below 1000 or from a million on: otherwise both give the same order.
 */

const whole = /^\d{1,3}$/;
const twoGroups = /^[1-9]\d{0,2}([.,])\d{3}$/;
/** The separator repeats, or the other one follows it. */
const clearGroups = /^[1-9]\d{0,2}([.,])(?:(?:\d{2,3}\1)+\d{3}$|(?:\d{2,3}\1)*\d{3}(?!\1)[.,]\d+$)/;

/** Times that run from whole numbers into grouped ones pass through the hundreds. */
const wholeMin = 100;

interface Cell {
  readonly cell: string;
  readonly line: number;
}

export class GroupedTimes {
  /** The thousands separator: empty if the table has none, and undefined while that is open. */
  #separator: string | undefined;
  /** The smallest cell that may have a thousands separator. */
  #smallest: (Cell & { readonly value: number; readonly separator: string }) | null = null;
  #largestWhole = -1;
  /** Whether no row so far begins with a whole number after one that may be grouped. */
  #ascends = true;
  /** Such a cell was read as a decimal, which can't be undone. */
  #hasReadDecimal = false;

  /** Looks at the times of the next row, from left to right. */
  add(cells: readonly string[], line: number): void {
    let previous = -1;
    for (const cell of cells) {
      if (this.#separator !== undefined) return;
      const separator = twoGroups.exec(cell)?.[1];
      if (separator !== undefined) {
        const value = Number(cell.replace(',', '.'));
        if (value < (this.#smallest?.value ?? Infinity)) this.#smallest = { cell, line, value, separator };
        // As a decimal, the operation would end before it begins.
        if (value < previous && previous >= wholeMin) this.#separator = separator;
      } else if (whole.test(cell)) {
        previous = Number(cell);
        this.#largestWhole = Math.max(this.#largestWhole, previous);
        this.#ascends &&= this.#smallest === null;
      } else if (/^\d/.test(cell)) this.#separator = clearGroups.exec(cell)?.[1] ?? '';
    }
  }

  /** Whether further rows can show nothing new. */
  isDecided(): boolean {
    return this.#separator !== undefined;
  }

  /** Whether later rows may change what the times so far mean. */
  isOpen(): boolean {
    return this.#separator === undefined && this.#smallest !== null && !this.#hasReadDecimal;
  }

  /** Decides by the order of the rows so far. Returns a cell that is now taken to have a thousands separator, or null. */
  guess(): Cell | null {
    if (!this.isOpen() || !this.#ascends || this.#largestWhole < wholeMin || this.ambiguous() === null) return null;
    this.#separator = this.#smallest?.separator;
    return this.#smallest;
  }

  /** The cell without thousands separators. */
  plain(cell: string): string {
    const separator = this.#separator;
    if (separator === undefined) this.#hasReadDecimal ||= twoGroups.test(cell);
    if (separator === undefined || separator === '') return cell;
    const isGrouped = (twoGroups.exec(cell) ?? clearGroups.exec(cell))?.[1] === separator;
    return isGrouped ? cell.replaceAll(separator, '').replace(',', '.') : cell;
  }

  /** A cell whose order among the times depends on what its separator means, or null. */
  ambiguous(): Cell | null {
    const smallest = this.#smallest;
    if (smallest === null) return null;
    if (this.#separator === undefined) return smallest.value < this.#largestWhole ? smallest : null;
    return this.#hasReadDecimal && this.#separator === smallest.separator ? smallest : null;
  }
}
