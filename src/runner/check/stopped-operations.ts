/**
 * Finds operations that a healed system no longer serves. The checks of progress are content if others succeed, and the
 * workload's checkers find nothing wrong with calls that failed.
 */

import { notChecked, type Verdict } from '../../../checkers/verdict.ts';
import { andMore, count, duration } from '../../history/format.ts';
import { healingOf, lostNodes } from '../../history/nemesis-record.ts';
import { MISMATCH, type Operation } from '../../history/operation.ts';
import { transactionReads } from '../../workloads/reads.ts';
import { mayBeUnavailable } from './bad-disk.ts';
import { isModulePath } from '../resolve/modules.ts';
import type { Run } from '../execute/run.ts';

/** An operation that has succeeded since healing is suspect again after this many failures in a row. */
const failuresToSuspect = 5;
/** Conflicts between clients may explain fewer. */
const failuresToReport = 10;
/** The circuit breakers and leases of services commonly last 30 s. */
const serviceLimitMs = 35_000;

/** What has happened to one kind of operation since its latest success. */
interface Streak {
  /** When that success was invoked; -Infinity if there was none. */
  readonly servedMs: number;
  readonly failures: { readonly invocation: Operation; readonly error: string }[];
}

const kindOf = (call: Operation): string => (transactionReads.isRead(call) ? 'read-only txn' : call.f);

function isServed({ plan, subject: { workload } }: Run, { type, f, error = '' }: Operation): boolean {
  if (type !== 'fail') return type === 'ok';
  // In a workload of the user's, a failure may mean "sold out".
  return error === MISMATCH || (workload.refusals?.includes(error) ?? (isModulePath(plan.workload) && f !== 'read'));
}

/** Returns a function that gives the current streak of each kind. A success replaces the streak by a new object. */
function trackStreaks(run: Run): () => ReadonlyMap<string, Streak> {
  const { history } = run.notes.log;
  const streaks = new Map<string, Streak>();
  const invoked = new Map<Operation['process'], Operation>();
  let seen = 0;
  return () => {
    for (const event of history.slice(seen)) {
      const { process, type, error = 'no reason' } = event;
      if (type === 'invoke' && process !== 'nemesis') invoked.set(process, event);
      const invocation = invoked.get(process);
      if (invocation === undefined || type === 'invoke') continue;
      const kind = kindOf(invocation);
      const streak = streaks.get(kind) ?? { servedMs: -Infinity, failures: [] };
      streaks.set(kind, streak);
      if (isServed(run, event))
        streaks.set(kind, { servedMs: Math.max(streak.servedMs, invocation.time / 1e6), failures: [] });
      else if (run.subject.workload.isExcused?.(event) !== true) streak.failures.push({ invocation, error });
    }
    seen = history.length;
    return streaks;
  };
}

/** Since when the system has to serve every operation. Null if it need not, or if it has failed the check of progress. */
function healthySinceMs(run: Run): number | null {
  const { plan, subject, notes, time } = run;
  if (mayBeUnavailable(run) || subject.system.availability?.(plan.settings) !== undefined) return null;
  if (run.rules.requiresCoverage) return (healingOf(notes.log.history)?.time ?? Infinity) / 1e6;
  const phase = notes.progress?.phase();
  const hasLastingFaults = plan.course.kind === 'drawn' && plan.course.lasting.length > 0;
  if (hasLastingFaults || phase?.quorum.length !== plan.nodes.length) return null;
  return notes.progress?.failure(time.nowMs()) === null ? phase.fromMs : null;
}

/**
 * Returns whether clients may stop, which is not before `isOver`. While an operation keeps failing, they go on until it
 * succeeds or has had its time to recover. The verdict is then in `notes.end.operations`.
 */
export function untilAllServed(run: Run, isOver: () => boolean): () => boolean {
  const { end } = run.notes;
  let judge: ReturnType<typeof watchSuspects> | undefined;
  return () => {
    if (judge === undefined) {
      if (!isOver()) return false;
      judge = watchSuspects(run);
    }
    return judge === null || (end.operations ??= judge()) !== null;
  };
}

/** Null if the check does not apply. Otherwise a function that gives the verdict, or null while it needs more calls. */
function watchSuspects(run: Run): (() => Verdict | null) | null {
  const { plan, subject, notes, time } = run;
  const healedMs = healthySinceMs(run);
  const streaks = trackStreaks(run);
  // Other checks report a system that serves nothing.
  if (healedMs === null || ![...streaks().values()].some(({ servedMs }) => servedMs >= healedMs)) return null;
  const suspects = [...streaks()].filter(
    ([, { servedMs, failures }]) => failures.length >= (servedMs < healedMs ? 1 : failuresToSuspect),
  );
  if (suspects.length === 0) return () => ({ valid: true });
  const leastMs = subject.system.promises === undefined ? 0 : serviceLimitMs;
  const limitMs =
    Math.max(leastMs, run.timeouts.afterHealingMs, 2 * (plan.progress?.settleMs ?? 0)) +
    notes.replication.backoffMs(healedMs);
  const deadlineMs = time.nowMs() + 2 * limitMs;
  // The only server that takes an operation may not have been asked yet.
  const lost = lostNodes(notes.log.history);
  const nodes = run.can.runPrograms ? plan.nodes.slice(0, plan.concurrency).filter((node) => !lost.includes(node)) : [];
  const describeOutage = ([kind, { servedMs, failures }]: readonly [string, Streak]): readonly string[] => {
    const last = failures.at(-1);
    const lengthMs = (last?.invocation.time ?? 0) / 1e6 - Math.max(servedMs, healedMs);
    if (last === undefined || lengthMs < limitMs) return [];
    const calls = failures.map(({ invocation }) => invocation).filter((call) => call.time / 1e6 >= healedMs);
    if (calls.length < failuresToReport || !nodes.every((node) => calls.some((call) => call.node === node))) return [];
    return [
      `"${kind}" is not served: ${count(calls.length, 'call')} in a row failed in ${duration(lengthMs * 1e6)} without a fault, the last with: ${last.error}`,
    ];
  };
  return () => {
    const failing = suspects.filter(([kind, streak]) => streaks().get(kind) === streak);
    if (failing[0] === undefined) return { valid: true };
    const outages = failing.flatMap(describeOutage);
    if (outages[0] !== undefined) {
      const advice =
        'If the system needs longer to recover, raise "recoversWithinS". If the operation never works again, the system or its client has a bug.';
      return { valid: 'unknown', reason: `${outages[0]}${andMore(outages.length)}`, advice };
    }
    if (time.nowMs() < deadlineMs) return null;
    return notChecked(`the last calls of "${failing[0][0]}" failed, but were too few to show that it is not served`);
  };
}
