/** The verdict and the files of a stored run, made from a run of a scripted cluster. */

import { passedInRun } from '../../../checkers/checks.ts';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../src/core/errors.ts';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { finalVerdict } from '../../../src/runner/store/final-verdict.ts';
import { gaugesOf } from '../../../src/runner/store/limits.ts';
import { openRunDirectory, type OpenedRun } from '../../../src/runner/store/open-run.ts';
import type { Execution } from '../../../src/runner/store/record-run.ts';
import { recordOf } from '../../../src/runner/store/test-record.ts';
import { traceRecords } from '../../../src/runner/store/trace-record.ts';
import { writeRun } from '../../../src/runner/store/write-run.ts';
import { runFile } from '../../../src/store/layout.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { runScript, scriptedCluster, scriptedPlan, scriptedSystemUnderTest, type Script } from '../scripted-cluster.ts';

const folder = temporaryFolder('final-verdict');
const short: Script = { course: { timeLimitS: 2 } };
const outcome = await runScript(short);
const executionOf = (changes: object) =>
  ({
    outcome,
    error: null,
    violations: {},
    cluster: scriptedCluster().cluster,
    tookMs: { run: 1 },
    stacks: null,
    agreement: [],
    traceGaps: [],
    ...changes,
  }) as unknown as Execution;

describe('the verdict', () => {
  const verdictOf = (execution: object, run: object = {}) => {
    const opened = { plan: scriptedPlan(), about: {}, place: { number: 1, total: 1 }, ...run } as OpenedRun;
    const { verdict, hasFailed, verdicts } = finalVerdict(opened, executionOf(execution), undefined);
    const invalid = Object.keys(verdicts).filter((name) => verdicts[name]?.valid === false);
    return [verdict.valid, hasFailed, invalid.join(' ')];
  };
  const wrong = { valid: false, reason: 'wrong' };
  const violations = { linearizable: wrong, progress: wrong, crashes: wrong };

  it('of a run that broke keeps its violations, except those that the error may explain', () => {
    const broken = { outcome: null, violations };
    expect(verdictOf({ ...broken, error: new Error('bug') })).toEqual([false, true, 'linearizable progress crashes']);
    expect(verdictOf({ ...broken, error: new UsageError('mistake') })).toEqual([false, true, 'linearizable crashes']);
    const lost = scriptedCluster({ cluster: () => ({ lost: () => new Error('gone') }) }).cluster;
    expect(verdictOf({ ...broken, error: new Error('gone'), cluster: lost })).toEqual([false, true, 'linearizable']);
  });

  it("is unknown after an error, which is a failure of the run unless it is the user's mistake", () => {
    expect(verdictOf({ outcome: null, error: new Error('bug') })).toEqual(['unknown', true, '']);
    expect(verdictOf({ outcome: null, error: new UsageError('mistake') })).toEqual(['unknown', false, '']);
  });

  it('is withheld at the end of a test if no run has made a required check', () => {
    const check = { kind: 'claim', name: 'x', isRequired: true };
    const lacking = { outcome: { ...outcome, checks: [{ ...check, status: 'not-checked', reason: 'no fault' }] } };
    const runs = [
      {},
      { place: { number: 1, total: 2 } },
      { earlierChecks: () => [{ ...check, ...passedInRun }] },
      { plan: scriptedPlan({ rules: { requiresCoverage: false } }) },
    ];
    expect(runs.map((run) => verdictOf(lacking, run)[0])).toEqual(['unknown', true, true, true]);
  });
});

