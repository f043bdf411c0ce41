/** Checks that a cluster without faults serves each operation, each key that was written, and the clients of each node. */

import type { Finding } from '../../../../checkers/finding.ts';
import { notChecked, type Verdict } from '../../../../checkers/verdict.ts';
import { overrunMs } from '../../../../nemesis/scenarios/waits.ts';
import type { Definition } from '../../../../systems/definition.ts';
import type { NodeId } from '../../../../systems/protocol.ts';
import { count, duration } from '../../../history/format.ts';
import type { Operation } from '../../../history/operation.ts';
import { outageStart } from './outage-start.ts';
import { standbyWatch, type StandbyOptions } from './standbys.ts';
import { errorsOf, type Attempt, type Demand, type Outage, type Row, type ServiceTable } from './table.ts';

/** A row that has been served since the faults is suspect again after this many failures in a row. */
const failuresToSuspect = 5;
/** Conflicts between clients may explain fewer failures of one operation. */
const failuresToReport = { operation: 10, other: 3 } as const;
const judgeEveryMs = 250;

export const notServed = 'not served';

/** What a cluster without faults owes. */
export interface Calm extends Demand {
  /** When the faults ended. TCP's backoff lies between this and `fromMs`. */
  readonly sinceMs: number;
  /** The servers that are up and have clients. */
  readonly tried: readonly NodeId[];
  /** False if an earlier fault may explain an outage. Then only an operation that stops matters, and is no violation. */
  readonly isStrict: boolean;
  /** False while the whole cluster has yet to recover, and the definition does not say how long that may take. */
  readonly isDue: boolean;
}

interface OperationsOptions extends StandbyOptions {
  /** Null while nothing is owed. */
  readonly calm: () => Calm | null;
  readonly isExcused: (completion: Operation) => boolean;
}

export class OperationsWatch {
  /** The first one, since one cause often stops several rows. */
  violation: (Verdict & { readonly findings: readonly Finding[] }) | undefined;
  readonly #table: ServiceTable;
  readonly #options: OperationsOptions;
  readonly #standbys: ReturnType<typeof standbyWatch>;
  /** The rows with new failures. */
  readonly #failing = new Set<Row>();
  /** The long outages that the definition does not let Clew call a violation. */
  readonly #tolerated = new Map<Row, { readonly served: number; readonly reason: string }>();
  #judgedMs = 0;
  #final: Verdict | undefined;

  constructor(system: Definition, table: ServiceTable, options: OperationsOptions) {
    this.#table = table;
    this.#options = options;
    this.#standbys = standbyWatch(system, table, options);
  }

