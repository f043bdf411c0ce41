/** Written for 0.9.0: the checker takes each added element from the completion. */

import { lift, passes, requestClient, type Checker, type Workload } from 'clew';

const checker: Checker = {
  name: 'elements',
  description: 'lost updates',
  check(history) {
    const served = history.filter(({ type }) => type === 'ok');
    const kept = (served.findLast(({ f }) => f === 'read')?.value ?? []) as readonly unknown[];
    const lost = served.filter(({ f, value }) => f === 'add' && !kept.includes(value));
    return lost.length === 0 ? { valid: true } : { valid: false, reason: `the set lacks ${lost.length} elements` };
  },
};

const numbers = Array.from({ length: 12 }, (_, index) => index + 1);

export const workload: Workload = {
  name: 'elements',
  description: 'twelve updates',
  generator: () => lift(numbers.map((value) => ({ f: 'add', key: 'set', value }))),
  finalGenerator: () => lift({ f: 'read', key: 'set' }),
  open: requestClient,
  promise: passes(checker),
  checkers: () => [checker],
};
