/** The source lines of `stall` faults, as items that the shrinker can remove. */

import type { Trouble, FaultRecord } from '../../../nemesis/target/primitive-faults.ts';

const linesOf = (fault: Trouble): readonly string[] | undefined => (fault.kind === 'stall' ? fault.lines : undefined);

/** Every line at which one of the faults stalls goroutines. */
export const stalledLines = (faults: readonly FaultRecord[]): readonly string[] => [
  ...new Set(faults.flatMap((fault) => linesOf(fault) ?? [])),
];

/** The faults with stalls only at the `kept` lines. A stall that has no line left is removed. */
export const stallingOnly = (faults: readonly FaultRecord[], kept: readonly string[]): readonly FaultRecord[] =>
  faults.flatMap((fault) => {
    const lines = linesOf(fault)?.filter((line) => kept.includes(line));
    return lines === undefined ? [fault] : lines.length === 0 ? [] : [{ ...fault, lines }];
  });
