/**
 * The nemesis, as a process of the test. Its operations start and stop the faults of a schedule, and their completions
 * record what was done and whether it had an effect.
 * - `start-<kind>` {id} completes with {id, kind, shape, done, error?}.
 * - `stop-<kind>` {id} completes with {id, kind, shape, evidence: {effect, detail, isMissed?, isRefused?, reachedNoData?, hasOnlyRun?}, error?}.
 * - `heal` completes with {ended, started, silent, lost?, errors}; see `Healed`.
 * All completions are `info`, as in Jepsen. Any error is in `error`.
 */

import type { Json, NodeId } from '../src/definitions/protocol.ts';
import { messageOf, RunError } from '../src/core/errors.ts';
import { omitUndefined } from '../src/core/omit-undefined.ts';
import { messageWithPlace } from '../src/core/user-code.ts';
import { fieldsOf, listOf } from '../src/core/json.ts';
import { any } from '../src/workloads/generator/choice.ts';
import { aimedPlan } from './scripts/aim.ts';
import { playScript } from './scripts/play.ts';
import { scheduled } from '../src/workloads/generator/time.ts';
import { baseName, faultStep } from '../src/history/nemesis-record.ts';
import type { Generator, Invocation } from '../src/workloads/generator/generator.ts';
import { downNodes, missed } from './effects/alive.ts';
import type { Sampler, Sampling } from './effects/sampler.ts';
import type { ActiveFault, Evidence, FaultKind, FaultPlan, NemesisTarget, ScheduledFault } from './fault.ts';
import { isInputError } from '../src/core/inputs/place.ts';
import { warnOnce } from '../src/core/inputs/warnings.ts';

/** Clew loads a user's fault without checking its types, so its evidence may be anything. */
function validated(evidence: Evidence | undefined): Evidence {
  if (evidence && ['observed', 'absent', 'unknown'].includes(evidence.effect)) return evidence;
  const expected = "{ effect: 'observed' | 'absent' | 'unknown', detail }";
  return { effect: 'unknown', detail: `observe() must return ${expected}, and undo() the same or nothing` };
}

export interface NemesisCompletion {
  readonly type: 'info';
  readonly value: Json;
  readonly error?: string;
}

/** How one fault ended. */
export type Ended = {
  readonly id: number;
  readonly kind: string;
  readonly shape: string;
  readonly evidence: Readonly<
    Pick<Evidence, 'effect' | 'detail' | 'isMissed' | 'isRefused' | 'reachedNoData' | 'hasOnlyRun'>
  >;
  readonly error?: string;
};

/** The result of healing everything. */
export type Healed = {
  /** Faults that were still active. */
  readonly ended: readonly Ended[];
  readonly started: readonly NodeId[];
  readonly silent: readonly NodeId[];
  /** Nodes that permanently refuse to start; absent if there are none. This is not a healing error. */
  readonly lost?: readonly NodeId[];
  readonly errors: readonly string[];
};

export interface Nemesis {
  /** The operations of the schedule at their times; ends by itself, and does not heal. A script begins no round that would outlast `untilMs`. */
  generator(untilMs?: number): Generator;
  /**
   * Adds a fault that is in no schedule, and returns the id with which operations start and stop it. Without `isMeasured`
   * its end does not wait for an effect, and only samples can show one.
   */
  add(kind: string, plan: FaultPlan, isMeasured?: boolean): number;
  /** Never rejects. One at a time. */
  invoke(operation: Pick<Invocation, 'f' | 'value'>): Promise<NemesisCompletion>;
  /** Ends every active fault, starts every node, heals the network and resets the clocks. Safe to call again. */
  heal(): Promise<Healed>;
}

type Fault = Pick<ScheduledFault, 'id' | 'kind' | 'plan'> & Partial<ScheduledFault> & { readonly isMeasured?: boolean };

interface NemesisOptions {
  readonly measures?: boolean;
  readonly sampler?: Sampler | undefined;
  /** The time since the schedule's start. */
  readonly nowMs?: () => number;
}

