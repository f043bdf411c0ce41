import { expect, it } from 'vitest';
import { operation as formatOperation } from '../../reports/format/values.ts';
import { answeringNode, describeWrong } from '../../reports/run/operations.ts';
import type { Operation } from '../../src/history/operation.ts';
import { testExits } from '../../src/workloads/test-commands/checker.ts';
import { commandsOfRun, type TestCommand } from '../../systems/test-suite.ts';

/** Each word is `fault`, or an operation and its outcome. */
const historyOf = (words: string): readonly Operation[] =>
  words
    .split(' ')
    .flatMap((word) => {
      const [f = '', outcome = 'info'] = word.split(':');
      const what = f === 'fault' ? ({ process: 'nemesis', f: 'start-kill' } as const) : { process: 0, f, key: 'tests' };
      return ['invoke', outcome].map((type) => ({ ...what, type: type as Operation['type'], value: null }));
    })
    .map((operation, index) => ({ ...operation, index, time: index }));

it.each([
  ['test:ok fault test:fail check:ok', true],
  ['test:fail fault check:ok', false],
  ['test:ok fault check:fail', false],
  ['fault drive:fail check:ok', false],
  ['drive:ok fault drive:info', true],
  ['fault check:ok drive:info', 'unknown'],
  ['test:ok fault check:info', 'unknown'],
  ['fault', 'unknown'],
])('the verdict on "%s" is %s', (words, valid) => {
  expect(testExits.check(historyOf(words)).valid).toBe(valid);
});

it('reports name a test by its command, and not by the node that its client is bound to', () => {
  const invocation: Operation = {
    index: 0,
    time: 0,
    process: 0,
    type: 'invoke',
    f: 'test',
    key: 'smoke',
    value: { CLEW_SEED: 7 },
    node: 'db',
  };
  expect(formatOperation(invocation, null)).toBe('run smoke');
  expect(answeringNode({ invocation, completion: { ...invocation, type: 'ok' } })).toBeNull();
  expect(describeWrong({ invocation, completion: { ...invocation, type: 'fail' } }, '')).toBe('should have passed');
});

it('a run has one template, one first command, and a singleton only without other drivers', () => {
  const kinds = ['first', 'first', 'parallel_driver', 'singleton_driver', 'finally', 'serial_driver'] as const;
  const commands = kinds.map((kind, i): TestCommand => ({
    name: String(i),
    kind,
    template: i < 5 ? 'a' : 'b',
    service: 'tests',
    argv: [],
    timeoutS: 1,
    recoveryS: 1,
  }));
  const namesOf = (seed: number) =>
    commandsOfRun({ commands, setupSignal: 'none', sharesVolume: false }, seed)
      .map(({ name }) => name)
      .join('');
  expect([0, 1, 2, 3, 4].map(namesOf)).toEqual(['024', '124', '034', '134', '5']);
});
