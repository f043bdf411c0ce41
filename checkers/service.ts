/**
 * Determines whether the system was serving requests while faults were injected. A fault that hits a system that is
 * already down tests nothing.
 */

import { nemesisRecord, nodesHit, type RecordedFault } from '../src/history/nemesis-record.ts';
import { compactOf, type AnyHistory, type CompactHistory } from '../src/history/compact-history.ts';
import { duration } from '../src/history/format.ts';
import { boundsOf, gapsIn } from './outages.ts';
import type { Verdict } from './verdict.ts';

/** A time interval, in ns since the test started. */
export interface Stretch {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface Service {
  /** From the first fault to the beginning of healing: the time in which the system is tested. */
  readonly tested: Stretch;
  /**
   * The intervals in which no request succeeded, although the fault that caused the outage had ended. Other faults
   * tested nothing during them.
   */
  readonly idle: readonly Stretch[];
}

/** Shorter outages are normal: an election, or clients failing over to another node. */
const briefNs = 2e9;

/** Null for a history without faults. */
export function serviceUnderFaults(history: AnyHistory, background: readonly string[] = []): Service | null {
  const { faults, healings } = nemesisRecord(history);
  const [first] = faults;
  if (first === undefined) return null;
  const healed = healings[0]?.invocation ?? history.at(-1);
  const tested = { fromNs: first.fromNs, toNs: Math.max(first.fromNs, healed?.time ?? 0) };
  const compact = compactOf(history);
  const majorityStops = stoppingMajority(faults, new Set(compact.callColumns().run.nodes));
  const idle = outagesIn(compact, tested, background).flatMap(({ fromNs, refusedNs, toNs }) => {
    // Some failures are normal responses, such as "sold out", and precede the fault that stops the system.
    const causes = faults.filter((fault) => fault.fromNs <= Math.max(refusedNs, fromNs + briefNs));
    const overNs = Math.max(fromNs, ...causes.map((fault) => fault.toNs));
    const since = majorityStops.reduce(stillStopped, overNs);
    return toNs - since > briefNs ? [{ fromNs: since, toNs }] : [];
  });
  return { tested, idle };
}

/** An interval of twice the outage leaves half of it for calls, and ten intervals leave room for each kind of fault. */
function moreTime(idle: readonly Stretch[]): string {
  const longestNs = idle.reduce((longest, stretch) => Math.max(longest, lengthOf(stretch)), 0);
  const intervalS = 10 * Math.ceil((2 * longestNs) / 1e10);
  return (
    `Give the system time to recover between faults, as with --fault-interval ${intervalS} --time-limit ${10 * intervalS}. ` +
    'For a server with several nodes, a higher "recoversWithinS" does that too. If it never recovers by itself, look at the last log lines of its nodes.'
  );
}

/**
 * If the system stayed down by itself for most of the time under faults, returns the reason why the run tested nothing,
 * with advice. Otherwise null. A checker that found no violation uses this for an `unknown` verdict.
 */
export function untested(
  history: AnyHistory,
  background: readonly string[] = [],
): Required<Pick<Verdict, 'reason' | 'advice'>> | null {
  const service = serviceUnderFaults(history, background);
  if (service === null) return null;
  const idleNs = service.idle.reduce((sum, stretch) => sum + lengthOf(stretch), 0);
  const testedNs = lengthOf(service.tested);
  if (idleNs <= testedNs / 2) return null;
  const earlier = { fromNs: 0, toNs: service.tested.fromNs };
  if (outagesIn(compactOf(history), earlier, background, lengthOf(earlier)).length > 0)
    return {
      reason: `most of the run tested nothing: no operation had succeeded before the first fault, and none did for ${duration(idleNs)} of the ${duration(testedNs)} under faults`,
      advice:
        'Run the test with --faults none, and look at the errors of its operations. If the system is only slow to start, raise --time-limit.',
    };
  return {
    reason: `most of the run tested nothing: for ${duration(idleNs)} of the ${duration(testedNs)} under faults no operation succeeded, though the fault that had stopped the system was over`,
    advice: moreTime(service.idle),
  };
}

const lengthOf = ({ fromNs, toNs }: Stretch): number => toNs - fromNs;

const stopping: readonly string[] = ['kill', 'pause', 'power'];

/**
 * The faults that stop a majority of `nodes`, alone or with the faults that they overlap at their start. A system that has
 * lost its majority may need all of those nodes back, as Galera does.
 */
function stoppingMajority(faults: readonly RecordedFault[], nodes: ReadonlySet<string>): readonly RecordedFault[] {
  const stopped = (fault: RecordedFault): readonly string[] =>
    [...nodes].filter((node) => nodesHit(fault).includes(node));
  const stops = faults.filter((fault) => stopping.includes(fault.kind) && stopped(fault).length > 0);
  return stops.filter((fault) => {
    const active = stops.filter(({ fromNs, toNs }) => fromNs <= fault.fromNs && fault.fromNs < toNs);
    return new Set([fault, ...active].flatMap(stopped)).size > nodes.size / 2;
  });
}

/** If the system is stopped again before it had time to recover, the outage is still due to faults. */
const stillStopped = (overNs: number, { fromNs, toNs }: Stretch): number =>
  fromNs <= overNs + briefNs ? Math.max(overNs, toNs) : overNs;

/** The intervals within a stretch, from one success to the next, in which an operation did not succeed at `refusedNs`. */
function outagesIn(
  history: CompactHistory,
  { fromNs, toNs }: Stretch,
  background: readonly string[],
  leastNs = briefNs,
) {
  return gapsIn(history, boundsOf(history, fromNs, toNs), { background, acceptsRefusals: true })
    .flatMap(({ from, to, failedNs }) =>
      failedNs !== null && to.time - from.time >= leastNs
        ? [{ fromNs: from.time, refusedNs: failedNs, toNs: to.time }]
        : [],
    )
    .toArray();
}