interface Active {
  readonly applied: ActiveFault;
  readonly sampling: Sampling | undefined;
  /** The evidence, if all of its targets were already down. */
  readonly miss: Evidence | null;
  /**
   * The measurement of a fault that nodes start with. It is taken immediately, since they may be permanently down by
   * the end.
   */
  readonly first: Promise<Evidence | null> | null;
}

/** These have taken effect if one of their primitive faults has. Others do more: a power cut is not shown by its kill. */
const isShownBySamples = (kind: string, { shape }: FaultPlan): boolean =>
  ['partition', 'packet', 'pause', 'clock', 'kill'].includes(baseName(kind)) ||
  (baseName(kind) === 'disk' && ['slow', 'stall'].includes(shape));

/** How long healing waits for nodes to respond. */
const healTimeoutMs = 15_000;

function generatorOf(schedule: readonly ScheduledFault[], untilMs: number): ReturnType<Nemesis['generator']> {
  const { timed = [], scripted } = Object.groupBy(schedule, ({ step }) => (step === undefined ? 'timed' : 'scripted'));
  const atTimes = scheduled(
    timed.flatMap(({ id, kind, atMs, forMs }) => [
      { atMs, template: { f: `start-${kind}`, value: { id } } },
      { atMs: atMs + forMs, template: { f: `stop-${kind}`, value: { id } } },
    ]),
  );
  return scripted === undefined ? atTimes : any(playScript(scripted, untilMs), atTimes);
}

/**
 * Runs a `schedule` whose faults are all among `kinds`. Without `measures` faults end exactly on time, and their effects
 * are unknown.
 */
export function makeNemesis(
  target: NemesisTarget,
  kinds: readonly FaultKind[],
  schedule: readonly ScheduledFault[],
  { measures = true, sampler, nowMs }: NemesisOptions = {},
): Nemesis {
  const byId = new Map<number, Fault>(schedule.map((fault) => [fault.id, fault]));
  const active = new Map<number, Active>();
  /** The errors of faults that failed to start. */
  const failed = new Map<number, string>();
  /** The nodes that the latest fault has hit. */
  let hit: readonly unknown[] = [];

  const start = async (drawn: Fault): Promise<NemesisCompletion> => {
    const { id, kind, step, isMeasured = true } = drawn;
    let { plan } = drawn;
    try {
      const known = kindOf(kinds, kind);
      const at = step?.at;
      if (at !== undefined) plan = await aimedPlan(at, known, plan, hit, target);
      const fault = { ...drawn, plan };
      byId.set(id, fault);
      // A fault that nodes start with has affected them, whether or not they are up now.
      const mayMiss = measures && isMeasured && known.isInborn !== true;
      const down = mayMiss ? await downNodes(target) : new Set<NodeId>();
      const sampling = sampler?.();
      const applied = await known.apply(measures ? plan : endingOnTime(fault, nowMs?.()), sampling?.target ?? target);
      const miss = missed(applied.done, down, target.nodes);
      const first = measures && known.isInborn === true ? applied.observe().catch(() => null) : null;
      hit = listOf(fieldsOf(applied.done)['nodes']);
      active.set(id, { applied, sampling, miss, first });
      return { type: 'info', value: { id, kind, shape: plan.shape, done: applied.done } };
    } catch (thrown) {
      const error = startError(kind, thrown);
      failed.set(id, error);
      return { type: 'info', value: { id, kind, shape: plan.shape, done: null, error }, error };
    }
  };

  const stop = async ({ id, kind, plan, isMeasured = true }: Fault): Promise<Ended> => {
    const identity = { id, kind, shape: plan.shape };
    const current = active.get(id);
    if (current === undefined) {
      const why = failed.get(id);
      const detail = why === undefined ? 'was not in force' : `could not be started: ${why}`;
      return { ...identity, evidence: { effect: why === undefined ? 'unknown' : 'absent', detail } };
    }
    const { applied, miss } = current;
    const errors: string[] = [];
    let evidence: Evidence = miss ?? {
      effect: 'unknown',
      detail: isMeasured ? 'could not be measured' : 'not measured, since it overlapped other faults',
    };
    try {
      const first = await current.first;
      if (first?.effect === 'observed') evidence = first;
      else if (measures && isMeasured && miss === null) evidence = await applied.observe();
    } catch (thrown) {
      errors.push(`measuring it: ${messageOf(thrown)}`);
    }
    const sampled = current.sampling && isShownBySamples(kind, plan) ? await current.sampling.evidence() : null;
    try {
      const last = await applied.undo();
      evidence = validated(miss ?? last ?? evidence);
      active.delete(id);
    } catch (thrown) {
      // The fault stays active, and healing tries again.
      errors.push(`ending it: ${messageOf(thrown)}`);
    }
    if (sampled && evidence.effect === 'unknown' && (sampled.effect === 'observed' || !isMeasured)) evidence = sampled;
    const { effect, detail, isMissed, isRefused, reachedNoData, hasOnlyRun } = evidence;
    const measured = { effect, detail, ...omitUndefined({ isMissed, isRefused, reachedNoData, hasOnlyRun }) };
    return { ...identity, evidence: measured, ...(errors.length > 0 ? { error: errors.join('; ') } : {}) };
  };

  const heal = async (): Promise<Healed> => {
    const ended: Ended[] = [];
    // End them in reverse order, so that no fault is measured under one that started after it.
    for (const id of [...active.keys()].reverse()) {
      const fault = byId.get(id);
      if (fault !== undefined) ended.push(await stop(fault));
    }
    active.clear();
    return { ended, ...(await target.clear(healTimeoutMs)) };
  };

  return {
    generator: (untilMs = Infinity) => generatorOf(schedule, untilMs),
    add(kind, plan, isMeasured = true) {
      let id = byId.size;
      while (byId.has(id)) id++;
      byId.set(id, { id, kind, plan, isMeasured });
      return id;
    },
    async invoke({ f, value }) {
      if (f === 'heal') return completionOf(await heal());
      const step = faultStep(f);
      const fault = byId.get(idOf(value));
      if (fault === undefined || fault.kind !== step?.kind) {
        const error = `the nemesis does not know the operation ${f} ${JSON.stringify(value)}`;
        return { type: 'info', value: null, error };
      }
      if (step.verb === 'start') return start(fault);
      const ended = await stop(fault);
      return { type: 'info', value: ended, ...(ended.error === undefined ? {} : { error: ended.error }) };
    },
    heal,
  };
}

