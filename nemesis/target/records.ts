/**
 * Records and replays the primitive faults of a run. Every fault kind acts only through the target, even
 * adaptive ones that chase leaders. So a run's faults can be recorded, replayed without the fault kinds, and removed
 * one by one to shrink a failing run.
 */

import type { HeldStep, Skew } from '../../src/cluster/faults.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import type { Hold, Holding, NemesisTarget, Release, Skewing } from '../fault.ts';
import { waysOf } from './target.ts';
import { rowOf, type FaultRecord, type Trouble, type Troubles } from './primitive-faults.ts';

/** Starts a primitive fault, unless it is a kill that would exceed the system's budget. Resolves once it is active. */
export async function begin(primitive: Trouble, target: NemesisTarget): Promise<Release> {
  const isDeadly = primitive.kind === 'kill' || primitive.kind === 'power';
  if (isDeadly && target.mayKill([primitive.node]).length === 0) return () => Promise.resolve();
  return (await target.hold(primitive)).release;
}

export interface RecordingTarget extends NemesisTarget {
  /** All primitive faults so far, in the order in which they started. */
  records(): readonly FaultRecord[];
}

interface Open {
  primitive: Trouble;
  readonly atMs: number;
  untilMs: number | null;
  narrowed?: Holding['narrowed'];
}

/** A hold with the name of the step that it has stopped in this run, in place of any name from an earlier one. */
function namedHold(primitive: Trouble, held: HeldStep | null): Trouble {
  const { kind, step } = primitive as Troubles['hold'];
  return { kind, step, ...omitUndefined({ before: held?.before, at: held?.at }) };
}

/**
 * Wraps `target` and records every primitive fault injected through it. Times count from `startMs()` on the target's
 * clock. No two primitive faults start or end at the same instant, so their times determine their order.
 */
export function recordingTarget(target: NemesisTarget, startMs: () => number): RecordingTarget {
  const records: Open[] = [];
  let lastMs = Number.NEGATIVE_INFINITY;
  const moment = async (): Promise<number> => {
    while (target.clock.now() <= lastMs) await target.clock.sleep(0.001);
    lastMs = target.clock.now();
    return lastMs - startMs();
  };
  const note = async (primitive: Trouble): Promise<Open> => {
    const record: Open = { primitive, atMs: await moment(), untilMs: null };
    records.push(record);
    return record;
  };
  const close = async (record: Open): Promise<void> => {
    record.untilMs ??= await moment();
  };
  const hold = async (primitive: Trouble): Promise<Holding> => {
    let record = await note(primitive);
    const held: Holding & Partial<Pick<Skewing, 'set'>> = await target.hold(primitive);
    record.narrowed = held.narrowed;
    const { held: heldStep } = held;
    // The run may end before the hold does.
    if (heldStep !== undefined)
      record.narrowed = () => (record.untilMs === null ? namedHold(primitive, heldStep()) : record.primitive);
    const { ends } = rowOf(primitive);
    if (ends === 'answered') await close(record);
    if (ends !== undefined) return held;
    const { set } = held;
    const changing = async (skew: Skew): Promise<void> => {
      await close(record);
      record = await note({ ...primitive, skew } as Trouble);
      return set?.(skew);
    };
    return {
      ...held,
      ...(set === undefined ? {} : { set: changing }),
      async release() {
        if (held.held !== undefined) record.primitive = namedHold(primitive, held.held());
        await close(record);
        return held.release();
      },
    };
  };
  return {
    ...target,
    ...waysOf(hold as Hold),
    async losePower(node) {
      const kill = records.findLast(
        ({ primitive, untilMs }) => primitive.kind === 'kill' && primitive.node === node && untilMs === null,
      );
      if (kill !== undefined) kill.primitive = { kind: 'power', node };
      return target.losePower(node);
    },
    records: () =>
      records.map(({ primitive, narrowed, atMs, untilMs }) => ({
        ...(narrowed?.() ?? primitive),
        atMs,
        untilMs,
      })),
  };
}
