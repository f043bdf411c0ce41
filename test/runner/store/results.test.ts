import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compose, notChecked, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { capabilitiesOn } from '../../../src/runner/build/create-cluster.ts';
import { planTest } from '../../../src/runner/plan/test-plan.ts';
import { resolveOptions } from '../../../src/runner/resolve/resolve-test.ts';
import { selectCluster } from '../../../src/runner/resolve/select-cluster.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { finalVerdict } from '../../../src/runner/store/final-verdict.ts';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { withRules } from '../../../src/runner/plan/rules.ts';
import { checkStored } from '../../../src/runner/recheck/check-stored.ts';
import type { SystemUnderTest } from '../../../src/runner/resolve/extensions.ts';
import { sumUp } from '../../../src/runner/run-test.ts';
import { openRunDirectory } from '../../../src/runner/store/open-run.ts';
import { recordRun } from '../../../src/runner/store/record-run.ts';
import { withPromiseChecked } from '../../../src/workloads/promise-checker.ts';
import { passes } from '../../../src/workloads/promises.ts';
import { system as oneCopy } from '../../../examples/one-copy.ts';
import { namedFailure } from '../../../src/store/failures.ts';
import { campaignStatistics } from '../../../src/search/fuzz/check/statistics.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { scenario } from '../../../src/public/scenario.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { reactions } from '../../../src/store/rules.ts';

const options = await resolveOptions({
  system: 'raft',
  cluster: 'sim',
  nodes: 1,
  faults: [],
  timeLimitS: 2,
  rate: 50,
  seed: 1,
});
const machines = await capabilitiesOn({ ...options.plan, cluster: 'sim' }, options, options.faults);
const { plan, underTest } = planTest(options, await selectCluster(options.cluster), machines, 1);

const checker = (name: string, verdict: Verdict): Checker => ({ name, check: () => verdict });
const failing = (name: string): Checker => checker(name, { valid: false, reason: `${name} is violated` });
const passing = (name: string): Checker => checker(name, { valid: true });
const judgedBy = (checkers: readonly Checker[]) => ({
  ...underTest,
  workload: { ...underTest.workload, checkers: () => checkers },
});

describe('a violation', () => {
  it('stays if a later checker has the same name', async () => {
    const { verdicts, failures } = await simulate(plan, judgedBy([failing('mine'), passing('mine')]));
    expect(verdicts).toMatchObject({ mine: { valid: false }, 'mine#2': { valid: true } });
    expect(failures).toMatchObject([{ check: 'mine' }]);
  });

  it('stays if every run has a checker of that name', async () => {
    const { verdicts, failures } = await simulate(plan, judgedBy([failing('stats')]));
    expect(verdicts).toMatchObject({ stats: { valid: true }, 'stats#2': { valid: false } });
    expect(failures).toMatchObject([{ check: 'stats#2', reason: 'stats is violated' }]);
  });
});

const store = temporaryFolder('results');
const throwing = (name: string): Checker => ({
  name,
  check() {
    throw new Error('a slip');
  },
});
const undecided = (name: string): Checker => checker(name, { valid: 'unknown', reason: 'out of time' });

/** What `executeAndStore` does, without the report. */
async function run(checkers: readonly Checker[], accepted: readonly string[] = [], planned = plan) {
  const accept = accepted.map((failure) => ({ failure, reason: 'known' }));
  const opened = await openRunDirectory(
    planned,
    judgedBy(checkers),
    { directory: join(store, 'run') },
    silentObserver,
    { accept },
  );
  const execution = await recordRun(opened);
  const { outcome, error } = execution;
  if (outcome === null) throw error;
  const { verdict, verdicts, checks } = finalVerdict(opened, execution, outcome.failures);
  const original = { version: 1, ...compose(verdicts), checks, tookMs: {}, hash: null, end: outcome.end } as const;
  const stored = { plan: planned, history: outcome.compactHistory, trace: [], violations: {}, original };
  return {
    ...sumUp([{ ...verdict, seed: 1, directory: store, hash: null, broke: error }], 1, false),
    again: (now: SystemUnderTest) => compose(checkStored({ ...stored, underTest: now }, 10_000).verdicts),
  };
}

