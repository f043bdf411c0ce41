/** Compares the scores of several searches, as Markdown. */

import { compareMeans, mean, standardDeviation } from './statistics.ts';

export function table(rows: readonly (readonly string[])[]): string {
  const [header = [], ...body] = rows;
  const widths = header.map((_, column) => Math.max(3, ...rows.map((row) => row[column]?.length ?? 0)));
  return [header, widths.map((width) => '-'.repeat(width)), ...body]
    .map((row) => `| ${widths.map((width, column) => (row[column] ?? '').padEnd(width)).join(' | ')} |`)
    .join('\n');
}

function summary(values: readonly number[]): string[] {
  const spread = values.length > 1 ? ` ± ${standardDeviation(values).toFixed(1)}` : '';
  return [values.join(', '), `${mean(values).toFixed(1)}${spread}`];
}

function comparison(baseline: readonly number[], values: readonly number[]): string {
  const result = compareMeans(baseline, values);
  if (result === null) return 'no verdict from one range of seeds';
  const { difference, margin, verdict } = result;
  return `${difference > 0 ? '+' : ''}${difference.toFixed(1)} ± ${margin.toFixed(1)}: ${verdict}`;
}

export const comparisonHeader = ['count', 'side', 'by range', 'mean ± SD', 'difference, with its 95 % interval'];

/** Each side has a value for each range of seeds. The first side is the baseline. */
export const comparisonRows = (
  title: string,
  sides: readonly { readonly label: string; readonly values: readonly number[] }[],
): string[][] =>
  sides.map(({ label, values }, index) => [
    index === 0 ? title : '',
    label,
    ...summary(values),
    index === 0 ? '' : comparison(sides[0]?.values ?? [], values),
  ]);
