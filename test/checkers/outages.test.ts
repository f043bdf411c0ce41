import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { boundsOf, gapsIn } from '../../checkers/outages.ts';
import { recorder } from '../../src/runner/execute/recorder.ts';
import { ServiceTable } from '../../src/runner/watch/service/table.ts';

const results = [
  { type: 'ok' },
  { type: 'fail', error: 'mismatch' },
  { type: 'fail', error: 'no leader' },
  { type: 'info', error: 'timeout' },
] as const;

it('the checkers of a history find the outages that the table of a run has followed', async () => {
  const calls = fc.array(fc.tuple(fc.constantFrom('cas', 'heartbeat'), fc.constantFrom(...results)));
  await fc.assert(
    fc.property(calls, (made) => {
      const background = ['heartbeat'];
      const table = new ServiceTable({ workload: { background }, isUpdate: () => true });
      const record = recorder((operation) => table.onOperation(operation));
      for (const [process, [f, result]] of made.entries()) {
        const time = 10e6 * process;
        const begun = record.invoke({ type: 'invoke', process, f, value: [1, 2], time }, time, 'n1');
        record.complete(begun, { ...result, value: [1, 2] }, time + 5e6);
      }
      for (const [row, acceptsRefusals] of [
        [table.all, false],
        [table.operations.get('cas'), true],
      ] as const) {
        const gaps = [
          ...gapsIn(record.history, boundsOf(record.history, 0, Infinity), { background, acceptsRefusals }),
        ];
        const last = gaps.at(-1);
        expect([gaps.length - 1, last?.from.time, last?.failedNs]).toEqual([
          row?.served ?? 0,
          Math.max(0, 1e6 * (row?.servedAtMs ?? 0)),
          row?.attempts[0]?.completion?.time ?? null,
        ]);
      }
    }),
  );
});
