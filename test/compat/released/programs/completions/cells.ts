/** Written for 0.9.0: the checker takes each written value from the completion. */

import { lift, passes, requestClient, type Checker, type Workload } from 'clew';

const checker: Checker = {
  name: 'cells',
  description: 'lost updates',
  check(history) {
    const served = history.filter(({ type }) => type === 'ok');
    const written = new Map(served.filter(({ f }) => f === 'write').map(({ key, value }) => [key, value]));
    const wrong = served.filter(({ f, key, value }) => f === 'read' && value !== written.get(key));
    return wrong.length === 0 ? { valid: true } : { valid: false, reason: `${wrong.length} cells have another value` };
  },
};

const numbers = Array.from({ length: 12 }, (_, index) => index + 1);

export const workload: Workload = {
  name: 'cells',
  description: 'twelve updates',
  generator: () => lift(numbers.map((value) => ({ f: 'write', key: `cell${value}`, value }))),
  finalGenerator: () => lift(numbers.map((value) => ({ f: 'read', key: `cell${value}` }))),
  open: requestClient,
  promise: passes(checker),
  checkers: () => [checker],
};
