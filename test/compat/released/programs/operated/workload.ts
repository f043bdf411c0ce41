/** `clew`: the fields that workloads, checkers, roles and faults may use since 0.8.0. */

import type { Checker, Workload } from 'clew';
import type { NemesisTarget } from 'clew/fault';
import type { Role } from 'clew/system';
import { workload as plain } from '../workload.ts';

const settled: Checker = {
  name: 'settled',
  description: 'a last look that failed',
  needsFinalState: true,
  check: (history) => ({ valid: history.findLast(({ f }) => f === 'look')?.type === 'ok' }),
};

export const workload: Workload = {
  ...plain,
  updates: ['raise'],
  isStateless: true,
  compoundOperations: { look: ['read'], raise: ['write'] },
  contention: { keysOf: ({ f }) => (f === 'raise' ? ['number'] : []), hasSessions: false },
  finalGenerator(options, ...rest) {
    if (options.history === undefined) throw new Error('no history for the final reads');
    return plain.finalGenerator(options, ...rest);
  },
  checkers: () => [settled],
};

// These two only have to type-check.
export const role: Role = { crashesAtOnce: 'minority', restartGroup: (nodes, { stop }) => Promise.all(nodes.map(stop)) };
export const skewedNodes = (target: NemesisTarget) => target.nodes.filter((node) => target.isSkewed?.(node));
