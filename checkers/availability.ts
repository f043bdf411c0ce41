/** Measures the longest time without a successful operation, before and after the final healing. */

import { healingOf } from '../src/history/nemesis-record.ts';
import type { History, Operation } from '../src/history/operation.ts';
import { count, duration } from '../src/history/format.ts';
import { OutageWatch } from './outage.ts';
import { untested } from './service.ts';
import type { Checker, Verdict } from './verdict.ts';

/** An interval without an `ok`. Times are in ns since the test started. */
export interface Outage {
  readonly ms: number;
  readonly startTime: number;
  readonly endTime: number;
  /** The operations that bound it: an `ok`, the first invocation, the healing, or the last client operation. */
  readonly startIndex: number;
  readonly endIndex: number;
}

export interface AvailabilityVerdict extends Verdict {
  /** The longest outage before healing completed, or of the whole history if nothing was healed. */
  readonly before: Outage | null;
  /** The longest outage after healing, null when nothing was healed. */
  readonly after: Outage | null;
  /** From the end of healing to the first `ok`; null when there was none. */
  readonly recoveredAfterMs: number | null;
}

export interface AvailabilityOptions {
  readonly hasShare?: boolean;
  /** Operations that succeed while the system is down. */
  readonly background?: readonly string[] | undefined;
  /** Updates that count only if they succeed. */
  readonly conditionalUpdates?: readonly string[] | undefined;
  /** How long the system may take to accept updates again. Successful reads would hide that it does not. */
  readonly updates?: { readonly limitMs: number; readonly isUpdate: (invocation: Operation) => boolean } | undefined;
}

const recoveryAdvice =
  'Look at the roles and the last log lines of the nodes. If the system needs longer to recover, raise "recoversWithinS" or --time-limit. If it never recovers, it has a bug.';

/**
 * Healing is the completion of the last nemesis operation `heal`. The verdict is unknown if no operation was `ok` after
 * it, or if the run ends in an outage of its updates. It is also unknown if the system was already down for most of the
 * time under faults, unless the system declares a success rate (`hasShare`): then that rate decides how much is enough.
 */
export function availability({
  hasShare = false,
  background,
  ...ofUpdates
}: AvailabilityOptions = {}): Checker<AvailabilityVerdict> {
  return {
    name: 'availability',
    description: 'the longest time without a success, and whether successes came back after healing',
    check(all) {
      const history = background
        ? all.filter(({ process, f }) => process === 'nemesis' || !background.includes(f))
        : all;
      const verdict = recovery(history);
      if (hasShare || verdict.valid !== true) return verdict;
      const problem = untested(history) ?? finalOutage(history, ofUpdates);
      return problem === null ? verdict : { ...verdict, valid: 'unknown', ...problem };
    },
    summary,
  };
}

function summary({ before, recoveredAfterMs: after }: AvailabilityVerdict): string {
  if (before === null) return 'There were too few operations to measure availability.';
  const healed = after === null ? '' : `; the first ok came ${duration(after * 1e6)} after healing`;
  return `The longest time without an ok was ${duration(before.ms * 1e6)}${healed}.`;
}

function finalOutage(history: History, { updates, conditionalUpdates = [] }: AvailabilityOptions) {
  const healed = healingOf(history);
  if (healed === undefined || updates === undefined) return null;
  const outage = new OutageWatch({ fromMs: healed.time / 1e6, limitMs: updates.limitMs });
  const updating = new Set<Operation['process']>();
  let endMs = 0;
  for (const operation of history) {
    const { process, type, time, index } = operation;
    if (process === 'nemesis' || index < healed.index) continue;
    if (type === 'invoke' && updates.isUpdate(operation)) {
      updating.add(process);
      outage.onAttempt(operation);
    } else if (updating.delete(process)) {
      endMs = time / 1e6;
      if (type === 'ok') outage.onSuccess(endMs);
      else outage.onFailure(operation);
    } else if (type === 'ok' && conditionalUpdates.includes(operation.f)) outage.onSuccess(time / 1e6);
  }
  if (outage.evidence(endMs).length === 0) return null;
  const reason = `after all faults had ended, none of the last ${count(outage.attempts.length, 'update')} succeeded, in ${duration(outage.lengthMs(endMs) * 1e6)}`;
  return { reason, advice: recoveryAdvice };
}

function recovery(history: History): AvailabilityVerdict {
  const healed = healingOf(history);
  const ofClients = history.filter(({ process }) => process !== 'nemesis');
  if (healed === undefined) return { valid: true, before: longest(ofClients), after: null, recoveredAfterMs: null };

  const underFaults = ofClients.filter(({ index }) => index < healed.index);
  // A fault may outlast the clients. If their last operation succeeded, nothing shows an outage after it.
  const before = longest(underFaults.at(-1)?.type === 'ok' ? underFaults : [...underFaults, healed]);
  const since = ofClients.filter(({ index }) => index > healed.index);
  const after = longest([healed, ...since]);
  const firstOk = since.find(({ type }) => type === 'ok');
  if (firstOk !== undefined) {
    return { valid: true, before, after, recoveredAfterMs: (firstOk.time - healed.time) / 1e6 };
  }
  const problem = since.some(({ type }) => type === 'invoke')
    ? {
        reason: 'the system never became available again: no operation succeeded after all faults had ended',
        advice: recoveryAdvice,
      }
    : {
        reason: 'no operation was tried after all faults had ended, so it is unknown whether the system recovered',
        advice: 'Run it again, to its end.',
      };
  return { valid: 'unknown', ...problem, before, after, recoveredAfterMs: null };
}

/**
 * The longest interval without an `ok` between the first and the last operation; null for fewer than two operations.
 */
function longest(operations: readonly Operation[]): Outage | null {
  const [first] = operations;
  const last = operations.at(-1);
  if (first === undefined || last === undefined || first === last) return null;
  let start = first;
  let result: Outage | null = null;
  for (const operation of operations) {
    if (operation !== last && operation.type !== 'ok') continue;
    const ms = (operation.time - start.time) / 1e6;
    if (operation !== start && (result === null || ms > result.ms)) {
      result = {
        ms,
        startTime: start.time,
        endTime: operation.time,
        startIndex: start.index,
        endIndex: operation.index,
      };
    }
    start = operation;
  }
  return result;
}