it('a valid run of a simulated series gets its results and its final plan, and no report', async () => {
  async function write(name: string, changes: object, options = {}) {
    const directory = join(folder, name);
    const series = { place: { number: 1, total: 2 }, ...options };
    const run = await openRunDirectory(
      { ...scriptedPlan(short), modules: {} },
      scriptedSystemUnderTest(),
      { directory },
      silentObserver,
      series,
    );
    const execution = executionOf({ outcome: { ...outcome, ...changes } });
    const { results } = await writeRun(run, execution, finalVerdict(run, execution, undefined), undefined);
    expect([run.writes.first(), existsSync(runFile(directory, 'report'))]).toEqual([null, false]);
    return { results, course: (JSON.parse(readFileSync(runFile(directory, 'schedule'), 'utf8')) as RunPlan).course };
  }
  const plain = await write('plain', {});
  expect(Object.keys(plain.results).sort()).toEqual([
    'checkers',
    'checks',
    'coverage',
    'end',
    'hash',
    'tookMs',
    'valid',
    'version',
  ]);
  expect(plain.course).toEqual(scriptedPlan(short).course);
  const [cutoff, scenarios] = [{ atMs: 500, resource: 'disk' }, [{ name: 'storm', fromMs: 0, toMs: 1 }]];
  const interrupted = await write('interrupted', { cutoff, scenarios }, { signal: AbortSignal.abort() });
  expect(interrupted).toMatchObject({
    results: { scenarios },
    course: { cutoff, lastCallMs: (outcome.calls.at(-1)?.time ?? 0) / 1e6 },
  });
});

describe('the record of a test', () => {
  const recordFor = (script: Script) =>
    recordOf(
      scriptedPlan(script),
      scriptedSystemUnderTest(script),
      { runId: 'a', startedAt: new Date(), directory: 'run' },
      {},
    );

  it.each<[object, string[], number]>([
    [{ kind: 'drawn', lasting: [], asked: ['pause'], schedule: [{ kind: 'kill' }], timeLimitS: 7 }, ['pause'], 7],
    [{ kind: 'drawn', lasting: [], schedule: [{ kind: 'kill' }, { kind: 'kill' }] }, ['kill'], 0],
    [{ kind: 'listed', faults: [{ kind: 'clock' }], operations: [{ atMs: 2500 }, { atMs: 10 }] }, ['clock'], 3],
    [{ kind: 'steps', steps: [{ what: 'crash' }] }, ['kill'], 0],
    [{ kind: 'steps', steps: [{ what: 'deliver', disk: 'lost' }] }, ['kill'], 0],
    [{ kind: 'steps', steps: [{ what: 'deliver' }] }, [], 0],
  ])('has the faults and the length of any kind of plan: %j', (course, faults, timeLimitS) => {
    expect(recordFor({ plan: { course } })).toMatchObject({ faults, timeLimitS });
  });

  it('has optional fields only where they say something', () => {
    const optional = ['mix', 'world', 'failFast', 'faultModules', 'rules'];
    const fieldsOf = (script: Script) => optional.filter((name) => name in recordFor(script));
    expect([fieldsOf({}), recordFor({}).world?.kind]).toEqual([['world'], 'plain']);
    expect(fieldsOf({ course: { mix: { reads: 1 } }, plan: { cluster: 'netns', failFast: true } })).toEqual([
      'mix',
      'failFast',
    ]);
  });

  it.each<[Script, string]>([
    [{}, 'linearizable'],
    [{ fields: { consistency: 'sequential' } }, 'sequential'],
    [{ workload: { name: 'test-commands' } }, 'its tests'],
    [{ workload: { ignoresConsistency: true } }, 'the checks of register'],
    [{ fields: { promises: {} } }, 'its own responses, one call at a time'],
  ])('names what the servers are held to (%#)', (script, model) => {
    expect(recordFor(script).promise?.model).toBe(model);
  });
});

it('a trace has the summary of each message that is sent, unless the system cannot give one', () => {
  const brief = (message: { term: number }) => `vote ${message.term.toFixed()}`;
  const recordsOf = traceRecords({ idiom: { brief } } as never, () => null);
  const briefOf = (kind: 'send' | 'deliver') =>
    recordsOf({ node: 'n1', at: 0, kind, name: 'n2', detail: { type: 'vote', term: 2 } }, 1).map(
      (record) => 'brief' in record,
    );
  expect([briefOf('send'), briefOf('deliver')]).toEqual([[true], [false]]);
});

it("the limits of a run are measured on this machine's heap", () => {
  const { used, limit } = gaugesOf(folder, false).heap();
  expect(limit).toBeGreaterThan(used);
});