  onCompletion(attempt: Attempt, nowMs: number): void {
    this.#standbys.onCompletion(attempt);
    if (attempt.isServed === true) return;
    for (const row of [...attempt.rows, ...this.#table.keyRowsOf(attempt)]) this.#failing.add(row);
    if (nowMs - this.#judgedMs < judgeEveryMs) return;
    this.#judgedMs = nowMs;
    this.judge();
  }

  onFault(): void {
    this.judge();
    this.#standbys.onFault();
  }

  judge(): void {
    const calm = this.violation === undefined && this.#failing.size > 0 ? this.#options.calm() : null;
    if (calm?.isDue === true) {
      const keys = [...this.#failing].filter((row) => this.#table.keys.get(row.scope.key ?? '') === row);
      for (const row of this.#rows(calm, keys))
        if (this.#failing.has(row) && !this.#isTolerated(row)) this.#judgeRow(row, calm);
    }
    this.#failing.clear();
  }

  /**
   * Returns a function that says whether the rows that are failing now, and have been for `failingMs`, were served or have had
   * their time. Clients have to go on until then. The verdict passes only after a wait with `isFinal`.
   */
  watchSuspects(nowMs: () => number, { failingMs = 0, isFinal = false } = {}): () => boolean {
    const calm = this.#options.calm();
    if (calm?.isDue !== true) return () => true;
    const isSuspect = (row: Row): boolean => {
      const hangs = ({ atMs, completion }: Attempt): boolean => calm.isStrict && !completion && nowMs() - atMs >= 2000;
      // A response since the faults leaves only the later failures suspect.
      const fromMs = row.attempts.some(({ isServed, atMs }) => isServed && atMs >= calm.sinceMs) ? calm.sinceMs : 0;
      const failures = row.attempts.filter((one) => one.atMs >= fromMs && (this.#hasFailed(one) || hangs(one)));
      const isEnough =
        failures.length >= (row.hasServedSince(calm.sinceMs) ? failuresToSuspect : 1) || failures.some(hangs);
      const sinceMs = failures[0]?.atMs ?? 0;
      if (!isEnough || nowMs() - sinceMs < failingMs) return false;
      if (row.scope.node !== undefined) return this.#owes(row, calm, Math.max(sinceMs, calm.sinceMs)) !== false;
      return this.#table.all.hasServedSince(calm.isStrict ? 0 : calm.sinceMs);
    };
    const suspects = this.#rows(calm, [])
      .filter(isSuspect)
      .map((row) => ({ row, served: row.served }));
    let deadlineMs = Math.max(nowMs(), calm.fromMs) + 2 * calm.limitMs;
    return () => {
      const failing = suspects.flatMap(({ row, served }) => (row.served === served ? row : []));
      const stopped = failing.find((row) => this.#isTolerated(row) && row.scope.node === undefined);
      const open = failing.find((row) => !this.#isTolerated(row));
      // A replay may put the healing before a response of the same instant.
      if (this.violation !== undefined) deadlineMs = Math.min(deadlineMs, nowMs() + overrunMs);
      if (open && !stopped && nowMs() < deadlineMs) return false;
      if (!isFinal || !this.#table.all.hasServedSince(calm.sinceMs)) return true;
      if (stopped) this.#final ??= { valid: 'unknown', reason: this.#tolerated.get(stopped)?.reason ?? '', advice };
      else if (open)
        this.#final ??= notChecked(`${subjectOf(open)}, but there were too few calls to tell for how long`);
      this.#final ??= { valid: true };
      return true;
    };
  }

  /** Undefined if the check did not apply. */
  verdict(): Verdict | undefined {
    const [row, standby] = [...this.#tolerated].find(([{ scope }]) => scope.node !== undefined) ?? [];
    if (this.violation !== undefined || this.#final?.valid !== true || standby === undefined)
      return this.violation ?? this.#final;
    const demand = row?.scope.operation === undefined ? ', and true makes it a violation' : '';
    return {
      valid: true,
      summary: 'Some node served each operation.',
      warning: `${standby.reason}. It may be a standby: "everyNodeRecovers: false" in the definition hides this${demand}.`,
    };
  }

  /** The most informative first. */
  #rows({ isStrict, tried }: Calm, keys: readonly Row[]): readonly Row[] {
    const { all, nodes, operations } = this.#table;
    const anywhere = [...operations.values()].filter(({ scope }) => scope.node === undefined);
    const atNodes = [...nodes.values(), ...operations.values()].filter(({ scope }) => tried.includes(scope.node ?? ''));
    return isStrict
      ? [...keys, all, ...anywhere, ...atNodes]
      : anywhere.filter(({ scope }) => scope.acceptsRefusals && scope.partition === undefined);
  }

  /** Whether the row is owed service, if it has failed since `sinceMs`. Of rows that fail together, only the widest is. */
  #owes(row: Row, calm: Calm, sinceMs: number) {
    const { all, nodes, operations } = this.#table;
    const { node, operation, key } = row.scope;
    const isRetry = (one: Attempt) =>
      !one.completion || this.#table.keyRowsOf(one).some(({ attempts }) => attempts.includes(one));
    // While Clew retries unreadable keys, it makes no other calls.
    const isRetrying = (): boolean => all.attempts.length > 0 && all.attempts.slice(-20).every(isRetry);
    if (key !== undefined) return isRetrying() || row.attempts[0]?.rows[0]?.hasServedSince(sinceMs) === true;
    if (row === all) return all.served > 0 && !isRetrying();
    if (node === undefined) return all.hasServedSince(calm.isStrict ? sinceMs : calm.sinceMs);
    const wider = operation === undefined ? [all] : [nodes.get(node), operations.get(operation)];
    return wider.every((one) => one?.hasServedSince(sinceMs)) && this.#standbys.owes(row, sinceMs);
  }

  #hasFailed({ completion, isServed }: Attempt): boolean {
    return completion !== undefined && isServed !== true && !this.#options.isExcused(completion);
  }

  #isTolerated(row: Row): boolean {
    return this.#tolerated.get(row)?.served === row.served;
  }

  #judgeRow(row: Row, calm: Calm): void {
    const { node, operation, key } = row.scope;
    const counts = (one: Attempt): boolean => this.#hasFailed(one);
    const atMs = row.attempts.findLast(counts)?.atMs ?? 0;
    if (atMs - Math.max(calm.fromMs, row.servedAtMs) < calm.limitMs) return;
    const owes = this.#owes(row, calm, atMs - calm.limitMs / 2);
    if (owes === false) return;
    // Nobody may have asked for a key, or a rare operation, since the faults.
    const sinceMs = Math.max(calm.sinceMs, row.attempts.findLast(({ isServed }) => isServed && !operation)?.atMs ?? 0);
    const fromMs = row.attempts.find((one) => one.atMs >= sinceMs)?.atMs ?? atMs;
    const outage = row.outage(
      { ...calm, fromMs: Math.max(fromMs, calm.fromMs), counts, ...(node && { tried: [] }) },
      atMs,
    );
    if (
      outage.late < (key === undefined ? 1 : 2) ||
      outage.attempts.length < failuresToReport[operation ? 'operation' : 'other']
    )
      return;
    const reason = this.#describe(row, outage);
    // An operation that has never worked may be a mistake in the client.
    if (!calm.isStrict || owes === 'possibly' || outage.attempts.every(({ rows }) => rows[0]?.served === 0)) {
      this.#tolerated.set(row, { served: row.served, reason });
      return;
    }
    const about = key === undefined ? [operation ?? 'any call', ...(node ? ['at one node'] : [])].join(' ') : 'a key';
    const steps = [
      ...errorsOf(outage).map((error) => `clients got the error ${error}`),
      ...(owes === 'observed' ? [noStandby] : []),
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

  #describe(row: Row, { attempts, lengthMs }: Outage): string {
    const { phase, writtenMs } = this.#table;
    const age =
      (writtenMs.get(row.scope.key ?? '') ?? Infinity) < phase.fromMs ? ', after an earlier one wrote it' : '';
    const when = phase.name === 'old' ? '' : ` in the upgrade's phase "${phase.name}"${age}`;
    const { error = 'no reason' } = attempts.at(-1)?.completion ?? {};
    return `${subjectOf(row)}${when}: ${count(attempts.length, 'call')} in a row failed in ${duration(lengthMs * 1e6)} without a fault, the last with: ${error}`;
  }
}

function subjectOf({ scope: { node, operation, key, partition } }: Row): string {
  if (key !== undefined) return `the key ${key} can't be read`;
  if (partition !== undefined) return `"${operation ?? ''}" is not served in ${partition}`;
  return `${operation === undefined ? 'no call is' : `"${operation}" is not`} served${node === undefined ? '' : ` at ${node}`}`;
}

const advice =
  'If the system needs longer to recover, raise "recoversWithinS". If the operation never works again, the system or its client has a bug.';
const noStandby =
  'several nodes accepted updates side by side, so this one is no standby; if it is, write "everyNodeRecovers: false"';
