import { expect, it } from 'vitest';
import { rateVerdict, type HarnessLoad } from '../../../src/runner/check/rate-limit.ts';

const busy: HarnessLoad = {
  requestedRate: 0,
  operations: 50_000,
  elapsedMs: 10_000,
  idleMs: { control: 1000, clients: null },
};

it('a note names the rate and the load of each process, and the run stays valid', () => {
  expect(rateVerdict(busy)?.valid).toBe(true);
  expect(rateVerdict(busy)?.warning).toContain('5,000 operations a second: its main process was busy 90 %');
  const inClients = rateVerdict({ ...busy, requestedRate: 8000, idleMs: { control: 6000, clients: 500 } });
  expect(inClients?.warning).toContain('clients 95 %');
  expect(rateVerdict({ ...busy, idleMs: { control: 4500, clients: 4500 } })?.warning).toContain('clients 55 %');
});

it.each([
  ['waited for its server', { idleMs: { control: 6000, clients: 5000 } }],
  ['reached its rate', { requestedRate: 5000 }],
  ['was very short', { elapsedMs: 500, idleMs: { control: 0, clients: 0 } }],
])('a run that %s has no note', (_name, change) => {
  expect(rateVerdict({ ...busy, ...change })).toBeNull();
});
