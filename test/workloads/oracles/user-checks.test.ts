/**
 * Oracles for the checkers that apply the user's own checks: statements and test commands.
 *
 * @module-tag long
 */

import { fieldsOf } from '../../../src/core/json.ts';
import { statementsChecker } from '../../../src/workloads/service/statements.ts';
import { testExits } from '../../../src/workloads/test-commands/checker.ts';
import { agreesWithOracle, named, subsets, succeeded, withoutFailed, type Call, type Calls } from './compare.ts';

const shopOf = ({ start }: Call): string => (start % 4 === 3 ? 'b' : 'a');
const answerOf = ({ output }: Call) => fieldsOf(output)['answer'];
const roundOf = ({ input }: Call): number => Number(fieldsOf(input)['round'] ?? 0);

function countsOrders(calls: Calls): boolean {
  const lastRound = Math.max(1, ...calls.map(roundOf));
  const orders = withoutFailed(named(calls, 'order')).filter(({ output }) => !('refused' in fieldsOf(output)));
  const outcomes = subsets(orders).filter((some) => succeeded(orders, 'order').every((one) => some.includes(one)));
  return succeeded(calls, 'count')
    .filter((read) => roundOf(read) === lastRound)
    .every((read) => outcomes.some(({ length }) => length === answerOf(read)));
}

agreesWithOracle('statements', {
  checker: statementsChecker({
    each: 'shop',
    operations: {},
    promise: Object as never,
    always: { 'no more than was ordered': { order: (answer, amount) => Number(answer) <= Number(amount) } },
    inTheEnd: {
      'each order counts'(seen) {
        const orders = seen.filter(({ name, refused }) => name === 'order' && !refused);
        const least = orders.filter(({ isUnknown }) => !isUnknown).length;
        return seen
          .filter(({ atTheEnd, isUnknown }) => atTheEnd && !isUnknown)
          .every(({ answer }) => Number(answer) >= least && Number(answer) <= orders.length);
      },
    },
  }),
  key: shopOf,
  call(draw, { length: n }) {
    if (n >= 3) return ['count', { n, args: [], user: 'user1', round: Math.floor(n / 3) }];
    return [draw.pick(['order', 'order', 'count']), { n, args: [1 + draw.int(3)], user: 'user1' }];
  },
  result: (draw) => (draw.int(8) === 0 ? { refused: 'closed' } : { answer: draw.int(4) }),
  holds: (calls) =>
    succeeded(calls, 'order').every((one) => Number(answerOf(one) ?? 0) <= Number(fieldsOf(one.input)['args'])) &&
    [...Map.groupBy(calls, shopOf).values()].every(countsOrders),
});

const faultMs = 3.5;

agreesWithOracle('test-commands', {
  // Excused failures are listed as not checked, and the harness would skip their histories.
  checker: { ...testExits, check: (history) => ({ ...testExits.check(history), checks: [] }) },
  key: ({ f }) => f,
  nemesis: [[faultMs, 'start-kill', { id: 0 }]],
  // The harness repeats the input as the value of a failure.
  call: (draw, { length }) => [
    length < 5 ? draw.pick(['test', 'test', 'drive']) : 'check',
    { isViolation: draw.int(3) === 0 },
  ],
  result: () => null,
  holds: (calls) =>
    calls.every(
      ({ f, type, end, output }) =>
        type !== 'fail' || (f === 'test' && end > faultMs && fieldsOf(output)['isViolation'] === false),
    ),
});
