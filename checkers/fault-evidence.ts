/** Checks that the requested faults had a measured effect. A run without effective faults proves nothing. */

import { fieldsOf, listOf, type Json } from '../src/core/json.ts';
import { omitUndefined } from '../src/core/omit-undefined.ts';
import {
  bypassDoubt,
  baseName,
  finalRestartShape,
  idleFate,
  nemesisRecord,
  describeUnseen,
  type FaultEffect,
  type FaultFate,
  type Idle,
  type RecordedFault,
} from '../src/history/nemesis-record.ts';
import { andMore, count, number } from '../src/history/format.ts';
import { passOn, readsAny, type DescribedChecker, type Verdict } from './verdict.ts';

export interface FaultEvidence extends Idle {
  readonly id: number | null;
  readonly kind: string;
  readonly shape: string | null;
  /** Index of the invocation that began it. */
  readonly start: number;
  /** Index of the completion that ended it; null if it never ended. */
  readonly stop: number | null;
  readonly effect: FaultEffect;
  /** Only the success of its commands was observed. */
  readonly hasOnlyRun?: true;
  /** What was measured. */
  readonly detail: string;
  /** The error, if starting or stopping the fault failed. */
  readonly error: string | null;
}

export interface FaultsVerdict extends Verdict {
  readonly asked: readonly string[];
  readonly faults: readonly FaultEvidence[];
  /** Errors during the final healing. */
  readonly healing: readonly string[];
}

const advice =
  'A fault that never took effect tests nothing. If it only lacked time, run the test longer (--time-limit) or inject faults more often (--fault-interval). If servers were still starting or recovering after an earlier fault, ask for a --fault-interval well above that time, or raise "recoversWithinS". The command "doctor" shows which faults this machine cannot do.';

const directLinks =
  "Let the servers talk to each other at their nodes' own addresses, or add partition and packet to the definition's excludedFaults.";

const moreNodes =
  'Give nodes the time to come back before the next fault: a longer --fault-interval, and a longer --time-limit. More --nodes help if some nodes stay down permanently.';

const killedBy = ({ kind, done }: RecordedFault): readonly Json[] =>
  ['kill', 'power'].includes(baseName(kind)) ? listOf(fieldsOf(done)['nodes']) : [];

/** A storm kills nodes that its other kills still keep down, dozens of times in a few seconds. That says nothing about the rest of the run. */
function repeatsKill(fault: RecordedFault, all: readonly RecordedFault[]): boolean {
  if (fault.isMissed !== true || killedBy(fault).length === 0) return false;
  const active = all.filter(({ start, toNs }) => start < fault.start && fault.fromNs <= toNs);
  return killedBy(fault).every((node) => active.some((other) => killedBy(other).includes(node)));
}

/**
 * Unknown if a requested kind of fault (`requested`) never had a measured effect, if any fault measurably had none, if
 * one could not be started or stopped, or if most faults hit only nodes that were already down. If the run `endsEarly`,
 * faults that were still to come are not required.
 */
export function faults(
  requested: readonly string[],
  { endsEarly = false }: { readonly endsEarly?: boolean } = {},
): DescribedChecker<FaultsVerdict> {
  return {
    name: 'faults',
    description: 'evidence that every requested fault took effect',
    check: readsAny((history) => {
      const { faults: recorded, healings } = nemesisRecord(history);
      const all = recorded.map(evidenceOf);
      const healing = healings.flatMap(({ completion }) => completion?.error ?? []);
      const evidence = { asked: [...requested], faults: all, healing };
      const problems = [
        ...all.flatMap(problemOf),
        ...healing.map((error) => `healing failed: ${error}`),
        ...(endsEarly ? [] : requested).flatMap((kind) => {
          const ofKind = all.filter((fault) => fault.kind === kind && fault.shape !== finalRestartShape);
          if (ofKind.length === 0) return [`${kind} was requested but never began`];
          if (ofKind.every((fault) => fault.isMissed === true)) {
            return [`${kind} was requested but hit only nodes that were down already`];
          }
          // A fault that failed or had no effect is already reported.
          const explained = ofKind.some(({ effect, error }) => effect !== 'unknown' || error !== null);
          const bypass = ofKind.find(({ detail }) => detail.includes(bypassDoubt));
          return explained
            ? []
            : [`${kind} was requested but its effect was never observed${bypass ? `: ${bypass.detail}` : ''}`];
        }),
      ];
      const distinct = recorded.filter((fault) => !repeatsKill(fault, recorded));
      const missed = distinct.filter((fault) => fault.isMissed === true).length;
      if (missed > distinct.length / 2) {
        const reason = `most of the run tested nothing: ${number(missed)} of ${count(distinct.length, 'fault')} hit only nodes that were down already`;
        return { valid: 'unknown', reason, advice: moreNodes, ...evidence };
      }
      const [problem] = problems;
      if (problem === undefined) return { ...passOn(all.length, 'fault'), ...evidence };
      const remedy = problem.includes(bypassDoubt) ? directLinks : advice;
      return { valid: 'unknown', reason: `${problem}${andMore(problems.length)}`, advice: remedy, ...evidence };
    }),
    summary({ faults: all }) {
      const early = endsEarly ? 'The run ended early. ' : '';
      if (all.length === 0)
        return `${early}${requested.length === 0 ? 'No faults were requested.' : 'No fault had begun.'}`;
      const fates = all.map(fateOf);
      const observed = fates.filter((fate) => fate === 'observed').length;
      const isMeasured = (kind: string): boolean =>
        all.some((fault, i) => fault.kind === kind && fates[i] === 'observed');
      const every =
        observed < all.length && !endsEarly && requested.every(isMeasured) ? ', at least one of each kind' : '';
      const unseen = describeUnseen(fates);
      return `${early}${number(observed)} of ${count(all.length, 'fault')} ${all.length === 1 ? 'was' : 'were'} measured to take effect${every}${unseen === '' ? '' : `; ${unseen}`}.`;
    },
  };
}

const fateOf = (fault: FaultEvidence): FaultFate =>
  idleFate(fault) ?? (fault.stop === null ? 'cut' : fault.hasOnlyRun === true ? 'ran' : fault.effect);

function problemOf({ id, kind, effect, detail, error }: FaultEvidence): readonly string[] {
  const name = id === null ? `a ${kind} fault` : `${kind} fault ${id}`;
  if (error !== null) return [`${name} failed: ${error}`];
  return effect === 'absent' ? [`${name} had no effect: ${detail}`] : [];
}

function evidenceOf(fault: RecordedFault): FaultEvidence {
  const { id, kind, shape, start, stop, effect, isMissed, isRefused, hasOnlyRun, detail, errors } = fault;
  return {
    id: typeof id === 'number' ? id : null,
    kind,
    shape,
    start,
    stop,
    effect: effect ?? 'unknown',
    ...omitUndefined({ isMissed, isRefused, hasOnlyRun }),
    detail: detail ?? 'never measured',
    error: errors[0] ?? null,
  };
}
