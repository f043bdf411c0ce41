/** Reads the nemesis operations of a history: which faults were injected, and whether they took effect. */

import { fieldsOf, listOf, type Fields } from '../core/json.ts';
import { INTERRUPTED, type History, type Json, type Operation } from './operation.ts';
import type { Pair } from './pairs.ts';
import { number } from './format.ts';
import type { AnyHistory } from './compact-history.ts';
import { migrateFaultEvidence } from '../store/migrations/fault-evidence.ts';

/** `observed`: it was measured. `absent`: it was measured, and there was none. `unknown`: nothing could be measured. */
export type FaultEffect = 'observed' | 'absent' | 'unknown';

const effects: ReadonlyMap<Json | undefined, FaultEffect> = new Map([
  ['observed', 'observed'],
  ['absent', 'absent'],
  ['unknown', 'unknown'],
]);

/** The evidence of a fault that a plan lists. */
export const unmeasured = { effect: 'unknown', detail: 'injected as the plan lists it, and not measured' } as const;

/** Why a fault could not have an effect. */
export interface Idle {
  /** All its target nodes were already down. */
  readonly isMissed?: true;
  /** The cluster refused the nemesis's request. */
  readonly isRefused?: true;
  /** The disks that it hit had no data of their nodes. */
  readonly reachedNoData?: true;
}

/** A fault as the nemesis recorded it. */
export interface RecordedFault extends Idle {
  /** Its commands have succeeded, which counts as its effect. Nothing else could be measured. */
  readonly hasOnlyRun?: true;
  /** Empty for a Jepsen nemesis with a single kind of fault. */
  readonly kind: string;
  readonly id: Json;
  readonly shape: string | null;
  /** What was actually done, as far as the history records it. */
  readonly done: Json;
  /** The index of the operation that requested it, and its time in ns since the test started. */
  readonly start: number;
  readonly fromNs: number;
  /** When it had started on all nodes; infinite if that was not recorded. */
  readonly begunNs: number;
  /** When the nemesis began to end it. Infinite, like `overNs`, for a fault that lasted until the end of the run. */
  readonly toNs: number;
  /** The index of the completion that ended it, and when it was over everywhere. */
  readonly stop: number | null;
  readonly overNs: number;
  /** Null when nothing about its effect was recorded. */
  readonly effect: FaultEffect | null;
  /** How the effect was measured. */
  readonly detail: string | null;
  /** Errors while it was started or stopped. */
  readonly errors: readonly string[];
}

export interface NemesisRecord {
  /** In invocation order. */
  readonly faults: readonly RecordedFault[];
  /** Each time that everything was healed. */
  readonly healings: readonly Pair[];
  /** Other operations, from a nemesis that is not Clew's. */
  readonly others: History;
}

/** What an operation of the nemesis does: `start-kill` begins a fault of the kind `kill`. Null for all others. */
export function faultStep(f: string): { readonly verb: 'start' | 'stop'; readonly kind: string } | null {
  const [, verb, kind = ''] = /^(start|stop)(?:-(.+))?$/.exec(f) ?? [];
  return verb === 'start' || verb === 'stop' ? { verb, kind } : null;
}

/** A fault's name without the hosts and shapes that limit it: `kill` for `kill:redis` and for `kill:all`. */
export const baseName = (kind: string): string => kind.split(':')[0] ?? kind;

/** The shape of the crashes that follow the final checks. They meet no load, so they don't stand in for a requested fault. */
export const finalRestartShape = 'final-restart';

/** Part of the `detail` of a fault whose effect is unknown because of a proxy, or another way around it. */
export const bypassDoubt = 'traffic may have gone around the fault';

/** Without `instanceof`, since browsers load this module, and the compact history needs Node.js. */
export const nemesisOf = (history: AnyHistory): readonly Operation[] =>
  'nemesis' in history ? history.nemesis : history.filter(({ process }) => process === 'nemesis');

type Writable<Fields> = { -readonly [Name in keyof Fields]: Fields[Name] };

/**
 * Reads the operations `start-<kind>`, `stop-<kind>` and `heal` (`nemesis/nemesis.ts` says what is in them). Jepsen writes the beginning
 * and the completion of each both as `info`, and without an id.
 */
export function nemesisRecord(history: AnyHistory): NemesisRecord {
  const faults: Writable<RecordedFault>[] = [];
  const inForce = new Set<Writable<RecordedFault>>();
  const healings: Writable<Pair>[] = [];
  const others: Operation[] = [];
  for (const operation of nemesisOf(history)) {
    const { type, f, error } = operation;
    // The outcome of an operation that the end of the run interrupted is unknown.
    if (error === INTERRUPTED) continue;
    const step = faultStep(f);
    const report: Fields = { ...fieldsOf(operation.value), ...(error === undefined ? {} : { error }) };
    const meant = [...inForce].filter(({ kind, id }) => kind === step?.kind && id === (report['id'] ?? null));
    if (step?.verb === 'start') {
      const begun = type === 'invoke' ? undefined : meant.at(-1);
      const fault = begun ?? invokedFault(operation, step.kind);
      enterStart(fault, operation, report);
      if (begun !== undefined) continue;
      faults.push(fault);
      inForce.add(fault);
    } else if (step !== null) {
      for (const fault of meant) {
        enterEnd(fault, operation, report);
        if (type !== 'invoke' && error === undefined) inForce.delete(fault);
      }
    } else if (f === 'heal') {
      const last = healings.at(-1);
      if (type !== 'invoke' && last?.completion === null) last.completion = operation;
      else healings.push({ invocation: operation, completion: type === 'invoke' ? null : operation });
      const ended = listOf(report['ended']).map(fieldsOf);
      for (const fault of inForce) {
        const own = ended.find(({ id }) => id === fault.id);
        // A fault that could not be stopped may have been active until now.
        if (own !== undefined || fault.stop === null) enterEnd(fault, operation, own ?? {});
      }
      if (type !== 'invoke') inForce.clear();
    } else others.push(operation);
  }
  return { faults, healings, others };
}

