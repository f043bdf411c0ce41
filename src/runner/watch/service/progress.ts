/**
 * The liveness phase of a campaign's run. A quorum is healthy while the other nodes stay faulty, since healing would hide
 * bugs that only a lasting asymmetric fault shows. The system has the first half of the phase to recover. An outage must
 * not fill the second, and neither must elections.
 */

import type { Finding } from '../../../../checkers/finding.ts';
import type { Verdict } from '../../../../checkers/verdict.ts';
import { moment, operation as operationText, shorten } from '../../../../reports/format/values.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import type { ProgressPhase } from '../../../store/plan.ts';
import { outageStart } from './outage-start.ts';
import { trackStatuses } from './statuses.ts';
import { errorsOf, pendingMarginMs, type Attempt, type Row, type ServiceTable } from './table.ts';

export interface ProgressFailure extends Verdict {
  readonly kind: 'no-progress' | 'no-stable-leader';
  readonly findings?: readonly Finding[];
}

/** This many successes count as progress. */
const successesNeeded = 5;
/** For this long after the healing or a change of roles, old leaders step down and replicas catch up. */
const unsettledMs = 500;
/** With fewer updates of a kind, conflicts with others may explain all failures. */
const updatesNeeded = 5;
/** A single call may meet a connection that a pool has kept since the faults. */
export const nodeCallsNeeded = 2;

export const progressEndMs = ({ fromMs, settleMs }: ProgressPhase): number => fromMs + 2 * settleMs;

interface ProgressOptions {
  /** Each node of the quorum has to serve, and not only one of them. */
  readonly isEveryNode?: boolean;
  /** Each client of a server talks only to its own node. */
  readonly isServers?: boolean;
  /** Each kind of update has to succeed. Successful reads would hide that it does not. */
  readonly mustUpdate?: boolean;
}

export function progressWatch(table: ServiceTable, planned: ProgressPhase, options: ProgressOptions = {}) {
  const { isServers = false, isEveryNode = false, mustUpdate = false } = options;
  const statuses = trackStatuses(planned.quorum, isServers);
  let phase = { ...planned, fromMs: Infinity };
  let successes = 0;
  /** Once set, only the final steps of the run remain, and they may outlast the phase. */
  let wasEnough = false;
  /** The state at the end of the phase. The failure is described later, since calls in flight have no error yet. */
  let result: { readonly hasServed: boolean; readonly failure: () => ProgressFailure | null } | undefined;
  const kinds = (): readonly Row[] => (mustUpdate ? [...table.updatesByKind.values()] : []);
  const nodes = () => (isEveryNode ? planned.quorum.map((node) => table.nodes.get(node)) : []);
  const areUpdatesServed = (): boolean =>
    kinds().every((row) => row.hasServedSince(phase.fromMs) || (row.attempts.at(-1)?.atMs ?? -1) < phase.fromMs);
  const isServed = (): boolean =>
    successes >= successesNeeded && areUpdatesServed() && nodes().every((row) => row?.hasServedSince(phase.fromMs));
  const hasServed = (): boolean => wasEnough || (result?.hasServed ?? (successes > 0 && areUpdatesServed()));
  const conclude = () =>
    (result ??= {
      hasServed: hasServed(),
      failure: failureOf(phase, { table, statuses, isServers }, [
        table.all,
        ...kinds(),
        ...nodes().flatMap((row) => row ?? []),
      ]),
    });
  return {
    begin: (fromMs: number): void => void (phase = { ...planned, fromMs }),
    /** Null if it has not begun. */
    phase: (): ProgressPhase | null => (phase.fromMs < Infinity ? phase : null),
    /** Call it before the table gets an event of this time. */
    advance(nowMs: number): void {
      if (nowMs > progressEndMs(phase) && !wasEnough) conclude();
    },
    onSuccess({ atMs, rows }: Attempt): void {
      if (atMs >= phase.fromMs && rows.includes(table.all)) successes++;
    },
    onNodeEvent(event: NodeEvent, atMs: number): void {
      // After the phase everything is healed, so later statuses say nothing about the stall.
      if (atMs < progressEndMs(phase)) statuses.onNodeEvent(event, atMs);
    },
    /** Whether the phase can end at `atMs`: there has been enough progress, or its time is up. */
    isOver(atMs: number): boolean {
      if (atMs >= progressEndMs(phase)) return true;
      return (wasEnough ||= isServed() && statuses.areStable(phase.fromMs, atMs));
    },
    /** Whether the phase only waits for the roles to stay as they are. */
    awaitsOnlyRoles: (atMs: number): boolean =>
      !wasEnough && isServed() && statuses.areStable(phase.fromMs, atMs, unsettledMs),
    /** Whether the clients have had the successes that the phase demands, however few. */
    hasServed,
    successes: (): number => successes,
    /** The deadline of the phase, unless it has not begun or clients have been served. */
    unservedAtMs: (): number | null => (phase.fromMs === Infinity || hasServed() ? null : progressEndMs(phase)),
    /** Null if there was progress, now or at an earlier `isOver`, or if there were too few operations to decide. */
    failure: (nowMs: number): ProgressFailure | null =>
      nowMs < progressEndMs(phase) || wasEnough ? null : conclude().failure(),
  };
}

