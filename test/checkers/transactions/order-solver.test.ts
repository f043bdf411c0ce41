import { expect, test } from 'vitest';
import { groupsOf } from '../../../checkers/dependencies/groups.ts';
import { orderSolver } from '../../../checkers/transactions/sources/order-solver.ts';

test('variables count towards the memory of a search, also before a clause has them', () => {
  const solver = orderSolver(
    Int32Array.of(0, 1),
    groupsOf(2, () => undefined),
  );
  const before = solver.bytes();
  for (let i = 0; i < 1000; i++) solver.variable(false);
  expect(solver.bytes() - before).toBeGreaterThan(100_000);
});
