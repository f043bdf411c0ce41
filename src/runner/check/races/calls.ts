/** Splits the history of a service without a model into trials, and says what happened to each call. */

import { isRefusal } from '../../../definitions/operations/promises.ts';
import { fieldsOf, type Json } from '../../../core/json.ts';
import { nemesisRecord } from '../../../history/nemesis-record.ts';
import type { History, Operation } from '../../../history/operation.ts';
import { pairs } from '../../../history/pairs.ts';
import { parseInvocation, parseResponse, statusIn } from '../../../workloads/service/calls.ts';
import { dataName } from '../../../core/data-operation.ts';
import { resetName } from '../../../workloads/service/resets.ts';
import type { Completion } from '../../../workloads/workload.ts';

export type Response =
  | { readonly kind: 'result'; readonly value: Json; readonly isRead: boolean }
  /** `refused` is a 4xx, and `error` a 5xx. `rejected` says that nothing happened, as a 503 or a 429 does. */
  | { readonly kind: 'refused' | 'error' | 'rejected'; readonly status: number | string; readonly why: string }
  /** `unsent`: an argument refers to a result that does not exist. */
  | { readonly kind: 'unknown' | 'unsent'; readonly why: string };

/** The responses to the calls of an order, and the name that the object had. */
export interface Execution {
  readonly key: string;
  readonly responses: readonly Response[];
}

export interface TrialCall {
  readonly invocation: Operation;
  readonly f: string;
  readonly n: number;
  /** With references to the results of other calls. */
  readonly args: readonly Json[];
  readonly user: string;
  readonly response: Response;
  /** The index of its completion, and its time in ms. */
  readonly end: number;
  readonly endMs: number;
  /** It overlapped another call or a fault. */
  readonly isRacing: boolean;
  /** A fault had begun before its end. A pool may keep a broken connection long after that. */
  readonly isAfterFault: boolean;
  /** The service had time for its background work before this call. */
  readonly isAfterRest: boolean;
  /** For a call of a scenario: its object, and how long the service was idle before it. */
  readonly scripted?: { readonly key: string; readonly idleMs: number };
  /** Its result says nothing: it reports a fault, as an error page with the status 200 does, or builds on such a result. */
  readonly isInDoubt?: true;
}

export interface Trial {
  readonly key: string;
  /** In the order of their invocations. */
  readonly calls: readonly TrialCall[];
  /** It began in the state after the start, or on a fresh object. */
  readonly isClean: boolean;
  /** Something broke in it. A call that is merely held for long does not count. */
  readonly hasFault: boolean;
  /** Something broke in an earlier trial, and may still have effects. */
  readonly followsFault: boolean;
}

/** The pause after a call. A replay starts calls by the clock, and has to keep their order though latencies differ. */
export const gapMs = 20;
/** The pause that lets background work finish. Half of it counts as a rest too, since shrinking rounds times. */
export const restMs = 1000;
/** A shorter hold only reorders calls. A longer one may cause timeouts. */
export const longHoldMs = 1000;

export function responseOf(completion: Pick<Completion, 'value' | 'error'> & { readonly type: string }): Response {
  const { type, value, error = '' } = completion;
  if (type === 'ok') {
    const response = parseResponse(value);
    if (isRefusal(response)) return { kind: 'refused', status: response.refused, why: response.why ?? '' };
    return { kind: 'result', value: response.answer, isRead: response.isRead === true };
  }
  if (fieldsOf(value)['isOpen'] === true) return { kind: 'unsent', why: error };
  const stated = statusIn(error);
  if (stated !== null && stated.status >= 500 && stated.status !== 503) return { kind: 'error', ...stated };
  if (type === 'info') return { kind: 'unknown', why: error };
  return { kind: 'rejected', status: error, why: '', ...stated };
}

type Span = readonly [fromMs: number, toMs: number, isHold?: boolean];
const overlap = (a: Span, b: Span): boolean => a[0] <= b[1] && b[0] <= a[1];
export const startMs = ({ invocation }: Pick<TrialCall, 'invocation'>): number => invocation.time / 1e6;

