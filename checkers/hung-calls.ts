/** Finds calls that were still waiting for their response long after every fault had ended. */

import { count } from '../src/history/format.ts';
import { nemesisRecord } from '../src/history/nemesis-record.ts';
import type { Operation } from '../src/history/operation.ts';
import type { CompactHistory } from '../src/history/compact-history.ts';
import type { Finding } from './finding.ts';
import { timeout } from './server-errors.ts';
import { passOn, notChecked, readsCompact, type DescribedChecker, type Verdict } from './verdict.ts';

export interface HungCallsOptions {
  /** How long a call may wait without any fault. */
  readonly withinMs: number;
  /** The operations whose timeouts the definition expects. */
  readonly mayFail: readonly string[];
  /** When faults begin that the history does not record. */
  readonly untilMs: number;
  /** Formats an invocation: `book("A1")`. */
  readonly describe: (invocation: Operation) => string;
}

export interface HungCallsVerdict extends Verdict {
  readonly findings: readonly Finding[];
  readonly operations: number;
}

export const neverReturns = 'never returns';

export function hungCalls(options: HungCallsOptions): DescribedChecker<HungCallsVerdict> {
  return {
    name: 'returns',
    description: 'calls that got no response long after the last fault',
    summary: ({ operations }) => `None of ${count(operations, 'call')} hung after the faults.`,
    check: readsCompact((history) => verdictOf(history, options)),
  };
}

function verdictOf(
  history: CompactHistory,
  { withinMs, mayFail, untilMs, describe }: HungCallsOptions,
): HungCallsVerdict {
  const { faults } = nemesisRecord(history);
  /** The first for each operation. */
  const findings = new Map<string, Finding>();
  for (const { invocation, completion } of history.calls()) {
    if (completion === null || !timeout.test(completion.error ?? '') || completion.time > untilMs * 1e6) continue;
    if (mayFail.includes(invocation.f) || findings.has(invocation.f)) continue;
    const met = faults.filter(({ fromNs, overNs }) => fromNs < completion.time && overNs > invocation.time);
    // A machine without power closes no connection, so its peers wait, and the client itself may be one of them.
    if (met.some(({ kind }) => kind === 'power')) continue;
    const faultFreeNs = completion.time - Math.max(invocation.time, ...met.map(({ overNs }) => overNs));
    if (faultFreeNs < withinMs * 1e6) continue;
    const since = met.length === 0 ? 'it began, with no fault meanwhile' : 'the last fault had ended';
    findings.set(invocation.f, {
      kind: neverReturns,
      isTimeout: true,
      about: invocation.f,
      reason: `${describe(invocation)} had not returned ${Math.floor(faultFreeNs / 1e9)} s after ${since}`,
      operation: invocation.index,
      others: [],
    });
  }
  const [first] = findings.values();
  const found = { findings: [...findings.values()], operations: history.callCount };
  if (history.callCount === 0) return { ...notChecked('there were no calls'), ...found };
  return first === undefined
    ? { ...passOn(history.callCount, 'call'), ...found }
    : { valid: false, reason: first.reason, ...found };
}
