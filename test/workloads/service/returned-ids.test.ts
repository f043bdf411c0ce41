import { afterEach, expect, it } from 'vitest';
import { newId } from '../../../src/definitions/operations/helpers.ts';
import type { History } from '../../../src/history/operation.ts';
import { modelChecker } from '../../../src/workloads/service/checker.ts';

const answered = (f: string, answers: readonly unknown[]): History =>
  answers.flatMap((answer, i) => {
    const both = { process: 0, f, key: 'all', time: i };
    return [
      { ...both, index: 2 * i, type: 'invoke', value: { n: i, args: [], user: 'user1' } },
      { ...both, index: 2 * i + 1, type: 'ok', value: { answer } },
    ];
  }) as unknown as History;

const check = (promise: new () => object, f: string, answers: readonly unknown[]) =>
  modelChecker({ operations: { [f]: { call: () => null } }, promise }, 1000).check(answered(f, answers));

it('an id is not issued twice, even if the model stores none', () => {
  class Tickets {
    take() {
      return newId();
    }
  }
  expect(check(Tickets, 'take', ['a', 'b', 'c'])).toMatchObject({ valid: true });
  expect(check(Tickets, 'take', ['a', 'b', 'a'])).toMatchObject({ valid: false, findings: [{ operation: 4 }] });
});

afterEach(() => void Reflect.deleteProperty(Set.prototype, 'toJSON'));

it('a Set is a list in any order, also where a library has given it a form as JSON', () => {
  Object.assign(Set.prototype, { toJSON: () => 'a Set' });
  class Basket {
    items = new Set(['tea', 'milk']);
    all() {
      return this.items;
    }
  }
  expect(check(Basket, 'all', [['milk', 'tea']])).toMatchObject({ valid: true });
  expect(check(Basket, 'all', [['milk']])).toMatchObject({ valid: false });
});
