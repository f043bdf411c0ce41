/** Checks that a cluster without faults serves each operation, each key that was written, and the clients of each node. */

import { inOneLine } from '../../../history/error-kind.ts';
import type { Finding } from '../../../../checkers/finding.ts';
import { passOn, notChecked, type Verdict } from '../../../../checkers/verdict.ts';
import { overrunMs } from '../../../../nemesis/scenarios/waits.ts';
import { count, duration } from '../../../history/format.ts';
import type { Operation } from '../../../history/operation.ts';
import type { FaultFreePeriod } from './fault-free.ts';
import { outageStart } from './outage-start.ts';
import type { SlowRecoveries } from './slow-recoveries.ts';
import type { Obligation, StandbyWatch } from './standbys.ts';
import { commonKey, errorsOf, type Attempt, type Outage, type Row, type ServiceTable } from './table.ts';

/** A row that has been served since the faults is suspect again after this many failures in a row. */
const failuresToSuspect = 5;
/** Conflicts between clients may explain fewer failures of one operation. */
const failuresToReport = { operation: 10, other: 3 } as const;
const checkEveryMs = 250;

export const notServed = 'not served';

export interface SuspectOptions {
  /** Only the rows that have been failing for this long. */
  readonly failingMs?: number;
  /** The verdict passes only after such a wait. */
  readonly isFinal?: boolean;
  /** The rows get calls of their own, so one failure is worth a retry, and so is a row that had no call since the faults. */
  readonly isAsking?: boolean;
  /** Only the rows of these. */
  readonly operations?: readonly string[];
}

interface OperationsOptions {
  readonly standbys: StandbyWatch;
  readonly slow: SlowRecoveries;
  /** Null while nothing is owed. */
  readonly faultFree: () => FaultFreePeriod | null;
  readonly isExcused: (completion: Operation) => boolean;
}

export class OperationsWatch {
  /** The first one, since one cause often stops several rows. */
  violation: (Verdict & { readonly findings: readonly Finding[] }) | undefined;
  readonly #table: ServiceTable;
  readonly #options: OperationsOptions;
  readonly #standbys: StandbyWatch;
  /** The rows with new failures. */
  readonly #failing = new Set<Row>();
  /** The long outages that the definition does not let Clew call a violation. */
  readonly #tolerated = new Map<Row, { readonly served: number; readonly reason: string }>();
  /** When each outage began that is longer than expected, and no violation yet. */
  readonly #slow = new Map<Row, { readonly served: number; readonly sinceMs: number }>();
  #checkedMs = 0;
  #final: Verdict | undefined;

  constructor(table: ServiceTable, options: OperationsOptions) {
    this.#table = table;
    this.#options = options;
    this.#standbys = options.standbys;
  }

