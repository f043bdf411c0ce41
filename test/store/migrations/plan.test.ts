import { expect, it } from 'vitest';
import { ratesOf } from '../../../src/search/fuzz/fixes/failure-rate.ts';
import { planDigest } from '../../../src/store/plan-digest.ts';
import { currentPlanVersion } from '../../../src/store/plan-version.ts';
import { formatPlan } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { reactions } from '../../../src/store/rules.ts';

const listed = { kind: 'listed', operations: [], faults: [], healMs: [] };
const drawn = { kind: 'drawn', rate: 1, mix: {}, schedule: [], lasting: [] };
const test = { ...drawn, timeLimitS: 5 };
const progress = { fromMs: 0, settleMs: 1, quorum: ['n1'] };
const own = { nodes: ['n1'], concurrency: 1, seed: 1, settings: {}, simulator: {}, progress: null };
const stored = { format: 'clew-schedule', clew: '0.1.0', system: 'raft', mutant: null, workload: 'register', ...own };
const read = (fields: object) => planFrom({ ...stored, course: listed, ...fields }, 'the plan');

const flags = { checksIncrementally: false, measuresFaults: false, requiresCoverage: false };
const rulesWith = (...checks: string[]) => ({ checks, ...reactions.search, ...flags });

it.each<readonly [object, keyof typeof reactions, boolean]>([
  [{ version: 1 }, 'stop', false],
  [{ version: 3 }, 'search', false],
  [{ version: 4, failFast: false }, 'continue', true],
  [{ version: 4, progress }, 'search', false],
  [{ version: 1, course: test }, 'continue', true],
  [{ version: 6, course: test, failFast: true }, 'stop', true],
])('a plan without rules gets those that its shape implies: %j', (fields, reaction, checksMajority) => {
  const { rules, version } = read(fields);
  expect(version).toBe(currentPlanVersion);
  expect(rules).toMatchObject(reactions[reaction]);
  expect(rules.checks.includes('majority-progress')).toBe(checksMajority);
});

it('an old test gets the final restart, but a list does not, since it has its restart among its faults', () => {
  const rules = rulesWith('final-state', 'hung-calls');
  expect(read({ version: 7, rules, course: test }).rules.checks).toContain('final-restart');
  expect(read({ version: 7, rules }).rules.checks).toEqual(['final-state']);
});

it('a plan of version 10 loses only what every run has now', () => {
  const course = { ...test, hasConflictingUpdates: true };
  const rules = rulesWith('final-state', 'service', 'asks-nodes', 'polls-starts');
  expect(
    read({
      version: 10,
      rules,
      portable: true,
      course: { ...course, pairsDifferentKeys: true, hasFinalConflicts: true },
    }),
  ).toEqual({
    ...stored,
    version: currentPlanVersion,
    rules: rulesWith('final-state'),
    course: { ...course, nemesis: 'timed' },
  });
});

const fault = { id: 0, kind: 'kill', plan: { shape: 'one' }, atMs: 0, forMs: 1 };
const trials = { count: 1, violations: 1, moves: [], faults: {} };

it.each([
  ['timed', { schedule: [fault] }],
  ['script', { schedule: [{ ...fault, step: { script: 'mine', round: 0, order: [0, 1] } }] }],
  ['scenarios', { schedule: [fault], reactive: { untilMs: 9 } }],
  ['trials', { trials }],
])('an earlier schedule says that its faults are chosen by "%s"', (nemesis, fields) => {
  expect(read({ version: 5, course: { ...drawn, ...fields } }).course).toMatchObject({ nemesis, ...fields });
});

it.each([
  [{}, '"nemesis" should be'],
  [{ nemesis: 'timed', trials }, '"trials" should be absent with this "nemesis"'],
  [{ nemesis: 'scenarios', reactive: { untilMs: 9 } }, '"scenarios" should be'],
  [{ nemesis: 'trials' }, '"trials" should be'],
])('a current schedule must have the fields of its nemesis, and no others: %j', (fields, message) => {
  const plan = { version: currentPlanVersion, rules: rulesWith(), course: { ...drawn, ...fields } };
  expect(() => read(plan)).toThrow(message);
});

it('a converted plan is read again as it is', () => {
  const plan = read({ version: 5, course: { ...drawn, reactive: { untilMs: 9, isShuffled: true } } });
  expect(planFrom(JSON.parse(formatPlan(plan)), 'the file')).toEqual(plan);
});

it('a list of version 8 that failed at one node has no standbys', () => {
  const plan = {
    nodes: ['store1', 'store2'],
    rules: rulesWith(),
    found: { failure: 'service: at one node', reason: '' },
  };
  expect(read({ ...plan, version: 8 }).course).toMatchObject({ rolesWithoutStandbys: ['', 'store'] });
  expect(read({ ...plan, version: 9 }).course).toEqual(listed);
});

it('a regression file keeps its rates, unless it was edited after their measurement', () => {
  const rates = [{ of: 'scenario', failures: 3, runs: 10 }];
  const plan = { ...stored, version: 3, course: listed, scenario: { ...own, version: 3, course: drawn } };
  const file = { ...plan, measured: { digest: planDigest(plan), rates } };
  expect(planDigest(read(file))).not.toBe(file.measured.digest);
  expect(ratesOf(read(file))).toEqual(rates);
  expect(ratesOf(read({ ...file, concurrency: 2 }))).toEqual([]);
});

it.each([
  [{ version: 0 }, '"version" should be from 1 to'],
  [{ version: currentPlanVersion + 1 }, '"version" should be from 1 to'],
  [{ version: 3, course: null }, '"course" should be'],
  [{ version: 7, rules: { checks: 1 } }, '"checks" should be'],
  [{ version: 7, rules: rulesWith('speed') }, '"checks" should be'],
  [{ version: 5, course: { ...drawn, reactive: 1 } }, '"reactive" should be'],
  [{ version: 5, course: { ...drawn, reactive: { untilMs: 9, outageMs: 'long' } } }, '"outageMs" should be'],
  [{ version: currentPlanVersion }, '"rules" should be'],
])('%j is refused with its cause', (fields, cause) => {
  expect(() => read(fields)).toThrow(cause);
});

it('a step of version 10 still aims at a follower', () => {
  const step = { script: 'mine', round: 0, order: [0, 1] };
  const fault = { id: 0, kind: 'kill', plan: { shape: 'one', nodes: ['n1'] }, atMs: 1, forMs: 1 };
  const schedule = [{ ...fault, step: { ...step, isAtFollower: true } }];
  expect(read({ version: 10, rules: rulesWith(), course: { ...test, schedule } }).course).toEqual({
    ...test,
    nemesis: 'script',
    schedule: [{ ...fault, step: { ...step, at: 'follower' } }],
  });
});
