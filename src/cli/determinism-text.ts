/** The output of `clew fuzz --check-determinism`. */

import { count } from '../../reports/format/values.ts';
import type { Leak } from '../sim/programs/index.ts';
import type { Divergence } from '../search/fuzz/execute/determinism.ts';

export const divergenceText = (seed: number, { after, before, first, second }: Divergence): readonly string[] => [
  `seed ${seed}: two runs of the same plan diverge after ${count(after, 'event')}`,
  ...before.map((line) => `    ${line}`),
  `  1 ${first ?? 'the end'}`,
  `  2 ${second ?? 'the end'}`,
];

const framesMax = 6;
/** Familiar names for Node's async resource types. */
const familiarNames: readonly (readonly [RegExp, string])[] = [
  [/^(?:Timeout|Immediate)$/, 'a timer'],
  [/^(?:KEY|RANDOM|SIGN)/, 'randomness'],
];

/** Lists where simulated programs used the real machine. */
export const leaksText = (leaks: readonly Leak[]): readonly string[] =>
  leaks.flatMap(({ what, host, stack }) => [
    `${host} asked the real machine for ${familiarNames.find(([kind]) => kind.test(what))?.[1] ?? 'something'} (${what}), so its runs may differ:`,
    ...stack.slice(0, framesMax).map((line) => `    at ${line}`),
  ]);