  onCompletion(attempt: Attempt, nowMs: number): void {
    if (attempt.isServed === true) {
      this.#endSlowOutages(nowMs, (row, served) => row.served > served || this.#isRead(row));
      return;
    }
    for (const row of [...attempt.rows, ...this.#table.keyRowsOf(attempt)]) this.#failing.add(row);
    if (nowMs - this.#checkedMs < checkEveryMs) return;
    this.#checkedMs = nowMs;
    this.check();
  }

  onFault(nowMs: number): void {
    this.check();
    this.#endSlowOutages(nowMs, () => true);
  }

  #endSlowOutages(nowMs: number, hasEnded: (row: Row, served: number) => boolean): void {
    if (this.#slow.size === 0 || this.violation !== undefined) return;
    for (const [row, { served, sinceMs }] of this.#slow) {
      if (!hasEnded(row, served)) continue;
      this.#slow.delete(row);
      const what = `Without a fault, ${subjectOf(row).replace(' is ', ' was ').replace("can't", "couldn't")}`;
      const defaultMs = this.#options.faultFree()?.expectedMs ?? 0;
      this.#options.slow.add({ field: 'recoversWithinS', what, tookMs: nowMs - sinceMs, defaultMs });
    }
  }

  /** The table forgets the row of a key once it has been read. */
  #isRead(row: Row): boolean {
    return row.scope.key !== undefined && this.#table.keys.get(row.scope.key) !== row;
  }

  check(): void {
    const faultFree = this.violation === undefined && this.#failing.size > 0 ? this.#options.faultFree() : null;
    if (faultFree?.isDue === true) {
      const keys = [...this.#failing].filter((row) => this.#table.keys.get(row.scope.key ?? '') === row);
      for (const row of this.#rows(faultFree, keys))
        if (this.#failing.has(row) && !this.#isTolerated(row)) this.#checkRow(row, faultFree);
    }
    this.#failing.clear();
  }

  /** Follows the rows that are failing now. Clients have to go on until `isDecided`: those were served, or have had their time. */
  watchSuspects(nowMs: () => number, options: SuspectOptions = {}) {
    const faultFree = this.#options.faultFree();
    if (faultFree?.isDue !== true)
      return { open: (): readonly Row[] => [], skip: (): void => undefined, isDecided: () => true };
    let suspects = this.#rows(faultFree, [])
      .filter(({ scope }) => options.operations?.includes(scope.operation ?? '') !== false)
      .filter((row) => this.#isSuspect(row, faultFree, nowMs(), options))
      .map((row) => ({ row, served: row.served }));
    const beganMs = nowMs();
    let decidedByMs = Infinity;
    const failing = (): readonly Row[] => suspects.flatMap(({ row, served }) => (row.served === served ? row : []));
    // Two nodes that have served since the healing may have been primaries in turn. As for an outage, the recent calls decide.
    const isStandby = (row: Row): boolean =>
      row.scope.node !== undefined &&
      this.#standbys.obligationOf(row, Math.max(faultFree.sinceMs, nowMs() - faultFree.limitMs / 2)) === false;
    const open = (): readonly Row[] => failing().filter((row) => !this.#isTolerated(row) && !isStandby(row));
    const isDecided = (): boolean => {
      const stopped = failing().find((row) => this.#isTolerated(row) && row.scope.node === undefined);
      const [first] = open();
      // A replay may put the healing before a response of the same instant.
      if (this.violation !== undefined) decidedByMs = Math.min(decidedByMs, nowMs() + overrunMs);
      // A node that becomes ready moves the start of the limit.
      const fromMs = Math.max(
        beganMs,
        Math.min(faultFree.fromMs + faultFree.limitMs, this.#options.faultFree()?.fromMs ?? faultFree.fromMs),
      );
      if (first && !stopped && nowMs() < Math.min(decidedByMs, fromMs + 2 * faultFree.limitMs)) return false;
      if (options.isFinal !== true || !this.#table.all.hasServedSince(faultFree.sinceMs)) return true;
      if (stopped) this.#final ??= { valid: 'unknown', reason: this.#tolerated.get(stopped)?.reason ?? '', advice };
      else if (first)
        this.#final ??= notChecked(`${subjectOf(first)}, but there were too few calls to tell for how long`);
      this.#final ??= passOn(this.#table.all.served, 'call');
      return true;
    };
    /** For an operation that the workload does not make at present. Its rows are no longer waited for, unless they have failed. */
    const skip = (operation: string | undefined): void => {
      suspects = suspects.filter(({ row }) => row.scope.operation !== operation || row.attempts.length > 0);
    };
    return { open, skip, isDecided };
  }

  #isSuspect(
    row: Row,
    faultFree: FaultFreePeriod,
    nowMs: number,
    { failingMs = 0, isAsking = false }: SuspectOptions,
  ): boolean {
    const hangs = ({ atMs, completion }: Attempt): boolean => faultFree.isStrict && !completion && nowMs - atMs >= 2000;
    // A response since the faults leaves only the later failures suspect.
    const fromMs = row.attempts.some(({ isServed, atMs }) => isServed && atMs >= faultFree.sinceMs)
      ? faultFree.sinceMs
      : 0;
    const failures = row.attempts.filter((one) => one.atMs >= fromMs && (this.#hasFailed(one) || hangs(one)));
    const { node, acceptsRefusals, partition } = row.scope;
    const hasServed = row.hasServedSince(faultFree.sinceMs);
    const isProbed = isAsking && acceptsRefusals === true && partition === undefined && row.served > 0;
    const isEnough = failures.length >= (hasServed && !isProbed ? failuresToSuspect : 1) || failures.some(hangs);
    const isUntried = isProbed && !hasServed && failingMs === 0;
    const sinceMs = failures[0]?.atMs ?? 0;
    if (!isUntried && (!isEnough || nowMs - sinceMs < failingMs)) return false;
    if (node === undefined) return this.#table.all.hasServedSince(faultFree.isStrict ? 0 : faultFree.sinceMs);
    if (isProbed && mustServe(this.#standbys.obligationOf(row, faultFree.sinceMs))) return true;
    const obligation = isEnough && this.#obligationOf(row, faultFree, Math.max(sinceMs, faultFree.sinceMs));
    // No wait can show more of a node that has never served, and need not.
    if (isAsking && obligation === 'possibly' && row.served === 0 && failures.length >= failuresToReport.other) {
      this.#tolerate(row, { attempts: failures, lengthMs: nowMs - sinceMs, late: 0 }, 'since the start');
      return false;
    }
    return obligation !== false;
  }

  /** Undefined if the check did not apply. */
  verdict(): Verdict | undefined {
    const [row, standby] = [...this.#tolerated].find(([{ scope }]) => scope.node !== undefined) ?? [];
    if (this.violation !== undefined || this.#final?.valid !== true || standby === undefined)
      return this.violation ?? this.#final;
    const howToRequire =
      row?.scope.operation === undefined ? 'and true makes it a violation' : 'and "everyNodeUpdates: true" forbids it';
    return {
      ...this.#final,
      summary: 'Some node served each operation.',
      warning: `${standby.reason}. It may be a standby: "everyNodeRecovers: false" in the definition hides this, ${howToRequire}.`,
    };
  }

  /** The most informative first. */
  #rows({ isStrict, tried }: FaultFreePeriod, keys: readonly Row[]): readonly Row[] {
    const { all, nodes, operations } = this.#table;
    const anywhere = [...operations.values()].filter(({ scope }) => scope.node === undefined);
    const atNodes = [...nodes.values(), ...operations.values()].filter(({ scope }) => tried.includes(scope.node ?? ''));
    return isStrict
      ? [...keys, all, ...anywhere, ...atNodes]
      : anywhere.filter(({ scope }) => scope.acceptsRefusals && scope.partition === undefined);
  }

  /** Whether the row is owed service, if it has failed since `sinceMs`. Of rows that fail together, only the widest is. */
  #obligationOf(row: Row, faultFree: FaultFreePeriod, sinceMs: number): Obligation | true {
    const { all, nodes, operations } = this.#table;
    const { node, operation, key } = row.scope;
    const isRetry = (one: Attempt) =>
      !one.completion || this.#table.keyRowsOf(one).some(({ attempts }) => attempts.includes(one));
    // While Clew retries unreadable keys, it makes no other calls.
    const isRetrying = (): boolean => all.attempts.length > 0 && all.attempts.slice(-20).every(isRetry);
    if (key !== undefined) return isRetrying() || row.attempts[0]?.rows[0]?.hasServedSince(sinceMs) === true;
    if (row === all) return all.served > 0 && !isRetrying();
    if (node === undefined) return all.hasServedSince(faultFree.isStrict ? sinceMs : faultFree.sinceMs);
    const wider = operation === undefined ? [all] : [nodes.get(node), operations.get(operation)];
    return wider.every((one) => one?.hasServedSince(sinceMs)) && this.#standbys.obligationOf(row, sinceMs);
  }

  #hasFailed({ completion, isServed }: Attempt): boolean {
    return completion !== undefined && isServed !== true && !this.#options.isExcused(completion);
  }

  #isTolerated(row: Row): boolean {
    return this.#tolerated.get(row)?.served === row.served;
  }

  #tolerate(row: Row, outage: Outage, when?: string): void {
    this.#tolerated.set(row, { served: row.served, reason: this.#describe(row, outage, when) });
  }

  /** Null unless the row is owed service, and enough of its calls have failed for longer than the limit. */
  #longOutage(row: Row, faultFree: FaultFreePeriod) {
    const { node, operation, key } = row.scope;
    const counts = (one: Attempt): boolean => this.#hasFailed(one);
    const atMs = row.attempts.findLast(counts)?.atMs ?? 0;
    if (atMs - Math.max(faultFree.fromMs, row.servedAtMs) < faultFree.limitMs) return null;
    const obligation = this.#obligationOf(row, faultFree, atMs - faultFree.limitMs / 2);
    if (obligation === false) return null;
    // Nobody may have asked for a key, or a rare operation, since the faults.
    const sinceMs = Math.max(
      faultFree.sinceMs,
      row.attempts.findLast(({ isServed }) => isServed && !operation)?.atMs ?? 0,
    );
    const fromMs = row.attempts.find((one) => one.atMs >= sinceMs)?.atMs ?? atMs;
    const outage = row.outage(
      { ...faultFree, fromMs: Math.max(fromMs, faultFree.fromMs), counts, ...(node && { tried: [] }) },
      atMs,
    );
    const isLateAndNew = (one: Attempt): boolean => one.mayBeAhead !== true && one.atMs >= atMs - faultFree.limitMs / 2;
    const isProven =
      outage.late >= (key === undefined ? 1 : 2) &&
      outage.attempts.length >= failuresToReport[operation ? 'operation' : 'other'] &&
      // A replica may refuse a session that is ahead of it.
      (node === undefined || outage.attempts.some(isLateAndNew));
    return isProven ? { outage, obligation, atMs } : null;
  }

  #checkRow(row: Row, faultFree: FaultFreePeriod): void {
    const { node, operation, key } = row.scope;
    const slow = this.#longOutage(row, { ...faultFree, limitMs: faultFree.expectedMs });
    if (slow === null) return;
    // An operation that has never worked may be a mistake in the client.
    if (
      !faultFree.isStrict ||
      slow.obligation === 'possibly' ||
      slow.outage.attempts.every(({ rows }) => rows[0]?.served === 0)
    ) {
      this.#tolerate(row, slow.outage);
      return;
    }
    const tooLong = faultFree.limitMs === faultFree.expectedMs ? slow : this.#longOutage(row, faultFree);
    if (tooLong === null) {
      this.#slow.set(row, { served: row.served, sinceMs: slow.atMs - slow.outage.lengthMs });
      return;
    }
    const { outage, obligation, atMs } = tooLong;
    const reason = this.#describe(row, outage);
    const about = key === undefined ? [operation ?? 'any call', ...(node ? ['at one node'] : [])].join(' ') : 'a key';
    const steps = [
      ...errorsOf(outage).map((error) => `clients got the error ${error}`),
      ...(obligation === 'observed' ? [noStandby] : []),
    ];
    const calls = { operation: outage.attempts.at(-1)?.call.index ?? 0, others: row.last ? [row.last.call.index] : [] };
    const findings = [{ kind: notServed, about, reason, steps, isTimeout: true, ...calls }];
    this.violation ??= {
      valid: false,
      reason,
      atMs,
      findings,
      ...(node && { stuckNodes: [node] }),
      ...(!key && outageStart(this.#table, atMs)),
    };
  }

  #describe(row: Row, { attempts: all, lengthMs }: Outage, span = 'without a fault'): string {
    const { phase, writtenMs } = this.#table;
    const age =
      (writtenMs.get(row.scope.key ?? '') ?? Infinity) < phase.fromMs ? ', after an earlier one wrote it' : '';
    const when = phase.name === 'old' ? '' : ` in the upgrade's phase "${phase.name}"${age}`;
    const only = row.scope.key === undefined && writtenMs.size > 1 ? commonKey(all) : undefined;
    const attempts = only === undefined ? all : all.filter(({ call }) => call.key === only);
    // The refusal of a standby says nothing about a key.
    const atServer =
      only === undefined ? undefined : attempts.findLast(({ call }) => call.node === row.last?.call.node);
    const { error = 'no reason' } = (atServer ?? attempts.at(-1))?.completion ?? {};
    const at = atServer === undefined || row.scope.node !== undefined ? '' : ` at ${atServer.call.node ?? ''}`;
    return `${subjectOf(row)}${only === undefined ? '' : ` for the key ${only}`}${when}: ${count(attempts.length, 'call')} in a row failed in ${duration(lengthMs * 1e6)} ${span}, the last${at} with: ${inOneLine(error)}`;
  }
}

const mustServe = (obligation: Obligation): boolean => obligation === 'declared' || obligation === 'observed';

function subjectOf({ scope: { node, operation, key, partition } }: Row): string {
  if (key !== undefined) return `the key ${key} can't be read`;
  if (partition !== undefined) return `"${operation ?? ''}" is not served in ${partition}`;
  return `${operation === undefined ? 'no call is' : `"${operation}" is not`} served${node === undefined ? '' : ` at ${node}`}`;
}

const advice =
  'If the system needs longer to recover, raise "recoversWithinS". If the operation never works again, the system or its client has a bug.';
const noStandby =
  'several nodes accepted updates side by side, so this one is no standby; if it is, write "everyNodeRecovers: false"';