describe('a run that fails', () => {
  it('still fails with more checkers, more failures and unrelated entries of accept', { tags: ['long'] }, async () => {
    const placed = { ...plan, consistency: { atLeast: 'sequential' } };
    const builtIn = Object.keys((await simulate(placed, judgedBy([]))).verdicts);
    const names = [...builtIn, 'mine', 'mine#2', 'final-reads', 'run', '__proto__'];
    const name = fc.constantFrom(...names);
    const finds = (kinds: readonly string[]) => (check: string) => {
      const findings = kinds.map((kind) => ({ kind, reason: kind, operation: 0, others: [] }));
      const verdict = { valid: false, reason: kinds.join(), findings };
      return checker(check, verdict);
    };
    const skipping = (check: string): Checker => checker(check, notChecked('nothing to judge'));
    const other = fc.tuple(
      fc.constantFrom(passing, skipping, undecided, throwing, finds(['known'])),
      fc.option(name, { freq: 2 }),
    );
    const cases = fc.record({
      own: name,
      kinds: fc.constantFrom(['new'], ['new', 'known'], ['known', 'new']),
      others: fc.array(other, { maxLength: 4 }),
      at: fc.nat(4),
      accept: fc.subarray(['*: known', 'crashes: *', 'linearizable']),
    });
    expect((await run([finds(['known'])('mine')], ['*: known'])).exitCode).toBe(0);
    const property = fc.property(cases, async ({ own, kinds, others, at, accept }) => {
      const checkers = others.map(([make, check]) => make(check ?? own)).toSpliced(at, 0, finds(kinds)(own));
      const exitCode = others.some(([make]) => make === throwing) ? 255 : 1;
      expect(await run(checkers, accept, placed)).toMatchObject({ valid: false, exitCode });
    });
    await fc.assert(property, { numRuns: 60, seed: 1 });
    for (const own of names) expect((await run([failing(own)], [], placed)).exitCode, own).toBe(1);
  });

  it('keeps the violation of a watcher whose checker misses it', async () => {
    const watch = () => ({ record: () => undefined, violation: () => 'seen early' });
    const checkers = [{ ...passing('mine'), watch }];
    const { valid, again } = await run(checkers, [], withRules(plan, reactions.stop));
    expect([valid, again(judgedBy(checkers)).reason]).toEqual([false, 'seen early']);
  });

  it('is undecided in a campaign if the failure is accepted, and another checker is undecided', async () => {
    const outcome = await simulate(plan, judgedBy([failing('mine'), undecided('other')]));
    const sum = campaignStatistics([], [], [{ failure: 'mine', reason: 'known' }]);
    const { unknown, unknownIfAccepted = '' } = outcome;
    const sizes = { events: 0, operations: 0, virtualMs: 0, coverage: {} };
    sum.add({ seed: 1, hash: '', failures: outcome.failures.map(namedFailure), unknown, unknownIfAccepted, ...sizes });
    const { requested } = await resolveFuzz({ system: 'raft' });
    expect(sum.record(requested, { smallest: new Map(), problems: new Map() }, '')).toMatchObject({
      failed: 0,
      undecided: [{ reason: 'out of time' }],
    });
  });

  it('fails a scripted test with an undecided checker, although the failure of another is accepted', async () => {
    const play = (...promises: Checker[]) =>
      scenario({ system: oneCopy, promises, accept: [{ failure: 'mine', reason: 'known' }] }, () => Promise.resolve());
    await play(failing('mine'));
    await expect(play(failing('mine'), undecided('other'))).rejects.toThrow('out of time');
  });
});

describe('a run that is judged again', () => {
  it('gets the verdict of a repaired checker', async () => {
    const { exitCode, again } = await run([throwing('mine')]);
    expect(exitCode).toBe(255);
    expect([passing, failing].map((make) => again(judgedBy([make('mine')])).valid)).toEqual([true, false]);
  });

  it('keeps a violation if its checker runs out of time, or is missing', async () => {
    const { again } = await run([failing('mine')]);
    expect([undecided('mine'), passing('other')].map((one) => again(judgedBy([one])).valid)).toEqual([false, false]);
  });

  it('drops the checker of a model that the system no longer promises', async () => {
    const checkers = [{ ...failing('mine'), holdsIf: 'linearizable' } as const];
    const { valid, again } = await run(checkers);
    const system = { ...underTest.system, consistency: 'sequential' } as const;
    expect([valid, again({ ...judgedBy(checkers), system }).valid]).toEqual([false, true]);
  });
});

describe('a workload without checkers', () => {
  const { workload } = judgedBy([]);

  it.each([
    [passes(failing('mine')), { mine: { valid: false } }],
    [passes(undecided('mine')), { mine: { valid: 'unknown' } }],
    [{ statement: 'all is well', problem: () => 'it is not' }, { 'workload-promise': { valid: false } }],
  ])('is judged by its promise (%#)', async (promise, expected) => {
    const { verdicts } = await simulate(plan, { ...underTest, workload: withPromiseChecked({ ...workload, promise }) });
    expect(verdicts).toMatchObject(expected);
  });
});