/** A slow shutdown is cut short at the fault's end. It would last into the time in which a campaign requires progress. */
function endingOnTime({ plan, atMs = 0, forMs = Infinity }: Fault, nowMs = atMs): FaultPlan {
  const { graceMs } = plan;
  if (plan.shape !== 'shutdown' || typeof graceMs !== 'number') return plan;
  return { ...plan, graceMs: Math.min(graceMs, Math.max(0, Math.floor(atMs + forMs - nowMs))) };
}

function completionOf(healed: Healed): NemesisCompletion {
  const problems = [
    ...healed.ended.flatMap(({ error }) => error ?? []),
    ...healed.errors,
    ...healed.silent.map((node) => `${node} does not answer ${healTimeoutMs / 1000} s after healing`),
  ];
  return { type: 'info', value: healed, ...(problems.length > 0 ? { error: problems.join('; ') } : {}) };
}

function kindOf(kinds: readonly FaultKind[], name: string): FaultKind {
  const kind = kinds.find((known) => known.name === name);
  if (kind === undefined) throw new RunError(`the schedule has a fault "${name}", and this run knows no such kind`);
  return kind;
}

function idOf(value: unknown): number {
  const id = typeof value === 'object' && value !== null ? (value as Readonly<Record<string, Json>>)['id'] : null;
  return typeof id === 'number' ? id : -1;
}

/** The history gets the message. A mistake in the user's fault has to reach the terminal too. */
function startError(kind: string, thrown: unknown): string {
  if (isInputError(thrown)) warnOnce(thrown.message, `fault ${kind}`);
  return messageWithPlace(thrown);
}
