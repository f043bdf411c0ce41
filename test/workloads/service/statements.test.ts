import { expect, it } from 'vitest';
import type { AnyPromises } from '../../../src/definitions/operations/promises.ts';
import type { History } from '../../../src/history/operation.ts';
import { cameTrue, statementsChecker } from '../../../src/workloads/service/statements.ts';

/** Name, argument and answer; those of a round were asked when all faults were over. */
type Call = readonly [f: string, given: number | null, answer: unknown, round?: number];

const history = (...calls: readonly Call[]): History =>
  calls.flatMap(([f, given, answer, round], i) => {
    const both = { process: 0, f, key: 'shop0', time: i };
    const value = { n: i, args: given === null ? [] : [given], user: 'user1', ...(round && { round }) };
    return [
      { ...both, index: 2 * i, type: 'invoke', value },
      { ...both, index: 2 * i + 1, type: 'ok', value: { answer } },
    ];
  }) as unknown as History;

const promises: AnyPromises = {
  each: 'shop',
  operations: {},
  promise: Object as never,
  always: { 'never below zero': { stock: (left) => Number(left) >= 0 } },
  inTheEnd: {
    'each order was packed': (seen) => {
      const packed = seen.filter(({ name }) => name === 'pack').map(({ answer }) => answer);
      const lost = seen.find(({ name, given }) => name === 'order' && !packed.includes(given[0] ?? null));
      return lost === undefined || `order ${JSON.stringify(lost.given[0])} was never packed`;
    },
  },
  sometimes: { 'it was sold out': (seen) => seen.some(({ name, answer }) => name === 'stock' && answer === 0) },
};
const check = (...calls: readonly Call[]) => statementsChecker(promises).check(history(...calls));

it('the finding names the response that violates a statement', () => {
  expect(check(['stock', null, 2], ['stock', null, -1])).toMatchObject({
    valid: false,
    reason: 'stock() returned -1, which breaks "never below zero"',
    findings: [{ kind: 'never below zero', operation: 2 }],
  });
});

it('inTheEnd is checked only after final reads, and its result is the reason', () => {
  expect(check(['order', 7, true])).toMatchObject({ valid: true });
  expect(check(['order', 7, true], ['pack', null, 7, 1])).toMatchObject({ valid: true });
  expect(check(['order', 7, true], ['pack', null, null, 1])).toMatchObject({
    valid: false,
    reason: 'shop0: order 7 was never packed, which breaks "each order was packed"',
  });
});

it('each statement is a check, and only a sometimes need not be checked', () => {
  expect(check(['order', 7, true]).checks).toMatchObject(
    [true, true, false].map((isRequired) => ({ status: 'not-checked', isRequired })),
  );
  expect(check(['stock', null, 0], ['stock', null, -1, 1]).checks?.map(({ status }) => status)).toEqual([
    'failed',
    'passed',
    'passed',
  ]);
});

it('cameTrue lists the sometimes statements that held in a run', () => {
  expect(cameTrue(promises, history(['stock', null, 1]))).toEqual([]);
  expect(cameTrue(promises, history(['stock', null, 0]))).toEqual(['it was sold out']);
});

it('the first violated statement of the definition names the failure', () => {
  const always = {
    'never below zero': { stock: (left: unknown) => Number(left) >= 0 },
    'never sold out': { stock: Boolean },
  };
  expect(
    statementsChecker({ ...promises, always }).check(history(['stock', null, 0], ['stock', null, -1])),
  ).toMatchObject({
    reason: 'stock() returned -1, which breaks "never below zero"',
    findings: [{ kind: 'never below zero' }, { kind: 'never sold out' }],
  });
});
