import { expect, it } from 'vitest';
import { runLog } from '../../../src/search/fuzz/execute/run-log.ts';

it('the log of a long stall keeps the fault and the exception that led to it, and the latest calls', () => {
  const log = runLog();
  log.onEvent({ node: 'n3', kind: 'log', name: 'gap in the log' } as never, 2);
  const fault = { process: 'nemesis', type: 'info', f: 'start-power', value: null, time: 1e6 };
  const call = { process: 1, type: 'fail', f: 'read', error: 'connection refused' };
  const calls = Array.from({ length: 20_000 }, (_, value) => ({ ...call, value, time: (3 + value) * 1e6 }));
  const failures = [{ check: 'progress', name: 'no-progress', reason: 'nothing succeeded' }];
  const text = log.text({ history: [fault, ...calls], played: [], failures, verdicts: {}, lastedMs: 30_000 } as never);
  expect(text).toMatch(/start-power.*gap in the log.*19000 earlier lines of calls.*read 19999 .*FAILURE/s);
});
