import { describe, expect, it } from 'vitest';
import type { Linearization } from '../../../checkers/explanation/linearization.ts';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import type { History } from '../../../src/history/operation.ts';
import { pairs, type Pair } from '../../../src/history/pairs.ts';
import { apply, ownStack, stackHistory } from './own-stack.ts';

const check = (history: History) => checkLinearizable(history, ownStack, { linearization: true, now: () => 0 });

/** The steps that break real time or the order of a client, or have a wrong result or state. */
function wrongSteps(history: History, { start, steps }: Linearization) {
  const calls = new Map<number | null, Pair>(pairs(history).map((call) => [call.invocation.index, call]));
  const lastOfProcess = new Map<unknown, number>();
  let state = JSON.parse(start) as string;
  let latest = 0;
  return steps.filter((step) => {
    const { invocation, completion } = calls.get(step.operation) as Pair;
    const [next, result] = apply(state, invocation.f, invocation.value);
    const isRight = step.state === JSON.stringify(next) && step.changes === (next !== state);
    const isInOrder =
      (completion?.time ?? 0) >= latest && invocation.index > (lastOfProcess.get(invocation.process) ?? -1);
    state = next;
    latest = Math.max(latest, invocation.time);
    lastOfProcess.set(invocation.process, invocation.index);
    return !isRight || (step.isOpen !== true && !(isInOrder && completion?.value === result));
  });
}

describe('the option linearization', () => {
  it('is off by default', () => {
    expect(checkLinearizable(stackHistory(1, { count: 10 }), ownStack)).not.toHaveProperty('linearizations');
  });

  it.each([1, 4])(
    'gives each key a valid order of all results before its failure, with %i events a tick',
    { tags: ['long'] },
    (tick) => {
      const verdicts = new Set<boolean>();
      for (let seed = 0; seed < 25; seed++) {
        const history = stackHistory(seed, { count: 30, keys: 2, timeouts: 0.05, staleAfter: 20, tick });
        const { linearizations = [], failures } = check(history);
        expect(JSON.parse(JSON.stringify(linearizations))).toStrictEqual(linearizations);
        expect(linearizations).toHaveLength(2);
        for (const order of linearizations) {
          const failure = failures.find(({ key }) => key === order.key);
          const end = failure?.completion ?? Infinity;
          const returned = history.filter(({ key, type, index }) => key === order.key && type === 'ok' && index < end);
          expect(wrongSteps(history, order)).toEqual([]);
          expect(order.steps.filter(({ isOpen }) => !isOpen)).toHaveLength(returned.length);
          expect(order.failed?.operation).toBe(failure?.invocation);
          verdicts.add(order.valid);
        }
      }
      expect(verdicts.size).toBe(2);
    },
  );

  it('keeps the first steps of valid keys and the last of invalid ones, within its limits', () => {
    const history = stackHistory(1, { count: 6000, keys: 25, staleAfter: 5985 });
    const { linearizations = [], failures } = check(history);
    expect(linearizations.map(({ valid }) => valid)).toEqual(
      Array.from({ length: 20 }, (_, i) => i >= failures.length),
    );
    expect(failures.length).toBeGreaterThan(0);
    for (const order of linearizations) {
      expect([order.skipped, order.steps.length]).toEqual([order.valid ? 0 : order.total - 200, 200]);
      expect(wrongSteps(history, order)).toEqual([]);
    }
  });
});
