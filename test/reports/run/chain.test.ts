import { expect, it } from 'vitest';
import type { Finding } from '../../../checkers/finding.ts';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { chainOf } from '../../../reports/run/chain.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { Json, Operation } from '../../../src/history/operation.ts';

type Call = readonly [process: number, f: string, key: string, value: Json];

function chainIn(calls: readonly Call[]): readonly string[] {
  const history = calls.flatMap(([process, f, key, value], i): readonly Operation[] => [
    { process, f, key, index: 2 * i, time: 2 * i, type: 'invoke', value: f === 'read' ? null : value },
    { process, f, key, index: 2 * i + 1, time: 2 * i + 1, type: 'ok', value },
  ]);
  const [finding] = checkSpectrum(columnsOf(history), { only: ['CC'] }).findings;
  return chainOf(finding as Finding).map(({ from, edge = '', to }) => `${from / 2} ${edge} ${to / 2}`);
}

it.each([
  ['write', 2],
  ['add', [2]],
  ['append', [2]],
])('the chain leads from a missed %s through each session to the wrong read', (f, seen) => {
  const chain = chainIn([
    [0, f, 'x', 1],
    [0, f, 'y', 2],
    [1, 'read', 'y', seen],
    [1, 'read', 'x', null],
  ]);
  expect(chain).toEqual(['0 process 1', '1 wr 2', '2 process 3']);
});

it('the chain of a stale read goes through the write that replaced its value', () => {
  const chain = chainIn([
    [0, 'write', 'x', 1],
    [0, 'write', 'x', 2],
    [1, 'read', 'x', 2],
    [1, 'read', 'x', 1],
  ]);
  expect(chain).toEqual(['0 process 1', '1 wr 2', '2 process 3']);
});
