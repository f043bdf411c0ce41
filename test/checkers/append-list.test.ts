/** Hand-written histories of lists, for the search and for the append checker. Each says why its verdict holds. */

import { describe, expect, test } from 'vitest';
import { append } from '../../checkers/append.ts';
import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import { appendList } from '../../checkers/models/append-list.ts';
import type { History, Json } from '../../src/history/operation.ts';
import { random } from '../../src/core/random.ts';
import { history, type Line } from './build.ts';
import { randomListHistory } from './random-history.ts';

const search = (lines: History) => linearizable(appendList, { budgetMs: 100_000 }).check(lines);
const plain = (lines: History) => append().check(lines);

const appended = (process: number, element: Json): Line[] => [
  [process, 'invoke', 'append', element],
  [process, 'ok', 'append', element],
];
const read = (process: number, list: Json): Line[] => [
  [process, 'invoke', 'read'],
  [process, 'ok', 'read', list],
];

describe('valid', () => {
  test.each<[why: string, lines: History]>([
    ['a list is empty at first, be that null or []', history(...read(0, null), ...read(0, []))],
    ['appends in order', history(...appended(0, 1), ...read(1, [1]), ...appended(1, 2), ...read(0, [1, 2]))],
    [
      'concurrent appends come in any order',
      history(
        [0, 'invoke', 'append', 1],
        [1, 'invoke', 'append', 2],
        [0, 'ok', 'append', 1],
        [1, 'ok', 'append', 2],
        ...read(0, [2, 1]),
      ),
    ],
    [
      'an append that timed out may happen late',
      history(
        [0, 'invoke', 'append', 1],
        [0, 'info', 'append', 1],
        ...read(1, []),
        ...appended(1, 2),
        ...read(1, [2, 1]),
      ),
    ],
    [
      'an append that timed out need not happen',
      history([0, 'invoke', 'append', 1], [0, 'info', 'append', 1], ...read(1, [])),
    ],
    [
      'an element may be appended twice, and is there twice',
      history(...appended(0, 1), ...appended(0, 1), ...read(1, [1, 1])),
    ],
  ])('%s', (_why, lines) => {
    expect(search(lines).valid).toBe(true);
    expect(plain(lines)).toMatchObject({ valid: true, findings: [] });
  });
});

describe('invalid', () => {
  test.each<[why: string, lines: History, explanation: string, finding: string]>([
    [
      'an acknowledged element is lost',
      history(...appended(0, 1), ...appended(0, 2), ...read(1, [1])),
      'process 1 read x = [1], but it lacks 2, which process 0 had appended before that read began; possible state: [1,2]',
      '2 was acknowledged (operation 2) and is missing from list x in a later read (operation 4)',
    ],
    [
      'an append was applied twice',
      history(...appended(0, 1), ...read(1, [1, 1])),
      'process 1 read x = [1,1], but 1 is in it 2 times and was appended once; possible state: [1]',
      '1 is in list x more often than it was appended (operation 2)',
    ],
    [
      'an append of unknown outcome was applied twice',
      history([0, 'invoke', 'append', 1], [0, 'info', 'append', 1], ...read(1, [1, 1])),
      'process 1 read x = [1,1], but 1 is in it 2 times and was appended once; possible states: [] or [1]',
      '1 is in list x more often than it was appended (operation 2)',
    ],
    [
      'an element from nowhere',
      history(...read(0, [3])),
      'process 0 read x = [3], but nobody had appended 3 before; possible state: []',
      '3 is in list x and was never appended (operation 0)',
    ],
    [
      'a failed append happened after all',
      history([0, 'invoke', 'append', 1], [0, 'fail', 'append', 1, { error: 'refused' }], ...read(1, [1])),
      'process 1 read x = [1], but the append of 1 by process 0 was reported as failed (refused); possible state: []',
      '1 is in list x (operation 2) though its append (operation 0) had failed or was not yet invoked',
    ],
    [
      'a read of what was appended only later',
      history(...read(1, [1]), ...appended(0, 1)),
      'process 1 read x = [1], but nobody had appended 1 before; possible state: []',
      '1 is in list x (operation 0) though its append (operation 2) had failed or was not yet invoked',
    ],
    [
      'two readers see two orders',
      history([0, 'invoke', 'append', 1], [1, 'invoke', 'append', 2], ...read(2, [1, 2]), ...read(3, [2, 1])),
      'process 3 read x = [2,1], but process 2 had read a list that differs from it at position 1; possible state: [1,2]',
      'two reads of list x (operations 2 and 4) differ at position 1',
    ],
    [
      'an order against real time: 1 was acknowledged before 2 began',
      history(...appended(0, 1), ...appended(0, 2), ...read(1, [2, 1])),
      'process 1 read x = [2,1], but no order of the operations allows that; possible state: [1,2]',
      'none',
    ],
    [
      'a list grows and does not shrink',
      history([0, 'invoke', 'append', 1], ...read(1, [1]), ...read(2, [])),
      'process 2 read x = [], but process 1 had read a longer list before that read began; possible state: [1]',
      'none',
    ],
    [
      'a read that is not a list',
      history(...read(1, 5), ...read(1, [])),
      'process 1 read x = 5, but 5 is not a list; possible state: []',
      'a read of list x returned a value that is not a list (operation 0)',
    ],
  ])('%s', (_why, lines, explanation, finding) => {
    expect(search(lines)).toMatchObject({ valid: false, reason: `not linearizable: ${explanation}` });
    expect(plain(lines).reason ?? 'none').toBe(finding);
  });
});

