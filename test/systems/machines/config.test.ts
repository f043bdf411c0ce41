/** The configuration store's state machine. Campaigns test it when replicated. */

import { expect, it } from 'vitest';
import { Config } from '../../../systems/machines/config.ts';
import type { Json, Response } from '../../../src/definitions/protocol.ts';

/** Each command on one store: `[f, key, value]`. */
function answers(store: Config, ...commands: readonly (readonly [f: string, key?: string | null, value?: Json])[]) {
  return commands.map(([f, key, value]): Json => {
    const request = { f, ...(typeof key === 'string' ? { key } : {}), ...(value === undefined ? {} : { value }) };
    expect([f, store.problem(request)]).toEqual([f, null]);
    const answer: Response | null = store.apply({ ...request, session: 1, sequence: 1 });
    return answer?.type === 'ok' ? (answer.value ?? null) : null;
  });
}

const done = (revision: number): Json => ({ isDone: true, revision });
const refused = (revision: number): Json => ({ isDone: false, revision });

it('the store counts revisions, and replaces a value only if it is unchanged since the given revision', () => {
  const store = new Config();
  expect(
    answers(
      store,
      ['put', 'a', 1],
      ['put', 'b', 2],
      ['replace', 'a', [1, 3]],
      ['replace', 'a', [1, 4]],
      ['replace', 'c', [0, 5]],
      ['delete', 'd'],
      ['delete', 'a'],
      ['get', 'a'],
      ['get', 'b'],
      ['list', 'c'],
    ),
  ).toEqual([
    done(1),
    done(2),
    done(3),
    refused(3),
    done(4),
    refused(4),
    done(5),
    { value: null, modified: 0, revision: 5 },
    { value: 2, modified: 2, revision: 5 },
    { entries: [['c', 5, 4]], revision: 5 },
  ]);
});

it('a watcher gets the changes in its range, and waits if there are none', () => {
  const store = new Config();
  answers(store, ['put', 'a', 1], ['put', 'b', 2], ['delete', 'a'], ['put', 'b', 3]);
  expect(answers(store, ['watch', 'a', 1], ['watch', null, 3], ['watch', 'a', 4], ['watch', null, 5])).toEqual([
    { changes: [[1, 'a', 1], [3, 'a', null]], next: 5 }, // prettier-ignore
    { changes: [[3, 'a', null], [4, 'b', 3]], next: 5 }, // prettier-ignore
    null,
    null,
  ]);
});

it('a watcher of a compacted revision learns where to resume, and the compaction revision itself is kept', () => {
  const store = new Config();
  answers(store, ['put', 'a', 1], ['put', 'a', 2], ['delete', 'a'], ['put', 'b', 3]);
  expect(answers(store, ['compact', null, 9], ['compact', null, 3], ['watch', null, 2], ['watch', 'a', 3])).toEqual([
    refused(4),
    done(4),
    { compacted: 3 },
    { changes: [[3, 'a', null]], next: 5 },
  ]);
});

it('many changes are split over several responses, and a watcher of unchanged keys does not fall behind', () => {
  const store = new Config();
  for (let i = 1; i <= 250; i++) answers(store, ['put', 'a', i]);
  const [all, none] = answers(store, ['watch', 'a', 1], ['watch', 'b', 101]);
  expect(all).toMatchObject({ next: 101 });
  expect(none).toEqual({ changes: [], next: 201 });
});

it('the store is unchanged by save and restore', () => {
  const [store, copy] = [new Config(), new Config()];
  answers(store, ['put', 'a', 1], ['put', 'b', 2], ['delete', 'a'], ['compact', null, 2]);
  const saved = store.save();
  answers(store, ['put', 'a', 4]);
  copy.restore(saved);
  answers(copy, ['put', 'a', 4]);
  expect(copy.save()).toEqual(store.save());
});
