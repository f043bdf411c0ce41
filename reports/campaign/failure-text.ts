/** Describes a class of failures, for the terminal and for the report. */

import { causeIn } from '../../src/core/subclass.ts';
import { howToAccept } from '../../src/store/acceptance.ts';
import type { FailureClass, Smallest } from '../../src/store/campaign.ts';
import { count } from '../format/values.ts';
import { describeSkew, isOwnSystem } from '../summary/clocks.ts';

/** Says why a class of wrong data has no cause in its name. Null if there is nothing to say. */
export function describeMissingCause({ isRemainder, isUnprobed }: FailureClass): string | null {
  if (isRemainder === true)
    return 'these runs were not probed, or their probes showed no cause; they may belong to the other classes';
  return isUnprobed === true ? 'with --no-shrink, Clew has not looked for the faults that this failure needs' : null;
}

/** The example of a class need not be its lowest seed. */
export const describeRuns = (runs: number, [example = 0, next = Infinity]: readonly number[]): string =>
  `${count(runs, 'run')}, ${example < next ? 'the first with' : 'such as'} seed ${example}`;

/** `2 operations and 1 fault on 3 nodes (power)`. */
export const describeSize = ({ operations, faults, nodes, faultKinds = [] }: Smallest): string =>
  `${count(operations, 'operation')} and ${count(faults, 'fault')} on ${count(nodes, 'node')}${faultKinds.length === 0 ? '' : ` (${faultKinds.join(', ')})`}`;

/** Says why a class that "needs only timing" still has faults. Null for any other class. */
export const describeTiming = ({ failure, smallest }: Pick<FailureClass, 'failure' | 'smallest'>): string | null =>
  smallest !== null && smallest.faults > 0 && causeIn(failure)?.needs.length === 0
    ? 'partitions, packet faults and pauses count as timing'
    : null;

/** The narrowest entry of `accept` that the evidence supports. Null if it would also accept the other causes of the campaign. */
export const suggestedEntry = ({ failure, smallest, isRemainder }: FailureClass): string | null =>
  isRemainder === true ? null : howToAccept(smallest?.narrowClass ?? failure);

/** The classes by headline, in their order. All open classes of wrong data share one, and each other class has its own. */
export const byHeadline = (classes: readonly FailureClass[]): readonly (readonly FailureClass[])[] => [
  ...Map.groupBy(classes, (one) =>
    one.isWrongData === true && one.accepted === undefined ? 'wrong data' : one,
  ).values(),
];

export const describeVariants = ({ length }: readonly FailureClass[]): string =>
  `${count(length, 'variant')}, which may be one bug or several`;

/** Null unless the shrunk run or the class's cause needs a clock fault. */
export function describeClassSkew({ failure, clockOffset, smallest }: FailureClass, system: string): string | null {
  const needsSkew = (smallest?.faultKinds ?? causeIn(failure)?.needs)?.includes('clock');
  if (clockOffset === undefined || needsSkew !== true) return null;
  return describeSkew(clockOffset, isOwnSystem(system), `the run of seed ${clockOffset.seed}`);
}
