/** The shrinker for services, on a stand-in for their runs: a function of the plan says whether it fails. */

import { describe, expect, it } from 'vitest';
import { chainsOf, type Evidence } from '../../../src/search/shrink/focus.ts';
import type { ListedPlan } from '../../../src/search/shrink/edits.ts';
import { servicePasses } from '../../../src/search/shrink/passes.ts';
import { DoesNotFail, shrinkPlan } from '../../../src/search/shrink/shrinker.ts';
import type { ListedSchedule, OperationRecord, RunPlan } from '../../../src/store/plan.ts';
import { parseInvocation } from '../../../src/workloads/service/calls.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

/** Call `n` comes at `100 * n` ms. With `source`, its argument is the response of that call. */
function call(n: number, f: string, source?: number): OperationRecord {
  const drawn =
    source === undefined ? {} : { drawn: [{ token: { $resultOf: 'logIn', part: '', pick: 0, n: source } }] };
  return { atMs: 100 * n, thread: n % 3, f, key: 'all', value: { n, user: 'user1', args: [], ...drawn } };
}
const numberOf = ({ value }: OperationRecord): number => parseInvocation(value).n;

/** Forty sessions: a login, and three calls with its token. */
const operations = Array.from({ length: 160 }, (_, i) =>
  i % 4 === 0 ? call(i + 1, 'logIn') : call(i + 1, 'me', i + 1 - (i % 4)),
);
const faults: ListedSchedule['faults'] = Array.from({ length: 8 }, (_, i) => {
  return { kind: 'kill', node: i === 5 ? 'redis' : 'n2', atMs: 2000 * i + 120, untilMs: 2000 * i + 170 };
});
const plan: ListedPlan = planFrom(
  {
    format: 'clew-schedule',
    version: 3,
    clew: '0.3.0',
    system: 'sessions',
    mutant: null,
    workload: 'promise',
    nodes: ['n1', 'n2', 'n3'],
    needs: ['redis'],
    concurrency: 3,
    seed: 1,
    settings: {},
    progress: null,
    simulator: { network: { latencyUs: [10_000] } },
    course: { kind: 'listed', operations, faults, healMs: [17_000] },
  },
  'the plan',
) as ListedPlan;

/** The session of call 101 is lost if Redis is killed before call 103 asks for it. */
function fails({ course }: RunPlan): boolean {
  if (course.kind !== 'listed') return false;
  const timeOf = (n: number): number => course.operations.find((one) => numberOf(one) === n)?.atMs ?? NaN;
  return course.faults.some(
    (fault) => 'node' in fault && fault.node === 'redis' && fault.atMs > timeOf(101) && fault.atMs < timeOf(103),
  );
}

const evidenceNaming = (named: readonly number[]): Evidence => ({
  endMs: named.length === 0 ? Infinity : 100 * Math.max(...named) + 5,
  calls: operations.map((record) => {
    const { atMs, key } = record;
    return { record, key, fromMs: atMs, toMs: atMs + 5, isOk: true, isNamed: named.includes(numberOf(record)) };
  }),
});

async function shrunk(named: readonly number[], isFailing = fails) {
  const tried: RunPlan[] = [];
  const classesOf = async (candidate: RunPlan) => (tried.push(candidate) && isFailing(candidate) ? ['lost'] : []);
  const options = { classesOf, failure: 'lost', budgetMs: 1, now: () => 0, evidence: () => evidenceNaming(named) };
  return { ...(await shrinkPlan(plan, servicePasses, options)), tried };
}

describe('shrinking a run of a service', () => {
  it.each([
    ['names the wrong response', [103], 15],
    ['names other calls', [7, 150], 80],
    ['names no call', [], 80],
  ])('leaves only what the failure needs, if the finding %s', async (_, named, runsMax) => {
    const { plan: small, isMinimal, runs, tried } = await shrunk(named);
    expect(small.course.operations.map(numberOf)).toEqual([101, 103]);
    expect(small).toMatchObject({ nodes: ['n1'], course: { faults: [{ node: 'redis' }], healMs: [] } });
    expect(small.simulator).toEqual({});
    expect(small.course.operations[0]?.atMs).toBeLessThan(2000);
    expect(isMinimal).toBe(true);
    expect(runs).toBeLessThanOrEqual(runsMax);
    expect(new Set(tried.map((one) => JSON.stringify(one))).size).toBe(runs);
  });

  it('begins with the named call, the call whose response it uses, and the faults between them', async () => {
    const [first] = (await shrunk([103])).tried;
    expect(first?.course).toMatchObject({ operations: [{ f: 'logIn' }, { f: 'me' }], faults: [{ node: 'redis' }] });
  });

  it('rejects a plan of which nothing fails', async () => {
    await expect(shrunk([103], () => false)).rejects.toThrow(DoesNotFail);
  });

  it('treats a login and the calls with its token as one chain', () => {
    const chains = chainsOf([...operations.slice(0, 6), call(200, 'count')]);
    expect(chains.map((chain) => [...chain].map(numberOf))).toEqual([[1, 2, 3, 4], [5, 6], [200]]);
  });
});
