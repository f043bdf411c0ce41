import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runTest } from '../../src/runner/run-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { readRun } from '../../src/store/read.ts';

const storeDirectory = await mkdtemp(join(tmpdir(), 'clew-reexecution-'));
afterAll(() => rm(storeDirectory, { recursive: true, force: true }));

async function raft(options: Partial<TestOptions>) {
  const { runs } = await runTest({ system: 'raft', cluster: 'netns', nodes: 3, storeDirectory, ...options });
  return readRun(runs[0]?.directory ?? '', { keepTrace: () => true });
}

test.concurrent('the inputs of killed nodes are executed again, and the invariants hold', async () => {
  const { results, trace } = await raft({ faults: ['kill'], faultIntervalS: 0.5, timeLimitS: 8, seed: 1 });
  expect(results?.checkers['invariants']).toMatchObject({ valid: true });
  expect(trace.filter(({ kind }) => kind === 'start').length).toBeGreaterThan(3);
  // A change of state is noticed at the next event, and has the time of its own.
  const times = trace.filter(({ kind }) => kind !== 'held').map(({ time }) => time);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
});

test.concurrent('messages that arrived twice are executed twice', async () => {
  const faults = ['packet:duplicate-all'];
  const { results, trace } = await raft({ faults, faultIntervalS: 1, timeLimitS: 5, seed: 1 });
  expect(results?.checkers['invariants']).toMatchObject({ valid: true });
  expect(trace.filter(({ name }) => name.includes('the trace has no messages'))).toEqual([]);
});

test.concurrent('a bug that no client sees breaks an invariant, and the trace has the messages', async () => {
  const { results, trace } = await raft({ mutant: 'ack-before-sync', faults: ['none'], timeLimitS: 3, seed: 2 });
  expect(results?.checkers).toMatchObject({ invariants: { valid: false }, linearizable: { valid: true } });
  const kinds = [...new Set(trace.map(({ kind }) => kind))];
  expect(kinds).toEqual(expect.arrayContaining(['send', 'deliver', 'request', 'reply', 'held', 'violation']));
});
