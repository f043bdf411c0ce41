/**
 * The summary of `updates` is printed next to the consistency verdict, so it must claim nothing that this verdict may
 * contradict.
 */

import { expect, it } from 'vitest';
import { updates } from '../../../checkers/data/updates.ts';
import { convergence } from '../../../checkers/eventual/convergence.ts';
import type { DescribedChecker, Verdict } from '../../../checkers/verdict.ts';
import type { History, Json } from '../../../src/history/operation.ts';

type Call = readonly [atS: number, node: string, f: string, value: Json];

const historyOf = (...calls: readonly Call[]): History =>
  calls.flatMap(([atS, node, f, value], process) => {
    const both = { process, f, key: 'k', node, time: atS * 1e9 };
    return [
      { ...both, index: 2 * process, type: 'invoke', value: f === 'read' ? null : value },
      { ...both, index: 2 * process + 1, type: 'ok', value },
    ];
  });

function summaryOf(history: History): string {
  const checker = updates({ mayLose: false }) as DescribedChecker<Verdict>;
  const verdict = checker.check(history);
  expect(verdict.valid).toBe(true);
  return checker.summary(verdict);
}

it.each([
  ['broadcast', [1], []],
  ['write', 1, null],
])('the summary says that the nodes differ if only one node has a %s', (f, held, lacking) => {
  const reads = (atS: number): readonly Call[] => [
    [atS, 'n1', 'read', held],
    [atS, 'n2', 'read', lacking],
  ];
  const history = historyOf([0, 'n1', f, 1], ...reads(1), ...reads(60));
  expect(convergence().check(history).valid).toBe(false);
  expect(summaryOf(history)).toBe(
    '1 acknowledged update: none has vanished from all nodes, but the nodes differ on 1 key.',
  );
});

it('the summary does not report a difference for the same elements in another order', () => {
  const history = historyOf(
    [0, 'n1', 'add', 1],
    [0, 'n2', 'add', 2],
    [9, 'n1', 'read', [1, 2]],
    [9, 'n2', 'read', [2, 1]],
  );
  expect(summaryOf(history)).toBe('2 acknowledged updates: none has vanished from all nodes.');
});

it('nothing is checked if all reads came too early', () => {
  const history = historyOf([0, 'n1', 'add', 1], [0.1, 'n1', 'read', []], [0.1, 'n2', 'read', []]);
  expect(updates({ mayLose: false }).check(history)).toMatchObject({ valid: 'unknown', isChecked: false });
});
