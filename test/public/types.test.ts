/** What must and must not compile: `tsc -p .` is the test, with every expected error marked as such. */

import * as fc from 'fast-check';
import { expect, expectTypeOf, test } from 'vitest';
import { register } from '../../checkers/models/register.ts';
import { checkConcurrent, type ConcurrencyResult, type Schedule, type Wrapped } from '../../src/public/concurrency.ts';
import type { Capability, NemesisTarget, Trouble } from '../../src/public/fault.ts';
import { spectrumModelNamed, type Family, type SpectrumModel, type TestOptions } from '../../src/public/index.ts';
import type { Played, Scenario, ScenarioOptions, ServiceScenarioOptions } from '../../src/public/scenario.ts';
import '../../src/public/vitest.ts';

const options = { model: register, numRuns: 1, processes: 1, operationsPerProcess: 1, seed: 1 };

test('the arguments of a call are annotated, and its subject is inferred from create', async () => {
  const result = await checkConcurrent({
    ...options,
    create: (schedule) => ({ read: schedule.wrap(() => null), write: (_to: number, _by: string) => undefined }),
    operations: {
      read: {
        call: (subject) => {
          expectTypeOf(subject.read).returns.resolves.toEqualTypeOf<null>();
          return subject.read();
        },
      },
      write: {
        arguments: [fc.integer(), fc.string()],
        input: (to: number, by: string) => [to, by],
        call: (subject, to: number, by: string) => {
          expectTypeOf(subject.write).parameters.toEqualTypeOf<[number, string]>();
          subject.write(to, by);
        },
      },
    },
  });
  expectTypeOf(result).toEqualTypeOf<ConcurrencyResult>();
});

test('a call must accept the types that its arbitraries generate', () => {
  const create = () => null;
  const wrongType = () =>
    checkConcurrent({
      ...options,
      create,
      // @ts-expect-error a string is no number
      operations: { write: { arguments: [fc.string()], call: (_subject, _to: number) => null } },
    });
  const wrongCount = () =>
    checkConcurrent({
      ...options,
      create,
      // @ts-expect-error there is one argument
      operations: { write: { arguments: [fc.nat()], call: (_subject, _to: number, _by: number) => null } },
    });
  expect([wrongType, wrongCount]).toHaveLength(2);
});

test('wrapped functions are asynchronous, whether they were or not', () => {
  interface Store {
    readonly name: string;
    get(key: string): number;
    set(key: string, value: number): Promise<void>;
  }
  expectTypeOf<Wrapped<Store>>().toEqualTypeOf<{
    readonly name: string;
    readonly get: (key: string) => Promise<number>;
    readonly set: (key: string, value: number) => Promise<void>;
  }>();
  expectTypeOf<ReturnType<Schedule['point']>>().toEqualTypeOf<Promise<void>>();
});

test('the matcher knows models', () => {
  const assertion = expect([]);
  expectTypeOf(assertion.toBeLinearizable).toBeCallableWith(register, { timeBudgetMs: 100 });
  // @ts-expect-error that is no model
  expect(() => assertion.toBeLinearizable({ valid: true })).toThrow('needs a model');
});

test('operations, arbitraries and class of a service fit together', async () => {
  const { defineSystem, newId, resultOf } = await import('../../src/public/system.ts');
  class Show {
    bookings = new Map<string, number>();
    book(seat: number) {
      const id = newId();
      this.bookings.set(id, seat);
      return id;
    }
    cancel(id: string) {
      this.bookings.delete(id);
    }
    left() {
      return 3 - this.bookings.size;
    }
  }
  const book = { arguments: [fc.nat()], call: () => null } as const;
  const system = defineSystem({
    name: 'seats',
    each: 'show',
    operations: {
      book: {
        arguments: [fc.nat()],
        call({ post, show }, seat) {
          expectTypeOf(seat).toEqualTypeOf<number>();
          return post(`/shows/${show}`, { seat });
        },
      },
      cancel: { arguments: [resultOf('book')], call: ({ del }, id) => del(id) },
    },
    promise: Show,
    always: { 'never oversold': { left: (left) => left >= 0 } },
  });
  const wrong = () => [
    defineSystem({
      name: 'seats',
      // @ts-expect-error the class takes a number
      operations: { book: { arguments: [fc.string()], call: () => null } },
      promise: Show,
    }),
    // @ts-expect-error what is given has to be drawn
    defineSystem({ name: 'seats', operations: { book: { call: () => null } }, promise: Show }),
    // @ts-expect-error the class does not know it
    defineSystem({ name: 'seats', operations: { book, reserve: book }, promise: Show }),
    defineSystem({
      name: 'seats',
      operations: { book },
      promise: Show,
      // @ts-expect-error a number has no length
      always: { few: { left: (one) => one.length > 0 } },
    }),
  ];
  expect(wrong).toBeTypeOf('function');
  const { scenario } = await import('../../src/public/scenario.ts');
  const night = () =>
    scenario({ system }, async (t) => {
      const id = await t.client('anna').on('hamlet').book(1).answer();
      expectTypeOf(id).toEqualTypeOf<string>();
      // @ts-expect-error seats have numbers
      t.client('anna').book('A1');
    });
  expect(night).toBeTypeOf('function');
});

test('the type of scenario is compatible with programs from before service operations', async () => {
  const { scenario } = await import('../../src/public/scenario.ts');
  interface Earlier {
    (options: ServiceScenarioOptions, tell: (t: Scenario) => Promise<void>): Promise<Played>;
    // eslint-disable-next-line @typescript-eslint/unified-signatures
    (options: ScenarioOptions, tell: (t: Scenario) => Promise<void>): Promise<Played>;
  }
  expectTypeOf(scenario).toExtend<Earlier>();
  expect(scenario).toBeTypeOf('function');
});

test('a union has the values that occur', () => {
  expectTypeOf<'kubernetes' | 'ssh' | 'existing' | 'local'>().toExtend<TestOptions['cluster']>();
  expectTypeOf<'commands' | 'podDeletion'>().toExtend<Capability>();
  expectTypeOf<'hold' | 'reboot'>().toExtend<Trouble['kind']>();
  expectTypeOf<'unordered-queue'>().toExtend<Family>();
  expectTypeOf<NemesisTarget['hold']>().toBeCallableWith({ kind: 'reboot', node: 'n1' });
  const model: SpectrumModel = 'monotonic-atomic-view';
  expect(spectrumModelNamed(model)).toBe(model);
});
