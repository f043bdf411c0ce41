/** The results of the benchmark as Markdown. */

import { count } from '../../src/history/format.ts';
import type { Case } from './cases.ts';
import { cost, otherFailures, shrinking, verdictOf, type Result, type StoredResult } from './results.ts';

export type Results = ReadonlyMap<string, StoredResult>;

export const escaped = (text: string): string => text.replaceAll(/\s+/g, ' ').replaceAll(/[|<]/g, '\\$&');
const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
const distinct = (values: readonly (string | number)[]): string => [...new Set(values)].join(', ');

/** The cases that have a result. `why` explains a verdict other than `found`. */
const measuredOf = (cases: readonly Case[], results: Results) =>
  cases.flatMap((one) => {
    const result = results.get(one.name);
    if (result === undefined || one.unavailable !== undefined) return [];
    const verdict = verdictOf(result);
    const isInDoubt = verdict === 'found' && one.doubt !== undefined;
    return [{ one, result, verdict: isInDoubt ? 'not confirmed' : verdict, why: isInDoubt ? one.doubt : one.miss }];
  });

function share(found: number, cases: readonly Case[]): string {
  const available = cases.filter(({ unavailable }) => unavailable === undefined).length;
  const without = `, or ${found} of ${available} without those that can't be installed or provoked`;
  return `Found: ${found} of ${count(cases.length, 'bug')}${available < cases.length ? without : ''}.`;
}

/** Markdown. Cases without a result count as not found, so that a partial measurement can't look better than it is. */
export function resultTable(cases: readonly Case[], results: Results): string {
  const measured = measuredOf(cases, results);
  const unmeasured = cases.filter(({ name, unavailable }) => !results.has(name) && unavailable === undefined);
  const unavailable = cases.flatMap((one) =>
    one.unavailable === undefined ? [] : [`- ${one.name}: ${one.unavailable}`],
  );
  const omissions = [
    ...(unmeasured.length === 0 ? [] : [`Not measured: ${unmeasured.map(({ name }) => name).join(', ')}.`]),
    ...unmeasured.flatMap(({ name, doubt }) => (doubt === undefined ? [] : [`${name} can't be confirmed. ${doubt}`])),
    ...(unavailable.length === 0 ? [] : ["Can't be installed or provoked:", unavailable.join('\n')]),
  ];
  if (measured.length === 0) return omissions.join('\n\n');
  const misses = measured.filter(({ verdict }) => verdict !== 'found');
  const budgets = (side: 'bad' | 'fixed'): string =>
    distinct(
      measured
        .flatMap(({ result }) => result[side] ?? [])
        .sort((a, b) => a.budgetSeconds - b.budgetSeconds)
        .map(({ budgetSeconds, budgetRuns }) =>
          budgetRuns === undefined ? `${budgetSeconds} s of CPU time` : count(budgetRuns, 'run'),
        ),
    ) || 'none';
  const hasShrunk = measured.some(({ result }) => result.shrunk !== undefined);
  const rows = measured.map(({ one, result, verdict }) =>
    row([
      `[${one.name}](${one.source})`,
      ...[one.bad, one.fixed].map((versions) => Object.values(versions ?? {})[0] ?? 'none'),
      escaped(one.symptom ?? ''),
      verdict === 'found' ? verdict : `**${verdict}**`,
      ...[result.bad, result.fixed].map((outcome) => (outcome === undefined ? '' : cost(outcome))),
      ...(hasShrunk ? [shrinking(result)] : []),
    ]),
  );
  const causes = misses.flatMap(({ one, why }) => (why === undefined ? [] : [`- ${one.name}: ${why}`]));
  const unexplained = misses
    .filter(({ verdict, why }) => verdict === 'missed' && why === undefined)
    .map(({ one }) => one.name);
  if (unexplained.length > 0) causes.push(`- The cause is not known: ${unexplained.join(', ')}.`);
  const others = measured
    .filter(({ result }) => otherFailures(result) !== '')
    .map(({ one, result }) => `- ${one.name}. ${escaped(otherFailures(result))}`);
  const header = ['case', 'bad', 'fixed', 'what a client sees', 'result', 'bad version', 'fixed version'];
  if (hasShrunk) header.push('shrunk to');
  return [
    `${share(measured.length - misses.length, cases)} ` +
      `Budget: ${budgets('bad')} for the bad version, ${budgets('fixed')} for the fixed one.`,
    [row(header), row(header.map((_, column) => (column < 5 ? '---' : '---:'))), ...rows].join('\n'),
    ...omissions,
    ...(causes.length === 0
      ? []
      : ['What is known about these cases, without tracing the runs above:', causes.join('\n')]),
    ...(others.length === 0
      ? []
      : ['Other failures that these campaigns reported, with their runs:', others.join('\n')]),
  ].join('\n\n');
}

/** The run profile that showed each bug first. */
export function profileTable(cases: readonly Case[], results: ReadonlyMap<string, Result>): string {
  const rows = cases.flatMap(({ name }) => {
    const { bug, profile = 'not recorded' } = results.get(name)?.bad ?? {};
    return bug ? [[name, String(bug.seed), profile]] : [];
  });
  return [['case', 'seed', 'run profile'], ['---', '---:', '---'], ...rows].map(row).join('\n');
}

/** The heading of the case's table. */
export function sectionOf({ group, isSetAside, faults }: Case): string {
  if (faults !== undefined) return 'With faults on request';
  if (group === 'etcd') return "The rest of etcd's list";
  if (group === 'raft-libraries') return 'Raft libraries';
  if (group !== 'replicated') return 'Libraries';
  return isSetAside ? 'Replicated systems, set aside' : 'Replicated systems';
}

/** Replaces the table of a section in a page. A page without that table gets a new section. */
export function withTable(page: string, section: string, table: string): string {
  const opening = `<!-- ${section} -->`;
  const closing = `<!-- end of ${section} -->`;
  const block = `${opening}\n\n${table}\n\n${closing}`;
  const start = page.indexOf(opening);
  const end = page.indexOf(closing);
  if (start >= 0 && end > start) return page.slice(0, start) + block + page.slice(end + closing.length);
  return `${page}\n## ${section}\n\n${block}\n`;
}
