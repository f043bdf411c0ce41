/** Names the holds of a plan by what they stop, and where in the program. Only a traced run knows that. */

import { formatPrimitiveFault, type Trouble, type FaultRecord } from '../../../../nemesis/target/primitive-faults.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import type { ListedPlan } from '../../shrink/edits.ts';
import { simulate } from '../execute/simulate.ts';

/** Damage, too, finds its place only in a run. */
const getsName = (fault: Trouble): boolean => fault.kind === 'hold' || fault.kind === 'damage';

/** The same plan, whose holds say what they stop. Names have no effect on a run. `injected` saves the traced run. */
export async function withNamedHolds(
  plan: ListedPlan,
  underTest: SystemUnderTest,
  injected?: readonly FaultRecord[],
): Promise<ListedPlan> {
  const { faults } = plan.course;
  // The order in which they begin.
  const holds = faults.filter(getsName).toSorted((a, b) => a.atMs - b.atMs);
  if (holds.length === 0) return plan;
  const traced = () => simulate(plan, underTest, { trace: 'full', races: 'skip', replicas: 'skip' });
  const named = (injected ?? (await traced()).injected()).filter(getsName);
  const renamed = (fault: FaultRecord): FaultRecord => {
    const { atMs, untilMs } = fault;
    return { ...(named[holds.indexOf(fault)] ?? fault), atMs, untilMs };
  };
  return { ...plan, course: { ...plan.course, faults: faults.map(renamed) } };
}

/** One sentence for each fault of this kind. Undefined if there is none. */
export function describeEach(kind: 'hold' | 'damage', faults: readonly FaultRecord[]): readonly string[] | undefined {
  const sentences = faults.filter((fault) => fault.kind === kind).map((fault) => formatPrimitiveFault(fault, []));
  return sentences.length === 0 ? undefined : sentences;
}