describe('the linear-time append checks', () => {
  test('count each element once, however many reads show it', () => {
    const lines = history(
      ...appended(0, 1),
      ...read(1, [1, 1]),
      ...read(1, [1, 1, 1]),
      ...read(1, [1, 1, 1, 9]),
      ...read(1, [1, 1, 1, 9]),
    );
    expect(plain(lines)).toMatchObject({
      acknowledged: 1,
      violations: { duplicate: 1, unexpected: 1 },
      findings: [
        { kind: 'duplicate', operation: 2, others: [] },
        { kind: 'unexpected', operation: 6, others: [] },
      ],
    });
  });

  test('report each lost element once, at the first read that lacks it', () => {
    const lines = history(
      ...appended(0, 1),
      ...appended(0, 2),
      ...appended(0, 3),
      ...read(1, [1]),
      ...read(1, [1, 2]),
      ...read(1, []),
    );
    expect(plain(lines).findings).toMatchObject([
      { kind: 'lost', operation: 6, others: [2] },
      { kind: 'lost', operation: 6, others: [4] },
      { kind: 'lost', operation: 10, others: [0] },
    ]);
    expect(plain(lines).findings[0]).not.toHaveProperty('read');
  });

  test('call a read stale only if the last read has the element', () => {
    const stale = [...appended(0, 1), ...read(1, []), ...read(1, [1])];
    expect(plain(history(...stale)).reason).toContain('that read was stale, since the last one has it (operation 4)');
    expect(plain(history(...stale, ...read(1, []))).reason).toMatch(/in a later read \(operation 2\)$/);
  });

  test('treat lists under different keys separately', () => {
    const lines = history(
      [0, 'invoke', 'append', 1, { key: 'a' }],
      [0, 'ok', 'append', 1, { key: 'a' }],
      [0, 'invoke', 'read', null, { key: 'b' }],
      [0, 'ok', 'read', [], { key: 'b' }],
    );
    expect(plain(lines).valid).toBe(true);
  });

  test('never call a linearizable history invalid, and find most that are not', { tags: ['long'] }, () => {
    const found = { valid: 0, both: 0, onlySearch: 0 };
    for (let seed = 0; seed < 3000; seed++) {
      const shape = { operations: 8, processes: 3, values: 8, unknown: 0.2, lies: 0.3 };
      const lines = randomListHistory(random(seed, 'plain'), shape);
      if (plain(lines).valid === false) {
        expect(search(lines).valid).toBe(false);
        found.both++;
      } else found[search(lines).valid === true ? 'valid' : 'onlySearch']++;
    }
    expect(found.valid).toBeGreaterThan(500);
    expect(found.both).toBeGreaterThan(500);
    expect(found.onlySearch).toBeLessThan(found.both / 4);
  });
});

test('a divergence is blamed on the first read that contradicts an earlier one', () => {
  const appends = [1, 2, 3].map((element): Line => [element, 'invoke', 'append', element]);
  const { findings } = plain(history(...appends, ...read(0, [1]), ...read(0, [2]), ...read(0, [2, 3])));
  expect(findings).toMatchObject([{ kind: 'diverged', operation: 5, others: [3] }]);
});

test('long lists in an explanation keep the element at issue', () => {
  const all = Array.from({ length: 20 }, (_, i) => 1000 + i);
  const without = all.filter((element) => element !== 1010);
  const reasonOf = (written: readonly number[], list: readonly number[]) =>
    search(history(...written.flatMap((element) => appended(0, element)), ...read(1, list))).reason;
  const shown = '[1000,1001,... 8 more ...,1010,... 5 more ...,1016,1017,1018,1019]';
  expect(reasonOf(without, all)).toContain(`read x = ${shown}`);
  expect(reasonOf(all, without)).toContain(`possible state: ${shown}`);
});
