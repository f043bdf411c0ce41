/** The result of measuring a case, and the table of all results. */

import type { Outcome, Shrunk } from './campaign.ts';
import type { Case } from './cases.ts';

/** A line of `results.jsonl`. A later line for a case replaces an earlier one. */
export interface Result {
  readonly name: string;
  /** The day of the measurement, and Clew's commit. */
  readonly date: string;
  readonly commit: string;
  /** Why the case could not be installed. */
  readonly error?: string;
  readonly bad?: Outcome;
  /** Present if the bad version showed the bug. */
  readonly fixed?: Outcome;
  /** No release has a fix, so the signature alone decides. */
  readonly hasNoFix?: true;
  /** Null if shrinking failed. */
  readonly shrunk?: Shrunk | null;
}

export type Verdict = 'found' | 'missed' | 'does not run' | 'also in the fixed version' | 'fixed version not checked';

const hasVerdicts = ({ runs, undecided }: Outcome): boolean => runs > (undecided?.runs ?? 0);

export function verdictOf({ bad, fixed, hasNoFix }: Result): Verdict {
  if (bad === undefined || bad.error !== undefined || (bad.runs > 0 && !hasVerdicts(bad))) return 'does not run';
  if (bad.bug === null) return 'missed';
  if (hasNoFix) return 'found';
  if (fixed === undefined || !hasVerdicts(fixed)) return 'fixed version not checked';
  return fixed.bug === null ? 'found' : 'also in the fixed version';
}

/** Whether the result fails the benchmark: every case must run, and only one with a `miss`, set aside or unseen, may go unfound. */
export function isRegression({ miss, isSetAside, group }: Case, result: Result): boolean {
  const verdict = verdictOf(result);
  return verdict === 'does not run' || (verdict !== 'found' && miss === undefined && !isSetAside && group !== 'unseen');
}

const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;
export const cost = ({ cpuSeconds, runs }: Outcome | Shrunk): string =>
  `${Math.round(cpuSeconds)} s, ${count(runs, 'run')}`;
const escaped = (text: string): string => text.replaceAll(/\s+/g, ' ').replaceAll(/[|<]/g, '\\$&');
const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
const distinct = (values: readonly (string | number)[]): string => [...new Set(values)].join(', ');

function shrinking({ shrunk }: Result): string {
  if (!shrunk) return shrunk === null ? 'shrinking failed' : '';
  const size = `${count(shrunk.faults.length, 'fault')}, ${count(shrunk.operations, 'operation')}`;
  return `${size}${shrunk.isMinimal ? ', minimal' : ''} (${cost(shrunk)})`;
}

function otherFailures({ bad, fixed }: Result): string {
  const list = (side: string, outcome: Outcome | undefined): string[] => {
    const classes = outcome?.others.map(({ failure, runs }) => `${failure} (${runs})`) ?? [];
    return classes.length === 0 ? [] : [`${side}: ${classes.join('; ')}.`];
  };
  return [...list('Bad version', bad), ...list('Fixed version', fixed)].join(' ');
}

export function resultLine(result: Result): string {
  const { name, bad, error = bad?.error ?? bad?.undecided?.reason } = result;
  const verdict = verdictOf(result);
  const details = [
    bad && `(${cost(bad)})`,
    verdict === 'found' ? undefined : error,
    shrinking(result),
    otherFailures(result),
  ];
  return [`${name}: ${verdict}`, ...details.filter(Boolean)].join(' ');
}

function share(found: number, cases: readonly Case[]): string {
  const available = cases.filter(({ unavailable }) => unavailable === undefined).length;
  const without = `, or ${found} of ${available} without those that can't be installed or provoked`;
  return `Found: ${found} of ${count(cases.length, 'bug')}${available < cases.length ? without : ''}.`;
}

/** Markdown. Cases without a result count as not found, so that a partial measurement can't look better than it is. */
export function resultTable(cases: readonly Case[], results: ReadonlyMap<string, Result>): string {
  const measured = cases.flatMap((one) => {
    const result = results.get(one.name);
    return result === undefined || one.unavailable !== undefined ? [] : [{ one, result, verdict: verdictOf(result) }];
  });
  const unmeasured = cases.filter(({ name, unavailable }) => !results.has(name) && unavailable === undefined);
  const unavailable = cases.flatMap((one) =>
    one.unavailable === undefined ? [] : [`- ${one.name}: ${one.unavailable}`],
  );
  const omissions = [
    ...(unmeasured.length === 0 ? [] : [`Not measured: ${unmeasured.map(({ name }) => name).join(', ')}.`]),
    ...(unavailable.length === 0 ? [] : ["Can't be installed or provoked:", unavailable.join('\n')]),
  ];
  if (measured.length === 0) return omissions.join('\n\n');
  const misses = measured.filter(({ verdict }) => verdict !== 'found');
  const budgets = (side: 'bad' | 'fixed'): string =>
    distinct(measured.flatMap(({ result }) => result[side]?.budgetSeconds ?? []).sort((a, b) => a - b)) || '0';
  const hasShrunk = measured.some(({ result }) => result.shrunk !== undefined);
  const rows = measured.map(({ one, result, verdict }) =>
    row([
      `[${one.name}](${one.source})`,
      ...[one.bad, one.fixed].map((versions) => Object.values(versions ?? {})[0] ?? 'none'),
      escaped(one.symptom),
      verdict === 'found' ? verdict : `**${verdict}**`,
      ...[result.bad, result.fixed].map((outcome) => (outcome === undefined ? '' : cost(outcome))),
      ...(hasShrunk ? [shrinking(result)] : []),
    ]),
  );
  const causes = misses.flatMap(({ one }) => (one.miss === undefined ? [] : [`- ${one.name}: ${one.miss}`]));
  const unexplained = misses.filter(({ one }) => one.miss === undefined).map(({ one }) => one.name);
  if (unexplained.length > 0) causes.push(`- The cause is not known: ${unexplained.join(', ')}.`);
  const others = measured
    .filter(({ result }) => otherFailures(result) !== '')
    .map(({ one, result }) => `- ${one.name}. ${escaped(otherFailures(result))}`);
  const header = ['case', 'bad', 'fixed', 'what a client sees', 'result', 'bad version', 'fixed version'];
  if (hasShrunk) header.push('shrunk to');
  return [
    `${share(measured.length - misses.length, cases)} ` +
      `Budget of CPU time: ${budgets('bad')} s for the bad version, ${budgets('fixed')} s for the fixed one. ` +
      `Measured on ${distinct(measured.map(({ result }) => result.date))}, ` +
      `at ${distinct(measured.map(({ result }) => result.commit))}.`,
    [row(header), row(header.map((_, column) => (column < 5 ? '---' : '---:'))), ...rows].join('\n'),
    ...omissions,
    ...(causes.length === 0 ? [] : ['Why bugs were not found:', causes.join('\n')]),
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
  if (group === 'unseen') return 'Unseen';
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
