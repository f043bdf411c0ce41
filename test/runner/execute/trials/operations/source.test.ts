/** The calls that trials make on a service with operations of its own. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { argumentDrawer } from '../../../../../src/runner/execute/trials/operations/arguments.ts';
import type { What } from '../../../../../src/workloads/mix.ts';
import { constantRandom } from '../../../scripts.ts';
import { accounts, resultOf, withService, type Request, type Service, type ServiceParts } from './service.ts';

/** Begins the next trial, and makes the call that it is about. */
async function firstCall({ source, clients, newCalls }: ServiceParts) {
  const aim = await source.begin(0);
  const call = await clients.call(0, (aim?.what ?? (await source.prepare(0))) as What);
  newCalls();
  return call;
}

/** The calls before the reset with which the first trial begins. */
const survey = (service: Service) =>
  withService(service, async ({ source, newCalls }) => {
    await source.begin(0);
    return newCalls().split(' restart').slice(0, -1).join(';');
  });
const restorable = { needs: { db: { snapshot: () => undefined } } };

describe('a run', () => {
  it('tries each operation after those that it needs, resets the service, and aims at an update', () =>
    withService({}, async ({ source, newCalls }) => {
      const aim = await source.begin(0);
      expect(newCalls()).toBe('1 open() 2 pay(1) 3 get(1) restart 4 open()');
      expect(aim).toMatchObject({ what: { f: 'pay', value: { args: [{ n: 4 }] } }, step: 2, isRepeated: true });
    }));

  it('tries an operation that has failed again, in a fresh state and after other updates', async () => {
    const respond = ({ f, earlier }: Request) =>
      f === 'pay' && earlier.filter((one) => one === 'open').length < 2 ? 409 : undefined;
    expect(await survey({ respond })).toBe('1 open() 2 pay(1) 3 get(1); 4 open() 5 pay(4) 6 open() 7 open() 8 pay(7)');
  });

  it('makes a second object for an operation that takes two', async () => {
    const operations = { open: {}, name: {}, follow: { arguments: [resultOf('open'), resultOf('name')] } };
    const respond = ({ f, args }: Request) => (f === 'follow' && args[0] === 0 ? 400 : undefined);
    expect(await survey({ operations, respond })).toBe(
      '1 open() 2 name() 3 follow(1,2); 4 open() 5 name() 6 follow(4,5) 7 open() 8 follow(7,5)',
    );
  });

  it('gives up an operation whose argument can never be made after six rounds', async () => {
    const operations = { pay: accounts.pay, open: {} };
    expect((await survey({ operations, respond: () => 400 })).match(/pay/g)).toHaveLength(6);
  });
});

it('without a model, a read is overtaken by an update, and with the move "overtake" so is each other update', async () => {
  const rivalsWith = (moves: string[]) =>
    withService({ moves }, async ({ source, clients }) => {
      const pairs: string[] = [];
      for (let aim; (aim = await source.begin(0)) !== null;) {
        const call = await clients.call(0, aim.what);
        if (!aim.isRepeated) pairs.push(`${aim.what.f} ${source.draw(1, call)?.f}`);
      }
      return pairs;
    });
  expect(await rivalsWith(['overtake'])).toEqual(['pay open', 'get pay']);
  expect(await rivalsWith(['crash'])).toEqual(['get pay']);
});

it('a trial without an aim is about a call of the corpus, or makes that and random calls first', async () => {
  const beginning = (chance: number) =>
    withService({ chance }, async ({ source, newCalls }) => {
      while ((await source.begin(0)) !== null);
      newCalls();
      await source.begin(0);
      return [newCalls().replaceAll(/\d+ ?/g, ''), (await source.prepare(0))?.f];
    });
  expect(await beginning(0.4)).toEqual(['restart', 'open']);
  expect(await beginning(0.7)).toEqual(['restart open() pay() pay()', 'pay']);
});

