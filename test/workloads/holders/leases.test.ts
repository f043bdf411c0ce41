import { expect, it } from 'vitest';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import type { OperationRecord, RunPlan } from '../../../src/store/plan.ts';
import { planOf, systemUnderTestOf } from '../../search/fuzz/plans.ts';

const record = (atMs: number, thread: number, f: string, value: OperationRecord['value']): OperationRecord => {
  return { atMs, thread, f, key: 'x', value };
};

it.each([
  ['locks', { leaseMs: 1600, as: null }],
  ['semaphore', { leaseMs: 1600, permits: 3 }],
])(
  'invocations record the token that is really sent, even if the schedule has another: %s',
  async (system, requested) => {
    const operations = [
      record(3000, 0, 'acquire', requested),
      record(3500, 0, 'release', 77),
      record(3600, 1, 'acquire', requested),
      record(3700, 1, 'renew', 1),
    ];
    const plan: RunPlan = {
      ...planOf(system, null, 1, { nodes: 3 }),
      settings: {},
      simulator: {},
      progress: null,
      concurrency: 2,
      course: { kind: 'listed', operations, faults: [], healMs: [] },
    };
    const { history, failures } = await simulate(plan, systemUnderTestOf(plan));
    const [first, second] = history.flatMap(({ f, type, value }) => (f === 'acquire' && type === 'ok' ? [value] : []));
    const sent = history.flatMap(({ f, value }) => (f === 'acquire' ? [] : [value]));
    expect(sent).toEqual([first, first, second, second]);
    expect(failures).toEqual([]);
  },
);
