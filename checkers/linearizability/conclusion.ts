/** Combines the results of a history's parts into one verdict. */

import { count } from '../../src/history/format.ts';
import type { Verdict } from '../verdict.ts';
import { detailedMax, type PartsReport } from './check-parts.ts';
import { generalSearch } from './decision.ts';
import { findingOf } from './finding.ts';
import { chooseLinearizations } from './linearizations.ts';
import type { ModelNotes } from './model-notes.ts';
import type { Split } from './part.ts';
import { leadingUndecided, type Failure, type LinearizableVerdict, type Undecided } from './verdict.ts';

/** The verdict for a history with an operation that the model does not know. */
export function objected(
  model: string,
  { objection: reason, details }: Extract<Split, { kind: 'objection' }>,
): LinearizableVerdict {
  const parts = { valid: 0, invalid: 0, unknown: 0 };
  const nothing = {
    method: generalSearch,
    methods: {},
    operations: 0,
    parts,
    failures: [],
    findings: [],
    undecided: [],
  };
  return { valid: 'unknown', reason, ...details, model, ...nothing };
}

/** `reports` cover disjoint parts of the history. `operations` is the total number of client operations. */
export function conclusion(model: string, operations: number, reports: readonly PartsReport[]): LinearizableVerdict {
  const noted = (name: keyof ModelNotes): string | undefined => reports.find((report) => name in report)?.[name];
  const refusal = noted('refusal');
  if (refusal !== undefined) return objected(model, { kind: 'objection', objection: refusal });
  const methods = summed(reports.map((report) => report.methods));
  const failures = reports
    .flatMap((report) => report.failures)
    .sort((a, b) => a.brief.completion - b.brief.completion)
    .map(({ brief, detailed }, i) => (i < detailedMax ? (detailed ?? brief) : brief));
  const undecided = reports.flatMap((report) => report.undecided).sort((a, b) => byText(a.key ?? '', b.key ?? ''));
  const refuted = reports.flatMap((report) => report.refuted).sort(byText);
  const confirmed = sum(reports.map((report) => report.confirmed));
  const skipped = sum(reports.map((report) => report.skipped));
  const hasOrders = reports.some((report) => report.linearizations !== undefined);
  const orders = reports.flatMap((report) => report.linearizations ?? []);
  const valid = sum(reports.map((report) => report.valid));
  const isViolationConfirmed = failures.some(({ confirmedOn }) => confirmedOn !== undefined);
  // A method that was wrong about one part is not believed about another.
  const believed = refuted.length === 0 || isViolationConfirmed ? failures : [];
  const verdict = answer(believed, undecided, skipped, refuted);
  const note = believed.length > 0 ? noted('assumption') : undecided.length > 0 ? noted('advice') : undefined;
  return {
    ...verdict,
    ...(note !== undefined && { reason: `${verdict.reason ?? ''}. ${note}` }),
    ...(verdict.valid !== 'unknown' && { confirmed: verdict.valid ? confirmed === valid : isViolationConfirmed }),
    model,
    method: Object.keys(methods).join(', ') || generalSearch,
    methods,
    operations,
    parts: {
      valid,
      invalid: believed.length,
      unknown: undecided.length + refuted.length + failures.length - believed.length,
      ...(skipped === 0 ? {} : { skipped }),
    },
    failures: believed,
    findings: believed.map(findingOf),
    undecided,
    ...(confirmed === 0 && refuted.length === 0 ? {} : { witnesses: { confirmed, refuted } }),
    ...(hasOrders && { linearizations: chooseLinearizations(orders, detailedMax) }),
  };
}

/** `2,104 operations over 12 keys have a valid linearization.` */
export function linearizableSummary({ operations, parts }: LinearizableVerdict): string {
  const keys = parts.valid + parts.invalid + parts.unknown;
  // If no operation has a known outcome, there may be no keys to count.
  const over = keys === 0 ? '' : ` over ${count(keys, 'key')}`;
  return `${count(operations, 'operation')}${over} ${operations === 1 ? 'has' : 'have'} a valid linearization.`;
}

function answer(
  failures: readonly Failure[],
  undecided: readonly Undecided[],
  skipped: number,
  refuted: readonly string[],
): Pick<Verdict, 'valid' | 'reason'> {
  const [failed] = failures;
  if (failed !== undefined) {
    const others = failures.length - 1;
    const more = others === 0 ? '' : ` (and ${others} more ${others === 1 ? 'key fails' : 'keys fail'})`;
    return { valid: false, reason: `not linearizable: ${failed.explanation}${more}` };
  }
  const [wrong] = refuted;
  if (wrong !== undefined)
    return { valid: 'unknown', reason: `an answer failed its confirmation, which is a bug in Clew: ${wrong}` };
  const open = leadingUndecided(undecided);
  if (open !== undefined) {
    const where = open.key === null ? '' : ` for key ${open.key}`;
    const others = undecided.length - 1;
    const more = others === 0 ? '' : ` (and for ${others} more)`;
    const reason = `linearizability is not decided${where}${more}: ${open.reason}; try a larger ${open.raise}`;
    return { valid: 'unknown', reason };
  }
  if (skipped > 0) return { valid: 'unknown', reason: `the check was cancelled with ${skipped} parts unchecked` };
  return { valid: true };
}

/** The most used first. */
function summed(counts: readonly Readonly<Record<string, number>>[]): Readonly<Record<string, number>> {
  const sums = new Map<string, number>();
  for (const [name, count] of counts.flatMap((each) => Object.entries(each))) {
    sums.set(name, (sums.get(name) ?? 0) + count);
  }
  return Object.fromEntries([...sums].sort(([a, n], [b, m]) => m - n || byText(a, b)));
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
