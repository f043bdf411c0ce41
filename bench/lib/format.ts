/** Formats the tables that benchmarks print. */

/** A table in Markdown, by the texts of its cells. */
export interface Table {
  /** The first names what the rows are of. */
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** A line of a table. */
export const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

export function markdown({ columns, rows }: Table): string {
  return [line(columns), `|---|${'---:|'.repeat(columns.length - 1)}`, ...rows.map(line)].join('\n');
}

export function seconds(ms: number): string {
  return ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(ms < 9_950 ? 2 : 1)} s`;
}

export function megabytes(mb: number): string {
  return mb < 1024 ? `${Math.round(mb)} MB` : `${(mb / 1024).toFixed(1)} GB`;
}

/** `peer / ours`: how many times more. */
export function ratio(peer: number, ours: number): string {
  const times = peer / ours;
  return `×${times < 10 ? times.toPrecision(2) : Math.round(times)}`;
}

/** The upper one where there are two in the middle; NaN of nothing. */
export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

/** `12,345`. */
export const figure = (value: number): string => Math.round(value).toLocaleString('en');
