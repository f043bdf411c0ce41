/** Spreadsheets write amounts with thousands separators, as in `1,200`. A list of small numbers may look the same. */

const grouped = /^(-?[1-9]\d{0,2}([,.\s'’])(?:\d{2,3}\2)*\d{3})(?:(?!\2)[.,](\d+))?$/;
const additions = ['add', 'append', 'insert'];

export class GroupedValues {
  readonly #delimiter: string;
  /** The small numbers that were added to a set or a list. */
  readonly #elements = new Set<string>();
  #hasNoted = false;

  constructor(delimiter: string) {
    this.#delimiter = delimiter;
  }

  /** Looks at an argument or a result of `f`. */
  add(cell: string, f: string): void {
    if (cell.length <= 3 && additions.includes(f)) this.#elements.add(cell);
  }

  /** Such a cell without thousands separators. The first guess goes to `note`. */
  plain(cell: string, note: (text: string) => void): string {
    const [, whole, separator = '', fraction] = grouped.exec(cell) ?? [];
    if (whole === undefined) return cell;
    const groups = whole.split(separator);
    const mayBeAddress = separator === '.' && groups.length === 4;
    if (mayBeAddress || (/[, ]/.test(separator) && groups.every((group) => this.#elements.has(group)))) return cell;
    const digits = groups.join('') + (fraction === undefined ? '' : `.${fraction}`);
    const isDecimal =
      groups.length === 2 &&
      fraction === undefined &&
      (separator === '.' || (separator === ',' && this.#delimiter !== ','));
    if (isDecimal && this.#delimiter === ',') return cell;
    if (!this.#hasNoted) {
      note(
        isDecimal
          ? `the value ${cell} was read as a decimal. If it has a thousands separator, write ${digits}.`
          : `the value ${cell} was read as ${digits}. If it is a list, write it in square brackets.`,
      );
    }
    this.#hasNoted = true;
    return isDecimal ? cell : digits;
  }
}
