/** Refused compare-and-sets and overlapping calls of one client hide no violation of the weak models. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { answerOn } from '../../history/answer-on.ts';
import { jsonLines } from '../../history/write-calls.ts';
import { rounds } from '../rounds.ts';

it.each([
  ['', false],
  ['3', true],
])('a read of "%s" after its client’s overlapping write is causal: %s', async (value, valid) => {
  const rows = [
    'client,op,key,value,start,end',
    '0,read,a,,0,4',
    '0,write,b,3,1,3',
    `0,read,b,${value},7,8`,
    '1,read,b,,9,10',
  ];
  expect(await answerOn(`${rows.join('\n')}\n`, '--consistency CC')).toMatchObject({ valid });
});

it('a transaction has to see the overlapping ones that its client has finished', async () => {
  const calls = [
    { client: 0, op: 'txn', input: [['w', 'a', 3]], start: 0, end: 4 },
    { client: 0, op: 'txn', input: [['w', 'b', 3]], start: 1, end: 3 },
    { client: 0, op: 'txn', input: [['r', 'b', null]], output: [['r', 'b', null]], start: 7, end: 8 },
  ];
  expect(await answerOn(jsonLines(calls), '--consistency strong-session-serializable')).toMatchObject({ valid: false });
});

interface Step {
  readonly client: number;
  /** A cas is refused. */
  readonly op: 'write' | 'read' | 'cas';
  readonly value: number | null;
  readonly start: number;
  readonly end: number;
}

const hasOrder = (steps: readonly Step[], state: number | null): boolean =>
  steps.length === 0 ||
  steps.some(
    ({ client, op, value, start }, i) =>
      !steps.some((other) => other.client === client && other.end < start) &&
      (op === 'write' || (op === 'read') === (value === state)) &&
      hasOrder(steps.toSpliced(i, 1), op === 'write' ? value : state),
  );

it.each([false, true])(
  'sequential agrees with brute force, with overlaps: %s',
  { tags: ['long'] },
  async (mayOverlap) => {
    const draw = fc.tuple(fc.nat(1), fc.constantFrom('write', 'read', 'cas'), fc.nat(5), fc.boolean());
    const histories = await fc.sample(fc.array(draw, { minLength: 4, maxLength: 7 }), {
      seed: 1,
      numRuns: rounds(600),
    });
    let undecided = 0;
    for (const drawn of histories) {
      const values = [null, ...drawn.flatMap(([, op], i) => (op === 'write' ? [10 + i] : []))];
      const steps = drawn.map(([client, op, pick, isLong], i): Step => ({
        client,
        op,
        value: op === 'write' ? 10 + i : (values[pick % values.length] ?? null),
        start: 10 * i,
        end: 10 * i + (mayOverlap && isLong ? 25 : 5),
      }));
      if (steps.every(({ op }) => op !== 'read')) continue;
      const text = jsonLines(
        steps.map((step) => ({ ...step, ...(step.op === 'cas' && { value: [step.value, 99], result: false }) })),
      );
      const { valid } = await answerOn(text, '--consistency sequential');
      if (valid === 'unknown') undecided++;
      else expect(valid, text).toBe(hasOrder(steps, null));
    }
    expect(undecided).toBeLessThanOrEqual(mayOverlap ? histories.length / 5 : 0);
  },
);
