import { expect, test } from 'vitest';
import {
  any,
  clients,
  eachThread,
  limit,
  mix,
  onThreads,
  repeat,
  untilOk,
} from '../../../src/workloads/generator/index.ts';
import { imperfect, perfect, perfectInfo, quick } from './simulate.ts';
import { numbered, show } from './show.ts';
import { nemesis } from './tools.ts';

test('onThreads, clients and nemesis use their own threads only', () => {
  expect(show(perfect(limit(3, clients(numbered('a')))))).toEqual(['0 0 a=0', '0 1 a=1', '10 0 a=2']);
  expect(show(perfect(limit(2, nemesis(numbered('a')))))).toEqual(['0 n a=0', '10 n a=1']);
  expect(
    show(
      perfect(
        limit(
          2,
          onThreads((thread) => thread === 1, numbered('a')),
        ),
      ),
    ),
  ).toEqual(['0 1 a=0', '10 1 a=1']);
  expect(
    show(
      perfectInfo(
        limit(
          3,
          onThreads((thread) => thread === 1, numbered('a')),
        ),
      ),
    ),
  ).toEqual(['0 1 a=0', '10 3 a=1', '20 5 a=2']);
});

test('a generator that no thread may use has nothing to do', () => {
  expect(perfect(onThreads(() => false, { f: 'a' }))).toEqual([]);
  expect(show(perfect(eachThread(nemesis({ f: 'a' }))))).toEqual(['0 n a']);
});

test('clients and nemesis together run both at once', () => {
  const both = ['0 0 a', '0 n b', '10 n b'];
  expect(show(perfect(any(clients({ f: 'a' }), nemesis(repeat(2, { f: 'b' }))))).toSorted()).toEqual(both);
});

test('onThreads keeps the events of other threads away', () => {
  // The nemesis succeeds at once; what runs on the clients must not take that for its own success.
  const generator = any(nemesis({ f: 'b' }), clients(untilOk(limit(3, repeat({ f: 'a' })))));
  expect(show(perfect(generator, { concurrency: 1 })).toSorted()).toEqual(['0 0 a', '0 n b']);
  expect(imperfect(generator, { concurrency: 1 }).filter(({ f, type }) => f === 'a' && type === 'invoke')).toHaveLength(
    3,
  );
});

test('eachThread gives each thread a copy', () => {
  const generator = eachThread([{ f: 'a' }, { f: 'b' }]);
  const lines = show(perfect(generator));
  expect(lines.slice(0, 3).toSorted()).toEqual(['0 0 a', '0 1 a', '0 n a']);
  expect(lines.slice(3).toSorted()).toEqual(['10 0 b', '10 1 b', '10 n b']);
  expect(show(perfectInfo(clients(generator))).toSorted()).toEqual(['0 0 a', '0 1 a', '10 2 b', '10 3 b']);
  expect(show(quick(clients(generator))).toSorted()).toEqual(['0 0 a', '0 0 b', '0 1 a', '0 1 b']);
  expect(perfect(eachThread(null))).toEqual([]);
});

test('eachThread is over when every copy is', () => {
  const generator = clients([eachThread([{ f: 'a' }, { f: 'b' }]), { f: 'c' }]);
  expect(perfect(generator).map(({ f }) => f)).toEqual(['a', 'a', 'b', 'b', 'c']);
});

test('eachThread passes events to the copy of their thread', () => {
  // Fail, info, ok on each thread: three tries each.
  const lines = show(imperfect(clients(eachThread(untilOk(repeat({ f: 'a' }))))));
  expect(lines.filter((line) => line.includes('invoke'))).toHaveLength(6);
  expect(lines.filter((line) => line.includes(' ok '))).toHaveLength(2);
});

test('copies make their own random choices', () => {
  const coin = limit(20, mix([repeat({ f: 'a' }), repeat({ f: 'b' })]));
  const history = perfect(clients(eachThread(coin)));
  const letters = (process: number) => history.filter((operation) => operation.process === process).map(({ f }) => f);
  expect(letters(0)).toHaveLength(20);
  expect(letters(0)).not.toEqual(letters(1));
});
