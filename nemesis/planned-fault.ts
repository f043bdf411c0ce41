/** Starts a fault of some kind as its plan says, and measures and ends it. Errors become part of the result. */

import { messageOf, RunError } from '../src/core/errors.ts';
import { isInputError } from '../src/core/inputs/place.ts';
import { warnOnce } from '../src/core/inputs/warnings.ts';
import { omitUndefined } from '../src/core/omit-undefined.ts';
import { messageWithPlace } from '../src/core/user-code.ts';
import type { Json, NodeId } from '../src/definitions/protocol.ts';
import { baseName } from '../src/history/nemesis-record.ts';
import { downNodes, missed } from './effects/alive.ts';
import type { Sampler, Sampling } from './effects/sampler.ts';
import type { ActiveFault, Evidence, FaultKind, FaultPlan, NemesisTarget, ScheduledFault } from './fault.ts';
import { aimedPlan } from './scripts/aim.ts';

/** An entry of a schedule, or a fault that a scenario has chosen. */
export interface PlannedFault
  extends Pick<ScheduledFault, 'kind' | 'plan'>, Partial<Omit<ScheduledFault, 'kind' | 'plan'>> {
  /** Its end does not wait for an effect, so only samples can show one. */
  readonly isOnlySampled?: boolean;
}

export interface FaultSetting {
  readonly target: NemesisTarget;
  readonly kinds: readonly FaultKind[];
  /** Without it, faults end exactly on time, and their effects are unknown. */
  readonly measures: boolean;
  readonly sampler?: Sampler | undefined;
  /** The time since the schedule's start. */
  readonly nowMs: () => number;
}

export type Outcome = Readonly<
  Pick<Evidence, 'effect' | 'detail' | 'isMissed' | 'isRefused' | 'reachedNoData' | 'hasOnlyRun'>
>;

export interface StartedFault {
  /** That of the plan, or the one for the nodes at which a script has aimed it. */
  readonly shape: string;
  /** Null if it failed to start. */
  readonly done: Json;
  readonly error?: string;
  /** Unless `isOver`, the fault is still in force, and this may be called again. */
  stop(): Promise<{ readonly evidence: Outcome; readonly errors: readonly string[]; readonly isOver: boolean }>;
}

/** `lastHit` are the nodes of the fault before, at which a script may aim. */
export async function startPlanned(
  setting: FaultSetting,
  fault: PlannedFault,
  lastHit: readonly unknown[],
): Promise<StartedFault> {
  const { target, kinds, measures, sampler, nowMs } = setting;
  let { plan } = fault;
  try {
    const kind = kindOf(kinds, fault.kind);
    const at = fault.step?.at;
    if (at !== undefined) plan = await aimedPlan(at, kind, plan, lastHit, target);
    const isObserved = measures && fault.isOnlySampled !== true;
    // A fault that nodes start with has affected them, whether or not they are up now.
    const down = isObserved && kind.isInborn !== true ? await downNodes(target) : new Set<NodeId>();
    const sampling = sampler?.();
    const applied = await kind.apply(
      measures ? plan : endingOnTime({ ...fault, plan }, nowMs()),
      sampling?.target ?? target,
    );
    const active: Active = {
      applied,
      isObserved,
      isOnlySampled: fault.isOnlySampled === true,
      sampling: isShownBySamples(fault.kind, plan) ? sampling : undefined,
      miss: missed(applied.done, down, target.nodes),
      first: measures && kind.isInborn === true ? applied.observe().catch(() => null) : null,
    };
    return { shape: plan.shape, done: applied.done, stop: () => stop(active) };
  } catch (thrown) {
    // The history gets the message. A mistake in the user's fault has to reach the terminal too.
    if (isInputError(thrown)) warnOnce(thrown.message, `fault ${fault.kind}`);
    const error = messageWithPlace(thrown);
    const evidence = { effect: 'absent', detail: `could not be started: ${error}` } as const;
    return {
      shape: plan.shape,
      done: null,
      error,
      stop: () => Promise.resolve({ evidence, errors: [], isOver: true }),
    };
  }
}

interface Active {
  readonly applied: ActiveFault;
  /** Its end waits for its own measurement. */
  readonly isObserved: boolean;
  readonly isOnlySampled: boolean;
  readonly sampling: Sampling | undefined;
  /** The evidence, if all of its targets were already down. */
  readonly miss: Evidence | null;
  /**
   * The measurement of a fault that nodes start with. It is taken immediately, since they may be permanently down by
   * the end.
   */
  readonly first: Promise<Evidence | null> | null;
}

const stop = async ({ applied, isObserved, isOnlySampled, sampling, miss, first }: Active) => {
  const errors: string[] = [];
  let isOver = false;
  let evidence: Evidence = miss ?? {
    effect: 'unknown',
    detail: isOnlySampled ? 'not measured, since it overlapped other faults' : 'could not be measured',
  };
  try {
    const atFirst = await first;
    if (atFirst?.effect === 'observed') evidence = atFirst;
    else if (isObserved && miss === null) evidence = await applied.observe();
  } catch (thrown) {
    errors.push(`measuring it: ${messageOf(thrown)}`);
  }
  const sampled = await sampling?.evidence();
  try {
    const last = await applied.undo();
    evidence = validated(miss ?? last ?? evidence);
    isOver = true;
  } catch (thrown) {
    errors.push(`ending it: ${messageOf(thrown)}`);
  }
  if (sampled && evidence.effect === 'unknown' && (sampled.effect === 'observed' || isOnlySampled)) evidence = sampled;
  const { effect, detail, isMissed, isRefused, reachedNoData, hasOnlyRun } = evidence;
  const flags = omitUndefined({ isMissed, isRefused, reachedNoData, hasOnlyRun });
  return { evidence: { effect, detail, ...flags }, errors, isOver };
};

/** Clew loads a user's fault without checking its types, so its evidence may be anything. */
function validated(evidence: Evidence | undefined): Evidence {
  if (evidence && ['observed', 'absent', 'unknown'].includes(evidence.effect)) return evidence;
  const expected = "{ effect: 'observed' | 'absent' | 'unknown', detail }";
  return { effect: 'unknown', detail: `observe() must return ${expected}, and undo() the same or nothing` };
}

/** These have taken effect if one of their primitive faults has. Others do more: a power cut is not shown by its kill. */
const isShownBySamples = (kind: string, { shape }: FaultPlan): boolean =>
  ['partition', 'packet', 'pause', 'clock', 'kill'].includes(baseName(kind)) ||
  (baseName(kind) === 'disk' && ['slow', 'stall'].includes(shape));

/** A slow shutdown is cut short at the fault's end. It would last into the time in which a campaign requires progress. */
function endingOnTime({ plan, atMs = 0, forMs = Infinity }: PlannedFault, nowMs: number): FaultPlan {
  const { graceMs } = plan;
  if (plan.shape !== 'shutdown' || typeof graceMs !== 'number') return plan;
  return { ...plan, graceMs: Math.min(graceMs, Math.max(0, Math.floor(atMs + forMs - nowMs))) };
}

function kindOf(kinds: readonly FaultKind[], name: string): FaultKind {
  const kind = kinds.find((known) => known.name === name);
  if (kind === undefined) throw new RunError(`the schedule has a fault "${name}", and this run knows no such kind`);
  return kind;
}