function faultSpans(history: History, crashesMs: readonly number[]): readonly Span[] {
  const faults = nemesisRecord(history).faults.filter(
    ({ kind, fromNs, toNs }) => kind !== 'stall' && (kind !== 'hold' || toNs - fromNs >= longHoldMs * 1e6),
  );
  return [
    ...faults.map(({ kind, fromNs, overNs }): Span => [fromNs / 1e6, overNs / 1e6, kind === 'hold']),
    ...crashesMs.map((ms): Span => [ms, ms]),
  ];
}

interface TrialOptions {
  /** The definition has `each`. */
  readonly hasObjects: boolean;
  readonly crashesMs?: readonly number[];
  /** Calls from then on belong to the check of progress. */
  readonly untilMs?: number | undefined;
}

export function trialsIn(
  history: History,
  { hasObjects, crashesMs = [], untilMs = Infinity }: TrialOptions,
): readonly Trial[] {
  const all = pairs(history).filter(
    ({ invocation }) => invocation.process !== 'nemesis' && invocation.time / 1e6 < untilMs,
  );
  const resets = all.filter(({ invocation }) => invocation.f === resetName);
  const calls = all.flatMap(({ invocation, completion }) => {
    const { n, args, drawn = args, user, round = 0 } = parseInvocation(invocation.value);
    const response = responseOf(completion ?? { type: 'info', value: null });
    // Final reads are repeated until they stop changing, which no replay would do in step.
    if (invocation.f === resetName || response.kind === 'unsent' || round > 0) return [];
    const [end, endMs] = [completion?.index ?? Infinity, (completion?.time ?? Infinity) / 1e6];
    return [{ invocation, f: invocation.f, n, args: drawn, user, response, end, endMs }];
  });
  const faults = faultSpans(history, crashesMs);
  return Array.from(
    Map.groupBy(calls, ({ invocation }) => invocation.key ?? ''),
    ([key, own]) => {
      const [from, to] = [own[0]?.invocation.index ?? 0, Math.max(...own.map(({ end }) => end))];
      const reset = resets.findLast(({ invocation }) => invocation.index < to);
      const cleanFrom = reset === undefined ? -1 : reset.completion?.type === 'ok' ? reset.completion.index : Infinity;
      const isAlone = calls.every(
        ({ invocation, end }) => invocation.key === key || end < cleanFrom || invocation.index > to,
      );
      const recent = faults.filter(
        ([, toMs]) =>
          toMs >= (reset?.completion?.time ?? history[from]?.time ?? 0) / 1e6 || from === calls[0]?.invocation.index,
      );
      const described = own.map((call, i): TrialCall => {
        const { index } = call.invocation;
        const span: Span = [startMs(call), call.endMs];
        const hasRival = own.some((other) => other !== call && other.invocation.index < call.end && index < other.end);
        const idleSinceMs = Math.max(...own.slice(0, i).map(({ endMs }) => endMs));
        return {
          ...call,
          isRacing: hasRival || recent.some((fault) => overlap(fault, span)),
          isAfterFault: recent.some(([fromMs]) => fromMs <= call.endMs),
          isAfterRest: i > 0 && span[0] - idleSinceMs >= restMs / 2,
        };
      });
      const lastMs = Math.max(...own.map(({ endMs }) => endMs));
      const broken = faults.filter(([fromMs, , isHold]) => isHold !== true && fromMs <= lastMs);
      return {
        key,
        // The tables may be in any state while a call runs, or after a fault.
        calls: described.filter(({ f, isRacing, isAfterFault }) => f !== dataName || !(isRacing || isAfterFault)),
        isClean: cleanFrom < from && (hasObjects || isAlone),
        hasFault:
          broken.some((fault) => recent.includes(fault)) || own.some(({ response }) => response.kind === 'unknown'),
        followsFault: broken.some((fault) => !recent.includes(fault)),
      };
    },
  );
}

export const withoutData = (trial: Trial): Trial => ({
  ...trial,
  calls: trial.calls.filter(({ f }) => f !== dataName),
});

/** The name of an operation without the number that tells equal requests of a recording apart. */
export const familyOf = (f: string): string => f.replace(/ #\d+$/, '');
