/**
 * The primitive faults of trials and scenarios. Each is recorded as in a listed run, and only those that the plan allows are injected.
 */

import { passedInRun } from '../../../../checkers/checks.ts';
import type { Evidence } from '../../../../nemesis/fault.ts';
import { begin } from '../../../../nemesis/target/records.ts';
import type { Trouble } from '../../../../nemesis/target/primitive-faults.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { CallStep, HeldStep } from '../../../cluster/faults.ts';
import type { HeldSite, OpenSiteHold } from '../../../cluster/sites.ts';
import type { Trials } from '../../../store/plan.ts';
import { combinedDone, faultRecorder, faultValue } from '../fault-records.ts';
import type { Run } from '../run.ts';

export type End = () => Promise<void>;
export type TrialFaults = ReturnType<typeof trialFaults>;

/** The pause after a fault begins or ends, so that a replay has it before the next call. */
const afterFaultMs = 1;

/** The faults of which a machine must survive one for a step there to be held for seconds. */
const slowness: Readonly<Record<CallStep['kind'], readonly string[]>> = {
  request: ['packet', 'partition'],
  reply: ['packet', 'partition'],
  file: ['disk', 'pause'],
  timer: ['pause'],
};

const evidenceOf = (held: HeldStep | null): Evidence =>
  held === null
    ? { effect: 'unknown', detail: 'the call did not reach that step' }
    : { effect: 'observed', detail: `held before ${held.before}` };

export function trialFaults(run: Run, faults: Trials['faults'], sleep: (ms: number) => Promise<unknown>) {
  const { target, effects, sampler } = run.faults;
  const record = faultRecorder(run);
  const isEnding = (): boolean => run.abort.signal.aborted;
  let injected = 0;
  const of = (machine: NodeId): readonly string[] => (Object.hasOwn(faults, machine) ? faults[machine] : null) ?? [];
  const machinesOf = ({ node, peer }: CallStep): readonly NodeId[] => (peer === undefined ? [node] : [node, peer]);

  const recorded = async (
    [primitive, ...others]: readonly Trouble[],
    start: () => Promise<() => Promise<unknown>>,
    evidence?: () => Evidence | Promise<Evidence | null>,
  ): Promise<End> => {
    if (primitive === undefined || isEnding()) return () => Promise.resolve();
    const id = run.faults.newId();
    const listed = { ...primitive, atMs: 0, untilMs: null };
    const head = { id, kind: primitive.kind, shape: 'listed' };
    record(
      `start-${primitive.kind}`,
      others.length === 0 ? faultValue(run, listed, id, true) : { ...head, done: combinedDone([primitive, ...others]) },
    );
    const release = await start();
    await sleep(afterFaultMs);
    let isOver = false;
    return async () => {
      if (isOver || isEnding()) return;
      isOver = true;
      const pending = evidence?.() ?? null;
      // Without samples, the end is recorded in the turn that asks for it.
      const seen = pending instanceof Promise ? await pending : pending;
      if (isEnding()) return;
      record(
        `stop-${primitive.kind}`,
        seen === null ? faultValue(run, listed, id, false) : { ...head, evidence: { ...seen } },
      );
      await release();
      await sleep(afterFaultMs);
    };
  };
  const notePowerCut = async (node: NodeId): Promise<void> => {
    const why = (await target.whyDiskUnused?.(node)) ?? null;
    if (why === null) effects.set('power', passedInRun);
    else if (!effects.has('power'))
      effects.set('power', { status: 'not-checked', reason: `${node} ${why}, so it was only a kill` });
  };
  return {
    allows: (machine: NodeId, kind: string): boolean => of(machine).includes(kind),
    /** A machine that no fault may hit is not made to wait either. */
    mayHold: (step: CallStep): boolean => machinesOf(step).every((machine) => of(machine).length > 0),
    mayHoldLong: (step: CallStep): boolean =>
      machinesOf(step).every((machine) => slowness[step.kind].some((kind) => of(machine).includes(kind))),
    /** A long hold is how trials inject the faults that allow it. */
    noteLongHold(step: CallStep): void {
      for (const kind of slowness[step.kind]) effects.set(kind, passedInRun);
    },
    /** Several primitive faults have to be of one kind, and are one fault of the history. */
    inject: (...primitives: readonly Trouble[]): Promise<End> => {
      injected++;
      const sampling = sampler?.();
      const start = async (): Promise<() => Promise<unknown>> => {
        for (const primitive of primitives) if (primitive.kind === 'power') await notePowerCut(primitive.node);
        const releases = await Promise.all(primitives.map((one) => begin(one, sampling?.target ?? target)));
        return () => Promise.all(releases.map((release) => release()));
      };
      return recorded(primitives, start, sampling?.evidence);
    },
    /** How many faults other than holds there have been. */
    injected: (): number => injected,
    restarts: (): number => target.records().filter(({ kind }) => kind === 'kill' || kind === 'power').length,
    /** The history gets it from `recordHeldSites`, and the listed plan with the place that it has chosen. */
    holdAtSite: async (open: OpenSiteHold): Promise<{ readonly end: End; readonly held: () => HeldSite | null }> => {
      const primitive = { kind: 'hold', ...open };
      // It gets its node and its site when a program reaches one.
      const release = await begin(primitive as unknown as Trouble, target);
      await sleep(afterFaultMs);
      return {
        held: () => run.cluster.faults.sites?.heldBy(primitive) ?? null,
        async end() {
          await release();
          await sleep(afterFaultMs);
        },
      };
    },
    /** Holds the next call at this step. `held` says where it has stopped. */
    async hold(step: number): Promise<{ readonly end: End; readonly held: () => HeldStep | null }> {
      const primitive = { kind: 'hold', step } as const;
      let held = (): HeldStep | null => null;
      const end = await recorded(
        [primitive],
        async () => {
          const holding = await target.hold(primitive);
          held = () => holding.held?.() ?? null;
          return holding.release;
        },
        () => evidenceOf(held()),
      );
      return { end, held };
    },
  };
}
