/** The workload `kafka-txn` on a small broker with switches for its bugs. */

import { describe, expect, it } from 'vitest';
import { examine } from '../../src/runner/doctor/examine.ts';
import type { Step } from '../../src/runner/doctor/steps.ts';
import type { Bug } from '../servers/broker/broker.ts';
import { runDefinition } from './run-cell.ts';

const system = `${import.meta.dirname}/../servers/broker/broker.clew.ts`;

const violations: Readonly<Record<Bug, string>> = {
  'aborted-read': 'G1a',
  'torn-transaction': 'lost-write',
  'lost-commit': 'lost-write',
  'no-fencing': 'fenced-commit',
  'lost-offsets': 'group-duplicate',
  'aborted-offsets': 'group-skip',
  'stale-member': 'group-duplicate',
  'group-stops': 'group-stall',
};

describe('a short test', { tags: ['long'] }, () => {
  const options = { faults: ['kill'], timeLimitS: 8, faultIntervalS: 2, rate: 40, concurrency: 3 };

  it('passes the correct broker, and exercises aborts, fencing and rebalances', async () => {
    expect(await runDefinition(system, options)).toMatchObject({ verdict: 'valid', notChecked: ['workload kafka'] });
  });

  it.each(['aborted-read', 'torn-transaction', 'lost-commit', 'group-stops'] as const)('finds %s', async (bug) => {
    const { outcome } = await runDefinition(system, { ...options, settings: { bug } });
    expect(outcome.verdicts['kafka']).toHaveProperty(['violations', violations[bug]]);
  });
});

it('doctor accepts a client that has no method "txn"', { tags: ['long'] }, async () => {
  const steps: Step[] = [];
  await examine(
    { system, cluster: 'sim', seed: 1 },
    { signal: new AbortController().signal, onStep: (step) => steps.push(step) },
  );
  expect(steps.filter(({ fix }) => fix !== undefined)).toEqual([]);
  expect(steps.filter(({ name }) => ['methods', 'restart'].includes(name)).map(({ status }) => status)).toEqual([
    'passed',
    'passed',
  ]);
});

describe.each([1, 2, 3])('a default test with seed %i', { tags: ['long', 'exhaustive'] }, (seed) => {
  it('passes the correct broker', async () => {
    expect(await runDefinition(system, { seed })).toMatchObject({ verdict: 'valid', reason: '' });
  });

  it.each(Object.entries(violations))('reports %s as %s', async (bug, kind) => {
    const { verdict, outcome } = await runDefinition(system, { seed, settings: { bug } });
    expect(verdict).toBe('invalid');
    expect(outcome.verdicts['kafka']).toHaveProperty(['violations', kind]);
  });
});