interface Observed {
  readonly table: ServiceTable;
  readonly statuses: ReturnType<typeof trackStatuses>;
  readonly isServers: boolean;
}

function failureOf(
  phase: ProgressPhase,
  { table, statuses, isServers }: Observed,
  rows: readonly Row[],
): () => ProgressFailure | null {
  const { settleMs, quorum } = phase;
  const [fromMs, endMs] = [phase.fromMs + settleMs, progressEndMs(phase)];
  const span = `from ${seconds(settleMs)} to ${seconds(2 * settleMs)} after ${quorum.join(', ')} ${quorum.length === 1 ? 'was' : 'were'} healed`;
  const counts = ({ atMs }: Attempt): boolean => atMs <= endMs - pendingMarginMs(settleMs);
  const { last } = table.all;
  const start = outageStart(table, endMs);
  for (const row of rows) {
    const { node, operation: kind } = row.scope;
    const tried = isServers && node === undefined ? quorum : [];
    const outage = row.outage({ fromMs, limitMs: settleMs, failoverMs: 0, tried, counts }, endMs);
    const isTotal = row === table.all;
    if (outage.late < (isTotal ? 1 : node === undefined ? updatesNeeded : nodeCallsNeeded)) continue;
    const { length } = outage.attempts;
    const what =
      length === 1
        ? 'the only operation did not succeed'
        : `none of ${length} ${kind ? `${kind} ` : ''}operations succeeded`;
    const brief = `${node === undefined ? '' : `at ${node}, `}${what} ${span}`;
    const states = node === undefined ? statuses.describe() : [];
    const ended = isTotal ? [endOfProgress(last), ...statuses.describeLastLeader()] : [];
    const others = isTotal && last ? [last.call.index] : [];
    const where = node === undefined ? omitUndefined({ subclass: statuses.state() }) : { stuckNodes: [node] };
    return () => {
      const errors = errorsOf(outage);
      const reason = [
        states.length === 0 ? brief : `${brief}: ${states.join(', ')}`,
        // Reads and writes often get different errors, and only one may name the cause.
        ...(errors.length === 0 ? [] : [`clients got the error ${errors.slice(0, 2).join(', and ')}`]),
        ...(isServers && !last
          ? ['none succeeded before, either: "test --faults none --logs" shows what the nodes print']
          : []),
      ].join('; ');
      const steps = [...ended, ...states, ...errors.map((error) => `clients got the error ${error}`)];
      const operation = outage.attempts.at(-1)?.call.index ?? 0;
      const findings = [{ kind: 'no-progress', reason, operation, others, steps, brief }];
      return { valid: false, kind: 'no-progress', reason, ...where, findings, ...start };
    };
  }
  const elections = statuses.describeElections(fromMs, endMs, span);
  if (elections === null) return () => null;
  return () => ({ valid: false, kind: 'no-stable-leader', reason: `${elections}: ${statuses.describe().join(', ')}` });
}

function endOfProgress(last: Attempt | undefined): string {
  if (last?.completion === undefined) return 'no operation had succeeded before';
  const what = shorten(operationText(last.call, last.completion, true), 60);
  return `progress ended at ${moment(last.completion.time)}: process ${String(last.call.process)} was the last to be served, with ${what}`;
}

const seconds = (ms: number): string => `${Number((ms / 1000).toFixed(1))} s`;
