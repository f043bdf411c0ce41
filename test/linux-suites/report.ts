/** Counts the outcomes of outside tests, and makes the tables of the manual. */

import { causes } from './causes.ts';
import type { Outcome } from './compare.ts';

export interface Results {
  readonly name: string;
  readonly version: string;
  /** For each test that passes on Linux. */
  readonly outcomes: Readonly<Record<string, Outcome>>;
}

/** A test with a listed cause counts as silently different, even if something was refused while it ran. */
function classify(suite: string, test: string, { kind, refusals }: Outcome) {
  const listed = kind === 'pass' ? undefined : causes.find(({ tests }) => tests.test(`${suite} ${test}`));
  if (listed !== undefined) return { test, kind: 'different', cause: listed.cause } as const;
  return { test, kind, cause: refusals.length > 0 ? refusals.join(', ') : null };
}

export const testsOf = (all: readonly Results[]) =>
  all.flatMap(({ name, outcomes }) => Object.entries(outcomes).map((entry) => classify(name, ...entry)));

export function countsOf(all: readonly Results[]) {
  const kinds = testsOf(all).map(({ kind }) => kind);
  const count = (kind: Outcome['kind']): number => kinds.filter((one) => one === kind).length;
  return { total: kinds.length, pass: count('pass'), refused: count('refused'), different: count('different') };
}

const row = (...cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |\n`;

export function tablesOf(all: readonly Results[]): string {
  const countsRow = (title: string, some: readonly Results[]): string => {
    const { total, pass, refused, different } = countsOf(some);
    return row(title, total, `${pass} (${(Math.floor((1000 * pass) / total) / 10).toFixed(1)} %)`, refused, different);
  };
  const causeRows = (kind: Outcome['kind']): readonly string[] => {
    const groups = Map.groupBy(
      testsOf(all).filter((one) => one.kind === kind),
      ({ cause }) => cause ?? 'unknown',
    );
    return [...groups]
      .toSorted(([, a], [, b]) => b.length - a.length)
      .map(([cause, tests]) => row(cause, tests.length, `\`${tests[0]?.test.split('.').at(-1)}\``));
  };
  return [
    row('suite', 'pass on Linux', 'pass in the simulator', 'refused by name', 'silently different'),
    row('---', '--:', '--:', '--:', '--:'),
    ...all.map((one) => countsRow(`${one.version}, \`${one.name.split(':')[1]}\``, [one])),
    countsRow('all', all),
    ...['\n', row('refused by name', 'tests', 'for example'), row('---', '--:', '---'), ...causeRows('refused')],
    ...['\n', row('silently different', 'tests', 'for example'), row('---', '--:', '---'), ...causeRows('different')],
  ].join('');
}
