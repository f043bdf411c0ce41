import { expect, it } from 'vitest';
import { CompactHistory } from '../../src/history/compact-history.ts';
import { damagedValues } from '../../src/store/damaged-values.ts';
import { registerAccesses, type AccessesOf } from '../../src/workloads/accesses.ts';

it('a stale read in a long run is traced from the calls near the cited ones', () => {
  const history = new CompactHistory();
  const call = (f: string, key: string, value: number): number => {
    for (const type of ['invoke', 'ok'] as const)
      history.add({ index: history.length, time: history.length, process: 0, type, f, key, value });
    return history.length - 1;
  };
  call('write', 'k', 1);
  const write = call('write', 'k', 2);
  for (let i = 0; i < 250_000; i++) call('read', 'other', 0);
  const finding = { kind: 'not linearizable', reason: '', operation: call('read', 'k', 1), others: [write] };
  let visited = 0;
  const accessesOf: AccessesOf = (pair) => {
    visited++;
    return registerAccesses(pair);
  };
  expect(damagedValues(finding, history, { accessesOf })).toMatchObject({ key: 'k', values: [2, 1] });
  expect(visited).toBeLessThan(history.callCount);
});
