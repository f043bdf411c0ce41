/** Written for 0.10.0: the checker takes the total that each increment has returned from the completion. */

import { lift, passes, requestClient, type Checker, type Workload } from 'clew';

const checker: Checker = {
  name: 'totals',
  description: 'lost updates',
  check(history) {
    const served = history.filter(({ type }) => type === 'ok');
    const totals = served.filter(({ f }) => f === 'increment').map(({ value }) => value);
    const repeated = totals.length - new Set(totals).size;
    return repeated === 0 ? { valid: true } : { valid: false, reason: `${repeated} totals were returned twice` };
  },
};

const numbers = Array.from({ length: 12 }, (_, index) => index + 1);

export const workload: Workload = {
  name: 'totals',
  description: 'twelve updates',
  generator: () => lift(numbers.map((value) => ({ f: 'increment', key: 'total', value }))),
  finalGenerator: () => lift({ f: 'read', key: 'total' }),
  open: requestClient,
  promise: passes(checker),
  checkers: () => [checker],
};
