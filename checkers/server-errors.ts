/**
 * Finds calls that a service answered with a 5xx status, or not at all, although no fault had been injected. Calls after the
 * first fault are not checked: a pool may keep a broken connection for any length of time.
 */

import { count } from '../src/history/format.ts';
import { nemesisRecord, type RecordedFault } from '../src/history/nemesis-record.ts';
import type { History, Operation } from '../src/history/operation.ts';
import { pairs } from '../src/history/pairs.ts';
import { listedFindings, type Finding } from './finding.ts';
import { passOn, notChecked, type DescribedChecker, type Verdict } from './verdict.ts';

export interface ServerErrorsOptions {
  /** The operations whose errors and timeouts the definition expects. */
  readonly mayFail: readonly string[];
  /** When something that the history does not record first disturbed the service, such as a crash. */
  readonly disturbedAtMs: number;
  /** False on real machines, where other processes may be the reason for a timeout. */
  readonly isTimeVirtual: boolean;
  /** Whether stalls of goroutines only reorder calls. Between several nodes they may also cause a failover. */
  readonly isSingleNode: boolean;
  /** Another checker judges 5xx responses, so only timeouts count. */
  readonly onlyTimeouts?: boolean;
  /** Formats an invocation: `book("A1")`. */
  readonly describe: (invocation: Operation) => string;
}

export interface ServerErrorsVerdict extends Verdict {
  readonly findings: readonly Finding[];
  /** How many calls ended before the first fault. */
  readonly operations: number;
}

export const noResponse = 'no response';

/** A delay below this does not plausibly trigger a timeout in the service. */
export const shortNs = 200e6;

/** The HTTP helpers report `500 text`, after the node's name if the outcome is unknown. 503 means "retry later". */
const serverError = /^(?:[\w.-]+: )?((?!503)5\d\d(?: [^]*)?)$/;
export const timeout = /^[\w.-]+: no answer (within \d+ ms)$/;
const textMax = 200;

/** Whether a call ended with a 5xx status that does not ask the client to retry later. */
export const isServerError = (completion: Operation | null): boolean => serverError.test(completion?.error ?? '');

export interface Call {
  readonly invocation: Operation;
  readonly completion: Operation;
}

export const durationOf = ({ invocation, completion }: Call): number => completion.time - invocation.time;

/** How long the effects of a long hold may outlast it, at least. */
const afterHoldNs = 1e9;

/** A short hold only reorders calls. A longer one may cause timeouts and expired leases, until a while after its end. */
function mayHaveCaused({ fromNs, toNs }: RecordedFault, { invocation, completion }: Call): boolean {
  const heldNs = toNs - fromNs;
  return (
    heldNs >= shortNs && completion.time >= fromNs + shortNs && invocation.time < toNs + Math.max(heldNs, afterHoldNs)
  );
}

/**
 * After stalls, a slow error proves nothing. But a call that stays unanswered for half of its timeout after they have
 * ended waits for something that will not happen, such as a lost wake-up.
 */
function mayHaveSlowed({ fromNs, toNs }: RecordedFault, call: Call, isTimeout: boolean): boolean {
  const { time } = call.completion;
  return time >= fromNs && (!isTimeout || time - toNs < durationOf(call) / 2);
}

/** Whether the call waited in a queue: several calls that overlapped it were slow too, and succeeded. */
function isOverloaded(call: Call, all: readonly Call[]): boolean {
  const slow = all.filter(
    (other) =>
      other.completion.type === 'ok' &&
      other.invocation.time < call.completion.time &&
      other.completion.time > call.invocation.time &&
      durationOf(other) >= durationOf(call) / 4,
  );
  return slow.length >= 2;
}

export function serverErrors(options: ServerErrorsOptions): DescribedChecker<ServerErrorsVerdict> {
  return {
    name: 'errors',
    description: 'calls that got a 5xx status, or no response, before any fault',
    summary: ({ operations }) => `No unexpected error in ${count(operations, 'call')} before the first fault.`,
    check: (history) => verdictOf(history, options),
  };
}

function verdictOf(history: History, options: ServerErrorsOptions): ServerErrorsVerdict {
  const { mayFail, disturbedAtMs, isTimeVirtual, isSingleNode, describe } = options;
  const {
    holds = [],
    stalls = [],
    others = [],
  } = Object.groupBy(nemesisRecord(history).faults, ({ kind }) =>
    kind === 'hold' ? 'holds' : kind === 'stall' && isSingleNode ? 'stalls' : 'others',
  );
  const untilNs = others.reduce((first, { fromNs }) => Math.min(first, fromNs), disturbedAtMs * 1e6);
  const all = pairs(history).flatMap(({ invocation, completion }) =>
    completion === null || invocation.process === 'nemesis' ? [] : [{ invocation, completion }],
  );
  const calls = all
    .filter(({ completion }) => completion.time < untilNs)
    .sort((a, b) => a.completion.index - b.completion.index);
  /** By the text of the error: a service that is broken for good gives the same error for every operation. */
  const findings = new Map<string, Finding>();
  for (const call of calls) {
    const { invocation, completion } = call;
    const [, status] = options.onlyTimeouts === true ? [] : (serverError.exec(completion.error ?? '') ?? []);
    const [, within] = timeout.exec(completion.error ?? '') ?? [];
    if ((status ?? within) === undefined || mayFail.includes(invocation.f)) continue;
    // Later errors may follow from one that is excused.
    if (holds.some((hold) => mayHaveCaused(hold, call))) break;
    const isSlowed = !isTimeVirtual || stalls.some((stall) => mayHaveSlowed(stall, call, status === undefined));
    if (durationOf(call) >= shortNs && (isSlowed || isOverloaded(call, all))) break;
    const text = status?.replaceAll(/\s+/g, ' ').trim().slice(0, textMax);
    const got = text === undefined ? `no response ${within ?? ''}` : `the response ${text}`;
    const name = got.replaceAll(/\d+/g, '#');
    if (findings.has(name)) continue;
    const wasStalled = stalls.some(({ fromNs }) => fromNs < completion.time);
    findings.set(name, {
      ...(text === undefined ? { kind: noResponse, isTimeout: true } : { kind: 'server error' }),
      about: invocation.f,
      reason: `${describe(invocation)} got ${got}, without any fault${wasStalled ? ' but stalls of goroutines' : ''}`,
      operation: invocation.index,
      others: overlapping(call, all),
    });
    // A call that hangs may hold a lock or a connection that later calls wait for.
    if (text === undefined) break;
  }
  const [first] = findings.values();
  const operations = calls.length;
  if (operations === 0) return { ...notChecked('no call ended before the first fault'), findings: [], operations };
  if (first === undefined) return { ...passOn(operations, 'call'), findings: [], operations };
  return {
    valid: false,
    reason: first.reason,
    findings: listedFindings([...findings.values()], findingsMax),
    operations,
  };
}

const findingsMax = 10;
const othersMax = 3;

/** The first few calls on the same key that were in progress during this one: the likely partners in a race. */
const overlapping = ({ invocation, completion }: Call, all: readonly Call[]): readonly number[] =>
  all
    .filter((other) => other.invocation !== invocation && other.invocation.key === invocation.key)
    .filter((other) => other.invocation.index < completion.index && other.completion.index > invocation.index)
    .slice(0, othersMax)
    .map((other) => other.invocation.index);