describe('without a model', () => {
  it('at most two calls overlap the first, and they concern its data', () =>
    withService({ chance: 0.5, operations: { ...accounts, pay: { ...accounts.pay, weight: 9 } } }, async (parts) => {
      const { source } = parts;
      const call = await firstCall(parts);
      const onSameAccount = { f: 'pay', value: { args: [{ n: 4 }] } };
      expect([source.draw(1, call), source.repeat(call, 2), source.draw(1, call)]).toMatchObject([
        onSameAccount,
        onSameAccount,
        null,
      ]);
    }));

  it('a trial ends with reads of its data, and perhaps with a further update and more reads', () =>
    withService({}, async (parts) => {
      const { source, newCalls } = parts;
      const call = await firstCall(parts);
      await source.observe([call]);
      expect(newCalls()).toBe('6 get(4)');
      await source.followUp([call]);
      expect(newCalls()).toBe('7 pay(4) 8 get(4)');
      expect([source.draw(0)?.f, source.retrier(call), await source.isViolated(0)]).toEqual(['get', null, false]);
    }));

  it('a read first gets the call whose result it needs, and a service without reads gets any call', async () => {
    const observed = (operations: object) =>
      withService({ operations }, async (parts) => {
        while ((await parts.source.begin(0)) !== null);
        const call = await parts.clients.call(0, {
          f: 'tick',
          key: 'trial2',
          value: { n: 99, args: [], user: 'user1' },
        });
        parts.newCalls();
        await parts.source.observe([call]);
        return parts.newCalls().replaceAll(/\d+ ?/g, '');
      });
    expect(await observed({ tick: {}, open: {}, get: accounts.get })).toBe('open() get()');
    expect(await observed({ tick: {} })).toBe('tick()');
  });

  it('the tables are read once in a trial, unless it had a fault', () =>
    withService(
      { fields: { needs: { db: { snapshot: () => undefined, tables: () => undefined } } } },
      async (parts) => {
        const { source, newCalls, faults } = parts;
        const readsTables = async (): Promise<boolean> => {
          await source.observe([]);
          return newCalls().includes('(data)');
        };
        await firstCall(parts);
        await (await faults.hold(1)).end();
        expect([await readsTables(), await readsTables()]).toEqual([true, false]);
        await firstCall(parts);
        await (
          await faults.inject({ kind: 'pause', node: 'n1' })
        )();
        expect(await readsTables()).toBe(false);
      },
    ));
});

describe('between two trials', () => {
  const resetsOf = (service: Service) =>
    withService({ operations: { open: {} }, chance: 0.7, ...service }, async ({ source, newCalls }) => {
      for (let trials = 0; trials < 4; trials++) await source.begin(0);
      return (
        newCalls()
          .match(/restore|restart/g)
          ?.join(' ') ?? ''
      );
    });
  const counting = (answerOf: (count: number) => object | number) => {
    let count = 0;
    return () => ({ answer: answerOf(count++) as never });
  };

  it.each<[string, Service, string]>([
    ['is restarted if it has no database', {}, 'restart restart restart restart'],
    ['is left alone if each trial has an object of its own', { promises: { each: 'show' } }, ''],
    ['has its database restored', { fields: restorable }, 'restore restore restore restore'],
    [
      'also if its ids, texts and times vary',
      { fields: restorable, respond: counting((n) => ({ id: n, text: `${n}`, at: 1e9 + n })) },
      'restore restore restore restore',
    ],
    [
      'is restarted once if a count varies even after a restart',
      { fields: restorable, respond: counting((n) => n) },
      'restore restart restore restore',
    ],
  ])('a service %s', async (_, service, expected) => {
    expect(await resetsOf(service)).toBe(expected);
  });

  it('a service that has reached its rate limit is restarted once', async () => {
    let calls = 0;
    const respond = () => (++calls === 2 ? 429 : undefined);
    expect(await resetsOf({ fields: restorable, respond })).toBe('restore restart restore restore');
  });

  it('a run ends after 20 restarts', () =>
    withService({ operations: { open: {} } }, async ({ source, newCalls }) => {
      for (let trials = 0; trials < 30 && !source.isFull(); trials++) await source.begin(0);
      expect(newCalls().match(/restart/g)).toHaveLength(20);
    }));
});