/** The completion of the last healing; undefined in a run that was ended before it. */
export const healingOf = (history: AnyHistory): Operation | undefined =>
  nemesisRecord(history).healings.findLast(({ completion }) => completion !== null)?.completion ?? undefined;

export const beginsHealing = ({ process, type, f }: History[number]): boolean =>
  process === 'nemesis' && type === 'invoke' && f === 'heal';

/** The nodes that refused to start at the last healing, because of their damaged data. */
export const lostNodes = (history: AnyHistory): readonly string[] =>
  listOf(fieldsOf(healingOf(history)?.value)['lost']).filter((node) => typeof node === 'string');

/** Those, and the nodes that scenarios have damaged, which may have stopped without a healing. */
export function possiblyLostNodes(history: AnyHistory): readonly Json[] {
  const damages = nemesisRecord(history).faults.filter(({ kind, shape }) => kind === 'damage' && shape === 'listed');
  return [...lostNodes(history), ...damages.flatMap(({ done }) => listOf(fieldsOf(done)['nodes']))];
}

const invokedFault = ({ index, value, time }: Operation, kind: string): Writable<RecordedFault> => ({
  kind,
  id: fieldsOf(value)['id'] ?? null,
  shape: null,
  done: null,
  start: index,
  fromNs: time,
  begunNs: Infinity,
  toNs: Infinity,
  stop: null,
  overNs: Infinity,
  effect: null,
  detail: null,
  errors: [],
});

function enterStart(fault: Writable<RecordedFault>, { type, time }: Operation, report: Fields): void {
  const { shape, done = null, error } = report;
  fault.shape = textOf(shape);
  fault.done = done;
  if (type !== 'invoke') fault.begunNs = time;
  if (typeof error !== 'string') return;
  fault.errors = [error];
  // It failed to start, so it ends at once.
  fault.toNs = time;
}

function enterEnd(fault: Writable<RecordedFault>, { index, type, time }: Operation, report: Fields): void {
  fault.toNs = Math.min(fault.toNs, time);
  if (type === 'invoke') return;
  const evidence = migrateFaultEvidence(fieldsOf(report['evidence']), unmeasured);
  fault.overNs = time;
  fault.stop = index;
  fault.shape ??= textOf(report['shape']);
  fault.effect = effects.get(evidence['effect']) ?? null;
  fault.detail = textOf(evidence['detail']);
  if (evidence['isMissed'] === true) fault.isMissed = true;
  if (evidence['isRefused'] === true) fault.isRefused = true;
  if (evidence['hasOnlyRun'] === true) fault.hasOnlyRun = true;
  if (evidence['reachedNoData'] === true) fault.reachedNoData = true;
  if (typeof report['error'] === 'string') fault.errors = [...fault.errors, report['error']];
}

/** The nodes that the fault has hit, as far as the history tells. */
export const nodesHit = ({ done }: RecordedFault): readonly Json[] => listOf(fieldsOf(done)['nodes']);

const textOf = (value: Json | undefined): string | null => (typeof value === 'string' ? value : null);

/** Undefined if the fault could have had an effect. */
export const idleFate = ({ isMissed, isRefused }: Idle): 'missed' | 'refused' | undefined =>
  isMissed === true ? 'missed' : isRefused === true ? 'refused' : undefined;

/**
 * The result of a fault: its effect, or `missed` (all its targets were down), `refused` (the cluster refused the
 * request) or `cut` (the run ended first).
 */
export type FaultFate = FaultEffect | 'ran' | 'missed' | 'refused' | 'cut';

const fateLabels: Readonly<Record<Exclude<FaultFate, 'observed'>, string>> = {
  ran: 'ran commands whose effect Clew does not measure',
  absent: 'had no effect',
  missed: 'hit only nodes that were down already',
  refused: 'had no effect, as the cluster refused',
  unknown: 'could not be measured',
  cut: 'had not ended when the run did',
};

/** Counts the faults without an observed effect, by reason: `3 could not be measured, 1 had no effect`. */
export function describeUnseen(fates: readonly FaultFate[]): string {
  return Object.entries(fateLabels)
    .flatMap(([fate, label]) => {
      const those = fates.filter((one) => one === fate).length;
      return those === 0 ? [] : [`${number(those)} ${label}`];
    })
    .join(', ');
}

/** How far faults had set a node's wall clock ahead at a moment of a run. Negative if it was behind. */
export interface ClockOffset {
  readonly node: string;
  readonly offsetMs: number;
  readonly atMs: number;
}
