/** Measures the longest time without a successful operation, before and after the final healing. */

import { healingOf } from '../src/history/nemesis-record.ts';
import type { CompactHistory } from '../src/history/compact-history.ts';
import type { Operation } from '../src/history/operation.ts';
import { duration } from '../src/history/format.ts';
import { gapsIn } from './outages.ts';
import { untested } from './service.ts';
import { passOn, readsCompact, type Checker, type Verdict } from './verdict.ts';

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
}

export const recoveryAdvice =
  'Look at the roles and the last log lines of the nodes. If the system needs longer to recover, raise "recoversWithinS" or --time-limit. If it never recovers, it has a bug: with "recoversWithinS" in the definition, an outage of twice that time is a violation.';

/**
 * Healing is the completion of the last nemesis operation `heal`. The verdict is unknown if no operation was `ok` after
 * it. It is also unknown if the system was already down for most of the
 * time under faults, unless the system declares a success rate (`hasShare`): then that rate decides how much is enough.
 */
export function availability({
  hasShare = false,
  background = [],
}: AvailabilityOptions = {}): Checker<AvailabilityVerdict> {
  return {
    name: 'availability',
    description: 'the longest time without a success, and whether successes came back after healing',
    check: readsCompact((history): AvailabilityVerdict => {
      const verdict = recovery(history, background);
      const problem = hasShare || verdict.valid !== true ? null : untested(history, background);
      return problem === null ? verdict : { ...verdict, valid: 'unknown', ...problem };
    }),
    summary,
  };
}

function summary({ before, recoveredAfterMs: after }: AvailabilityVerdict): string {
  if (before === null) return 'There were too few operations to measure availability.';
  const healed = after === null ? '' : `; the first ok came ${duration(after * 1e6)} after healing`;
  return `${after === null ? 'The' : 'Before healing, the'} longest time without an ok was ${duration(before.ms * 1e6)}${healed}.`;
}

function recovery(history: CompactHistory, background: readonly string[]): AvailabilityVerdict {
  const healed = healingOf(history);
  const before = scan(history, background, undefined, healed).longest;
  if (healed === undefined) return { valid: true, before, after: null, recoveredAfterMs: null };
  const { longest: after, firstOkNs, wasTried } = scan(history, background, healed, undefined);
  if (firstOkNs !== undefined)
    return { ...passOn(1, 'healing'), before, after, recoveredAfterMs: (firstOkNs - healed.time) / 1e6 };
  const problem = wasTried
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

/** Finds the longest interval without an `ok` between two operations, by default the first and the last of the clients. */
function scan(history: CompactHistory, background: readonly string[], from?: Operation, to?: Operation) {
  const { f, names, invoked, invokedAt } = history.callColumns();
  const counts = (name: number): boolean => !background.includes(names[name] as string);
  const row = f.findIndex(counts);
  const start = from ?? { index: invoked[row] ?? history.length, time: invokedAt[row] ?? 0 };
  const end = to ?? { index: history.length, time: Infinity };
  let longest: Outage | null = null;
  let firstOkNs: number | undefined;
  for (const gap of gapsIn(history, [start, end], { background })) {
    const isLast = gap.to === end;
    if (!isLast) firstOkNs ??= gap.to.time;
    // A fault may outlast the clients. If their last operation succeeded, nothing shows an outage after it.
    const until = !isLast ? gap.to : gap.lastIndex < 0 ? undefined : (to ?? history.at(gap.lastIndex));
    const ms = ((until?.time ?? -Infinity) - gap.from.time) / 1e6;
    if (until !== undefined && ms > (longest?.ms ?? -1))
      longest = {
        ms,
        startTime: gap.from.time,
        endTime: until.time,
        startIndex: gap.from.index,
        endIndex: until.index,
      };
  }
  return { longest, firstOkNs, wasTried: (invoked[f.findLastIndex(counts)] ?? -1) > start.index };
}