describe('a recording', () => {
  const recorded = (status: number) => ({ recorded: { status } });
  const ok = { answer: { status: 200 } };

  it('that a plain replay does not reproduce ends the run', () =>
    withService(
      { operations: { open: recorded(200), pay: recorded(200) }, respond: () => 404 },
      async ({ source, run, newCalls }) => {
        await source.begin(0);
        expect([run.abort.signal.aborted, newCalls()]).toEqual([true, '1 open()']);
      },
    ));

  it('lets a request that it has as refused race the update before it', () =>
    withService(
      { operations: { pay: recorded(200), 'pay #2': recorded(409) }, respond: ({ f }) => (f === 'pay' ? ok : 409) },
      async ({ source, clients }) => {
        const aim = await source.begin(0);
        const call = await clients.call(0, aim?.what as What);
        expect([aim?.what.f, aim?.isRepeated, source.draw(1, call)?.f]).toEqual(['pay', false, 'pay #2']);
      },
    ));

  it.each([
    [3, 'pay() pay() pay() pay() restart pay() pay()', true],
    [1, 'pay() pay() restart', false],
  ])('has an update repeated until it is refused, and races the last of its %i successes', (limit, expected, isAimed) =>
    withService(
      { operations: { pay: recorded(200) }, respond: ({ earlier }) => (earlier.length < limit ? ok : 402) },
      async ({ source, newCalls }) => {
        for (let trials = 0; trials < 3; trials++) await source.begin(0);
        newCalls();
        const aim = await source.begin(0);
        expect([newCalls().replaceAll(/\d+ /g, ''), aim !== null]).toEqual([`restart ${expected}`, isAimed]);
      },
    ),
  );
});

describe('with a model', () => {
  class Counter {
    count = 0;
    add() {
      return this.count++;
    }
    get() {
      return this.count;
    }
  }
  const counter = (promises: object, respond?: Service['respond']): Service => ({
    operations: { add: {}, get: {} },
    promises: { promise: Counter, ...promises },
    respond: respond ?? (({ earlier }) => ({ answer: earlier.filter((f) => f === 'add').length })),
  });
  const wrong = () => ({ answer: -1 });

  it('one object is checked after ever more trials, and ends the run after 160 calls', async () => {
    await withService(counter({}, wrong), async ({ source }) => {
      await source.begin(0);
      expect([source.isIsolated, await source.isViolated(0), await source.isViolated(0)]).toEqual([false, false, true]);
    });
    await withService(counter({}), async ({ source, run }) => {
      await source.begin(0);
      expect([await source.isViolated(0), await source.isViolated(0), source.isFull()]).toEqual([false, false, false]);
      for (let calls = run.history.callCount; calls < 160; calls++) source.draw(0);
      expect(source.isFull()).toBe(true);
    });
  });

  it('each trial with an object of its own is checked at once', () =>
    withService(counter({ each: 'c' }, wrong), async ({ source, finalKeys }) => {
      await source.begin(0);
      expect([source.isIsolated, await source.isViolated(0), finalKeys]).toEqual([true, true, []]);
      expect(source.unread(['c1', 'c2'])).toEqual(['c1', 'c2']);
    }));

  it('reads are repeated until they stop changing, if the model holds only in the end', () => {
    let reads = 0;
    const respond = ({ f }: Request) => ({ answer: f === 'get' ? Math.min(3, reads++) : 0 });
    return withService(counter({ each: 'c', holds: 'in the end' }, respond), async (parts) => {
      const call = await firstCall(parts);
      expect(await parts.source.observe([call])).toHaveLength(4);
      await parts.source.isViolated(Infinity);
      expect(parts.source.unread(['c1', 'c2'])).toEqual(['c1']);
    });
  });

  it('a failed call can be retried, unless it may fail or its operation has never succeeded', async () => {
    const retried = (service: Service) =>
      withService(service, async (parts) => {
        const call = await parts.clients.call(0, { f: 'add', key: 'all', value: { n: 99, args: [], user: 'user1' } });
        await parts.source.begin(0);
        return (await parts.source.retrier(call)?.(0))?.f;
      });
    expect(await retried(counter({}))).toBe('add');
    expect(await retried({ ...counter({}), operations: { add: { mayFail: true }, get: {} } })).toBeUndefined();
    expect(await retried(counter({}, () => 500))).toBeUndefined();
  });
});

it('a rival shares the arguments that random draws repeat too, and never a unique one', () => {
  const seat = fc.constantFrom('A');
  const operations = { book: { arguments: [fc.uuid(), fc.constantFrom('A', 'B')] }, free: { arguments: [seat] } };
  const drawer = (chance: number) => argumentDrawer({ operations } as never, 1, constantRandom(chance));
  const rival = { f: 'book', args: ['id', 'Z'] };
  const unique = expect.stringMatching(/^.{36}$/) as unknown;
  expect(drawer(0).like('book', rival)).toEqual([unique, 'Z']);
  expect(drawer(0.9).like('book', rival)).toEqual([unique, expect.stringMatching(/A|B/)]);
  expect(drawer(0).like('free', rival)).toEqual(['A']);
  expect(drawer(0.9).again(rival)).toEqual([unique, 'Z']);
});
