/** The faults of trials: only those that the plan allows at a machine. */

import { passedInRun } from '../../../../checkers/checks.ts';
import type { CallStep } from '../../../cluster/faults.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { Trials } from '../../../store/plan.ts';
import { primitiveFaults, type PrimitiveFaults } from '../primitive-faults.ts';
import type { Run } from '../run.ts';

export interface TrialFaults extends PrimitiveFaults {
  readonly allows: (machine: NodeId, kind: string) => boolean;
  /** A machine that no fault may hit is not made to wait either. */
  readonly mayHold: (step: CallStep) => boolean;
  readonly mayHoldLong: (step: CallStep) => boolean;
  /** A long hold is how trials inject the faults that allow it. */
  readonly noteLongHold: (step: CallStep) => void;
}

/** The faults of which a machine must survive one for a step there to be held for seconds. */
const slowness: Readonly<Record<CallStep['kind'], readonly string[]>> = {
  request: ['packet', 'partition'],
  reply: ['packet', 'partition'],
  file: ['disk', 'pause'],
  timer: ['pause'],
};

export function trialFaults(run: Run, allowed: Trials['faults']): TrialFaults {
  const of = (machine: NodeId): readonly string[] => (Object.hasOwn(allowed, machine) ? allowed[machine] : null) ?? [];
  const machinesOf = ({ node, peer }: CallStep): readonly NodeId[] => (peer === undefined ? [node] : [node, peer]);
  return {
    ...primitiveFaults(run, run.clients.sleep),
    allows: (machine, kind) => of(machine).includes(kind),
    mayHold: (step) => machinesOf(step).every((machine) => of(machine).length > 0),
    mayHoldLong: (step) =>
      machinesOf(step).every((machine) => slowness[step.kind].some((kind) => of(machine).includes(kind))),
    noteLongHold(step) {
      for (const kind of slowness[step.kind]) run.faults.effects.set(kind, passedInRun);
    },
  };
}
