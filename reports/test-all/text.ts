/** The result of `clew test-all` for the terminal, and as JUnit XML. */

import type { CombinationRun, TestAllRecord } from '../../src/store/test-all.ts';
import { describeSkipped } from '../format/checks.ts';
import { shorten, visibleLine } from '../format/values.ts';
import { html as xml, type Html } from '../html/html.ts';
import { documentOf } from '../text/junit.ts';
import { describeTest, describeTotals, gridOf, nameOf, problemsOf } from './grid.ts';

const reasonMax = 300;

/** The tests that were not valid, the grid, and the totals. */
export function testAllLines(record: TestAllRecord): readonly string[] {
  const { columns, rows } = gridOf(record);
  const table = [
    ['faults:', ...columns],
    ...rows.map(({ name, cells }) => [name, ...cells.map((test) => (test === undefined ? '–' : describeTest(test)))]),
  ].map((row) => row.map(visibleLine));
  const widths = (table[0] ?? []).map((_, i) => Math.max(...table.map((row) => row[i]?.length ?? 0)));
  return [
    ...problemsOf(record).flatMap(({ name, verdict, reason, command }) =>
      [`${verdict}: ${name}`, `  reason: ${shorten(reason ?? '', reasonMax)}`, `  again   ${command}`, ''].map(
        visibleLine,
      ),
    ),
    ...table.map((row) => `  ${row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join('   ')}`.trimEnd()),
    '',
    ...describeSkipped(record.notChecked ?? []).map((line) => visibleLine(`checked in no test: ${line}`)),
    describeTotals(record),
  ];
}

/** Only a violation is a failure. A run without a verdict is an error. */
function outcome({ verdict, reason, command }: CombinationRun): Html | null {
  if (verdict === 'valid') return null;
  const text = `${reason ?? ''}\nTo run it again: ${command}`;
  return verdict === 'invalid'
    ? xml`<failure message="${reason}" type="invalid">${text}</failure>`
    : xml`<error message="${reason}" type="${verdict}">${text}</error>`;
}

/** One test case for each run. Its name has no seed, so that CI services can follow it from night to night. */
export function renderTestAllJunit({ system, startedAt, tests }: TestAllRecord): string {
  const cases = tests.flatMap((test) => {
    const suite = `clew.${system}.${test.workload}`;
    if (test.runs.length === 0)
      return [
        xml`<testcase classname="${suite}" name="${nameOf(test)}" time="0"><skipped message="not run"></skipped></testcase>\n`,
      ];
    return test.runs.map((run, i) => {
      const name = i === 0 ? nameOf(test) : `${nameOf(test)}, run ${i + 1}`;
      return xml`<testcase classname="${suite}" name="${name}" time="${run.seconds.toFixed(3)}">${outcome(run)}</testcase>\n`;
    });
  });
  const runs = tests.flatMap((test) => test.runs);
  const failures = runs.filter(({ verdict }) => verdict === 'invalid').length;
  const errors = runs.filter(({ verdict }) => verdict !== 'valid').length - failures;
  const seconds = runs.reduce((sum, run) => sum + run.seconds, 0).toFixed(3);
  return documentOf(xml`<testsuite name="all tests of ${system}" tests="${cases.length}" failures="${failures}" errors="${errors}" skipped="${cases.length - runs.length}" time="${seconds}" timestamp="${startedAt}">
${cases}</testsuite>`);
}
